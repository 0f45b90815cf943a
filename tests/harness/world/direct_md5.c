/* direct_md5.c: the md5 of student code in a program that explores. Each of its thousands
 * of runs hashes the same tokens and keys, so the digests of short texts are remembered. */
#include "dynamo/hash.h"

#include <string.h>

enum { TEXT_MOST = 24, KNOWN = 4096 };

static struct known {
    uint8_t text[TEXT_MOST];
    size_t size; /* 0: none yet */
    struct digest digest;
} known[KNOWN];

/* Its name in a student's object (labs/host/md5_count.h); nobody counts here. */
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
