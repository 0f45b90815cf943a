/* merkle.h: a Merkle tree (hash tree) over the keys of a range. It lets two
 * replicas find the keys on which they differ without exchanging all of their
 * keys (section 4.7). You implement these functions in merkle.c (lab 4,
 * part D).
 *
 * These functions work on in-memory data only.
 *
 * Ownership: the caller must close every tree that it opens. Pointer arguments
 * are borrowed only for the duration of the call. Keys are copied.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL, or with 0 if the function returns a count. There are two
 * exceptions: merkle_close accepts NULL, and a byte array, including the data
 * of a slice, may be NULL if its length or capacity is 0. Any function that
 * returns an error code may return DYN_ENOMEM. */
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

struct merkle; /* defined by your implementation */

/* Creates an empty tree and stores it in *tree. The caller must close it. */
int merkle_open(struct merkle **tree);

/* Frees the tree. NULL is allowed. */
void merkle_close(struct merkle *tree);

/* Records the value currently stored under a key, replacing any earlier value.
 * DYN_EINVAL: the size of the key is out of range. */
int merkle_put(struct merkle *tree, struct slice key, struct slice stored);

/* Removes a key from the tree.
 * DYN_ENOENT: the key is not in the tree. This error is also returned if the
 * key's size is out of range. */
int merkle_remove(struct merkle *tree, struct slice key);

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
 * tree was requested just before the update.
 * DYN_EINVAL: the depth is out of range, or the rest of the path is not
 * zero. */
int merkle_hash(struct merkle *tree, const struct merkle_node *node,
                struct digest *hash);

/* ---- Comparing ----
 *
 * Two replicas start at the root. One replica describes a subtree, and the
 * other compares the description with its own copy of that subtree. The
 * comparison yields either the subtrees to request next or the keys that
 * differ. */

/* Writes a description of a subtree. The description is a tag byte followed by
 * contents that depend on the tag:
 *     'L'   For at most MERKLE_LEAF_MAX keys: the number of keys (2 bytes).
 *           Then, for each key in ascending order of position, its size (2),
 *           the key itself, and the MD5 of its stored value (16).
 *     'N'   For more keys: the hashes of the 16 subtrees that are one hex
 *           digit deeper.
 * Numbers are big-endian. Sets *length to the length of the description in
 * bytes, even on DYN_ERANGE.
 * DYN_EINVAL: as for merkle_hash.
 * DYN_ERANGE: the length exceeds `capacity`; nothing is written to bytes[]. */
int merkle_describe(struct merkle *tree, const struct merkle_node *node,
                    uint8_t *bytes, size_t capacity, size_t *length);

/* The maximum length of a description, in bytes. */
enum { MERKLE_DESCRIPTION_MAX = 3 + MERKLE_LEAF_MAX * (2 + 256 + 16) };

/* The differences between two trees within one subtree. */
struct merkle_difference {
    /* The subtrees to request next, in ascending order of path. */
    struct merkle_node nodes[16];
    size_t node_count;
    /* The keys that differ, in ascending order of position. They point into the
     * description and into the tree, and are valid until the tree is
     * modified. */
    struct slice keys[2 * MERKLE_LEAF_MAX];
    size_t key_count;
};

/* Compares a subtree of this tree with another tree's description of the same
 * subtree.
 *
 * If neither side has more than MERKLE_LEAF_MAX keys, `keys` receives the keys
 * that exist on only one side or have different values on the two sides, and
 * `nodes` is empty. Each key is listed once and may point into either the tree
 * or the description. Otherwise, `nodes` receives the subtrees one hex digit
 * deeper whose hashes differ, and `keys` is empty.
 *
 * The description comes from the network and must be treated as untrusted.
 * DYN_EINVAL: as for merkle_hash.
 * DYN_ECORRUPT: the input is not a valid description of this subtree, for any
 * of these reasons:
 * - it is too short or too long, or starts with an unknown tag;
 * - it has more than MERKLE_LEAF_MAX keys;
 * - a key's size is out of range, or its position is outside the subtree;
 * - the positions are not in strictly ascending order;
 * - it is an 'N' at depth MERKLE_DEPTH_MAX. */
int merkle_compare(struct merkle *tree, const struct merkle_node *node,
                   const uint8_t *bytes, size_t length,
                   struct merkle_difference *difference);

#endif
