// unit_tests.cc: unity build of the conformance tests.
#include "comparison.cc"
#include "comparison_test.cc"
#include "conformance_test.cc"
#include "direct_child.cc"
#include "membership_change_test.cc"
