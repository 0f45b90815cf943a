/* slices.c: see lib/slices.h. */
#include "lib/slices.h"

#include "dynamo/err.h"

#include <stdlib.h>
#include <string.h>

bool slice_equal(struct slice a, struct slice b)
{
    return a.size == b.size &&
           (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

int slice_assign(struct slice *owned, struct slice bytes)
{
    uint8_t *copy = NULL;

    if (bytes.size > 0) {
        copy = malloc(bytes.size);
        if (copy == NULL)
            return DYN_ENOMEM;
        memcpy(copy, bytes.data, bytes.size);
    }
    slice_free(owned);
    *owned = (struct slice){copy, bytes.size};
    return DYN_OK;
}

void slice_free(struct slice *owned)
{
    free((void *)owned->data);
    *owned = (struct slice){0};
}
