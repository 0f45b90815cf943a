/* merkle.c: a Merkle tree over the keys of one range (section 4.7).
 *
 * The interface is specified in dynamo/merkle.h. */
/* Package edition 3. Keep this line. */
#include "dynamo/merkle.h"

#include "dynamo/err.h"

#include <stdlib.h>

/* @provided D */

#include "dynamo/bytes.h"
#include "dynamo/message.h"

#include <assert.h>
#include <stdbool.h>
#include <string.h>

/* One key in the tree. */
struct item {
    struct digest position, stored; /* MD5 of the key and of its stored value */
    /* The key's bytes directly follow this struct. If the item was parsed from
     * a peer's message, the key points into that message instead. */
    struct slice key;
};

/* A subtree holds its items directly until it is split. After that it has 16
 * children, and an empty child may be NULL.
 *
 * Whether a subtree is a leaf in the sense of merkle.h depends only on `count`,
 * not on `split`. A put that runs out of memory can leave a subtree split even
 * though its keys would fit in a leaf. */
struct subtree {
    size_t count;
    bool split, hash_valid;
    struct digest hash; /* cached; stale unless hash_valid is set */
    union {
        struct item *items[MERKLE_LEAF_MAX]; /* sorted by position */
        struct subtree *children[16];
    };
};

struct merkle {
    struct subtree *root;
};

/* A list of at most MERKLE_LEAF_MAX items, sorted by position. */
struct items {
    const struct item *item[MERKLE_LEAF_MAX];
    size_t count;
};

enum { DIGEST_SIZE = sizeof(struct digest), FANOUT = 16, LENGTH_SIZE = 2 };

static unsigned hex_digit(const struct digest *position, uint32_t depth)
{
    const uint8_t byte = position->byte[depth / 2];

    return depth % 2 == 0 ? byte >> 4 : byte & 15;
}

static int compare_digests(const struct digest *a, const struct digest *b)
{
    return memcmp(a->byte, b->byte, DIGEST_SIZE);
}

static void move(struct item **to, struct item *const *from, size_t count)
{
    memmove(to, from, count * sizeof(void *));
}

static inline bool is_key(struct slice key)
{
    return key.data != NULL && key.size >= 1 && key.size <= KEY_SIZE_MAX;
}

/* @starter
struct merkle {
    size_t count;
    // Add fields for the keys and their hashes.
};
@end */

/* ---- Adding and removing keys ---- */

int merkle_open(struct merkle **tree)
{
    /* @provided */
    struct merkle *created;

    if (tree == NULL)
        return DYN_EINVAL;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    *tree = created;
    return DYN_OK;
    /* @starter
    (void)tree;
    return DYN_ETODO;
    @end */
}

/* @provided */

static void free_subtree(struct subtree *tree)
{
    if (tree == NULL)
        return;
    for (size_t i = 0; !tree->split && i < tree->count; i++)
        free(tree->items[i]);
    for (size_t i = 0; tree->split && i < FANOUT; i++)
        free_subtree(tree->children[i]);
    free(tree);
}

/* @starter
@end */

void merkle_close(struct merkle *tree)
{
    /* @provided */
    if (tree == NULL)
        return;
    free_subtree(tree->root);
    free(tree);
    /* @starter
    (void)tree;
    @end */
}

/* @provided */

/* Creates the item for a key and its stored value. Returns NULL if out of
 * memory. */
static inline struct item *create_item(struct slice key, struct slice stored)
{
    struct item *const item = malloc(sizeof *item + key.size);

    if (item == NULL)
        return NULL;
    memcpy(item + 1, key.data, key.size);
    *item = (struct item){
        md5(key), md5(stored), {(const uint8_t *)(item + 1), key.size}};
    return item;
}

/* Returns the index of `position` in a leaf, or the index at which to insert it
 * if *found is false. */
static size_t find_item(const struct subtree *leaf,
                        const struct digest *position, bool *found)
{
    size_t i = 0;

    while (i < leaf->count &&
           compare_digests(&leaf->items[i]->position, position) < 0)
        i++;
    *found = i < leaf->count &&
             compare_digests(&leaf->items[i]->position, position) == 0;
    return i;
}

/* Inserts an item into a leaf, which must have fewer than MERKLE_LEAF_MAX
 * items. */
