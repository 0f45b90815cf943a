/* merkle_subtrees.h: the data structure of a Merkle tree.
 *
 * merkle_open, merkle_close, merkle_remove, merkle_count and merkle_describe
 * are provided along with this header. merkle_remove updates `count` and clears
 * `hash_valid` on the path to the key. merkle_describe calls merkle_hash. */
#ifndef MERKLE_SUBTREES_H
#define MERKLE_SUBTREES_H

#include "dynamo/merkle.h"

#include <stdbool.h>

enum {
    MERKLE_FANOUT = 16,
    MERKLE_DIGEST_SIZE = sizeof(struct digest),
    MERKLE_LENGTH_SIZE = 2, /* bytes per count or key size in a description */
};

/* One key in the tree. */
struct merkle_item {
    struct digest position, stored; /* MD5 of the key and of its stored value */
    /* The key's bytes directly follow this struct. If the item was parsed from
     * a peer's message, the key points into that message instead. */
    struct slice key;
};

/* A subtree holds its items directly until it is split. After that it has 16
 * children, and an empty child may be NULL. Create an empty subtree with
 * calloc.
 *
 * `count` includes the keys of all descendants. Whether a subtree is a leaf in
 * the sense of merkle.h depends only on `count`, not on `split`. A put that
 * runs out of memory can leave a subtree split even though its keys would fit
 * in a leaf. */
struct merkle_subtree {
    size_t count;
    bool split, hash_valid;
    struct digest hash; /* cached; stale unless hash_valid is set */
    union {
        struct merkle_item *items[MERKLE_LEAF_MAX]; /* sorted by position */
        struct merkle_subtree *children[MERKLE_FANOUT];
    };
};

struct merkle {
    struct merkle_subtree *root; /* NULL in a new tree */
};

/* A list of at most MERKLE_LEAF_MAX items, sorted by position. */
struct merkle_items {
    struct merkle_item *item[MERKLE_LEAF_MAX];
    size_t count;
};

/* ---- Keys and positions ---- */

/* Returns the hex digit of `position` at index `depth`, counting from 0. */
unsigned merkle_hex_digit(const struct digest *position, uint32_t depth);

/* Compares two digests like memcmp. */
int merkle_compare_digests(const struct digest *a, const struct digest *b);

/* Returns true if `key` has a valid size. */
bool merkle_is_key(struct slice key);

/* Returns true if `node` has a valid depth and a zero-padded path. */
bool merkle_is_node(const struct merkle_node *node);

/* Returns true if `position` is inside the subtree `node`. */
bool merkle_is_below(const struct digest *position,
                     const struct merkle_node *node);

/* Returns the identifier (depth and path) of the i-th child of `node`. */
struct merkle_node merkle_child_of(const struct merkle_node *node, unsigned i);

/* ---- Leaves (subtrees that are not split) ---- */

/* Creates the item for a key and its stored value. Returns NULL if out of
 * memory. Free the item with free(), unless a leaf has taken ownership of it.
 */
struct merkle_item *merkle_create_item(struct slice key, struct slice stored);

/* Returns the index of `position` in a leaf, or the index at which to insert it
 * if *found is false. */
size_t merkle_find_item(const struct merkle_subtree *leaf,
                        const struct digest *position, bool *found);

/* Inserts an item into a leaf that is not full, which takes ownership of it.
 * Updates `count` and `hash_valid` of the leaf, but not of its ancestors. */
void merkle_insert_item(struct merkle_subtree *leaf, struct merkle_item *item);

/* Distributes the items of a leaf at `depth` among new children. Returns
 * DYN_OK, or DYN_ENOMEM with the leaf unchanged. */
int merkle_split_leaf(struct merkle_subtree *leaf, uint32_t depth);

/* ---- Lists of items ---- */

/* Writes all items of a subtree to `list`, sorted by position, and returns
 * their number. The subtree still owns the items. It may be NULL. If it has at
 * most MERKLE_LEAF_MAX keys, `list` can be the array in a merkle_items. */
size_t merkle_list_items(const struct merkle_subtree *tree,
                         struct merkle_item **list);

/* Filters `items`, keeping only those that are inside the subtree `node`. */
void merkle_keep_below(struct merkle_items *items,
                       const struct merkle_node *node);

/* Looks up the subtree identified by `node`, and returns it if it has more than
 * MERKLE_LEAF_MAX keys. Otherwise stores the subtree's items in *items and
 * returns NULL. */
struct merkle_subtree *merkle_find_subtree(const struct merkle *tree,
                                           const struct merkle_node *node,
                                           struct merkle_items *items);

/* Parses a peer's description of the leaf `node`, starting after the 'L' tag.
 * The items are written to `storage`, an array of MERKLE_LEAF_MAX, and *items
 * points to them. Returns DYN_OK or DYN_ECORRUPT. */
int merkle_read_leaf(struct slice bytes, const struct merkle_node *node,
                     struct merkle_item *storage, struct merkle_items *items);

#endif
