/* client.c: client-driven coordination (section 6.4).
 * This is part C.
 *
 * The interface is specified in dynamo/client.h. */
#include "dynamo/client.h"

#include "client_state.h"

#include "dynamo/err.h"

#include <assert.h>

int client_learn(struct client *client, const struct client_view *view)
{
    (void)client, (void)view;
    return DYN_ETODO;
}

int client_answered(struct client *client, uint64_t get, node_id node,
                    bool *over)
{
    (void)client, (void)get, (void)node, (void)over;
    return DYN_ETODO;
}

int client_coordinator(const struct client *client, uint32_t partition,
                       node_id *node)
{
    (void)client, (void)partition, (void)node;
    return DYN_ETODO;
}
