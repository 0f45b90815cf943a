/* register.c: the versioned register from the lecture, replicated on N nodes.
 *
 * The interface is specified in dynamo/register.h, and the node callbacks are
 * specified in dynamo/program.h. */
/* Package edition 3. Keep this line. */
#include "dynamo/register.h"

#include "dynamo/err.h"
#include "dynamo/quorum.h"
#include "dynamo/setup.h"

#include <assert.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

struct node {
    struct config config;
    // Add fields for the ring and the operations in progress.
};

void register_close(struct node *node)
{
    (void)node;
}

int register_open(struct node **node, const struct config *config,
                  struct env *env, const struct register_rules *rules)
{
    // dynamo/setup.h has helpers that validate the configuration, build the
    // ring and record which program owns the store.
    (void)node;
    (void)config;
    (void)env;
    (void)rules;
    return DYN_ETODO;
}

void register_on_request(struct node *node, struct env *env, request_id request,
                         const struct request *asked)
{
    (void)node;
    (void)asked;
    env_reply(env, request, &(struct reply){.code = DYN_ETODO});
}

void register_on_message(struct node *node, struct env *env, node_id from,
                         const struct message *message)
{
    (void)node;
    (void)env;
    (void)from;
    (void)message;
}

void register_on_timer(struct node *node, struct env *env, timer_id timer,
                       int kind, uint64_t arg)
{
    (void)node;
    (void)env;
    (void)timer;
    (void)kind;
    (void)arg;
}

/* ---- Rules for a register without Byzantine replicas ---- */

static bool suits(const struct config *config)
{
    (void)config;
    return true;
}

static int counter_of(const struct config *config,
                      const struct register_reply *replies, size_t count,
                      uint64_t *counter)
{
    (void)config;
    (void)replies;
    (void)count;
    (void)counter;
    return DYN_ETODO;
}

static int choose(const struct config *config,
                  const struct register_reply *replies, size_t count,
                  size_t *chosen, uint32_t *needed)
{
    (void)config;
    (void)replies;
    (void)count;
    (void)chosen;
    (void)needed;
    return DYN_ETODO;
}

static const struct register_rules rules = {
    .name = "register",
    .suits = suits,
    .counter = counter_of,
    .choose = choose,
};

static int node_open(struct node **node, const struct config *config,
                     struct env *env)
{
    return register_open(node, config, env, &rules);
}

const struct program register_program = {
    .name = "register",
    .open = node_open,
    .on_request = register_on_request,
    .on_message = register_on_message,
    .on_timer = register_on_timer,
    .close = register_close,
};
