/* null_arguments.h: calls to ring.h that pass one NULL pointer and otherwise
 * valid arguments. */
#ifndef LAB1_NULL_ARGUMENTS_H
#define LAB1_NULL_ARGUMENTS_H

#include "dynamo/ring.h"

#include <stdint.h>

/* Makes call `number` from the list in null_arguments.c and returns its result.
 * `tokens` and `table` must be non-empty rings of strategy 1 and 3. */
int64_t lab1_call_with_null(uint64_t number, struct ring *tokens,
                            struct ring *table);

#endif
