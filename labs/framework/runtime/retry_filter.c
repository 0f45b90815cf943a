#include "runtime/retry_filter.h"

#include "dynamo/bytes.h"
#include "dynamo/hash.h"

enum {
    LARGE_SIZE = 32 << 10,
    /* Hashing a whole message would cost more than sending it, so hash only
     * this many bytes at each end. They cover the kind, operation number, key
     * and owner fields. */
    SAMPLE_SIZE = 512,
    REPEAT_INTERVAL_MS = 500,
};

static uint64_t hash_sample(const uint8_t *start)
{
    const struct digest digest = md5((struct slice){start, SAMPLE_SIZE});

    return bytes_read(digest.byte, sizeof(uint64_t));
}

bool retry_filter_admit(struct retry_filter *filter, struct slice message,
                        uint64_t now_ms)
{
    uint64_t fingerprint;

    if (message.size < LARGE_SIZE)
        return true;
    fingerprint = message.size + hash_sample(message.data) +
                  hash_sample(message.data + message.size - SAMPLE_SIZE);
    for (size_t i = 0; i < RETRY_FILTER_ENTRIES; i++)
        if (filter->entries[i].fingerprint == fingerprint &&
            filter->entries[i].until_ms > now_ms)
            return false;
    filter->entries[filter->next].fingerprint = fingerprint;
    filter->entries[filter->next].until_ms = now_ms + REPEAT_INTERVAL_MS;
    filter->next = (filter->next + 1) % RETRY_FILTER_ENTRIES;
    return true;
}
