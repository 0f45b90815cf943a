/* lab_defaults.c: empty tables for a lab that has no calls.c or no programs.c.
 * A lab's own definitions take precedence over these weak symbols. */
#include "calls_node.h"

#include <stddef.h>

__attribute__((weak)) const struct call *const lab_calls[] = {NULL};
__attribute__((weak)) const struct program *const lab_programs[] = {NULL};
