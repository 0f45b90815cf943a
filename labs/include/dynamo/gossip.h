/* gossip.h: the gossip protocol that spreads membership changes between nodes
 * (section 4.8.1). You implement these functions in gossip.c (lab 4).
 *
 * The pointers in the configuration stay valid until gossip_close. */
#ifndef DYNAMO_GOSSIP_H
#define DYNAMO_GOSSIP_H

#include "dynamo/env.h"
#include "dynamo/message.h"
#include "dynamo/view.h"

#include <stddef.h>
#include <stdint.h>

struct gossip; /* defined by your implementation */

struct gossip_config {
    node_id self;
    /* The initial members of the cluster, which may include this node. */
    const node_id *seeds;
    size_t seed_count; /* at least 1 */
};

/* ---- The local view ----
 *
 * A node stores its view (view.h) under GOSSIP_VIEW_KEY (a 1-byte key), encoded
 * by view_encode. It must store a change before it sends or acknowledges it, so
 * that nobody learns of a change that the node could lose in a crash. */

enum { GOSSIP_VIEW_KEY = 0xf3 };

/* Creates a node's gossip object and loads the view from the local store. If no
 * view is stored, the initial view consists of one join for each seed, in
 * order, with weight 1 and with `by` set to that seed. */
[[nodiscard]] int gossip_open(struct gossip **gossip,
                              const struct gossip_config *config,
                              struct env *env);

/* Frees the gossip object. NULL is allowed. */
void gossip_close(struct gossip *gossip);

/* Returns the current view, which is borrowed until a function modifies it. */
const struct view *gossip_view(const struct gossip *gossip);

/* Applies a join or leave of `node` that an administrator has submitted to this
 * node. Returns any error from view_join or view_leave. */
[[nodiscard]] int gossip_join(struct gossip *gossip, struct env *env,
                              node_id node, uint32_t weight);
[[nodiscard]] int gossip_leave(struct gossip *gossip, struct env *env,
                               node_id node);

/* ---- Exchanging views ----
 *
 *     "view?"   Carries the hash of the sender's view (view_hash). The
 *               receiver replies with "view" if and only if its hash differs.
 *     "view"    Carries the whole encoded view, and may be unsolicited. The
 *               receiver merges it into its own view, and replies with "view"
 *               if it has changes that the message lacked.
 *
 * In a healthy cluster of n nodes, a change must reach all nodes within
 * 10 + 4 * log2(n) rounds. Every node, even a non-member, keeps sending "view?"
 * to each of the other members and seeds, at least once in 50 * n rounds. Once
 * its view has not changed for 100 rounds, a node sends "view" only as a reply,
 * and sends at most three messages per round on average, not counting replies.
 *
 * Suggested design (optional): in each round, send "view?" to one node that
 * you choose with env_random. */

/* Starts a round. Called every gossip_ms. */
void gossip_look(struct gossip *gossip, struct env *env);

/* Handles a "view?" or "view" and returns true, or returns false for any other
 * message. Sets *changed to whether the message added any changes to this
 * node's view. If it did, stores the view before returning. */
bool gossip_take(struct gossip *gossip, struct env *env, node_id from,
                 const struct message *message, bool *changed);

/* ---- Robustness (full track only) ----
 *
 * gossip_open fails if the stored view is corrupt. A corrupt "view" changes
 * nothing, and a hash of the wrong length is harmless. If memory runs out, a
 * change is either applied and stored, or not applied at all. A view may have
 * thousands of changes. */

#endif
