// unit_repair.cc: unity build of the monitors for background repair.
#include "repair_monitors.cc"
