/* masking.h: masking quorums, which keep a register working with up to f
 * Byzantine replicas (Malkhi and Reiter, 1998). You implement these functions
 * and masking_program in masking.c (lab 2, part C).
 *
 * A Byzantine node (a liar) may send any reply at any time, or no reply at all.
 * Several Byzantine nodes may collude. However, they cannot impersonate other
 * nodes, and they do not originate "store" messages. The node that coordinates
 * a request is never Byzantine.
 *
 * Ownership and NULL pointers: as in quorum.h. A function that allocates memory
 * may return DYN_ENOMEM. */
#ifndef DYNAMO_MASKING_H
#define DYNAMO_MASKING_H

#include "dynamo/register.h"

#include <stddef.h>
#include <stdint.h>

/* ---- Choosing among replies ----
 *
 * At most f of the replying nodes are Byzantine, but the caller does not know
 * which. If f + 1 distinct nodes send the same reply, at least one of them is
 * correct. */

/* Chooses the highest version that enough nodes vouch for. A (version, value)
 * pair is vouched for if at least f + 1 distinct nodes replied with exactly
 * that version and value. Of the pairs that are vouched for, the function picks
 * the pair with the highest version, and stores the index of any reply that
 * contains it in *chosen.
 *
 * The replies may be in any order. If a node appears more than once, only its
 * first reply counts. If two vouched-for pairs have the same version, which
 * would mean that f was too small, choose either.
 * DYN_EUNAVAILABLE: no pair is vouched for. */
int masking_choose(const struct register_reply *replies, size_t count,
                   uint32_t f, size_t *chosen);

/* Finds the highest counter that at least f + 1 distinct nodes have reached. A
 * node has reached a counter if it replied with that counter or a higher one.
 * If a node appears more than once, only its first reply counts.
 * DYN_EUNAVAILABLE: fewer than f + 1 distinct nodes replied. */
int masking_counter(const struct register_reply *replies, size_t count,
                    uint32_t f, uint64_t *counter);

/* Finds the smallest quorum size R = W that is both safe and live (quorum.h).
 * DYN_EINVAL: no such size exists, because n < 4f + 1 (this includes n = 0). */
int masking_size(uint32_t n, uint32_t f, uint32_t *size);

/* ---- The program ----
 *
 * masking_program uses the same messages and placement as register_program, and
 * has the same required behaviour and implementation choices (register.h). It
 * differs as follows.
 *
 * open returns DYN_EINVAL unless N, R, W and f satisfy both masking_safe and
 * masking_live (quorum.h).
 *
 * Once R replicas have replied, a get returns the value of the highest
 * vouched-for pair. If no pair is vouched for, the get queries all N replicas
 * again, including those that have replied, every retry_ms until give_up_ms has
 * elapsed. Only one reply per replica counts: either its latest reply or its
 * reply with the highest version.
 *
 * A put chooses a version higher than that of every put that returned DYN_OK
 * before this put was issued, regardless of what Byzantine nodes reply.
 * Byzantine nodes must not be able to make counters grow faster than they would
 * through puts alone.
 *
 * The masking register is a *safe* register. A get that overlaps no put of its
 * key returns the value of the last put that returned DYN_OK, or no values if
 * there was no such put. (If the last puts were concurrent, the get returns the
 * value of one of them.) A get that overlaps a put may return that put's value,
 * an older value or DYN_EUNAVAILABLE, but never a value that was not written. A
 * put that returned an error or got no reply is considered to overlap every
 * later operation.
 *
 * Liveness. The register's liveness guarantee applies if at least max(R, W) of
 * the reachable replicas are correct. A put then completes regardless of other
 * puts. A get completes if it queries the replicas while no put of its key is
 * in progress; until then, it may find no vouched-for pair. A put that returned
 * an error or got no reply is considered to remain in progress. */

#endif
