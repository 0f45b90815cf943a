/* merkle_decoding.c: parses a peer's description of a leaf. */
#include "dynamo/bytes.h"
#include "dynamo/err.h"
#include "dynamo/message.h"
#include "merkle_subtrees.h"

#include <string.h>

int merkle_read_leaf(struct slice bytes, const struct merkle_node *node,
                     struct merkle_item *storage, struct merkle_items *items)
{
    if (bytes.size < MERKLE_LENGTH_SIZE)
        return DYN_ECORRUPT;
    items->count = bytes_read(bytes.data, MERKLE_LENGTH_SIZE);
    if (items->count > MERKLE_LEAF_MAX)
        return DYN_ECORRUPT;
    bytes = (struct slice){bytes.data + MERKLE_LENGTH_SIZE,
                           bytes.size - MERKLE_LENGTH_SIZE};
    for (size_t i = 0; i < items->count; i++) {
        struct merkle_item *const item = &storage[i];
        size_t size;

        if (bytes.size < MERKLE_LENGTH_SIZE)
            return DYN_ECORRUPT;
        size = bytes_read(bytes.data, MERKLE_LENGTH_SIZE);
        if (size < 1 || size > KEY_SIZE_MAX ||
            bytes.size < MERKLE_LENGTH_SIZE + size + MERKLE_DIGEST_SIZE)
            return DYN_ECORRUPT;
        item->key = (struct slice){bytes.data + MERKLE_LENGTH_SIZE, size};
        item->position = md5(item->key);
        memcpy(item->stored.byte, bytes.data + MERKLE_LENGTH_SIZE + size,
               MERKLE_DIGEST_SIZE);
        if (!merkle_is_below(&item->position, node) ||
            (i > 0 && merkle_compare_digests(&storage[i - 1].position,
                                             &item->position) >= 0))
            return DYN_ECORRUPT;
        items->item[i] = item;
        bytes = (struct slice){
            bytes.data + MERKLE_LENGTH_SIZE + size + MERKLE_DIGEST_SIZE,
            bytes.size - MERKLE_LENGTH_SIZE - size - MERKLE_DIGEST_SIZE};
    }
    return bytes.size == 0 ? DYN_OK : DYN_ECORRUPT;
}
