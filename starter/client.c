/* client.c: client-driven coordination (section 6.4).
 * This is part C.
 *
 * The interface is specified in dynamo/client.h. */
#include "dynamo/client.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

struct client {
    struct client_config config; // config.seeds is borrowed, so copy it
    // Add fields for the view, the missing nodes and the gets in progress.
};

int client_open(struct client **client, const struct client_config *config)
{
    (void)client;
    (void)config;
    return DYN_ETODO;
}

void client_close(struct client *client)
{
    (void)client;
}

/* ---- Membership polling ---- */

int client_ask(struct client *client, uint64_t now_us, uint64_t random,
               node_id *node)
{
    (void)client;
    (void)now_us;
    (void)random;
    (void)node;
    return DYN_ETODO;
}

int client_next(const struct client *client, uint64_t *at_us)
{
    (void)client;
    (void)at_us;
    return DYN_ETODO;
}

int client_learn(struct client *client, const struct client_view *view)
{
    (void)client;
    (void)view;
    return DYN_ETODO;
}

int client_missing(struct client *client, node_id node)
{
    (void)client;
    (void)node;
    return DYN_ETODO;
}

/* ---- Requests ---- */

int client_get(struct client *client, uint32_t partition, uint64_t *get,
               node_id *nodes, size_t *count)
{
    (void)client;
    (void)partition;
    (void)get;
    (void)nodes;
    (void)count;
    return DYN_ETODO;
}

int client_answered(struct client *client, uint64_t get, node_id node,
                    bool *over)
{
    (void)client;
    (void)get;
    (void)node;
    (void)over;
    return DYN_ETODO;
}

int client_give_up(struct client *client, uint64_t get)
{
    (void)client;
    (void)get;
    return DYN_ETODO;
}

int client_coordinator(const struct client *client, uint32_t partition,
                       node_id *node)
{
    (void)client;
    (void)partition;
    (void)node;
    return DYN_ETODO;
}
