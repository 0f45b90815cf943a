/* handoff_storage.c: the layout of hints and of the actor ID's generation in a
 * node's store. */
#include "handoff_storage.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"
#include "dynamo/hash.h"

#include <string.h>

enum { HEADER_SIZE = 1 + 4 }; /* HINT_PREFIX and the owner */

static const uint8_t name_key = NAME_KEY;

struct slice handoff_hint_key(node_id owner, struct slice key, uint8_t *buffer)
{
    buffer[0] = HINT_PREFIX;
    bytes_write(buffer + 1, 4, owner);
    if (key.size > 0)
        memcpy(buffer + HEADER_SIZE, key.data, key.size);
    return (struct slice){buffer, HEADER_SIZE + key.size};
}

bool handoff_next_hint(struct env *env, struct slice after,
                       struct handoff_hint *hint)
{
    static const uint8_t prefix = HINT_PREFIX;

    if (after.size == 0)
        after = (struct slice){&prefix, 1};
    if (env_next(env, after, &hint->store_key, &hint->set) != DYN_OK ||
        hint->store_key.data[0] != HINT_PREFIX ||
        hint->store_key.size <= HEADER_SIZE)
        return false;
    hint->owner = (node_id)bytes_read(hint->store_key.data + 1, 4);
    hint->key = (struct slice){hint->store_key.data + HEADER_SIZE,
                               hint->store_key.size - HEADER_SIZE};
    return true;
}

bool handoff_any(struct env *env)
{
    struct handoff_hint hint;

    return handoff_next_hint(env, (struct slice){NULL, 0}, &hint);
}

uint64_t handoff_hint_id(struct slice set)
{
    const struct digest digest = md5(set);

    return bytes_read(digest.byte, 8) | UINT64_C(1) << 63;
}

int handoff_load_generation(struct env *env, uint32_t *generation)
{
    struct slice stored;

    *generation = 0;
    if (env_get(env, (struct slice){&name_key, 1}, &stored) != DYN_OK)
        return DYN_OK;
    if (stored.size != 4)
        return DYN_ECORRUPT;
    *generation = (uint32_t)bytes_read(stored.data, 4);
    return DYN_OK;
}

int handoff_store_generation(struct env *env, uint32_t generation)
{
    uint8_t bytes[4];

    bytes_write(bytes, 4, generation);
    return env_put(env, (struct slice){&name_key, 1}, (struct slice){bytes, 4});
}
