/* context.c: a context is an encoded vector clock followed by a checksum. */
#include "lib/context.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"
#include "dynamo/hash.h"
#include "lib/slices.h"

#include <stdlib.h>
#include <string.h>

enum { DIGEST_SIZE = sizeof(struct digest) };

/* Computes the checksum of a context. The checksum covers the key as well as
 * the encoded clock, so that a context is rejected if it is used with a
 * different key. */
static int context_digest(struct slice key, struct slice clock,
                          struct digest *digest)
{
    uint8_t *all = malloc(4 + key.size + clock.size);

    if (all == NULL)
        return DYN_ENOMEM;
    bytes_write(all, 4, key.size);
    memcpy(all + 4, key.data, key.size);
    memcpy(all + 4 + key.size, clock.data, clock.size);
    *digest = md5((struct slice){all, 4 + key.size + clock.size});
    free(all);
    return DYN_OK;
}

int context_encode(struct slice key, const struct vclock *clock,
                   struct slice *owned)
{
    struct digest digest;
    uint8_t *bytes;
    size_t size = 0;
    int rv;

    (void)vclock_encode(clock, NULL, 0, &size);
    bytes = malloc(size + DIGEST_SIZE);
    if (bytes == NULL)
        return DYN_ENOMEM;
    rv = vclock_encode(clock, bytes, size, &size);
    if (rv == DYN_OK)
        rv = context_digest(key, (struct slice){bytes, size}, &digest);
    if (rv != DYN_OK) {
        free(bytes);
        return rv;
    }
    memcpy(bytes + size, digest.byte, DIGEST_SIZE);
    slice_free(owned);
    *owned = (struct slice){bytes, size + DIGEST_SIZE};
    return DYN_OK;
}

int context_decode(struct slice key, struct slice context,
                   struct vclock **clock)
{
    struct slice bytes = context;
    struct digest digest;
    int rv;

    if (context.size == 0)
        return vclock_open(clock);
    if (context.size < DIGEST_SIZE)
        return DYN_ECORRUPT;
    bytes.size -= DIGEST_SIZE;
    rv = context_digest(key, bytes, &digest);
    if (rv != DYN_OK)
        return rv;
    if (memcmp(digest.byte, context.data + bytes.size, DIGEST_SIZE) != 0)
        return DYN_ECORRUPT;
    return vclock_decode(clock, bytes.data, bytes.size);
}
