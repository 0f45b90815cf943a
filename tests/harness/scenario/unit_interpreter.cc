// unit_interpreter.cc: unity build of the scenario interpreter.
#include "background_load.cc"
#include "interpreter.cc"
#include "interpreter_clients.cc"
#include "interpreter_faults.cc"
#include "show.cc"
