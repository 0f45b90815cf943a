// unit_tests.cc: the tests of labs/lib, compiled as one.
#include "counter_test.cc"
#include "fixture.cc"
#include "pending_test.cc"
#include "register_node_test.cc"
#include "register_record_test.cc"
#include "slices_test.cc"
