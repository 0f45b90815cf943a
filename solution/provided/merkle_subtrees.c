/* merkle_subtrees.c: the data structure of a Merkle tree. */
#include "merkle_subtrees.h"

#include "dynamo/err.h"
#include "dynamo/message.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

unsigned merkle_hex_digit(const struct digest *position, uint32_t depth)
{
    const uint8_t byte = position->byte[depth / 2];

    return depth % 2 == 0 ? byte >> 4 : byte & 15;
}

int merkle_compare_digests(const struct digest *a, const struct digest *b)
{
    return memcmp(a->byte, b->byte, MERKLE_DIGEST_SIZE);
}

bool merkle_is_key(struct slice key)
{
    return key.data != NULL && key.size >= 1 && key.size <= KEY_SIZE_MAX;
}

bool merkle_is_node(const struct merkle_node *node)
{
    if (node->depth > MERKLE_DEPTH_MAX)
        return false;
    for (uint32_t i = node->depth; i < MERKLE_DEPTH_MAX; i++)
        if (merkle_hex_digit(&node->path, i) != 0)
            return false;
    return true;
}

bool merkle_is_below(const struct digest *position,
                     const struct merkle_node *node)
{
    for (uint32_t i = 0; i < node->depth; i++)
        if (merkle_hex_digit(position, i) != merkle_hex_digit(&node->path, i))
            return false;
    return true;
}

struct merkle_node merkle_child_of(const struct merkle_node *node, unsigned i)
{
    struct merkle_node child = {node->depth + 1, node->path};

    child.path.byte[node->depth / 2] |=
        (uint8_t)(node->depth % 2 == 0 ? i << 4 : i);
    return child;
}

int merkle_open(struct merkle **tree)
{
    struct merkle *created;

    if (tree == NULL)
        return DYN_EINVAL;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    *tree = created;
    return DYN_OK;
}

static void free_subtree(struct merkle_subtree *tree)
{
    if (tree == NULL)
        return;
    for (size_t i = 0; !tree->split && i < tree->count; i++)
        free(tree->items[i]);
    for (size_t i = 0; tree->split && i < MERKLE_FANOUT; i++)
        free_subtree(tree->children[i]);
    free(tree);
}

void merkle_close(struct merkle *tree)
{
    if (tree == NULL)
        return;
    free_subtree(tree->root);
    free(tree);
}

size_t merkle_count(const struct merkle *tree)
{
    return tree == NULL || tree->root == NULL ? 0 : tree->root->count;
}

static void move_items(struct merkle_item **to, struct merkle_item *const *from,
                       size_t count)
{
    memmove(to, from, count * sizeof(void *));
}

struct merkle_item *merkle_create_item(struct slice key, struct slice stored)
{
    struct merkle_item *const item = malloc(sizeof *item + key.size);

    if (item == NULL)
        return NULL;
    memcpy(item + 1, key.data, key.size);
    *item = (struct merkle_item){
        md5(key), md5(stored), {(const uint8_t *)(item + 1), key.size}};
    return item;
}

size_t merkle_find_item(const struct merkle_subtree *leaf,
                        const struct digest *position, bool *found)
{
    size_t i = 0;

    while (i < leaf->count &&
           merkle_compare_digests(&leaf->items[i]->position, position) < 0)
        i++;
    *found = i < leaf->count &&
             merkle_compare_digests(&leaf->items[i]->position, position) == 0;
    return i;
}

void merkle_insert_item(struct merkle_subtree *leaf, struct merkle_item *item)
{
    bool found;
    const size_t at = merkle_find_item(leaf, &item->position, &found);

    move_items(&leaf->items[at + 1], &leaf->items[at], leaf->count - at);
    leaf->items[at] = item;
    leaf->count++;
    leaf->hash_valid = false;
}

