// unit_stage.cc: unity build of the support code for graded tests on real
// clusters.
#include "real_stage.cc"
#include "real_test.cc"
