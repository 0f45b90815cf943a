/* coordinator.c: Dynamo's get and put operations (section 4.5).
 *
 * This is part C. dynamo/coordinator.h specifies its guarantees and messages.
 * lib/coordinator_node.h describes these handlers, and includes the library
 * that they can use. */
#include "lib/coordinator_node.h"

#include <assert.h>
#include <stdlib.h>

/* Sets up any state of your own. Most designs need none, and return DYN_OK. */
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

const struct coordinator_protocol coordinator_protocol = {
    .on_open = on_open,
    .on_request = on_request,
    .on_message = on_message,
    .on_retry = on_retry,
    .on_deadline = on_deadline,
};
