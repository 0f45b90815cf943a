/* client.c: client-driven coordination (section 6.4).
 * This is part C.
 *
 * The interface is specified in dynamo/client.h. */
/* Package edition 3. Keep this line. */
#include "dynamo/client.h"

#include "client_copies.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* Whether a member has been reported missing and, if so, whether the client has
 * polled for a new view since then. */
enum presence { PRESENT, MISSING, MISSING_AND_POLLED };

/* A get in progress. */
struct get {
    uint64_t number;
    uint32_t partition;
    size_t replies, count;
    struct get *next;
    struct {
        node_id node;
        bool answered;
    } replicas[]; /* `count` entries */
};

/* The replica that replied first to a partition's latest get. */
struct fastest {
    bool known;
    node_id node;
};

struct client {
    struct client_config *config;
    /* `polled` is set once the client has polled for a view, and `replied` is
     * set once the latest poll has been answered. */
    bool polled, replied;
    uint64_t polled_us;
    struct client_view *view; /* NULL until the first view arrives */
    enum presence *presence;  /* one entry per member of the view */
    struct fastest *fastest;  /* one entry per partition */
    uint64_t next;            /* number of the next get */
    struct get *gets;         /* list of gets in progress */
};

int client_open(struct client **client, const struct client_config *config)
{
    (void)client, (void)config;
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
    (void)client, (void)now_us, (void)random, (void)node;
    return DYN_ETODO;
}

int client_next(const struct client *client, uint64_t *at_us)
{
    (void)client, (void)at_us;
    return DYN_ETODO;
}

int client_learn(struct client *client, const struct client_view *view)
{
    (void)client, (void)view;
    return DYN_ETODO;
}

int client_missing(struct client *client, node_id node)
{
    (void)client, (void)node;
    return DYN_ETODO;
}

/* ---- Requests ---- */

int client_get(struct client *client, uint32_t partition, uint64_t *get,
               node_id *nodes, size_t *count)
{
    (void)client, (void)partition, (void)get, (void)nodes, (void)count;
    return DYN_ETODO;
}

int client_answered(struct client *client, uint64_t get, node_id node,
                    bool *over)
{
    (void)client, (void)get, (void)node, (void)over;
    return DYN_ETODO;
}

int client_give_up(struct client *client, uint64_t get)
{
    (void)client, (void)get;
    return DYN_ETODO;
}

int client_coordinator(const struct client *client, uint32_t partition,
                       node_id *node)
{
    (void)client, (void)partition, (void)node;
    return DYN_ETODO;
}
