// unit_hidden.cc: compiles the hidden tests as one translation unit. The tests
// run in the order in which they are included.
// clang-format off
#include "placement_test.cc"
#include "strategies_test.cc"
#include "measures_test.cc"
