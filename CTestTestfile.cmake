# Lets `ctest` in this directory run the tests in build/.
if(NOT EXISTS build/CTestTestfile.cmake)
  include(tests/not_built.cmake)
endif()
subdirs(build)
