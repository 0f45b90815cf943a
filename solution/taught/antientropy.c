/* antientropy.c: replica synchronization with Merkle trees (section 4.7). See
 * dynamo/antientropy.h.
 *
 * A range is the set of keys that have the same N owners, and each range has
 * its own tree. In each round, a node sends the root hash of each range to one
 * of the range's other owners. An empty node has no ranges, so it relies on its
 * peers to refill it.
 *
 * A comparison has no state, because each reply names the subtree or key that
 * it describes. Nothing is retransmitted: the next round finds any difference
 * that remains. Sets are only merged, so late and duplicate replies are safe.
 * The number of requests in flight is not limited. */
#include "dynamo/antientropy.h"

#include "antientropy_helpers.h"
#include "dynamo/err.h"

#include <stdlib.h>

/* All requests share one operation number. Its highest bit distinguishes their
 * replies from those that the coordinator is waiting for. */
#define SYNC_OPERATION (UINT64_C(1) << 63)

struct antientropy {
    struct antientropy_config config;
    struct sync_ranges ranges;
    size_t round;
};

/* ---- Maintaining the trees ---- */

int antientropy_open(struct antientropy **antientropy,
                     const struct antientropy_config *config, struct env *env)
{
    struct antientropy *created = calloc(1, sizeof *created);
    struct slice key = {NULL, 0}, set;
    int rv;

    if (created == NULL)
        return DYN_ENOMEM;
    created->config = *config;
    rv = sync_ranges_init(&created->ranges, config);
    while (rv == DYN_OK && !config->load_later &&
           coordinator_next(config->store, env, key, &key, &set) == DYN_OK)
        rv = antientropy_storing(created, key, set);
    if (rv != DYN_OK) {
        antientropy_close(created);
        return rv;
    }
    *antientropy = created;
    return DYN_OK;
}

void antientropy_close(struct antientropy *antientropy)
{
    if (antientropy == NULL)
        return;
    sync_ranges_free(&antientropy->ranges);
    free(antientropy);
}

int antientropy_storing(struct antientropy *antientropy, struct slice key,
                        struct slice set)
{
    struct slice name;
    struct sync_range *range;
    int rv = sync_range_name(&antientropy->ranges, key, &name);

    if (rv != DYN_OK || !sync_has_owner(name, antientropy->config.self))
        return rv;
    rv = sync_find_or_add_range(&antientropy->ranges, name, &range);
    return rv == DYN_OK ? merkle_put(range->tree, key, set) : rv;
}

/* ---- Starting comparisons ---- */

/* Sends this node's hash of a subtree, which the peer compares with its own. */
static void request_tree(struct antientropy *antientropy, struct env *env,
                         node_id peer, struct slice range,
                         const struct merkle_node *subtree)
{
    struct merkle *const tree = sync_tree_of(&antientropy->ranges, range);
    uint8_t path[MERKLE_DEPTH_MAX];
    struct digest hash;

    if (merkle_hash(tree, subtree, &hash) != DYN_OK)
        return;
    env_send(env, peer,
             &(struct message){.kind = MESSAGE_ASK_TREE,
                               .operation = SYNC_OPERATION,
                               .range = range,
                               .path = sync_write_path(subtree, path),
                               .hash = {hash.byte, sizeof hash}});
}

/* Selects a range's owners in round-robin order, so that every pair of owners
 * is compared within N rounds, whichever other nodes are down. */
static node_id choose_owner(const struct antientropy *antientropy,
                            struct slice range)
{
    return sync_owner_at(range, antientropy->round % antientropy->config.n);
}

void antientropy_look(struct antientropy *antientropy, struct env *env)
{
    const struct merkle_node root = {0};

    antientropy->round++;
    for (size_t i = 0; i < antientropy->ranges.count; i++) {
        const struct slice range = antientropy->ranges.range[i]->name;
        const node_id peer = choose_owner(antientropy, range);

        if (peer != antientropy->config.self)
            request_tree(antientropy, env, peer, range, &root);
    }
}

/* ---- Handling messages ---- */

/* Returns the tree that a "tree?" or "tree" message refers to, and decodes its
 * path into *subtree. Returns NULL if the message is malformed, or if either
 * node does not own the range. */
