/* antientropy.c: replica synchronization with Merkle trees (section 4.7).
 *
 * The interface is specified in dynamo/antientropy.h. */
/* Package edition 3. Keep this line. */
#include "dynamo/antientropy.h"

#include "dynamo/err.h"

#include <stdlib.h>

/* @provided E */

/* The core track provides the trees, the state of a comparison, and the
 * iteration over peers and ranges. Your part is the protocol:
 * antientropy_storing, antientropy_look and antientropy_take. The helpers
 * follow the suggested design, and you may change or replace them. */

#include "dynamo/bytes.h"

#include <assert.h>
#include <string.h>

enum {
    HASH_SIZE = sizeof(struct digest),
    /* The depth-first traversal pushes at most 16 subtrees per level. */
    STACK_MAX = 16 * MERKLE_DEPTH_MAX,
    KEYS_MAX = 2 * MERKLE_LEAF_MAX,
};

struct range {
    uint8_t *name;
    struct merkle *tree;
};

/* The state of a comparison with one peer: the requests in flight and the
 * subtrees that remain to be compared. */
struct comparison {
    bool active;
    node_id peer;
    const struct range *range;
    struct merkle_node stack[STACK_MAX]; /* subtrees still to compare */
    size_t stack_size;
    uint64_t number; /* operation number of the pending requests */
    uint32_t retries;
    bool tree_pending;
    struct merkle_node subtree;
    struct slice pending_keys[KEYS_MAX]; /* owned copies */
    size_t pending_count;
};

struct antientropy {
    struct antientropy_config config;
    node_id *owners;       /* scratch space for N node IDs */
    uint8_t *name;         /* scratch space for one range name */
    struct range **ranges; /* sorted by name */
    size_t range_count;
    struct merkle *empty_tree; /* used for ranges with no local keys */
    struct comparison current;
};

/* @starter
struct antientropy {
    struct antientropy_config config;
    // Add fields for one tree per range and for the comparison in progress.
};
@end */

/* @provided */

/* ---- Ranges ---- */

static size_t name_size(const struct antientropy *antientropy)
{
    return 4 * (size_t)antientropy->config.n;
}

/* Returns true if `node` is one of the owners listed in a range name. */
static inline bool has_owner(const struct antientropy *antientropy,
                             const uint8_t *name, node_id node)
{
    for (size_t i = 0; i < name_size(antientropy); i += 4)
        if (bytes_read(name + i, 4) == node)
            return true;
    return false;
}

/* Returns the index of the range with the given name, or the index at which to
 * insert it if *found is false. */
static size_t search_range(const struct antientropy *antientropy,
                           const uint8_t *name, bool *found)
{
    size_t low = 0, high = antientropy->range_count;

    *found = false;
    while (low < high && !*found) {
        const size_t middle = (low + high) / 2;
        const int order = memcmp(antientropy->ranges[middle]->name, name,
                                 name_size(antientropy));

        *found = order == 0;
        if (order < 0)
            low = middle + 1;
        else
            high = middle;
    }
    return high;
}

static void free_range(struct range *range)
{
    merkle_close(range->tree);
    free(range->name);
    free(range);
}

/* Looks up the range with the given name, creating it if necessary. */
static inline int find_range(struct antientropy *antientropy,
                             const uint8_t *name, struct range **range)
{
    bool found;
    const size_t index = search_range(antientropy, name, &found);
    struct range *created, **grown;

    if (found) {
        *range = antientropy->ranges[index];
        return DYN_OK;
    }
    grown = realloc(antientropy->ranges,
                    (antientropy->range_count + 1) * sizeof(struct range *));
    if (grown == NULL)
        return DYN_ENOMEM;
    antientropy->ranges = grown;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    created->name = malloc(name_size(antientropy));
    if (created->name == NULL || merkle_open(&created->tree) != DYN_OK) {
        free_range(created);
        return DYN_ENOMEM;
    }
    memcpy(created->name, name, name_size(antientropy));
    memmove(grown + index + 1, grown + index,
            (antientropy->range_count - index) * sizeof(struct range *));
    grown[index] = created;
    antientropy->range_count++;
    antientropy->config.tree_opened(antientropy->config.context, created->tree);
    *range = created;
    return DYN_OK;
}

