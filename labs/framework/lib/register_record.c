/* register_record.c: a record is encoded as its counter, writer and value. */
#include "lib/register_record.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    COUNTER_SIZE = 8,
    WRITER_SIZE = 4,
    VERSION_SIZE = COUNTER_SIZE + WRITER_SIZE
};

static bool is_key(struct slice key)
{
    return key.size >= 1 && key.size <= KEY_SIZE_MAX;
}

/* `buffer` must hold KEY_SIZE_MAX + 1 bytes. */
static struct slice store_key_of(struct slice key, uint8_t *buffer)
{
    assert(is_key(key));
    buffer[0] = 'k';
    memcpy(buffer + 1, key.data, key.size);
    return (struct slice){buffer, key.size + 1};
}

int record_load(struct env *env, struct slice key, struct record *record)
{
    uint8_t buffer[KEY_SIZE_MAX + 1];
    struct slice bytes;

    if (!is_key(key))
        return DYN_EINVAL;
    if (env_get(env, store_key_of(key, buffer), &bytes) != DYN_OK) {
        *record = (struct record){0};
        return DYN_OK;
    }
    if (bytes.size < VERSION_SIZE)
        return DYN_ECORRUPT;
    record->version.counter = bytes_read(bytes.data, COUNTER_SIZE);
    record->version.writer =
        (node_id)bytes_read(bytes.data + COUNTER_SIZE, WRITER_SIZE);
    record->value =
        (struct slice){bytes.data + VERSION_SIZE, bytes.size - VERSION_SIZE};
    return DYN_OK;
}

int record_save(struct env *env, struct slice key, struct record record)
{
    uint8_t buffer[KEY_SIZE_MAX + 1], *bytes;
    int rv;

    if (!is_key(key) || record.value.size > VALUE_SIZE_MAX)
        return DYN_EINVAL;
    bytes = malloc(VERSION_SIZE + record.value.size);
    if (bytes == NULL)
        return DYN_ENOMEM;
    bytes_write(bytes, COUNTER_SIZE, record.version.counter);
    bytes_write(bytes + COUNTER_SIZE, WRITER_SIZE, record.version.writer);
    if (record.value.size > 0)
        memcpy(bytes + VERSION_SIZE, record.value.data, record.value.size);
    rv = env_put(env, store_key_of(key, buffer),
                 (struct slice){bytes, VERSION_SIZE + record.value.size});
    free(bytes);
    return rv;
}
