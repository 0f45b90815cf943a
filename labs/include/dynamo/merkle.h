/* merkle.h: a Merkle tree (hash tree) over the keys of a range (section 4.7).
 * You implement these functions in merkle.c (lab 4). */
#ifndef DYNAMO_MERKLE_H
#define DYNAMO_MERKLE_H

#include "dynamo/hash.h"
#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

/* ---- Tree contents ----
 *
 * A tree holds keys of 1 .. KEY_SIZE_MAX bytes (message.h), each with the MD5
 * of the value stored under that key. A key's position is the MD5 of the key.
 * (You may assume that no two inserted keys have the same position.) */

struct merkle; /* defined in your file, or in a provided header */

/* Creates an empty tree and stores it in *tree. The caller must close it. */
[[nodiscard]] int merkle_open(struct merkle **tree);

/* Frees the tree. NULL is allowed. */
void merkle_close(struct merkle *tree);

/* Records the value stored under a key, replacing any earlier value. */
[[nodiscard]] int merkle_put(struct merkle *tree, struct slice key,
                             struct slice stored);

/* Removes a key. If the key is absent, returns DYN_ENOENT or DYN_OK. */
[[nodiscard]] int merkle_remove(struct merkle *tree, struct slice key);

/* Returns the number of keys in the tree. */
size_t merkle_count(const struct merkle *tree);

/* ---- Hashes ----
 *
 * A subtree contains all keys whose positions start with a given sequence of
 * hex digits. (Each byte has two hex digits, and the high nibble comes first.)
 * The whole tree is the subtree that covers all positions, and has depth 0. */

enum {
    MERKLE_LEAF_MAX = 16,  /* maximum number of keys in a leaf */
    MERKLE_DEPTH_MAX = 32, /* number of hex digits in a position */
    MERKLE_MD5_MAX = 64,   /* maximum md5 calls per update (see merkle_hash) */
};

/* Identifies a subtree by its prefix of hex digits. */
struct merkle_node {
    uint32_t depth;     /* number of digits: 0 .. MERKLE_DEPTH_MAX */
    struct digest path; /* the digits, padded with zeros */
};

/* Computes the hash of a subtree. The hash depends only on the keys in the
 * subtree, not on the order in which keys were inserted and removed:
 *     no keys                16 zero bytes
 *     1 .. MERKLE_LEAF_MAX   the MD5 of 'L' (1 byte) followed, for each key
 *                            in ascending order of position, by its position
 *                            (16) and the MD5 of its stored value (16)
 *     more keys              the MD5 of 'N' (1 byte) followed by the hashes
 *                            of the 16 subtrees that are one hex digit
 *                            deeper (16 each), from digit 0 to 15
 * Cost: one merkle_put or merkle_remove, plus the merkle_hash of the whole tree
 * that follows it, may call md5 (hash.h) at most MERKLE_MD5_MAX times in total,
 * regardless of the number of keys. This limit applies if the hash of the whole
 * tree was requested just before the update. */
[[nodiscard]] int merkle_hash(struct merkle *tree,
                              const struct merkle_node *node,
                              struct digest *hash);

/* ---- Comparing ---- */

/* Writes a description of a subtree. The description is a tag byte followed by
 * contents that depend on the tag:
 *     'L'   For at most MERKLE_LEAF_MAX keys: the number of keys (2 bytes).
 *           Then, for each key in ascending order of position, its size (2),
 *           the key itself, and the MD5 of its stored value (16).
 *     'N'   For more keys: the hashes of the 16 subtrees that are one hex
 *           digit deeper.
 * Numbers are big-endian. Sets *length to the length of the description. */
[[nodiscard]] int merkle_describe(struct merkle *tree,
                                  const struct merkle_node *node,
                                  uint8_t *bytes, size_t capacity,
                                  size_t *length);

/* The maximum length of a description, in bytes. */
enum { MERKLE_DESCRIPTION_MAX = 3 + MERKLE_LEAF_MAX * (2 + 256 + 16) };

/* The differences between two trees within one subtree. */
struct merkle_difference {
    struct merkle_node nodes[16]; /* in any order */
    size_t node_count;
    /* The keys are in any order. They point into the description or the tree,
     * and are valid until the tree is modified. */
    struct slice keys[2 * MERKLE_LEAF_MAX];
    size_t key_count;
};

/* Compares a subtree of this tree with another tree's description of the same
 * subtree.
 *
 * If neither side has more than MERKLE_LEAF_MAX keys, `keys` receives the keys
 * that exist on only one side or have different values on the two sides, and
 * `nodes` is empty. Otherwise, `nodes` receives the subtrees one hex digit
 * deeper whose hashes differ, and `keys` is empty. Nothing is listed twice. */
[[nodiscard]] int merkle_compare(struct merkle *tree,
                                 const struct merkle_node *node,
                                 const uint8_t *bytes, size_t length,
                                 struct merkle_difference *difference);

/* ---- Robustness (full track only) ----
 *
 * These calls return an error and change nothing:
 * - A call with a NULL pointer, other than an empty byte array, returns
 *   DYN_EINVAL. merkle_count returns 0.
 * - A call that runs out of memory returns DYN_ENOMEM.
 * - merkle_describe returns DYN_ERANGE if `capacity` is too small, but still
 *   sets *length.
 * - merkle_put rejects a key of an invalid size, and all functions reject an
 *   invalid merkle_node.
 * - merkle_compare rejects bytes that merkle_describe could not have written
 *   for this subtree. */

#endif
