// unit_store.cc: unity build of the monitors for labs 3 and 4.
#include "store_monitors.cc"
