/* masking.h: masking quorums, which keep a register working with up to f
 * Byzantine replicas (Malkhi and Reiter, 1998). You implement these functions
 * and masking_program in masking.c (lab 2).
 *
 * A Byzantine node (a liar) may send any reply at any time, or no reply at all.
 * Several Byzantine nodes may collude. However, they cannot impersonate other
 * nodes, and they do not originate "store" messages. The node that coordinates
 * a request is never Byzantine.
 *
 * Pointer arguments are borrowed only for the duration of the call. */
#ifndef DYNAMO_MASKING_H
#define DYNAMO_MASKING_H

#include "dynamo/register.h"

#include <stddef.h>
#include <stdint.h>

/* ---- Choosing among replies ----
 *
 * The replies may be in any order. A node that appears more than once counts
 * only once, with any one of its replies. */

/* A (version, value) pair is vouched for if at least f + 1 distinct nodes
 * replied with exactly that pair. Finds a vouched-for pair with the highest
 * version, and stores the index of any reply that contains it in *chosen.
 * DYN_EUNAVAILABLE: no pair is vouched for. */
[[nodiscard]] int masking_choose(const struct register_reply *replies,
                                 size_t count, uint32_t f, size_t *chosen);

/* Finds the highest counter that at least f + 1 distinct nodes have reached. A
 * node has reached a counter if it replied with that counter or a higher one.
 * DYN_EUNAVAILABLE: fewer than f + 1 distinct nodes replied. */
[[nodiscard]] int masking_counter(const struct register_reply *replies,
                                  size_t count, uint32_t f, uint64_t *counter);

/* Finds the smallest quorum size R = W that is both safe and live (quorum.h).
 * DYN_EINVAL: no such size exists, because n < 4f + 1. */
[[nodiscard]] int masking_size(uint32_t n, uint32_t f, uint32_t *size);

/* ---- The program ----
 *
 * masking_program follows register.h, except for the guarantees below. Its
 * quorum sizes are safe and live (quorum.h). A put that failed or got no reply
 * is considered to remain in progress.
 *
 * Safety. A get returns only a value that is vouched for. If the get overlaps
 * no put of its key, it returns the value of the last put (or of one of the
 * last puts, if they were concurrent), or no values if there was no put.
 *
 * Liveness. The budget in register.h applies once max(R, W) correct replicas
 * are reachable and, for a get, no put of its key is in progress. A get that
 * finds no vouched-for pair must therefore keep querying. Byzantine nodes must
 * not be able to exhaust the version counters. */

/* ---- Robustness (full track only) ----
 *
 * NULL pointers are invalid arguments (err.h), and n and f may be close to
 * 2^32. open returns DYN_EINVAL unless the quorum sizes are safe and live. */

#endif
