// unit_register.cc: unity build of the monitors for lab 2.
#include "register_monitors.cc"
