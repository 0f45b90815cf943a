/* programs.h: the capabilities of each lab's program, by name. All functions
 * return false for an unknown name. */
#ifndef RUNTIME_PROGRAMS_H
#define RUNTIME_PROGRAMS_H

#include <stdbool.h>

/* Returns true if a put replaces only the versions that its context covers. */
bool program_has_contexts(const char *name);

/* Returns true for lab 4's program. It is the only one that stores hints,
 * supports membership changes, replies to "status?", and can rejoin the cluster
 * after losing its disk. */
bool program_is_dynamo(const char *name);

#endif
