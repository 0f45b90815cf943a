/* masking.c: a register that tolerates f Byzantine replicas by using masking
 * quorums (Malkhi and Reiter, 1998).
 * This is part C.
 *
 * The interface is specified in dynamo/masking.h. The parts that are shared
 * with register.c are specified in dynamo/register.h. */
#include "dynamo/masking.h"

#include "dynamo/err.h"
#include "dynamo/quorum.h"

#include <assert.h>
#include <string.h>

/* ---- Choosing among replies ---- */

int masking_choose(const struct register_reply *replies, size_t count,
                   uint32_t f, size_t *chosen)
{
    (void)replies;
    (void)count;
    (void)f;
    (void)chosen;
    return DYN_ETODO;
}

int masking_counter(const struct register_reply *replies, size_t count,
                    uint32_t f, uint64_t *counter)
{
    (void)replies;
    (void)count;
    (void)f;
    (void)counter;
    return DYN_ETODO;
}

int masking_size(uint32_t n, uint32_t f, uint32_t *size)
{
    (void)n;
    (void)f;
    (void)size;
    return DYN_ETODO;
}

/* ---- Program definition ---- */

static int node_open(struct node **node, const struct config *config,
                     struct env *env)
{
    (void)node;
    (void)config;
    (void)env;
    return DYN_ETODO;
}

/* The remaining callbacks come from register.c. They can be reused
 * as long as register.c makes all its decisions through the rules passed to
 * register_open. */
const struct program masking_program = {
    .name = "masking",
    .open = node_open,
    .on_request = register_on_request,
    .on_message = register_on_message,
    .on_timer = register_on_timer,
    .close = register_close,
};
