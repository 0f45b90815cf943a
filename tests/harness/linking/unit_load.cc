// unit_load.cc: unity build of the code that runs load and random faults
// against real clusters.
#include "harness/cluster/administrator.cc"
#include "harness/cluster/load.cc"
#include "harness/cluster/resource_growth.cc"
#include "harness/scenario/quiescence.cc"
#include "harness/scenario/random_fault_run.cc"
