# Fails if a part of eddy includes a header of a part that it may not use. Tests may include anything.
#   cmake -D DIRECTORY=<the part> -D ALLOWED=<part,part,...> -P check_layers.cmake
file(GLOB_RECURSE files RELATIVE ${DIRECTORY} ${DIRECTORY}/*.cpp ${DIRECTORY}/*.hpp)
list(FILTER files EXCLUDE REGEX "^tests/")
string(REPLACE , | parts ${ALLOWED})
foreach(file IN LISTS files)
  file(STRINGS ${DIRECTORY}/${file} includes REGEX "^#include \"")
  list(FILTER includes EXCLUDE REGEX "\"(glomers/|tests/eddy/(${parts})/)")
  if(includes)
    message(SEND_ERROR "${DIRECTORY}/${file} uses a part that it must not use: ${includes}")
  endif()
endforeach()
