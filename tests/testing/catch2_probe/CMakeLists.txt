# Some packages of Catch2 2 leave out Catch2WithMain, which the tests need, so we treat them as
# missing. Their other targets would clash with those of a downloaded Catch2, and an imported target
# cannot be removed. It is only visible in its own directory, though, which is why we look here.
find_package(Catch2 QUIET)
if(Catch2_FOUND AND NOT TARGET Catch2::Catch2WithMain)
  message(STATUS "Ignoring the Catch2 in ${Catch2_DIR}, because it has no Catch2WithMain")
  unset(Catch2_DIR CACHE)  # so that the next run searches again
  set(CMAKE_DISABLE_FIND_PACKAGE_Catch2 ON PARENT_SCOPE)
endif()
