/* register.c: a versioned register, replicated on N nodes.
 * This is part B.
 *
 * dynamo/register.h specifies its guarantees. lib/register_node.h describes
 * these handlers, and includes the library that they can use. */
#include "lib/register_node.h"

#include <assert.h>
#include <stdlib.h>

struct node_state {
    int unused; // Replace this with what the node keeps between operations.
};

/* Restores the state that must survive a crash. Return DYN_OK until you have
 * such state. */
static int on_open(struct node *node, struct env *env)
{
    (void)node, (void)env;
    return DYN_ETODO;
}

/* Starts a get or a put. The client must eventually get exactly one reply. */
static void on_request(struct node *node, struct env *env, request_id id,
                       const struct request *request)
{
    (void)node, (void)request;
    env_reply(env, id, &(struct reply){.code = DYN_ETODO});
}

/* As a replica, replies to a request. As a coordinator, advances the operation
 * that a reply belongs to. Replies can be late or duplicated. */
static void on_message(struct node *node, struct env *env, node_id from,
                       const struct message *message)
{
    (void)node, (void)env, (void)from, (void)message;
}

/* Lets the operation make progress even though messages were lost. */
static void on_retry(struct node *node, struct env *env, struct pending *op)
{
    (void)node;
    env_reply(env, op->request, &(struct reply){.code = DYN_ETODO});
}

/* Ends an operation that has timed out. */
static void on_deadline(struct node *node, struct env *env, struct pending *op)
{
    (void)node;
    env_reply(env, op->request, &(struct reply){.code = DYN_ETODO});
}

/* ---- Rules for a register without Byzantine replicas ----
 *
 * Call these through node->rules, so that masking.c can substitute its own. */

static int counter_of(const struct config *config,
                      const struct register_reply *replies, size_t count,
                      uint64_t *counter)
{
    (void)config, (void)replies, (void)count, (void)counter;
    return DYN_ETODO;
}

static int choose(const struct config *config,
                  const struct register_reply *replies, size_t count,
                  size_t *chosen, uint32_t *needed)
{
    (void)config, (void)replies, (void)count, (void)chosen, (void)needed;
    return DYN_ETODO;
}

static const struct register_rules rules = {
    .name = "register",
    .counter = counter_of,
    .choose = choose,
};

const struct register_protocol register_protocol = {
    .rules = &rules,
    .state_size = sizeof(struct node_state),
    .on_open = on_open,
    .on_request = on_request,
    .on_message = on_message,
    .on_retry = on_retry,
    .on_deadline = on_deadline,
};
