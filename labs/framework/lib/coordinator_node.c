/* coordinator_node.c: the callbacks of dynamo/coordinator.h and surroundings.h,
 * which pass each event to a handler in coordinator_protocol. */
#include "lib/coordinator_node.h"

#include "../base/identity.h"
#include "../env/observer.h"
#include "dynamo/setup.h"
#include "forward_table.h"
#include "router.h"

#include <assert.h>
#include <stddef.h>
#include <stdlib.h>

enum { DISK_SHIFT = 44 }; /* a disk has fewer than 2^44 operations */

struct coordinator {
    struct node node;
    struct version_store store;
    struct forward_table forwards;
    struct router *router;
};

static_assert(offsetof(struct coordinator, node) == 0,
              "a pointer to the node is also a pointer to its coordinator");

static struct router *router_of(struct node *node)
{
    return ((struct coordinator *)node)->router;
}

/* Operation numbers are positive. A new disk has no record of the numbers that
 * were used, so each disk starts in a higher range. */
static uint64_t first_operation(const struct config *config)
{
    return config->disk > 1 ? (uint64_t)(config->disk - 1) << DISK_SHIFT : 1;
}

static int start(struct coordinator *self, const struct config *config,
                 struct env *env)
{
    struct node *node = &self->node;
    int rv = setup_store(env, self->store.rules->name);

    if (rv == DYN_OK)
        rv = pending_table_open(&node->pending, config, env, "n");
    if (rv != DYN_OK)
        return rv;
    pending_table_skip_to(node->pending, first_operation(config));
    self->router = router_open(&node->config, node->pending, node->store);
    if (self->router == NULL)
        return DYN_ENOMEM;
    if (coordinator_protocol.on_open != NULL)
        rv = CALL_HANDLER(env, coordinator_protocol.on_open, node, env);
    if (rv == DYN_ETODO)
        env_note_failure(env, "on_open", "coordinator.c");
    return rv;
}

int coordinator_open(struct node **node, const struct config *config,
                     struct env *env, const struct version_rules *rules)
{
    struct coordinator *self;
    int rv;

    if (!setup_is_legal(config))
        return DYN_EINVAL;
    self = calloc(1, sizeof *self);
    if (self == NULL)
        return DYN_ENOMEM;
    self->node.config = *config;
    self->node.config.members = NULL; /* valid only until open returns */
    self->node.store = &self->store;
    self->node.forwards = &self->forwards;
    self->store.rules = rules;
    self->store.self = self->store.owner = config->self;
    rv = start(self, config, env);
    if (rv == DYN_OK)
        *node = &self->node;
    else
        coordinator_close(&self->node);
    return rv;
}

void coordinator_close(struct node *node)
{
    if (node == NULL)
        return;
    if (coordinator_protocol.on_close != NULL)
        coordinator_protocol.on_close(node);
    router_close(router_of(node));
    pending_table_close(node->pending);
    forward_table_clear(node->forwards);
    free(node);
}

void coordinator_skip_operations(struct node *coordinator, uint64_t first)
{
    pending_table_skip_to(coordinator->pending, first);
}

/* ---- Events ---- */

static void end_event(struct node *node, struct env *env)
{
    router_end_event(router_of(node), env);
    pending_table_end_event(node->pending);
}

void coordinator_on_request(struct node *node, struct env *env,
                            request_id request, const struct request *asked)
{
    router_begin_request(router_of(node), env, asked);
    if (asked->kind != REQUEST_GET && asked->kind != REQUEST_PUT)
        env_reply(env, request, &(struct reply){.code = DYN_EUNKNOWN});
    else if (asked->key.size < 1 || asked->key.size > KEY_SIZE_MAX ||
             asked->value.size > VALUE_SIZE_MAX)
        env_reply(env, request, &(struct reply){.code = DYN_EINVAL});
    else
        CALL_HANDLER(env, coordinator_protocol.on_request, node, env, request,
                     asked);
    end_event(node, env);
}

void coordinator_on_message(struct node *node, struct env *env, node_id from,
                            const struct message *message)
{
    struct message translated = *message;

    if (router_begin_message(router_of(node), env, &from, &translated))
        CALL_HANDLER(env, coordinator_protocol.on_message, node, env, from,
                     &translated);
    end_event(node, env);
}

void coordinator_on_timer(struct node *node, struct env *env, timer_id timer,
                          int kind, uint64_t arg)
{
    struct pending *op = pending_table_get(node->pending, arg);

    (void)timer;
    if (kind == TIMER_ROUTER) {
        router_on_timer(router_of(node), env, arg);
        return;
    }
    kind = pending_timer_kind(env, kind);
    router_begin_timer(router_of(node), env, arg);
    if (op != NULL && kind == TIMER_PENDING_RETRY)
        CALL_HANDLER(env, coordinator_protocol.on_retry, node, env, op);
    else if (op != NULL && kind == TIMER_PENDING_DEADLINE)
        CALL_HANDLER(env, coordinator_protocol.on_deadline, node, env, op);
    end_event(node, env);
}

/* ---- dynamo/surroundings.h ---- */

void coordinator_surround(struct node *node, const struct surroundings *around)
{
    node->store->around = *around;
    router_enable(router_of(node));
}

const struct version_rules *coordinator_rules(const struct node *node)
{
    return node->store->rules;
}

int coordinator_next(struct node *node, struct env *env, struct slice after,
                     struct slice *key, struct slice *set)
{
    (void)node;
    return own_set_next(env, after, key, set);
}

int coordinator_merge(struct node *node, struct env *env, struct slice key,
                      struct slice set, struct slice *held)
{
    const int rv = own_set_merge(node->store, env, key, set);

    if (rv == DYN_OK)
        *held = own_set_get(env, key);
    return rv;
}

int coordinator_drop(struct node *node, struct env *env, struct slice key)
{
    (void)node;
    return own_set_delete(env, key);
}
