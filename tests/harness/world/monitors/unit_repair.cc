// unit_repair.cc: unity build of the monitors for background repair.
#include "hint_monitor.cc"
#include "repair_monitors.cc"
#include "view_monitor.cc"
