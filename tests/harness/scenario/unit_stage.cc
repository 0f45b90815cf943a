// unit_stage.cc: the code that graded tests of real clusters use, compiled as one.
#include "real_stage.cc"
#include "real_test.cc"
