// A node's module that was built with different headers than eddy.

struct ProgramModule {
  const char* build_id;
  void (*program)();
};

extern "C" {
extern const ProgramModule glomers_module;
const ProgramModule glomers_module = {"glomers 0.1.0 (headers 000000000000)", nullptr};
}
