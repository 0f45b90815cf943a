// unit_interpreter.cc: the interpreter of scenarios, compiled as one.
#include "background_load.cc"
#include "interpreter.cc"
#include "interpreter_clients.cc"
#include "interpreter_faults.cc"
#include "show.cc"
