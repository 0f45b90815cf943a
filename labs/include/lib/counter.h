/* counter.h: keeps 64-bit counters in the node's local store. */
#ifndef LIB_COUNTER_H
#define LIB_COUNTER_H

#include "dynamo/env.h"

#include <stdint.h>

/* Reads the counter under the store key `name`, or 0 if it was never saved.
 * DYN_ECORRUPT: the key holds something other than a counter. */
[[nodiscard]] int counter_load(struct env *env, const char *name,
                               uint64_t *value);

/* Writes the counter with a single env_put, and returns that call's result. */
[[nodiscard]] int counter_save(struct env *env, const char *name,
                               uint64_t value);

#endif
