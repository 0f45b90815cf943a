/* slices.h: compares slices, and keeps copies of them.
 *
 * An *owned* slice is either zeroed or points to memory from malloc. Writing to
 * it frees its previous contents, so initialise it: struct slice s = {0}. */
#ifndef LIB_SLICES_H
#define LIB_SLICES_H

#include "dynamo/slice.h"

/* Returns whether two slices contain the same bytes. */
bool slice_equal(struct slice a, struct slice b);

/* Replaces *owned with a copy of `bytes`, which may point into *owned.
 * DYN_ENOMEM: out of memory; *owned is unchanged. */
[[nodiscard]] int slice_assign(struct slice *owned, struct slice bytes);

/* Frees *owned and leaves it empty. */
void slice_free(struct slice *owned);

#endif
