// unit_hidden.cc: unity build of the hidden suite. The tests run in the order
// of these includes.
// clang-format off
#include "histogram_test.cc"
#include "load_test.cc"
#include "client_test.cc"
#include "hedge_test.cc"
#include "buffer_test.cc"
#include "admission_test.cc"
