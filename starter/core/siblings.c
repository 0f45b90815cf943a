/* siblings.c: the concurrent versions of one key, distinguished by vector
 * clocks (section 4.4).
 * This is part B.
 *
 * The interface is specified in dynamo/siblings.h.
 * The provided code is described in labs/provided/siblings_storage.h. */
#include "dynamo/siblings.h"

#include "dynamo/err.h"
#include "siblings_storage.h"

#include <stdbool.h>
#include <stdlib.h>

int siblings_add(struct siblings *set, const struct vclock *clock,
                 struct slice value)
{
    (void)set;
    (void)clock;
    (void)value;
    return DYN_ETODO;
}

int siblings_merge(struct siblings *into, const struct siblings *from)
{
    (void)into;
    (void)from;
    return DYN_ETODO;
}

int siblings_context(const struct siblings *set, struct vclock **context)
{
    (void)set;
    (void)context;
    return DYN_ETODO;
}

int siblings_put(struct siblings *set, const struct vclock *context,
                 node_id node, uint64_t time_ms, struct slice value,
                 size_t most)
{
    (void)set;
    (void)context;
    (void)node;
    (void)time_ms;
    (void)value;
    (void)most;
    return DYN_ETODO;
}
