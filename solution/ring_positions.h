/* ring_positions.h: ordering of positions on the ring. */
#ifndef RING_POSITIONS_H
#define RING_POSITIONS_H

#include "dynamo/ring.h"

/* Returns a negative number if a < b, 0 if a == b, and a positive number if a >
 * b. */
int compare_positions(struct position a, struct position b);

#endif
