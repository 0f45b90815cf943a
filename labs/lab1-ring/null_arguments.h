/* null_arguments.h: calls of ring.h in which one pointer is NULL and all else is sound. */
#ifndef LAB1_NULL_ARGUMENTS_H
#define LAB1_NULL_ARGUMENTS_H

#include "dynamo/ring.h"

#include <stdbool.h>
#include <stdint.h>

/* Makes call `number` of the list in null_arguments.c, on a ring of strategy 1 and one of
 * strategy 3 that have members, and gives what it returns. *only: nothing was
 * written to where results belong. */
int64_t with_null(uint64_t number, struct ring *tokens, struct ring *table,
                  bool *only);

#endif
