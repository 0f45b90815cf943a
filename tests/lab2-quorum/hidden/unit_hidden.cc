// unit_hidden.cc: compiles the hidden tests as one translation unit. The tests
// run in the order in which they are included.
// clang-format off
#include "votes_test.cc"
#include "register_test.cc"
#include "masking_test.cc"
#include "staleness_test.cc"
#include "random_test.cc"
