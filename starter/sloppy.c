/* sloppy.c: sloppy quorums, which replace unreachable owners of a key with
 * fallback nodes (section 4.6).
 * This is part B.
 *
 * The interface is specified in dynamo/sloppy.h. */
#include "dynamo/sloppy.h"

#include "dynamo/err.h"

#include <assert.h>

int sloppy_targets(const node_id *list, const bool *suspected, size_t count,
                   size_t n, struct target *targets)
{
    (void)list;
    (void)suspected;
    (void)count;
    (void)n;
    (void)targets;
    return DYN_ETODO;
}
