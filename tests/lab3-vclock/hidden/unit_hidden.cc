// unit_hidden.cc: compiles the hidden tests as one translation unit. The tests
// run in the order in which they are included.
// clang-format off
#include "clocks_test.cc"
#include "siblings_test.cc"
#include "store_test.cc"
#include "cart_test.cc"
#include "random_test.cc"