static void insert_item(struct subtree *leaf, struct item *item)
{
    bool found;
    const size_t at = find_item(leaf, &item->position, &found);

    move(&leaf->items[at + 1], &leaf->items[at], leaf->count - at);
    leaf->items[at] = item;
    leaf->count++;
    leaf->hash_valid = false;
}

/* Splits a leaf by distributing its items among newly allocated children. */
static inline int split(struct subtree *leaf, uint32_t depth)
{
    struct subtree *children[FANOUT] = {NULL};

    for (size_t i = 0; i < leaf->count; i++) {
        struct subtree **const at =
            &children[hex_digit(&leaf->items[i]->position, depth)];

        if (*at == NULL)
            *at = calloc(1, sizeof **at);
        /* This is not a leak, because `children` holds every allocation.
         * NOLINTNEXTLINE(clang-analyzer-unix.Malloc) */
        if (*at == NULL) {
            for (size_t j = 0; j < FANOUT; j++)
                free(children[j]);
            return DYN_ENOMEM;
        }
    }
    for (size_t i = 0; i < leaf->count; i++)
        insert_item(children[hex_digit(&leaf->items[i]->position, depth)],
                    leaf->items[i]);
    leaf->split = true;
    memcpy(leaf->children, children, sizeof children);
    return DYN_OK;
}

/* Collects all items of a subtree into `list` and returns their number. The
 * subtree still owns the items. */
static size_t list_items(const struct subtree *tree, struct item **list)
{
    size_t count = 0;

    if (tree == NULL)
        return 0;
    if (tree->split) {
        for (size_t i = 0; i < FANOUT; i++)
            count += list_items(tree->children[i], list + count);
        return count;
    }
    move(list, tree->items, tree->count);
    return tree->count;
}

/* Frees a subtree but not its items. */
static void free_nodes(struct subtree *tree)
{
    for (size_t i = 0; tree != NULL && tree->split && i < FANOUT; i++)
        free_nodes(tree->children[i]);
    free(tree);
}

/* Turns a split subtree with at most MERKLE_LEAF_MAX keys back into a leaf. */
static inline void collapse(struct subtree *tree)
{
    struct item *items[MERKLE_LEAF_MAX];

    (void)list_items(tree, items);
    for (size_t i = 0; i < FANOUT; i++)
        free_nodes(tree->children[i]);
    tree->split = false;
    move(tree->items, items, tree->count);
}

/* @solution */

/* Inserts an item into the subtree *at, replacing any item with the same
 * position. Sets *added to true if the key is new. */
static int put_below(struct subtree **at, uint32_t depth, struct item *item,
                     bool *added)
{
    struct subtree *tree = *at;
    bool found = false;
    int rv = DYN_OK;

    assert(depth <= MERKLE_DEPTH_MAX);
    if (tree == NULL)
        tree = *at = calloc(1, sizeof *tree);
    if (tree == NULL)
        return DYN_ENOMEM;
    if (!tree->split) {
        const size_t i = find_item(tree, &item->position, &found);

        *added = !found;
        if (found) {
            free(tree->items[i]);
            tree->items[i] = item;
            tree->hash_valid = false;
            return DYN_OK;
        }
        if (tree->count < MERKLE_LEAF_MAX) {
            insert_item(tree, item);
            return DYN_OK;
        }
        assert(tree->count == MERKLE_LEAF_MAX);
        assert(depth < MERKLE_DEPTH_MAX); /* positions are distinct */
        rv = split(tree, depth);
    }
    if (rv == DYN_OK)
        rv = put_below(&tree->children[hex_digit(&item->position, depth)],
                       depth + 1, item, added);
    if (rv == DYN_OK) {
        tree->count += *added;
        tree->hash_valid = false;
    }
    return rv;
}

/* @starter
@end */

int merkle_put(struct merkle *tree, struct slice key, struct slice stored)
{
    /* @solution */
    struct item *item;
    bool added;
    int rv;

    if (tree == NULL || !is_key(key) ||
        (stored.data == NULL && stored.size > 0))
        return DYN_EINVAL;
    item = create_item(key, stored);
    if (item == NULL)
        return DYN_ENOMEM;
    rv = put_below(&tree->root, 0, item, &added);
    if (rv != DYN_OK)
        free(item);
    return rv;
    /* @starter
    (void)tree;
    (void)key;
    (void)stored;
    return DYN_ETODO;
    @end */
}

/* @provided */

/* Removes the item at `position` from a subtree. Like a put, this must update
 * the count and invalidate the cached hash of every subtree on the path. */
