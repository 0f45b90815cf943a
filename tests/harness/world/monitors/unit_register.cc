// unit_register.cc: unity build of the monitors for lab 2 and for timing.
#include "register_monitors.cc"
#include "register_quorum.cc"
#include "register_replica.cc"
#include "register_uniqueness.cc"
#include "register_versions.cc"
#include "timing_deadlines.cc"
#include "timing_retries.cc"
