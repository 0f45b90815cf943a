/* programs.c: the program that a lab 4 node can run. */
#include "dynamo/program.h"

#include <stddef.h>

extern const struct program *const lab_programs[];

const struct program *const lab_programs[] = {&failure_program, NULL};
