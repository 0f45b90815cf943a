/* direct_md5.c: the md5 function that student code calls in an explorer. An
 * explorer hashes the same tokens and keys in thousands of runs, so the digests
 * of short inputs are cached. */
#include "dynamo/hash.h"

#include <string.h>

enum { TEXT_MOST = 24, KNOWN = 4096 };

static struct known {
    uint8_t text[TEXT_MOST];
    size_t size; /* 0 if the entry is unused */
    struct digest digest;
} known[KNOWN];

/* md5 is renamed to host_md5 in a student's object file
 * (labs/host/md5_count.h). This implementation does not count calls. */
struct digest host_md5(struct slice bytes);

struct digest host_md5(struct slice bytes)
{
    struct known *place;
    uint32_t hash = 0;

    if (bytes.size == 0 || bytes.size > TEXT_MOST)
        return md5(bytes);
    for (size_t i = 0; i < bytes.size; i++)
        hash = (hash + bytes.data[i] + 1) * 0x9e3779b1u;
    place = &known[(hash >> 16) % KNOWN];
    if (place->size != bytes.size ||
        memcmp(place->text, bytes.data, bytes.size) != 0) {
        place->digest = md5(bytes);
        place->size = bytes.size;
        memcpy(place->text, bytes.data, bytes.size);
    }
    return place->digest;
}
