/* antientropy.c: a stateless, push-only protocol in "sync" messages. It cannot
 * share a cluster with the reference solution.
 *
 * In each round, a node sends the hash of every range to a random owner. It
 * descends into all differing subtrees at once, and pushes the keys that
 * differ. There are no retries, because the next round starts over. */
#include "dynamo/antientropy.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"

#include <stdlib.h>
#include <string.h>

/* A payload consists of a tag, the size of the name (2 bytes), the name and the
 * body. The name is a subtree or a key. `operation` holds the range's ID. */
enum { HASH, DESCRIPTION, SET, HEADER_SIZE = 3 };

struct range {
    struct range *next;
    uint64_t id;
    struct merkle *tree;
    node_id owners[];
};

struct antientropy {
    struct antientropy_config config;
    struct range *ranges;
    struct merkle *empty;
    node_id owners[]; /* scratch space */
};

/* The destination of a message. */
struct link {
    struct env *env;
    node_id peer;
    uint64_t range;
};

int antientropy_open(struct antientropy **antientropy,
                     const struct antientropy_config *config, struct env *env)
{
    struct antientropy *sync =
        calloc(1, sizeof *sync + config->n * sizeof(node_id));
    struct slice key = {NULL, 0}, set;
    int rv;

    if (sync == NULL)
        return DYN_ENOMEM;
    sync->config = *config;
    rv = merkle_open(&sync->empty);
    while (rv == DYN_OK &&
           coordinator_next(config->store, env, key, &key, &set) == DYN_OK)
        rv = antientropy_storing(sync, key, set);
    if (rv == DYN_OK)
        *antientropy = sync;
    else
        antientropy_close(sync);
    return rv;
}

void antientropy_close(struct antientropy *sync)
{
    if (sync == NULL)
        return;
    while (sync->ranges != NULL) {
        struct range *range = sync->ranges;

        sync->ranges = range->next;
        merkle_close(range->tree);
        free(range);
    }
    merkle_close(sync->empty);
    free(sync);
}

static struct merkle *tree_of(const struct antientropy *sync, uint64_t id)
{
    for (struct range *at = sync->ranges; at != NULL; at = at->next)
        if (at->id == id)
            return at->tree;
    return sync->empty;
}

int antientropy_storing(struct antientropy *sync, struct slice key,
                        struct slice set)
{
    const size_t n = sync->config.n;
    const int rv = ring_preference_list(sync->config.ring, ring_position(key),
                                        n, sync->owners);
    uint64_t id = 0;
    bool owned = false;

    for (size_t i = 0; i < n; i++) {
        const struct digest hash =
            md5((struct slice){(uint8_t *)&sync->owners[i], sizeof(node_id)});

        id += bytes_read(hash.byte, 8);
        owned = owned || sync->owners[i] == sync->config.self;
    }
    if (rv != DYN_OK || !owned)
        return rv;
    if (tree_of(sync, id) == sync->empty) {
        struct range *range = malloc(sizeof *range + n * sizeof(node_id));

        if (range == NULL || merkle_open(&range->tree) != DYN_OK) {
            free(range);
            return DYN_ENOMEM;
        }
        memcpy(range->owners, sync->owners, n * sizeof(node_id));
        range->id = id;
        range->next = sync->ranges;
        sync->ranges = range;
    }
    return merkle_put(tree_of(sync, id), key, set);
}

static void post(struct link link, uint8_t tag, struct slice name,
                 struct slice body)
{
    const size_t size = HEADER_SIZE + name.size + body.size;
    uint8_t *payload = malloc(size);
    struct message message = {.kind = MESSAGE_SYNC,
                              .operation = link.range,
                              .payload = {payload, size}};

