# cmake -D SOURCE=<directory> -D OUT=<commit.cpp> -P write_commit.cmake: writes the commit of the
# sources into a source file, unless the file already has it.
set(commit unknown)
find_package(Git QUIET)
if(Git_FOUND)
  execute_process(COMMAND ${GIT_EXECUTABLE} rev-parse --show-toplevel
    WORKING_DIRECTORY ${SOURCE} OUTPUT_VARIABLE top OUTPUT_STRIP_TRAILING_WHITESPACE ERROR_QUIET)
  file(REAL_PATH ${SOURCE} source)
  if(top STREQUAL source)  # else this directory is part of another project's repository
    execute_process(COMMAND ${GIT_EXECUTABLE} describe --always --dirty=+changes --exclude=* --abbrev=12
      WORKING_DIRECTORY ${SOURCE} OUTPUT_VARIABLE commit OUTPUT_STRIP_TRAILING_WHITESPACE)
  endif()
endif()
file(CONFIGURE OUTPUT ${OUT} @ONLY CONTENT [[
namespace eddy {

extern const char* const build_commit;
const char* const build_commit = "@commit@";

}  // namespace eddy
]])
