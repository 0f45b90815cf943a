/* counter.c: a counter is stored as eight big-endian bytes. */
#include "lib/counter.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"

#include <string.h>

static struct slice store_key_of(const char *name)
{
    return (struct slice){(const uint8_t *)name, strlen(name)};
}

int counter_load(struct env *env, const char *name, uint64_t *value)
{
    struct slice bytes;

    if (env_get(env, store_key_of(name), &bytes) != DYN_OK)
        *value = 0;
    else if (bytes.size == sizeof *value)
        *value = bytes_read(bytes.data, bytes.size);
    else
        return DYN_ECORRUPT;
    return DYN_OK;
}

int counter_save(struct env *env, const char *name, uint64_t value)
{
    uint8_t bytes[sizeof value];

    bytes_write(bytes, sizeof bytes, value);
    return env_put(env, store_key_of(name),
                   (struct slice){bytes, sizeof bytes});
}
