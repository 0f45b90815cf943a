// unit_figures.cc: compiles the program that collects data for the figures as
// one translation unit.
#include "figures_main.cc"
#include "figures_measure.cc"
#include "figures_run.cc"
