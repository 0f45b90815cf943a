/* find_program.h: looks up a program by name. */
#ifndef ENV_FIND_PROGRAM_H
#define ENV_FIND_PROGRAM_H

#include "dynamo/program.h"
#include "dynamo/slice.h"

/* Returns the program with the given name from a NULL-terminated array, or NULL
 * if there is no match. "failure" is an alias for "dynamo". */
const struct program *find_program(const struct program *const *programs,
                                   struct slice name);

#endif
