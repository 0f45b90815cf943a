#include "tree_scheduler.h"

#include "dynamo/err.h"
#include "node_common.h"

#include <stdlib.h>
#include <string.h>

enum {
    /* A store within both of these limits is handled in a single call. */
    SMALL_KEYS_MAX = 4096,
    SMALL_BYTES_MAX = 4 << 20,
    /* Trees are emptied and hashed in subtrees of this depth. In a tree of a
     * million keys, each of them has about 4,000 keys. */
    SUBTREE_DEPTH = 2,
    SUBTREES = 1 << 4 * SUBTREE_DEPTH,
};

static void begin_phase(struct tree_scheduler *scheduler, enum tree_phase phase)
{
    scheduler->phase = phase;
    scheduler->tree = scheduler->cursor_size = 0;
    scheduler->subtree = 0;
    if (phase != TREES_IDLE)
        scheduler->updates = 0;
}

/* ---- Opening and closing ---- */

/* If memory runs out, the tree is not tracked. It still works, but is hashed
 * and freed in a single event. */
static void track_tree(void *context, struct merkle *tree)
{
    struct tree_scheduler *const scheduler = context;
    struct merkle **const grown =
        realloc(scheduler->trees,
                (scheduler->tree_count + 1) * sizeof(struct merkle *));

    if (grown == NULL)
        return;
    scheduler->trees = grown;
    grown[scheduler->tree_count++] = tree;
}

static bool is_large_store(struct env *env)
{
    struct slice key = {NULL, 0}, value;
    size_t keys = 0, bytes = 0;

    while (env_next(env, key, &key, &value) == DYN_OK) {
        bytes += value.size;
        if (++keys > SMALL_KEYS_MAX || bytes > SMALL_BYTES_MAX)
            return true;
    }
    return false;
}

static bool has_large_trees(const struct tree_scheduler *scheduler)
{
    size_t keys = 0;

    for (size_t i = 0; i < scheduler->tree_count; i++)
        keys += merkle_count(scheduler->trees[i]);
    return keys > SMALL_KEYS_MAX;
}

static void close_retired(struct tree_scheduler *scheduler)
{
    antientropy_close(scheduler->retired);
    close_ring(scheduler->retired_ring);
    scheduler->retired = NULL;
    scheduler->retired_ring = NULL;
    scheduler->tree_count = 0;
}

static int open_instance(struct tree_scheduler *scheduler, struct env *env)
{
    int rv;

    scheduler->config.load_later = is_large_store(env);
    rv = antientropy_open(&scheduler->antientropy, &scheduler->config, env);
    if (rv != DYN_OK)
        scheduler->tree_count = 0;
    begin_phase(scheduler, rv == DYN_OK && scheduler->config.load_later
                               ? TREES_LOADING
                               : TREES_IDLE);
    return log_error(env, "antientropy_open", rv);
}

int lab4_trees_restart(struct tree_scheduler *scheduler, struct env *env,
                       const struct antientropy_config *config,
                       struct ring *old_ring)
{
    scheduler->config = *config;
    scheduler->config.tree_opened = track_tree;
    scheduler->config.context = scheduler;
    if (scheduler->phase == TREES_EMPTYING) {
        close_ring(old_ring); /* no instance was opened with this ring */
        return DYN_OK;
    }
    scheduler->retired = scheduler->antientropy;
    scheduler->retired_ring = old_ring;
    scheduler->antientropy = NULL;
    if (has_large_trees(scheduler)) {
        begin_phase(scheduler, TREES_EMPTYING);
        return DYN_OK;
    }
    close_retired(scheduler);
    return open_instance(scheduler, env);
}

void lab4_trees_close(struct tree_scheduler *scheduler)
{
    antientropy_close(scheduler->antientropy);
    if (scheduler->retired != NULL)
        close_retired(scheduler);
    free(scheduler->trees);
}

/* ---- Updates ---- */

int lab4_trees_storing(struct tree_scheduler *scheduler, struct slice key,
                       struct slice set)
{
    if (scheduler->antientropy == NULL)
        return DYN_OK;
    if (++scheduler->updates > SMALL_KEYS_MAX &&
        scheduler->phase == TREES_IDLE && has_large_trees(scheduler))
        begin_phase(scheduler, TREES_REHASHING);
    return antientropy_storing(scheduler->antientropy, key, set);
}

