/* antientropy_requests.c: the paths and keys that requests refer to. */
#include "antientropy_helpers.h"
#include "dynamo/err.h"

#include <stdlib.h>
#include <string.h>

struct slice sync_write_path(const struct merkle_node *node, uint8_t *buffer)
{
    for (uint32_t i = 0; i < node->depth; i++)
        buffer[i] = i % 2 == 0 ? node->path.byte[i / 2] >> 4
                               : node->path.byte[i / 2] & 15;
    return (struct slice){buffer, node->depth};
}

bool sync_read_path(struct slice path, struct merkle_node *node)
{
    *node = (struct merkle_node){.depth = (uint32_t)path.size};
    if (path.size > MERKLE_DEPTH_MAX)
        return false;
    for (size_t i = 0; i < path.size; i++) {
        if (path.data[i] > 15)
            return false;
        node->path.byte[i / 2] |=
            (uint8_t)(path.data[i] << (i % 2 == 0 ? 4 : 0));
    }
    return true;
}

int sync_keys_add(struct sync_keys *keys, struct slice key)
{
    uint8_t *copy;

    if (keys->count == SYNC_KEYS_MAX)
        return DYN_ERANGE;
    copy = malloc(key.size);
    if (copy == NULL)
        return DYN_ENOMEM;
    memcpy(copy, key.data, key.size);
    keys->key[keys->count++] = (struct slice){copy, key.size};
    return DYN_OK;
}

void sync_keys_remove(struct sync_keys *keys, size_t index)
{
    free((uint8_t *)(uintptr_t)keys->key[index].data);
    keys->key[index] = keys->key[--keys->count];
}

void sync_keys_clear(struct sync_keys *keys)
{
    while (keys->count > 0)
        sync_keys_remove(keys, keys->count - 1);
}

bool sync_equal(struct slice a, struct slice b)
{
    return a.size == b.size &&
           (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}