/* @starter
@end */

int antientropy_open(struct antientropy **antientropy,
                     const struct antientropy_config *config, struct env *env)
{
    /* @provided */
    struct antientropy *created = calloc(1, sizeof *created);
    struct slice key = {NULL, 0}, set;
    int rv;

    if (created == NULL)
        return DYN_ENOMEM;
    created->config = *config;
    created->current.number = UINT64_C(1) << 63;
    created->current.peer = UINT32_MAX; // so the lowest peer is chosen first
    created->owners = calloc(config->n, sizeof *created->owners);
    created->name = calloc(config->n, 4);
    rv = created->owners == NULL || created->name == NULL
             ? DYN_ENOMEM
             : merkle_open(&created->empty_tree);
    while (rv == DYN_OK && !config->load_later &&
           coordinator_next(config->store, env, key, &key, &set) == DYN_OK)
        rv = antientropy_storing(created, key, set);
    if (rv != DYN_OK) {
        antientropy_close(created);
        return rv;
    }
    *antientropy = created;
    return DYN_OK;
    /* @starter
    (void)antientropy;
    (void)config;
    (void)env;
    return DYN_ETODO;
    @end */
}

/* @provided */

/* Frees all pending keys. */
static void clear_pending_keys(struct comparison *current)
{
    while (current->pending_count > 0)
        free((uint8_t *)(uintptr_t)current
                 ->pending_keys[--current->pending_count]
                 .data);
}

/* @starter
@end */

void antientropy_close(struct antientropy *antientropy)
{
    /* @provided */
    if (antientropy == NULL)
        return;
    clear_pending_keys(&antientropy->current);
    for (size_t i = 0; i < antientropy->range_count; i++)
        free_range(antientropy->ranges[i]);
    free(antientropy->ranges);
    merkle_close(antientropy->empty_tree);
    free(antientropy->owners);
    free(antientropy->name);
    free(antientropy);
    /* @starter
    (void)antientropy;
    @end */
}

/* @provided */

/* Writes the name of the range that contains `key` to `name`. A range name is
 * the sorted list of its owners. */
static inline int range_name_of(struct antientropy *antientropy,
                                struct slice key, uint8_t *name)
{
    const size_t n = antientropy->config.n;
    node_id *const owners = antientropy->owners;
    const int rv = ring_preference_list(antientropy->config.ring,
                                        ring_position(key), n, owners);

    if (rv != DYN_OK)
        return rv;
    for (size_t i = 1; i < n; i++)
        for (size_t at = i; at > 0 && owners[at - 1] > owners[at]; at--) {
            const node_id moved = owners[at];

            owners[at] = owners[at - 1];
            owners[at - 1] = moved;
        }
    for (size_t i = 0; i < n; i++)
        bytes_write(name + 4 * i, 4, owners[i]);
    return DYN_OK;
}

/* @starter
@end */

int antientropy_storing(struct antientropy *antientropy, struct slice key,
                        struct slice set)
{
    /* @solution */
    uint8_t *const name = antientropy->name;
    struct range *range;
    int rv = range_name_of(antientropy, key, name);

    if (rv == DYN_OK &&
        has_owner(antientropy, name, antientropy->config.self)) {
        rv = find_range(antientropy, name, &range);
        if (rv == DYN_OK)
            rv = merkle_put(range->tree, key, set);
    }
    return rv;
    /* @starter
    (void)antientropy;
    (void)key;
    (void)set;
    return DYN_ETODO;
    @end */
}

/* ---- Comparing replicas ---- */

/* @provided */

