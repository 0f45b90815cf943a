/* context.h: converts between vector clocks and clients' contexts, using your
 * vclock.c. Both functions can also fail with DYN_ENOMEM. */
#ifndef LIB_CONTEXT_H
#define LIB_CONTEXT_H

#include "dynamo/slice.h"
#include "dynamo/vclock.h"

/* Replaces *owned (slices.h) with the context for this key and clock. */
[[nodiscard]] int context_encode(struct slice key, const struct vclock *clock,
                                 struct slice *owned);

/* Decodes a client's context, which may be empty. The caller closes *clock.
 * DYN_ECORRUPT: the context was modified, or belongs to another key. */
[[nodiscard]] int context_decode(struct slice key, struct slice context,
                                 struct vclock **clock);

#endif
