// unit_tests.cc: the comparison of worlds, compiled as one.
#include "comparison.cc"
#include "comparison_test.cc"
#include "conformance_test.cc"
#include "direct_child.cc"
#include "moving_test.cc"
