/* ring_owners.h: partition arithmetic and validation of the owner table. */
#ifndef RING_OWNERS_H
#define RING_OWNERS_H

#include "ring_parts.h"

/* Returns the partition that contains `position`. */
uint32_t partition_of(const struct ring *ring, struct position position);

/* Returns the first position of a partition. Partition Q, one past the last,
 * wraps around to position 0. */
struct position partition_start(const struct ring *ring, uint32_t partition);

/* Allocates the owner table of a strategy 3 ring unless it already exists.
 * Returns false if out of memory. */
bool ensure_table(struct ring *ring);

/* Validates the owner table. Returns DYN_ECORRUPT if an owner is not a member
 * or if a member owns no partition. */
int check_owners(const struct ring *ring);

#endif
