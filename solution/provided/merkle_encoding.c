/* merkle_encoding.c: writes the description of a subtree. */
#include "dynamo/bytes.h"
#include "dynamo/err.h"
#include "merkle_subtrees.h"

#include <string.h>

int merkle_describe(struct merkle *tree, const struct merkle_node *node,
                    uint8_t *bytes, size_t capacity, size_t *length)
{
    struct merkle_items items;
    struct merkle_subtree *found;
    int rv = DYN_OK;

    if (tree == NULL || node == NULL || length == NULL ||
        (bytes == NULL && capacity > 0) || !merkle_is_node(node))
        return DYN_EINVAL;
    found = merkle_find_subtree(tree, node, &items);
    *length = 1 + MERKLE_FANOUT * MERKLE_DIGEST_SIZE;
    if (found == NULL) {
        *length = 1 + MERKLE_LENGTH_SIZE;
        for (size_t i = 0; i < items.count; i++)
            *length += MERKLE_LENGTH_SIZE + items.item[i]->key.size +
                       MERKLE_DIGEST_SIZE;
    }
    if (bytes == NULL || *length > capacity)
        return DYN_ERANGE;
    if (found != NULL) {
        *bytes++ = 'N';
        for (unsigned i = 0; i < MERKLE_FANOUT && rv == DYN_OK; i++) {
            const struct merkle_node child = merkle_child_of(node, i);
            struct digest hash;

            rv = merkle_hash(tree, &child, &hash);
            if (rv == DYN_OK)
                memcpy(bytes + MERKLE_DIGEST_SIZE * i, hash.byte,
                       MERKLE_DIGEST_SIZE);
        }
        return rv;
    }
    *bytes++ = 'L';
    bytes_write(bytes, MERKLE_LENGTH_SIZE, items.count);
    bytes += MERKLE_LENGTH_SIZE;
    for (size_t i = 0; i < items.count; i++) {
        const struct merkle_item *const item = items.item[i];

        bytes_write(bytes, MERKLE_LENGTH_SIZE, item->key.size);
        memcpy(bytes + MERKLE_LENGTH_SIZE, item->key.data, item->key.size);
        bytes += MERKLE_LENGTH_SIZE + item->key.size;
        memcpy(bytes, item->stored.byte, MERKLE_DIGEST_SIZE);
        bytes += MERKLE_DIGEST_SIZE;
    }
    return DYN_OK;
}