    if (payload == NULL)
        return;
    payload[0] = tag;
    bytes_write(payload + 1, 2, name.size);
    memcpy(payload + HEADER_SIZE, name.data, name.size);
    memcpy(payload + HEADER_SIZE + name.size, body.data, body.size);
    if (size > STORE_VALUE_MAX) /* only a set can be this large */
        message = (struct message){.kind = MESSAGE_MERGE,
                                   .operation = UINT64_C(1) << 63,
                                   .key = name,
                                   .versions = body};
    env_send(link.env, link.peer, &message);
    free(payload);
}

static void post_hash(struct link link, struct merkle *tree,
                      struct merkle_node node)
{
    struct digest hash;

    if (merkle_hash(tree, &node, &hash) == DYN_OK)
        post(link, HASH, (struct slice){(uint8_t *)&node, sizeof node},
             (struct slice){hash.byte, sizeof hash});
}

void antientropy_look(struct antientropy *sync, struct env *env)
{
    const size_t last = sync->config.n - 1;

    for (struct range *at = sync->ranges; at != NULL && last > 0;
         at = at->next) {
        node_id peer = at->owners[env_random(env, last)];

        if (peer == sync->config.self)
            peer = at->owners[last];
        post_hash((struct link){env, peer, at->id}, at->tree,
                  (struct merkle_node){0});
    }
}

static void push_keys(struct antientropy *sync, struct link link,
                      const struct merkle_difference *found)
{
    uint8_t copies[2 * MERKLE_LEAF_MAX][KEY_SIZE_MAX];

    /* The keys point into the tree, which coordinator_merge may modify. */
    for (size_t i = 0; i < found->key_count; i++)
        memcpy(copies[i], found->keys[i].data, found->keys[i].size);
    for (size_t i = 0; i < found->key_count; i++) {
        const struct slice key = {copies[i], found->keys[i].size};
        struct slice set = {NULL, 0};

        if (coordinator_merge(sync->config.store, link.env, key, set, &set) ==
                DYN_OK &&
            set.size > 0)
            post(link, SET, key, set);
    }
}

static void receive(struct antientropy *sync, struct link link, uint8_t tag,
                    struct slice name, struct slice body)
{
    struct merkle *tree = tree_of(sync, link.range);
    uint8_t buffer[MERKLE_DESCRIPTION_MAX];
    struct slice out = {buffer, 0};
    struct merkle_difference found;
    struct merkle_node node;
    struct digest hash;

    if (tag == SET && name.size > 0 && name.size <= KEY_SIZE_MAX)
        (void)coordinator_merge(sync->config.store, link.env, name, body, &out);
    if (name.size != sizeof node)
        return;
    memcpy(&node, name.data, sizeof node);
    if (tag == HASH && body.size == sizeof hash &&
        merkle_hash(tree, &node, &hash) == DYN_OK &&
        memcmp(hash.byte, body.data, sizeof hash) != 0 &&
        merkle_describe(tree, &node, buffer, sizeof buffer, &out.size) ==
            DYN_OK)
        post(link, DESCRIPTION, name, out);
    if (tag == DESCRIPTION &&
        merkle_compare(tree, &node, body.data, body.size, &found) == DYN_OK) {
        for (size_t i = 0; i < found.node_count; i++)
            post_hash(link, tree, found.nodes[i]);
        push_keys(sync, link, &found);
    }
}

bool antientropy_take(struct antientropy *sync, struct env *env, node_id from,
                      const struct message *message)
{
    const struct slice in = message->payload;
    const size_t size = in.size < HEADER_SIZE ? 0 : bytes_read(in.data + 1, 2);

    if (in.size >= HEADER_SIZE + size)
        receive(sync, (struct link){env, from, message->operation}, in.data[0],
                (struct slice){in.data + HEADER_SIZE, size},
                (struct slice){in.data + HEADER_SIZE + size,
                               in.size - HEADER_SIZE - size});
    return message->kind == MESSAGE_SYNC || message->kind == MESSAGE_ASK_TREE ||
           message->kind == MESSAGE_TREE;
}
