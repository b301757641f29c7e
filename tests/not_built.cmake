# If ctest finds no tests, it reports success. So it reads this file when there are none yet.
message(FATAL_ERROR "The tests are not built yet. To build and run them, use scripts/test.sh")
