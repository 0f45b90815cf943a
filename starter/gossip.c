/* gossip.c: the gossip protocol that spreads membership changes (section
 * 4.8.1).
 * This is part F.
 *
 * The interface is specified in dynamo/gossip.h. */
#include "dynamo/gossip.h"

#include "dynamo/err.h"

#include <stdlib.h>

struct gossip {
    struct gossip_config config;
    // Add a field for the view.
};

int gossip_open(struct gossip **gossip, const struct gossip_config *config,
                struct env *env)
{
    (void)gossip;
    (void)config;
    (void)env;
    return DYN_ETODO;
}

void gossip_close(struct gossip *gossip)
{
    (void)gossip;
}

const struct view *gossip_view(const struct gossip *gossip)
{
    (void)gossip;
    return NULL;
}

/* ---- Join and leave commands ---- */

int gossip_join(struct gossip *gossip, struct env *env, node_id node,
                uint32_t weight)
{
    (void)gossip;
    (void)env;
    (void)node;
    (void)weight;
    return DYN_ETODO;
}

int gossip_leave(struct gossip *gossip, struct env *env, node_id node)
{
    (void)gossip;
    (void)env;
    (void)node;
    return DYN_ETODO;
}

/* ---- Exchanging views ---- */

void gossip_look(struct gossip *gossip, struct env *env)
{
    (void)gossip;
    (void)env;
}

bool gossip_take(struct gossip *gossip, struct env *env, node_id from,
                 const struct message *message, bool *changed)
{
    (void)gossip;
    (void)env;
    (void)from;
    (void)message;
    (void)changed;
    return false;
}
