// unit_play.cc: unity build of the conformance scripts and the code that runs
// them in the simulator.
#include "failure_scripts.cc"
#include "play.cc"
#include "script.cc"
#include "scripts.cc"
#include "version_scripts.cc"
