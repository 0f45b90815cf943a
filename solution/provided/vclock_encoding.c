/* vclock_encoding.c: the wire format of a vector clock (dynamo/vclock.h). */
#include "dynamo/bytes.h"
#include "dynamo/err.h"
#include "vclock_entries.h"

enum { HEADER_SIZE = 4, ENTRY_SIZE = 20 };

int vclock_encode(const struct vclock *clock, uint8_t *bytes, size_t capacity,
                  size_t *length)
{
    if (clock == NULL || length == NULL || (bytes == NULL && capacity > 0))
        return DYN_EINVAL;
    *length = HEADER_SIZE + ENTRY_SIZE * clock->count;
    if (*length > capacity || bytes == NULL)
        return DYN_ERANGE;
    bytes_write(bytes, 4, clock->count);
    for (size_t i = 0; i < clock->count; i++) {
        uint8_t *at = bytes + HEADER_SIZE + ENTRY_SIZE * i;

        bytes_write(at, 4, clock->pairs[i].node);
        bytes_write(at + 4, 8, clock->pairs[i].counter);
        bytes_write(at + 12, 8, clock->pairs[i].time_ms);
    }
    return DYN_OK;
}

int vclock_decode(struct vclock **clock, const uint8_t *bytes, size_t length)
{
    struct vclock *created;
    uint64_t count;
    int rv;

    if (clock == NULL || (bytes == NULL && length > 0))
        return DYN_EINVAL;
    if (length < HEADER_SIZE)
        return DYN_ECORRUPT;
    count = bytes_read(bytes, 4);
    if ((length - HEADER_SIZE) % ENTRY_SIZE != 0 ||
        (length - HEADER_SIZE) / ENTRY_SIZE != count)
        return DYN_ECORRUPT;
    rv = vclock_open(&created);
    if (rv != DYN_OK)
        return rv;
    rv = vclock_reserve(created, count);
    for (size_t i = 0; rv == DYN_OK && i < count; i++) {
        const uint8_t *at = bytes + HEADER_SIZE + ENTRY_SIZE * i;
        struct vclock_pair pair = {(node_id)bytes_read(at, 4),
                                   bytes_read(at + 4, 8),
                                   bytes_read(at + 12, 8)};

        if (pair.counter == 0 ||
            (i > 0 && pair.node <= created->pairs[i - 1].node))
            rv = DYN_ECORRUPT;
        else
            created->pairs[created->count++] = pair;
    }
    if (rv != DYN_OK) {
        vclock_close(created);
        return rv;
    }
    *clock = created;
    return DYN_OK;
}