bool lab4_trees_are_rebuilding(const struct tree_scheduler *scheduler)
{
    return scheduler->phase != TREES_IDLE &&
           scheduler->phase != TREES_REHASHING;
}

/* ---- Steps ---- */

/* Adds the next batch of keys to the trees. Returns false if there are no more
 * keys. If memory runs out, the next step retries the same key. */
static bool load_keys(struct tree_scheduler *scheduler, struct env *env)
{
    struct slice key, set;

    for (size_t keys = 0, bytes = 0;
         keys < KEYS_PER_STEP && bytes < BYTES_PER_STEP; keys++) {
        const struct slice after = {scheduler->cursor, scheduler->cursor_size};

        if (coordinator_next(scheduler->config.store, env, after, &key, &set) !=
                DYN_OK ||
            key.size > sizeof scheduler->cursor)
            return false;
        if (antientropy_storing(scheduler->antientropy, key, set) == DYN_ENOMEM)
            break;
        memcpy(scheduler->cursor, key.data, key.size);
        scheduler->cursor_size = key.size;
        bytes += set.size;
    }
    return true;
}

typedef void visit_fn(struct merkle *tree, const struct merkle_node *node);

static void hash_subtree(struct merkle *tree, const struct merkle_node *node)
{
    struct digest hash;

    (void)merkle_hash(tree, node, &hash); /* the tree caches the result */
}

/* Removes all keys of a subtree, which it finds by comparing the subtree with
 * an empty one. After an error, the keys are left to antientropy_close. */
static void empty_subtree(struct merkle *tree, const struct merkle_node *node)
{
    static const uint8_t no_keys[] = {'L', 0, 0};
    uint8_t copies[2 * MERKLE_LEAF_MAX][KEY_SIZE_MAX];
    struct merkle_difference found;

    if (merkle_compare(tree, node, no_keys, sizeof no_keys, &found) != DYN_OK)
        return;
    /* The keys point into the tree, so the first removal invalidates them. */
    for (size_t i = 0; i < found.key_count; i++)
        memcpy(copies[i], found.keys[i].data, found.keys[i].size);
    for (size_t i = 0; i < found.key_count; i++)
        (void)merkle_remove(tree,
                            (struct slice){copies[i], found.keys[i].size});
    for (size_t i = 0; i < found.node_count; i++)
        empty_subtree(tree, &found.nodes[i]);
}

/* Visits the next subtrees, until they add up to KEYS_PER_STEP keys or more.
 * Returns false if all trees have been visited. */
static bool visit_subtrees(struct tree_scheduler *scheduler, visit_fn *visit)
{
    for (size_t keys = 0; keys < KEYS_PER_STEP;) {
        struct merkle_node node = {.depth = SUBTREE_DEPTH};
        struct merkle *tree;

        if (scheduler->tree == scheduler->tree_count)
            return false;
        tree = scheduler->trees[scheduler->tree];
        /* Positions are uniform, so the subtrees have similar sizes, except for
         * those that have been emptied already. */
        keys += 1 + merkle_count(tree) / (scheduler->phase == TREES_EMPTYING
                                              ? SUBTREES - scheduler->subtree
                                              : SUBTREES);
        node.path.byte[0] = (uint8_t)scheduler->subtree;
        visit(tree, &node);
        if (++scheduler->subtree == SUBTREES) {
            scheduler->subtree = 0;
            scheduler->tree++;
        }
    }
    return true;
}

void lab4_trees_step(struct tree_scheduler *scheduler, struct env *env)
{
    switch (scheduler->phase) {
    case TREES_EMPTYING:
        if (visit_subtrees(scheduler, empty_subtree))
            break;
        close_retired(scheduler);
        (void)open_instance(scheduler, env);
        break;
    case TREES_LOADING:
        if (!load_keys(scheduler, env))
            begin_phase(scheduler, TREES_HASHING);
        break;
    case TREES_HASHING:
    case TREES_REHASHING:
        if (!visit_subtrees(scheduler, hash_subtree))
            begin_phase(scheduler, TREES_IDLE);
        break;
    case TREES_IDLE:
        break;
    }
}