static struct merkle *find_tree(struct antientropy *antientropy, node_id from,
                                const struct message *message,
                                struct merkle_node *subtree)
{
    if (!sync_is_range_name(&antientropy->ranges, message->range) ||
        !sync_has_owner(message->range, antientropy->config.self) ||
        !sync_has_owner(message->range, from) ||
        !sync_read_path(message->path, subtree))
        return NULL;
    return sync_tree_of(&antientropy->ranges, message->range);
}

/* Replies with a description of the subtree, or with zero bytes if the hashes
 * match. */
static void on_tree_request(struct antientropy *antientropy, struct env *env,
                            node_id from, const struct message *request)
{
    struct merkle_node subtree;
    struct merkle *const tree = find_tree(antientropy, from, request, &subtree);
    uint8_t buffer[MERKLE_DESCRIPTION_MAX];
    struct digest hash;
    size_t size = 0;

    if (tree == NULL || merkle_hash(tree, &subtree, &hash) != DYN_OK)
        return;
    if (!sync_equal(request->hash, (struct slice){hash.byte, sizeof hash}) &&
        merkle_describe(tree, &subtree, buffer, sizeof buffer, &size) != DYN_OK)
        return;
    env_send(env, from,
             &(struct message){.kind = MESSAGE_TREE,
                               .operation = request->operation,
                               .range = request->range,
                               .path = request->path,
                               .tree = {buffer, size}});
}

/* Requests every child subtree or key that differs (section 4.7). */
static void on_tree(struct antientropy *antientropy, struct env *env,
                    node_id from, const struct message *reply)
{
    struct merkle_node subtree;
    struct merkle *const tree = find_tree(antientropy, from, reply, &subtree);
    struct merkle_difference difference;

    if (tree == NULL || reply->tree.size == 0 ||
        merkle_compare(tree, &subtree, reply->tree.data, reply->tree.size,
                       &difference) != DYN_OK)
        return;
    for (size_t i = 0; i < difference.node_count; i++)
        request_tree(antientropy, env, from, reply->range,
                     &difference.nodes[i]);
    for (size_t i = 0; i < difference.key_count; i++)
        env_send(env, from,
                 &(struct message){.kind = MESSAGE_ASK_VERSIONS,
                                   .operation = SYNC_OPERATION,
                                   .key = difference.keys[i]});
}

/* Returns true if both this node and `peer` own the key. During a membership
 * change, the peer may use a different ring, and a reply may arrive after the
 * key has moved. */
static bool both_own(struct antientropy *antientropy, node_id peer,
                     struct slice key)
{
    struct slice range;

    return sync_range_name(&antientropy->ranges, key, &range) == DYN_OK &&
           sync_has_owner(range, antientropy->config.self) &&
           sync_has_owner(range, peer);
}

/* Merges the peer's set, and sends the result back if the peer lacks any of it.
 * Copying either set could lose a version, because they may be concurrent. */
static void on_versions(struct antientropy *antientropy, struct env *env,
                        node_id from, const struct message *reply)
{
    struct slice merged;

    if (!both_own(antientropy, from, reply->key))
        return;
    if (coordinator_merge(antientropy->config.store, env, reply->key,
                          reply->versions, &merged) != DYN_OK)
        return;
    if (!sync_equal(merged, reply->versions))
        env_send(env, from,
                 &(struct message){.kind = MESSAGE_MERGE,
                                   .operation = SYNC_OPERATION,
                                   .key = reply->key,
                                   .versions = merged});
}

bool antientropy_take(struct antientropy *antientropy, struct env *env,
                      node_id from, const struct message *message)
{
    if (message->kind == MESSAGE_ASK_TREE) {
        on_tree_request(antientropy, env, from, message);
        return true;
    }
    if (message->kind == MESSAGE_TREE) {
        on_tree(antientropy, env, from, message);
        return true;
    }
    if (message->kind == MESSAGE_VERSIONS &&
        message->operation == SYNC_OPERATION) {
        on_versions(antientropy, env, from, message);
        return true;
    }
    return false;
}
