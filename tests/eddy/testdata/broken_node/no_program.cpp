// A shared object that can be loaded but is not a node's module.

extern "C" int no_program() {
  return 0;
}
