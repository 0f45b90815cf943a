/* antientropy_helpers.h: optional containers and codecs for the design that
 * dynamo/antientropy.h suggests. They neither send messages nor access the
 * store. Functions that return an int return DYN_OK or an error code. */
#ifndef ANTIENTROPY_HELPERS_H
#define ANTIENTROPY_HELPERS_H

#include "dynamo/antientropy.h"

/* ---- A table with one Merkle tree per range ---- */

/* The table owns each range, which keeps its address until sync_ranges_free. */
struct sync_range {
    struct slice name; /* its owners, encoded as in a "tree?" message */
    struct merkle *tree;
};

struct sync_ranges {
    struct sync_range **range; /* sorted by name */
    size_t count;

    /* The remaining fields are private. */
    struct antientropy_config config;
    struct merkle *empty_tree;
    node_id *owners; /* scratch space for N node IDs */
    uint8_t *name;   /* scratch space for one range name */
};

/* Initializes an empty table. Call sync_ranges_free even if this fails. */
int sync_ranges_init(struct sync_ranges *ranges,
                     const struct antientropy_config *config);
void sync_ranges_free(struct sync_ranges *ranges);

/* Sets *range to the range with a given valid name. If there is none, adds it
 * with an empty tree, and reports that tree to config.tree_opened. */
int sync_find_or_add_range(struct sync_ranges *ranges, struct slice name,
                           struct sync_range **range);

/* Returns the tree of the range with a given valid name. If there is none,
 * returns a shared empty tree, which must stay empty. */
struct merkle *sync_tree_of(const struct sync_ranges *ranges,
                            struct slice name);

/* ---- Range names ---- */

/* Sets *name to the name of the range that contains `key`, whether or not it is
 * in the table. The next call overwrites the name's bytes, and that includes a
 * call from antientropy_storing during coordinator_merge. */
int sync_range_name(struct sync_ranges *ranges, struct slice key,
                    struct slice *name);

/* Returns true if `name` is valid: N node IDs in ascending order. */
bool sync_is_range_name(const struct sync_ranges *ranges, struct slice name);

/* Returns the owner at `index` (0 .. N - 1) in a valid name. */
node_id sync_owner_at(struct slice name, size_t index);

/* Returns true if `node` is one of the owners in `name`. */
bool sync_has_owner(struct slice name, node_id node);

/* Returns true if two slices hold the same bytes. */
bool sync_equal(struct slice a, struct slice b);

/* ---- Paths ---- */

/* Encodes a subtree's path for a "tree?" or "tree" message. `buffer` receives
 * the result and must hold MERKLE_DEPTH_MAX bytes. */
struct slice sync_write_path(const struct merkle_node *node, uint8_t *buffer);

/* Decodes a path into *node. Returns false if the path is invalid. */
bool sync_read_path(struct slice path, struct merkle_node *node);

/* ---- Flow control ----
 *
 * The handout's design does not need these helpers. Use them if you want to
 * limit the requests in flight, by comparing one subtree at a time. */

/* Returns the first range after `after` that `owner` owns, or NULL if there is
 * none. If `after` is NULL, the search starts at the first range. */
const struct sync_range *sync_next_range(const struct sync_ranges *ranges,
                                         node_id owner,
                                         const struct sync_range *after);

enum { SYNC_KEYS_MAX = 2 * MERKLE_LEAF_MAX }; /* as in a merkle_difference */

/* A list that owns its keys. A zeroed list is empty. */
struct sync_keys {
    struct slice key[SYNC_KEYS_MAX];
    size_t count;
};

/* Appends a copy of `key`. Returns DYN_ERANGE if the list is full. */
int sync_keys_add(struct sync_keys *keys, struct slice key);

/* Frees the key at `index`, and moves the last key to that index. */
void sync_keys_remove(struct sync_keys *keys, size_t index);

/* Frees all keys, which leaves the list empty. */
void sync_keys_clear(struct sync_keys *keys);

#endif
