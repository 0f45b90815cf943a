/* sloppy.c: sloppy quorums, which replace unreachable owners of a key with
 * fallback nodes (section 4.6).
 *
 * The interface is specified in dynamo/sloppy.h. */
#include "dynamo/sloppy.h"

#include "dynamo/err.h"

#include <assert.h>

int sloppy_targets(const node_id *list, const bool *suspected, size_t count,
                   size_t n, struct target *targets)
{
    size_t next = n; /* index of the next candidate fallback node */

    if (list == NULL || suspected == NULL || targets == NULL || n == 0 ||
        n > count)
        return DYN_EINVAL;
    for (size_t i = 0; i < n; i++) {
        targets[i] = (struct target){list[i], list[i]};
        if (!suspected[i])
            continue;
        while (next < count && suspected[next])
            next++;
        assert(next >= n && next <= count); /* a fallback is never an owner */
        if (next < count)
            targets[i].node = list[next++];
    }
    return DYN_OK;
}