static int remove_below(struct subtree *tree, uint32_t depth,
                        const struct digest *position)
{
    int rv;

    if (tree == NULL)
        return DYN_ENOENT;
    if (tree->split) {
        rv = remove_below(tree->children[hex_digit(position, depth)], depth + 1,
                          position);
        if (rv != DYN_OK)
            return rv;
    } else {
        bool found;
        const size_t i = find_item(tree, position, &found);

        if (!found)
            return DYN_ENOENT;
        free(tree->items[i]);
        move(&tree->items[i], &tree->items[i + 1], tree->count - i - 1);
    }
    assert(tree->count > 0);
    tree->count--;
    tree->hash_valid = false;
    if (tree->split && tree->count <= MERKLE_LEAF_MAX)
        collapse(tree);
    return DYN_OK;
}

/* @starter
@end */

int merkle_remove(struct merkle *tree, struct slice key)
{
    /* @provided */
    struct digest position;

    if (tree == NULL || (key.data == NULL && key.size > 0))
        return DYN_EINVAL;
    position = md5(key);
    return remove_below(tree->root, 0, &position);
    /* @starter
    (void)tree;
    (void)key;
    return DYN_ETODO;
    @end */
}

size_t merkle_count(const struct merkle *tree)
{
    /* @provided */
    return tree == NULL || tree->root == NULL ? 0 : tree->root->count;
    /* @starter
    (void)tree;
    return 0;
    @end */
}

/* ---- Hashes ---- */

/* @provided */

static bool is_node(const struct merkle_node *node)
{
    if (node->depth > MERKLE_DEPTH_MAX)
        return false;
    for (uint32_t i = node->depth; i < MERKLE_DEPTH_MAX; i++)
        if (hex_digit(&node->path, i) != 0)
            return false;
    return true;
}

static bool is_below(const struct digest *position,
                     const struct merkle_node *node)
{
    for (uint32_t i = 0; i < node->depth; i++)
        if (hex_digit(position, i) != hex_digit(&node->path, i))
            return false;
    return true;
}

/* Returns the identifier (depth and path) of the i-th child of `node`. */
static struct merkle_node child_of(const struct merkle_node *node, unsigned i)
{
    struct merkle_node child = {node->depth + 1, node->path};

    child.path.byte[node->depth / 2] |=
        (uint8_t)(node->depth % 2 == 0 ? i << 4 : i);
    return child;
}

/* Filters `items`, keeping only those that are inside the subtree `node`. */
static void keep_below(struct items *items, const struct merkle_node *node)
{
    size_t kept = 0;

    for (size_t i = 0; i < items->count; i++)
        if (is_below(&items->item[i]->position, node))
            items->item[kept++] = items->item[i];
    items->count = kept;
}

/* Looks up the subtree identified by `node`, and returns it if it has more than
 * MERKLE_LEAF_MAX keys. Otherwise stores the subtree's items in *items and
 * returns NULL. */
static struct subtree *find_subtree(const struct merkle *tree,
                                    const struct merkle_node *node,
                                    struct items *items)
{
    struct subtree *found = tree->root;
    struct item *list[MERKLE_LEAF_MAX];

    for (uint32_t depth = 0; depth < node->depth; depth++) {
        if (found == NULL || found->count <= MERKLE_LEAF_MAX)
            break;
        found = found->children[hex_digit(&node->path, depth)];
    }
    if (found != NULL && found->count > MERKLE_LEAF_MAX)
        return found;
    items->count = list_items(found, list);
    for (size_t i = 0; i < items->count; i++)
        items->item[i] = list[i];
    keep_below(items, node);
    return NULL;
}

/* @solution */

static struct digest hash_of_items(const struct items *items)
{
    uint8_t bytes[1 + MERKLE_LEAF_MAX * 2 * DIGEST_SIZE] = {'L'};
    uint8_t *at = bytes + 1;

    assert(items->count <= MERKLE_LEAF_MAX);
    if (items->count == 0)
        return (struct digest){{0}};
    for (size_t i = 0; i < items->count; i++, at += 2 * DIGEST_SIZE) {
        memcpy(at, items->item[i]->position.byte, DIGEST_SIZE);
        memcpy(at + DIGEST_SIZE, items->item[i]->stored.byte, DIGEST_SIZE);
    }
    return md5((struct slice){bytes, (size_t)(at - bytes)});
}

