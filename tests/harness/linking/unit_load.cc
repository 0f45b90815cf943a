// unit_load.cc: unity build of the code that runs load and random faults
// against real clusters.
#include "harness/cluster/administrator.cc"
#include "harness/cluster/random_load.cc"
#include "harness/cluster/resource_monitor.cc"
#include "harness/scenario/convergence_check.cc"
#include "harness/scenario/random_fault_run.cc"
