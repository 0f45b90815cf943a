// unit_hidden.cc: unity build of the hidden suite. The tests run in the order
// of these includes.
// clang-format off
#include "detector_test.cc"
#include "sloppy_test.cc"
#include "merkle_test.cc"
#include "view_test.cc"
#include "handoff_test.cc"
#include "antientropy_test.cc"
#include "gossip_test.cc"
#include "random_test.cc"