static struct digest hash_of(struct subtree *tree)
{
    uint8_t bytes[1 + FANOUT * DIGEST_SIZE] = {'N'};
    struct item *list[MERKLE_LEAF_MAX];
    struct items items;

    if (tree == NULL)
        return (struct digest){{0}};
    if (tree->hash_valid)
        return tree->hash;
    if (tree->count <= MERKLE_LEAF_MAX) {
        items.count = list_items(tree, list);
        assert(items.count == tree->count);
        for (size_t i = 0; i < items.count; i++)
            items.item[i] = list[i];
        tree->hash = hash_of_items(&items);
    } else {
        assert(tree->split);
        for (size_t i = 0; i < FANOUT; i++) {
            const struct digest child_hash = hash_of(tree->children[i]);

            memcpy(bytes + 1 + DIGEST_SIZE * i, child_hash.byte, DIGEST_SIZE);
        }
        tree->hash = md5((struct slice){bytes, sizeof bytes});
    }
    tree->hash_valid = true;
    return tree->hash;
}

static struct digest hash_of_node(const struct merkle *tree,
                                  const struct merkle_node *node)
{
    struct items items;
    struct subtree *const found = find_subtree(tree, node, &items);

    return found != NULL ? hash_of(found) : hash_of_items(&items);
}

/* @starter
@end */

int merkle_hash(struct merkle *tree, const struct merkle_node *node,
                struct digest *hash)
{
    /* @solution */
    if (tree == NULL || node == NULL || hash == NULL || !is_node(node))
        return DYN_EINVAL;
    /* Hash the root directly, so that the result is cached even if the root is
     * a leaf. */
    *hash = node->depth == 0 ? hash_of(tree->root) : hash_of_node(tree, node);
    return DYN_OK;
    /* @starter
    (void)tree;
    (void)node;
    (void)hash;
    return DYN_ETODO;
    @end */
}

/* ---- Comparing trees ---- */

int merkle_describe(struct merkle *tree, const struct merkle_node *node,
                    uint8_t *bytes, size_t capacity, size_t *length)
{
    /* @provided */
    struct items items;
    struct subtree *found;
    int rv = DYN_OK;

    if (tree == NULL || node == NULL || length == NULL ||
        (bytes == NULL && capacity > 0) || !is_node(node))
        return DYN_EINVAL;
    found = find_subtree(tree, node, &items);
    *length = 1 + FANOUT * DIGEST_SIZE;
    if (found == NULL) {
        *length = 1 + LENGTH_SIZE;
        for (size_t i = 0; i < items.count; i++)
            *length += LENGTH_SIZE + items.item[i]->key.size + DIGEST_SIZE;
    }
    if (bytes == NULL || *length > capacity)
        return DYN_ERANGE;
    if (found != NULL) {
        *bytes++ = 'N';
        for (unsigned i = 0; i < FANOUT && rv == DYN_OK; i++) {
            const struct merkle_node child = child_of(node, i);
            struct digest hash;

            rv = merkle_hash(tree, &child, &hash);
            if (rv == DYN_OK)
                memcpy(bytes + DIGEST_SIZE * i, hash.byte, DIGEST_SIZE);
        }
        return rv;
    }
    *bytes++ = 'L';
    bytes_write(bytes, LENGTH_SIZE, items.count);
    bytes += LENGTH_SIZE;
    for (size_t i = 0; i < items.count; i++) {
        const struct item *const item = items.item[i];

        bytes_write(bytes, LENGTH_SIZE, item->key.size);
        memcpy(bytes + LENGTH_SIZE, item->key.data, item->key.size);
        bytes += LENGTH_SIZE + item->key.size;
        memcpy(bytes, item->stored.byte, DIGEST_SIZE);
        bytes += DIGEST_SIZE;
    }
    return DYN_OK;
    /* @starter
    (void)tree;
    (void)node;
    (void)bytes;
    (void)capacity;
    (void)length;
    return DYN_ETODO;
    @end */
}

/* @provided */

/* Parses a peer's description of a leaf, starting after the 'L' tag. The items
 * are written to `storage`, and *items points to them. */
