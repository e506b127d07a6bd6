# A faster build of HiGHS for the dev profile. Three translation units parse the headers and instantiate the templates only
# three times, and only the code in which our integer programs spend their time is optimised.
function(millpool_group_highs)
  get_target_property(folder highs SOURCE_DIR)
  get_target_property(sources highs SOURCES)
  set(hot_folders "/highs/(mip|presolve|simplex|util|parallel|ipm/ipx)/")
  # Diagnostics, outer loops, and algorithms that our options rarely or never select.
  set(cold_files Debug Analysis Report Test MatrixPic DynamicLibrary ICrash DualMulti
    MipSolver MipWorker PrimalHeuristics Symmetry forrest_tomlin basiclu_kernel lu_factorization guess_basis ipx_c)
  list(JOIN cold_files "|" cold_files)

  set(grouped "")
  foreach(source IN LISTS sources)
    get_filename_component(path "${source}" ABSOLUTE BASE_DIR "${folder}")
    get_filename_component(name "${source}" NAME)
    if(NOT name MATCHES "\\.(cpp|cc)$")
      list(APPEND grouped "${source}")
    elseif(name STREQUAL "highs_c_api.cpp")
      # The linker loads the unit with the entry points first, and so keeps its optimised copy of each template.
      string(APPEND unit_hot "#include \"${path}\"\n")
    elseif(path MATCHES "${hot_folders}" AND NOT name MATCHES "${cold_files}")
      string(APPEND unit_hot "#include \"${path}\"\n")
    elseif(path MATCHES "/highs/ipm/hipo/" OR name STREQUAL "HighsSolutionDebug.cpp")
      # These define names that the other cold files define too.
      string(APPEND unit_apart "#include \"${path}\"\n")
    else()
      string(APPEND unit_cold "#include \"${path}\"\n")
    endif()
  endforeach()

  set(units unit_hot unit_cold unit_apart)
  set(levels -Os -O0 -O0)
  foreach(unit level IN ZIP_LISTS units levels)
    set(path "${CMAKE_BINARY_DIR}/${unit}.cpp")
    file(CONFIGURE OUTPUT "${path}" CONTENT "${${unit}}")
    set_source_files_properties("${path}" TARGET_DIRECTORY highs PROPERTIES COMPILE_OPTIONS ${level})
    list(APPEND grouped "${path}")
  endforeach()
  set_target_properties(highs PROPERTIES SOURCES "${grouped}")
endfunction()

if(CMAKE_CXX_COMPILER_ID MATCHES "Clang")
  cmake_language(DEFER CALL millpool_group_highs)
endif()
