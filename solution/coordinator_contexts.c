/* coordinator_contexts.c: contexts: the clocks that clients get and bring back, sealed. */
#include "coordinator_parts.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"
#include "dynamo/hash.h"

#include <stdlib.h>
#include <string.h>

enum { DIGEST_SIZE = sizeof(struct digest) };

/* The digest of a clock's bytes as the context of a key. */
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

/* The context of a clock, whose data the caller frees. */
int write_context(struct slice key, const struct vclock *clock,
                  struct slice *context)
{
    struct digest digest;
    uint8_t *bytes;
    size_t size;
    int rv;

    (void)vclock_encode(clock, NULL, 0, &size);
    bytes = malloc(size + DIGEST_SIZE);
    if (bytes == NULL)
        return DYN_ENOMEM;
    (void)vclock_encode(clock, bytes, size, &size);
    rv = context_digest(key, (struct slice){bytes, size}, &digest);
    if (rv != DYN_OK) {
        free(bytes);
        return rv;
    }
    memcpy(bytes + size, digest.byte, DIGEST_SIZE);
    *context = (struct slice){bytes, size + DIGEST_SIZE};
    return DYN_OK;
}

/* The clock of a context, closed by the caller. */
int read_context(struct slice key, struct slice context, struct vclock **clock)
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
