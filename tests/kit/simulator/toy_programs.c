/* toy_programs.c: the table of node programs for the simulator's tests. */
#include "toy_faulty.h"
#include "toy_scripted.h"

#include <stddef.h>

extern const struct program *const lab_programs[];

const struct program *const lab_programs[] = {&scripted_program,
                                              &hasty_program,
                                              &adder_program,
                                              &pair_program,
                                              &refuser_program,
                                              &reporter_program,
                                              NULL};