static inline int read_leaf(struct slice bytes, const struct merkle_node *node,
                            struct item *storage, struct items *items)
{
    if (bytes.size < LENGTH_SIZE)
        return DYN_ECORRUPT;
    items->count = bytes_read(bytes.data, LENGTH_SIZE);
    if (items->count > MERKLE_LEAF_MAX)
        return DYN_ECORRUPT;
    bytes = (struct slice){bytes.data + LENGTH_SIZE, bytes.size - LENGTH_SIZE};
    for (size_t i = 0; i < items->count; i++) {
        struct item *const item = &storage[i];
        size_t size;

        if (bytes.size < LENGTH_SIZE)
            return DYN_ECORRUPT;
        size = bytes_read(bytes.data, LENGTH_SIZE);
        if (size < 1 || size > KEY_SIZE_MAX ||
            bytes.size < LENGTH_SIZE + size + DIGEST_SIZE)
            return DYN_ECORRUPT;
        item->key = (struct slice){bytes.data + LENGTH_SIZE, size};
        item->position = md5(item->key);
        memcpy(item->stored.byte, bytes.data + LENGTH_SIZE + size, DIGEST_SIZE);
        if (!is_below(&item->position, node) ||
            (i > 0 &&
             compare_digests(&storage[i - 1].position, &item->position) >= 0))
            return DYN_ECORRUPT;
        items->item[i] = item;
        bytes = (struct slice){bytes.data + LENGTH_SIZE + size + DIGEST_SIZE,
                               bytes.size - LENGTH_SIZE - size - DIGEST_SIZE};
    }
    return bytes.size == 0 ? DYN_OK : DYN_ECORRUPT;
}

/* @solution */

/* Adds to *difference every key that exists on only one side or has different
 * values on the two sides. */
static void compare_items(const struct items *ours, const struct items *theirs,
                          struct merkle_difference *difference)
{
    size_t i = 0, j = 0;

    assert(difference->key_count == 0);
    assert(ours->count <= MERKLE_LEAF_MAX && theirs->count <= MERKLE_LEAF_MAX);
    while (i < ours->count || j < theirs->count) {
        int order; /* < 0: only in ours; > 0: only in theirs; 0: in both */

        if (i == ours->count)
            order = 1;
        else if (j == theirs->count)
            order = -1;
        else
            order = compare_digests(&ours->item[i]->position,
                                    &theirs->item[j]->position);
        if (order != 0 || compare_digests(&ours->item[i]->stored,
                                          &theirs->item[j]->stored) != 0)
            difference->keys[difference->key_count++] =
                order <= 0 ? ours->item[i]->key : theirs->item[j]->key;
        i += order <= 0;
        j += order >= 0;
    }
}

/* @starter
@end */

int merkle_compare(struct merkle *tree, const struct merkle_node *node,
                   const uint8_t *bytes, size_t length,
                   struct merkle_difference *difference)
{
    /* @solution */
    struct merkle_difference result = {.node_count = 0};
    struct items ours, theirs = {.count = 0};
    struct item storage[MERKLE_LEAF_MAX];
    struct subtree *found;
    bool leaf;
    int rv = DYN_OK;

    if (tree == NULL || node == NULL || difference == NULL ||
        (bytes == NULL && length > 0) || !is_node(node))
        return DYN_EINVAL;
    if (length == 0 || (bytes[0] != 'L' && bytes[0] != 'N'))
        return DYN_ECORRUPT;
    leaf = bytes[0] == 'L';
    if (leaf)
        rv = read_leaf((struct slice){bytes + 1, length - 1}, node, storage,
                       &theirs);
    else if (length != 1 + FANOUT * DIGEST_SIZE ||
             node->depth == MERKLE_DEPTH_MAX)
        rv = DYN_ECORRUPT;
    if (rv != DYN_OK)
        return rv;
    found = find_subtree(tree, node, &ours);
    if (leaf && found == NULL) {
        compare_items(&ours, &theirs, &result);
        *difference = result;
        return DYN_OK;
    }
    assert(node->depth < MERKLE_DEPTH_MAX);
    for (unsigned i = 0; i < FANOUT; i++) {
        const struct merkle_node child = child_of(node, i);
        struct digest our_hash = hash_of_node(tree, &child), their_hash;
        struct items subset = theirs;

        keep_below(&subset, &child);
        their_hash = hash_of_items(&subset);
        if (!leaf)
            memcpy(their_hash.byte, bytes + 1 + DIGEST_SIZE * i, DIGEST_SIZE);
        if (compare_digests(&our_hash, &their_hash) != 0)
            result.nodes[result.node_count++] = child;
    }
    *difference = result;
    return DYN_OK;
    /* @starter
    (void)tree;
    (void)node;
    (void)bytes;
    (void)length;
    (void)difference;
    return DYN_ETODO;
    @end */
}
