/* direct_md5.c: the md5 function that student code calls in an explorer. An
 * explorer hashes the same tokens and keys in thousands of runs, so the digests
 * of short inputs are cached. */
#include "dynamo/hash.h"

#include <string.h>

enum { MAX_CACHED_BYTES = 24, CACHE_SIZE = 4096 };

static struct cache_entry {
    uint8_t text[MAX_CACHED_BYTES];
    size_t size; /* 0 if the entry is unused */
    struct digest digest;
} cache[CACHE_SIZE];

/* md5 is renamed to host_md5 in a student's object file
 * (labs/host/md5_count.h). This implementation does not count calls. */
struct digest host_md5(struct slice bytes);

struct digest host_md5(struct slice bytes)
{
    struct cache_entry *entry;
    uint32_t hash = 0;

    if (bytes.size == 0 || bytes.size > MAX_CACHED_BYTES)
        return md5(bytes);
    for (size_t i = 0; i < bytes.size; i++)
        hash = (hash + bytes.data[i] + 1) * 0x9e3779b1u;
    entry = &cache[(hash >> 16) % CACHE_SIZE];
    if (entry->size != bytes.size ||
        memcmp(entry->text, bytes.data, bytes.size) != 0) {
        entry->digest = md5(bytes);
        entry->size = bytes.size;
        memcpy(entry->text, bytes.data, bytes.size);
    }
    return entry->digest;
}
