// Tiny modules for the tests of analyze_module(), each with one kind of state. CMake defines a
// macro with its name.

#if defined(FUNCTION_LOCAL)
static int count() {
  static int calls = 0;
  return ++calls;
}
#elif defined(INLINE_MEMBER)
struct Counter {
  inline static int calls = 1;
};
static int count() {
  return ++Counter::calls;
}
#elif defined(THREAD_LOCAL)
static int count() {
  thread_local int calls = 0;
  return ++calls;
}
#elif defined(RAND)
extern "C" int rand();
static int count() {
  return rand();
}
#elif defined(SHARED)
namespace shared_by_nodes {
int calls = 0;
}
static int count() {
  return ++shared_by_nodes::calls;
}
#elif defined(LIBRARY)
extern int library_calls;
static int count() {
  return ++library_calls;
}
#elif defined(IN_LIBRARY)
__attribute__((visibility("default"))) int library_calls = 0;
#endif

#ifndef IN_LIBRARY
static int glomers_local_symbol() {
  return count();
}

/// The layout of glomers::ProgramModule. eddy rejects the build id, and never calls the function.
struct Exports {
  const char* build_id;
  int (*function)();
};

extern "C" __attribute__((visibility("default")))
const Exports glomers_module = {"probe", glomers_local_symbol};
#endif
