/* outage.c: a coordinator policy that decides where to send each put while
 * nodes fail.
 * This is part H.
 *
 * The interface is specified in dynamo/outage.h. */
#include "dynamo/outage.h"

#include "dynamo/err.h"

#include <stdlib.h>

struct outage {
    // Add fields for what you have learned about each node.
    int unused;
};

int outage_open(struct outage **outage)
{
    (void)outage;
    return DYN_ETODO;
}

void outage_close(struct outage *outage)
{
    (void)outage;
}

int outage_send(struct outage *outage, uint64_t now_ms,
                const struct outage_request *request, node_id *nodes,
                size_t *count)
{
    (void)outage;
    (void)now_ms;
    (void)request;
    (void)nodes;
    (void)count;
    return DYN_ETODO;
}

int outage_probe(struct outage *outage, uint64_t now_ms, node_id *nodes,
                 size_t *count)
{
    (void)outage;
    (void)now_ms;
    (void)nodes;
    (void)count;
    return DYN_ETODO;
}

int outage_heard(struct outage *outage, uint64_t now_ms, node_id node,
                 uint64_t sent_ms)
{
    (void)outage;
    (void)now_ms;
    (void)node;
    (void)sent_ms;
    return DYN_ETODO;
}
