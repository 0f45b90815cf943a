/* dvv.c: the concurrent versions of one key, distinguished by dotted version
 * vectors.
 * This is part E.
 *
 * The interface is specified in dynamo/dvv.h.
 * The provided code is described in labs/provided/dvv_storage.h. */
#include "dynamo/dvv.h"

#include "dvv_storage.h"
#include "dynamo/err.h"

#include <stdbool.h>
#include <stdlib.h>

int dvv_put(struct dvv *set, const struct vclock *context, node_id node,
            uint64_t time_ms, struct slice value)
{
    (void)set;
    (void)context;
    (void)node;
    (void)time_ms;
    (void)value;
    return DYN_ETODO;
}

int dvv_merge(struct dvv *into, const struct dvv *from)
{
    (void)into;
    (void)from;
    return DYN_ETODO;
}