int merkle_split_leaf(struct merkle_subtree *leaf, uint32_t depth)
{
    struct merkle_subtree *children[MERKLE_FANOUT] = {NULL};

    for (size_t i = 0; i < leaf->count; i++) {
        struct merkle_subtree **const at =
            &children[merkle_hex_digit(&leaf->items[i]->position, depth)];

        if (*at == NULL)
            *at = calloc(1, sizeof **at);
        /* This is not a leak, because `children` holds every allocation.
         * NOLINTNEXTLINE(clang-analyzer-unix.Malloc) */
        if (*at == NULL) {
            for (size_t j = 0; j < MERKLE_FANOUT; j++)
                free(children[j]);
            return DYN_ENOMEM;
        }
    }
    for (size_t i = 0; i < leaf->count; i++)
        merkle_insert_item(
            children[merkle_hex_digit(&leaf->items[i]->position, depth)],
            leaf->items[i]);
    leaf->split = true;
    memcpy(leaf->children, children, sizeof children);
    return DYN_OK;
}

size_t merkle_list_items(const struct merkle_subtree *tree,
                         struct merkle_item **list)
{
    size_t count = 0;

    if (tree == NULL)
        return 0;
    if (tree->split) {
        for (size_t i = 0; i < MERKLE_FANOUT; i++)
            count += merkle_list_items(tree->children[i], list + count);
        return count;
    }
    move_items(list, tree->items, tree->count);
    return tree->count;
}

void merkle_keep_below(struct merkle_items *items,
                       const struct merkle_node *node)
{
    size_t kept = 0;

    for (size_t i = 0; i < items->count; i++)
        if (merkle_is_below(&items->item[i]->position, node))
            items->item[kept++] = items->item[i];
    items->count = kept;
}

struct merkle_subtree *merkle_find_subtree(const struct merkle *tree,
                                           const struct merkle_node *node,
                                           struct merkle_items *items)
{
    struct merkle_subtree *found = tree->root;

    for (uint32_t depth = 0; depth < node->depth; depth++) {
        if (found == NULL || found->count <= MERKLE_LEAF_MAX)
            break;
        found = found->children[merkle_hex_digit(&node->path, depth)];
    }
    if (found != NULL && found->count > MERKLE_LEAF_MAX)
        return found;
    items->count = merkle_list_items(found, items->item);
    merkle_keep_below(items, node);
    return NULL;
}

/* Frees a subtree but not its items. */
static void free_nodes(struct merkle_subtree *tree)
{
    for (size_t i = 0; tree != NULL && tree->split && i < MERKLE_FANOUT; i++)
        free_nodes(tree->children[i]);
    free(tree);
}

/* Turns a split subtree with at most MERKLE_LEAF_MAX keys back into a leaf. */
static void collapse(struct merkle_subtree *tree)
{
    struct merkle_item *items[MERKLE_LEAF_MAX];

    (void)merkle_list_items(tree, items);
    for (size_t i = 0; i < MERKLE_FANOUT; i++)
        free_nodes(tree->children[i]);
    tree->split = false;
    move_items(tree->items, items, tree->count);
}

/* Removes the item at `position` from a subtree. Like a put, this must update
 * the count and invalidate the cached hash of every subtree on the path. */
static int remove_below(struct merkle_subtree *tree, uint32_t depth,
                        const struct digest *position)
{
    int rv;

    if (tree == NULL)
        return DYN_ENOENT;
    if (tree->split) {
        rv = remove_below(tree->children[merkle_hex_digit(position, depth)],
                          depth + 1, position);
        if (rv != DYN_OK)
            return rv;
    } else {
        bool found;
        const size_t i = merkle_find_item(tree, position, &found);

        if (!found)
            return DYN_ENOENT;
        free(tree->items[i]);
        move_items(&tree->items[i], &tree->items[i + 1], tree->count - i - 1);
    }
    assert(tree->count > 0);
    tree->count--;
    tree->hash_valid = false;
    if (tree->split && tree->count <= MERKLE_LEAF_MAX)
        collapse(tree);
    return DYN_OK;
}

int merkle_remove(struct merkle *tree, struct slice key)
{
    struct digest position;

    if (tree == NULL || (key.data == NULL && key.size > 0))
        return DYN_EINVAL;
    position = md5(key);
    return remove_below(tree->root, 0, &position);
}
