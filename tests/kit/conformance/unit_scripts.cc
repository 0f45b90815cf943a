// unit_scripts.cc: unity build of the conformance scripts and the code that
// runs them in the simulator.
#include "failure_scripts.cc"
#include "script.cc"
#include "script_runner.cc"
#include "scripts.cc"
#include "version_scripts.cc"
