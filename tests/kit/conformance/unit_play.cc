// unit_play.cc: the scripts, and what plays them in a simulated world, compiled as one.
#include "failure_scripts.cc"
#include "play.cc"
#include "script.cc"
#include "scripts.cc"
#include "version_scripts.cc"
