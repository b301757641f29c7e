# glomers_library(<name> <source>...): the library glomers::<name>, whose headers are in the
# subdirectory glomers/. Another project builds it only if it links it, and does not install it.
function(glomers_library name)
  add_library(glomers_${name} STATIC ${ARGN})
  add_library(glomers::${name} ALIAS glomers_${name})
  target_include_directories(glomers_${name}
    PUBLIC $<BUILD_INTERFACE:${CMAKE_CURRENT_SOURCE_DIR}> $<INSTALL_INTERFACE:include>)
  if(PROJECT_IS_TOP_LEVEL)
    set_target_properties(glomers_${name} PROPERTIES EXPORT_NAME ${name})
    install(TARGETS glomers_${name} EXPORT glomersTargets)
    install(DIRECTORY glomers DESTINATION include FILES_MATCHING PATTERN *.hpp)
  else()
    set_target_properties(glomers_${name} PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
endfunction()
