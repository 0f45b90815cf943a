/* programs.c: the programs that a lab 3 node can run. */
#include "dynamo/program.h"

#include <stddef.h>

extern const struct program *const lab_programs[];

const struct program *const lab_programs[] = {&vclock_program, &dvv_program,
                                              NULL};