/* Encodes a subtree's path for a "tree?" or "tree" message. `buffer` receives
 * the result and must hold MERKLE_DEPTH_MAX bytes. */
static inline struct slice write_path(const struct merkle_node *node,
                                      uint8_t *buffer)
{
    for (uint32_t i = 0; i < node->depth; i++)
        buffer[i] = i % 2 == 0 ? node->path.byte[i / 2] >> 4
                               : node->path.byte[i / 2] & 15;
    return (struct slice){buffer, node->depth};
}

/* Decodes a path into *node. Returns false if the path is invalid. */
static inline bool read_path(struct slice path, struct merkle_node *node)
{
    *node = (struct merkle_node){.depth = (uint32_t)path.size};
    if (path.size > MERKLE_DEPTH_MAX)
        return false;
    for (size_t i = 0; i < path.size; i++) {
        if (path.data[i] > 15)
            return false;
        node->path.byte[i / 2] |=
            (uint8_t)(path.data[i] << (i % 2 == 0 ? 4 : 0));
    }
    return true;
}

static inline bool equal(struct slice a, struct slice b)
{
    return a.size == b.size &&
           (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

static inline void note_request(struct antientropy *antientropy,
                                struct env *env, node_id node)
{
    (void)detector_asked(antientropy->config.detector, node, env_now_ms(env));
}

/* Adds a copy of `key` to the pending keys and returns the copy. Returns NULL
 * if out of memory. */
static inline const uint8_t *add_pending_key(struct comparison *current,
                                             struct slice key)
{
    uint8_t *const copy = malloc(key.size);

    if (copy == NULL)
        return NULL;
    memcpy(copy, key.data, key.size);
    current->pending_keys[current->pending_count++] =
        (struct slice){copy, key.size};
    return copy;
}

/* Removes and frees the pending key at index `at`. */
static inline void remove_pending_key(struct comparison *current, size_t at)
{
    free((uint8_t *)(uintptr_t)current->pending_keys[at].data);
    current->pending_keys[at] = current->pending_keys[--current->pending_count];
}

/* @solution */

/* Sends or retransmits all pending requests. */
static void send_requests(struct antientropy *antientropy, struct env *env)
{
    struct comparison *const current = &antientropy->current;
    uint8_t path[MERKLE_DEPTH_MAX];
    struct digest hash;

    assert(current->active && current->range != NULL);
    assert(!current->tree_pending || current->pending_count == 0);
    if (current->tree_pending &&
        merkle_hash(current->range->tree, &current->subtree, &hash) == DYN_OK) {
        note_request(antientropy, env, current->peer);
        env_send(env, current->peer,
                 &(struct message){
                     .kind = MESSAGE_ASK_TREE,
                     .operation = current->number,
                     .range = {current->range->name, name_size(antientropy)},
                     .path = write_path(&current->subtree, path),
                     .hash = {hash.byte, HASH_SIZE}});
    }
    for (size_t i = 0; i < current->pending_count; i++) {
        note_request(antientropy, env, current->peer);
        env_send(env, current->peer,
                 &(struct message){.kind = MESSAGE_ASK_VERSIONS,
                                   .operation = current->number,
                                   .key = current->pending_keys[i]});
    }
}

/* Sends the pending requests for the first time, under a new operation
 * number. */
static void begin_requests(struct antientropy *antientropy, struct env *env)
{
    assert(antientropy->current.tree_pending ||
           antientropy->current.pending_count > 0);
    antientropy->current.number++;
    antientropy->current.retries = 0;
    send_requests(antientropy, env);
}

/* @provided */

/* Returns the first range following `after` that current.peer also owns, or
 * NULL if there is none. If `after` is NULL, the search starts at the first
 * range. */
static inline const struct range *
next_range(const struct antientropy *antientropy, const struct range *after)
{
    for (size_t i = 0; i < antientropy->range_count; i++) {
        const struct range *const range = antientropy->ranges[i];

        if ((after == NULL ||
             memcmp(range->name, after->name, name_size(antientropy)) > 0) &&
            has_owner(antientropy, range->name, antientropy->current.peer))
            return range;
    }
    return NULL;
}

/* @solution */

/* Requests the next subtree, moving on to the next range if necessary. Ends the
 * comparison after the last range. Must not be called while a request is
 * pending. */
static void advance(struct antientropy *antientropy, struct env *env)
{
    struct comparison *const current = &antientropy->current;

    assert(!current->tree_pending && current->pending_count == 0);
    if (current->stack_size == 0) {
        current->range = next_range(antientropy, current->range);
        current->active = current->range != NULL;
        if (!current->active)
            return;
        current->stack[current->stack_size++] = (struct merkle_node){0};
    }
    current->subtree = current->stack[--current->stack_size];
    current->tree_pending = true;
    begin_requests(antientropy, env);
}

/* @provided */

/* Abandons the current comparison, if there is one. */
static inline void end_comparison(struct comparison *current)
{
    clear_pending_keys(current);
    current->active = current->tree_pending = false;
    current->stack_size = 0;
}

/* Chooses the peer that follows current.peer in round-robin order, skipping
 * suspected nodes. Returns false if there is no candidate. */
static inline bool next_peer(const struct antientropy *antientropy,
                             struct env *env, node_id *peer)
{
    const struct antientropy_config *const config = &antientropy->config;
    bool any = false, any_after = false;
    node_id lowest = 0, after = 0;

    for (size_t i = 0; i < antientropy->range_count; i++)
        for (size_t at = 0; at < name_size(antientropy); at += 4) {
            const node_id node =
                (node_id)bytes_read(antientropy->ranges[i]->name + at, 4);

            if (node == config->self ||
                detector_suspects(config->detector, node, env_now_ms(env)))
                continue;
            if (!any || node < lowest)
                lowest = node;
            any = true;
            if (node <= antientropy->current.peer)
                continue;
            if (!any_after || node < after)
                after = node;
            any_after = true;
        }
    *peer = any_after ? after : lowest;
    return any;
}

/* @starter
@end */

void antientropy_look(struct antientropy *antientropy, struct env *env)
{
    /* @solution */
    struct comparison *const current = &antientropy->current;

    if (current->active && current->retries < ANTIENTROPY_AGAIN &&
        !detector_suspects(antientropy->config.detector, current->peer,
                           env_now_ms(env))) {
        current->retries++;
        send_requests(antientropy, env);
        return;
    }
    end_comparison(current);
    if (!next_peer(antientropy, env, &current->peer))
        return;
    current->range = NULL;
    advance(antientropy, env);
    /* @starter
    (void)antientropy;
    (void)env;
    @end */
}

/* @provided */

/* Returns true if `range` is a valid range name whose owners include both a and
 * b. */
static inline bool is_range_of(const struct antientropy *antientropy,
                               struct slice range, node_id a, node_id b)
{
    if (range.size != name_size(antientropy))
        return false;
    for (size_t i = 4; i < range.size; i += 4)
        if (memcmp(range.data + i - 4, range.data + i, 4) >= 0)
            return false;
    return has_owner(antientropy, range.data, a) &&
           has_owner(antientropy, range.data, b);
}

/* @solution */

static void describe(struct antientropy *antientropy, struct env *env,
                     node_id from, const struct message *request)
{
    struct message answer = {.kind = MESSAGE_TREE,
                             .operation = request->operation,
                             .range = request->range,
                             .path = request->path};
    struct merkle *tree = antientropy->empty_tree;
    uint8_t buffer[MERKLE_DESCRIPTION_MAX];
    struct merkle_node node;
    struct digest hash;
    bool found;

    if (!is_range_of(antientropy, request->range, antientropy->config.self,
                     from) ||
        !read_path(request->path, &node))
        return;
    const size_t index = search_range(antientropy, request->range.data, &found);
    if (found)
        tree = antientropy->ranges[index]->tree;
    if (merkle_hash(tree, &node, &hash) != DYN_OK ||
        merkle_describe(tree, &node, buffer, sizeof buffer,
                        &answer.tree.size) != DYN_OK)
        return;
    answer.tree.data = buffer;
    if (equal(request->hash, (struct slice){hash.byte, HASH_SIZE}))
        answer.tree.size = 0;
    env_send(env, from, &answer);
}

/* @provided */

/* Adds a copy of a key that differs between the replicas to the pending keys.
 * Keys outside current.range are ignored. Does not send a message. */
static inline int request_key(struct antientropy *antientropy, struct slice key)
{
    struct comparison *const current = &antientropy->current;
    uint8_t *const name = antientropy->name;
    const uint8_t *copy;
    int rv = range_name_of(antientropy, key, name);

    if (rv == DYN_OK &&
        memcmp(name, current->range->name, name_size(antientropy)) == 0) {
        copy = add_pending_key(current, key);
        rv = copy == NULL ? DYN_ENOMEM : DYN_OK;
    }
    return rv;
}

/* @solution */

static void take_tree(struct antientropy *antientropy, struct env *env,
                      node_id from, const struct message *message)
{
    struct comparison *const current = &antientropy->current;
    struct merkle_difference difference = {0};
    struct merkle_node node;
    int rv = DYN_OK;

    if (!current->active || !current->tree_pending || from != current->peer ||
        message->operation != current->number ||
        !equal(message->range,
               (struct slice){current->range->name, name_size(antientropy)}) ||
        !read_path(message->path, &node) ||
        memcmp(&node, &current->subtree, sizeof node) != 0)
        return;
    if (message->tree.size > 0)
        rv = merkle_compare(current->range->tree, &node, message->tree.data,
                            message->tree.size, &difference);
    if (rv != DYN_OK)
        return; /* the request stays pending and will be retried */
    current->tree_pending = false;
    /* Descend only into the subtrees whose hashes differ (section 4.7). */
    for (size_t i = difference.node_count; i > 0; i--)
        current->stack[current->stack_size++] = difference.nodes[i - 1];
    /* If memory runs out, the key is skipped until the next comparison. */
    for (size_t i = 0; i < difference.key_count; i++)
        (void)request_key(antientropy, difference.keys[i]);
    if (current->pending_count > 0)
        begin_requests(antientropy, env);
    else
        advance(antientropy, env);
}

static void take_versions(struct antientropy *antientropy, struct env *env,
                          node_id from, const struct message *message)
{
    struct comparison *const current = &antientropy->current;
    struct slice held;
    size_t at = 0;

    if (!current->active || from != current->peer ||
        message->operation != current->number)
        return;
    while (at < current->pending_count &&
           !equal(current->pending_keys[at], message->key))
        at++;
    if (at == current->pending_count ||
        coordinator_merge(antientropy->config.store, env, message->key,
                          message->versions, &held) != DYN_OK)
        return;
    if (!equal(held, message->versions))
        env_send(env, from,
                 &(struct message){.kind = MESSAGE_MERGE,
                                   .operation = message->operation,
                                   .key = message->key,
                                   .versions = held});
    remove_pending_key(current, at);
    current->retries = 0;
    if (current->pending_count == 0)
        advance(antientropy, env);
}

/* @starter
@end */

bool antientropy_take(struct antientropy *antientropy, struct env *env,
                      node_id from, const struct message *message)
{
    /* @solution */
    if (message->kind == MESSAGE_ASK_TREE)
        describe(antientropy, env, from, message);
    else if (message->kind == MESSAGE_TREE)
        take_tree(antientropy, env, from, message);
    else if (message->kind == MESSAGE_VERSIONS && message->operation >> 63 != 0)
        take_versions(antientropy, env, from, message);
    else
        return false;
    return true;
    /* @starter
    (void)antientropy;
    (void)env;
    (void)from;
    (void)message;
    return false;
    @end */
}
