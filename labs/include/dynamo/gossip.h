/* gossip.h: the gossip protocol that spreads membership changes between nodes
 * (section 4.8.1). You implement these functions in gossip.c (lab 4, part F).
 *
 * Ownership: the caller must close every gossip object that it opens. Pointer
 * arguments are borrowed only for the duration of the call, except that the
 * pointers in the configuration stay valid for the lifetime of the object.
 *
 * Errors: any function that returns an error code may return DYN_ENOMEM.
 * Pointers are never NULL, except in calls to gossip_close. */
#ifndef DYNAMO_GOSSIP_H
#define DYNAMO_GOSSIP_H

#include "dynamo/env.h"
#include "dynamo/message.h"
#include "dynamo/view.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct gossip; /* defined by your implementation */

struct gossip_config {
    node_id self;
    /* The initial members of the cluster, with no duplicates. Every node is
     * configured with this list, which may include this node. */
    const node_id *seeds;
    size_t seed_count; /* at least 1 */
};

/* ---- The local view ----
 *
 * Each node has one view (view.h). It keeps the view in its local store under
 * GOSSIP_VIEW_KEY (a 1-byte key), encoded by view_encode. After a change, the
 * node must store its view before it sends any message or reply. This ensures
 * that no other node learns of a change that this node could lose in a crash.
 * If the new view cannot be stored, the node keeps the old view. */

enum { GOSSIP_VIEW_KEY = 0xf3 };

/* Creates a node's gossip object and loads the view from the local store. If no
 * view is stored, the initial view consists of one join for each seed, in
 * order, with weight 1 and with `by` set to that seed. This initial view is the
 * same on all nodes, and this function does not store it.
 * DYN_ECORRUPT: the stored bytes are not a valid view. */
int gossip_open(struct gossip **gossip, const struct gossip_config *config,
                struct env *env);

/* Frees the gossip object. NULL is allowed. */
void gossip_close(struct gossip *gossip);

/* Returns the current view, which is borrowed until a function modifies it. */
const struct view *gossip_view(const struct gossip *gossip);

/* Applies a join or leave of `node` that an administrator has submitted to this
 * node. On DYN_OK, the change is in both the view and the store. Any other
 * result is an error from view_join, view_leave or env_put, and means that
 * nothing has changed. These functions send no messages; other nodes learn of
 * the change by requesting the view. */
int gossip_join(struct gossip *gossip, struct env *env, node_id node,
                uint32_t weight);
int gossip_leave(struct gossip *gossip, struct env *env, node_id node);

/* ---- Exchanging views ----
 *
 *     "view?"   Carries the hash of the sender's view (view_hash). If the
 *               receiver's view has the same hash, the receiver does not
 *               reply, and the sender does not wait for a reply. Otherwise
 *               the receiver replies with "view".
 *     "view"    Carries the whole encoded view. The receiver merges it into
 *               its own view. If the merged view contains changes that the
 *               message lacked, the receiver replies with another "view".
 * Both nodes therefore have the same view once the third message has arrived,
 * and each reply contains more changes than the previous one. A "view" that is
 * late, duplicated or unsolicited is handled like any other. A "view" that
 * cannot be decoded or cannot be stored is dropped without a reply. */

/* Sends "view?" to one node, chosen with env_random. This function is called
 * every gossip_ms. The node is chosen uniformly from the members and the seeds,
 * excluding this node. A node that has left therefore learns of changes only if
 * it is a seed or sends "view?" itself. If there is no other node to choose,
 * nothing is sent. */
void gossip_look(struct gossip *gossip, struct env *env);

/* Handles a "view?" or "view" and returns true, or returns false for any other
 * message. Sets *changed to whether the message added any changes to this
 * node's view. *changed is false for any other message. */
bool gossip_take(struct gossip *gossip, struct env *env, node_id from,
                 const struct message *message, bool *changed);

#endif
