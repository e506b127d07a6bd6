# HiGHS is compiled sixteen files at a time: half the time, and the same code.
# `.cargo/config.toml` names this file to its build, as a toolchain file, because it takes no other settings.
set(CMAKE_UNITY_BUILD ON)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 16)

# The dev profile sets `opt-level = "s"` for highs-sys. The build type is Release in every profile.
if("$ENV{OPT_LEVEL}" STREQUAL "s" AND CMAKE_VERSION VERSION_GREATER_EQUAL 3.19)
  set(CMAKE_PROJECT_HIGHS_INCLUDE "${CMAKE_CURRENT_LIST_DIR}/dev.cmake")
endif()
