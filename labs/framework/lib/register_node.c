/* register_node.c: the callbacks of dynamo/register.h, which pass each event to
 * a handler in register_protocol. */
#include "lib/register_node.h"

#include "../env/observer.h"
#include "dynamo/setup.h"
#include "pending_table.h"

#include <stdlib.h>

static struct node *create_node(const struct config *config,
                                const struct register_rules *rules)
{
    const size_t size = register_protocol.state_size;
    struct node *node = malloc(sizeof *node);
    struct node_state *state = calloc(1, size > 0 ? size : 1);

    if (node == NULL || state == NULL) {
        free(node);
        free(state);
        return NULL;
    }
    *node = (struct node){.config = *config, .rules = rules, .state = state};
    node->config.members = NULL; /* valid only until open returns */
    return node;
}

int register_open(struct node **node, const struct config *config,
                  struct env *env, const struct register_rules *rules)
{
    struct node *created;
    int rv;

    if (!setup_is_legal(config))
        return DYN_EINVAL;
    if (rules->suits != NULL && !rules->suits(config))
        return DYN_EINVAL;
    created = create_node(config, rules);
    if (created == NULL)
        return DYN_ENOMEM;
    rv = setup_store(env, rules->name);
    if (rv == DYN_OK && register_protocol.on_open != NULL)
        rv = CALL_HANDLER(env, register_protocol.on_open, created, env);
    if (rv == DYN_ETODO)
        env_note_failure(env, "on_open", "register.c");
    if (rv == DYN_OK)
        rv = pending_table_open(&created->pending, config, env, "noperations");
    if (rv == DYN_OK)
        *node = created;
    else
        register_close(created);
    return rv;
}

void register_on_request(struct node *node, struct env *env, request_id request,
                         const struct request *asked)
{
    if (asked->kind != REQUEST_GET && asked->kind != REQUEST_PUT)
        env_reply(env, request, &(struct reply){.code = DYN_EUNKNOWN});
    else if (asked->key.size < 1 || asked->key.size > KEY_SIZE_MAX ||
             asked->value.size > VALUE_SIZE_MAX)
        env_reply(env, request, &(struct reply){.code = DYN_EINVAL});
    else
        CALL_HANDLER(env, register_protocol.on_request, node, env, request,
                     asked);
    pending_table_end_event(node->pending);
}

void register_on_message(struct node *node, struct env *env, node_id from,
                         const struct message *message)
{
    CALL_HANDLER(env, register_protocol.on_message, node, env, from, message);
    pending_table_end_event(node->pending);
}

void register_on_timer(struct node *node, struct env *env, timer_id timer,
                       int kind, uint64_t arg)
{
    struct pending *op = pending_table_get(node->pending, arg);

    (void)timer;
    kind = pending_timer_kind(env, kind);
    if (op != NULL && kind == TIMER_PENDING_RETRY)
        CALL_HANDLER(env, register_protocol.on_retry, node, env, op);
    else if (op != NULL && kind == TIMER_PENDING_DEADLINE)
        CALL_HANDLER(env, register_protocol.on_deadline, node, env, op);
    pending_table_end_event(node->pending);
}

void register_close(struct node *node)
{
    if (node == NULL)
        return;
    if (register_protocol.on_close != NULL)
        register_protocol.on_close(node);
    pending_table_close(node->pending);
    free(node->state);
    free(node);
}
