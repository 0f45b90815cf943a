/* ring_owners.h: partitions, and the rules that a table of their owners keeps. */
#ifndef RING_OWNERS_H
#define RING_OWNERS_H

#include "ring_parts.h"

/* The partition that holds a position. */
uint32_t partition_of(const struct ring *ring, struct position position);

/* The first position of a partition; of the one after the last: 0. */
struct position partition_start(const struct ring *ring, uint32_t partition);

/* Gives a ring of strategy 3 its table, if it has none yet. False: there is no
 * memory. */
bool ensure_table(struct ring *ring);

/* DYN_ECORRUPT where an owner is no member, or a member does not own its share. */
int check_owners(const struct ring *ring);

#endif
