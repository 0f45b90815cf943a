/* node_status.c: the reply to "status?", which `show` at the cluster's prompt displays. */
#include "node_common.h"

#include "dynamo/surroundings.h"

#include <stdio.h>

enum { STATUS_SIZE_MAX = 4096 };

struct status {
    char text[STATUS_SIZE_MAX];
    size_t size;
};

/* Appends a word. Words that do not fit are omitted. */
static void add_word(struct status *status, const char *word)
{
    const size_t capacity = sizeof status->text - status->size;
    const int length =
        snprintf(status->text + status->size, capacity, "%s", word);

    if (length > 0 && (size_t)length < capacity)
        status->size += (size_t)length;
}

static void add_node(struct status *status, node_id node)
{
    char word[16];

    snprintf(word, sizeof word, " %u", node);
    add_word(status, word);
}

void failure_send_status(struct node *node, struct env *env, node_id to,
                         uint64_t operation)
{
    const size_t count =
        ring_members(node->ring, node->list, node->member_count);
    struct status status = {.size = 0};

    add_word(&status, "members:");
    for (size_t i = 0; i < count && i < node->member_count; i++)
        add_node(&status, node->list[i]);
    add_word(&status, "\nsuspects:");
    for (size_t i = 0; i < node->member_count; i++)
        if (detector_suspects(node->detector, node->members[i],
                              env_now_ms(env)))
            add_node(&status, node->members[i]);
    add_word(&status, "\nrebalancing:");
    if (node->gossip != NULL &&
        (failure_waits(node) || node->move != MOVE_NOTHING))
        add_node(&status, node->self);
    add_word(&status, "\nlab3-coordinator:");
    if (coordinator_rules(node->store) == NULL)
        add_node(&status, node->self);
    add_word(&status, "\n");
    env_send(env, to,
             &(struct message){
                 .kind = MESSAGE_STATUS,
                 .operation = operation,
                 .value = {(const uint8_t *)status.text, status.size}});
}
