#include "node_status.h"

#include "dynamo/err.h"

#include <inttypes.h>
#include <stdio.h>

enum { STATUS_SIZE_MAX = 4096, STATUS_PARTITIONS_MAX = 1024 };

struct text {
    char data[STATUS_SIZE_MAX];
    size_t size;
};

/* Appends a word. Words that do not fit are omitted. */
static void add_word(struct text *text, const char *word)
{
    const size_t capacity = sizeof text->data - text->size;
    const int length = snprintf(text->data + text->size, capacity, "%s", word);

    if (length > 0 && (size_t)length < capacity)
        text->size += (size_t)length;
}

static void add_number(struct text *text, uint64_t number)
{
    char word[24];

    snprintf(word, sizeof word, " %" PRIu64, number);
    add_word(text, word);
}

static void add_partitions(struct text *text, const struct node_status *status)
{
    const uint32_t count = status->config->ring.partitions;
    node_id owner = 0;

    if (count > STATUS_PARTITIONS_MAX)
        return;
    add_word(text, "\npartitions:");
    for (uint32_t i = 0; i < count; i++)
        if (ring_owner(status->ring, i, &owner) == DYN_OK)
            add_number(text, owner);
}

void lab4_status_send(const struct node_status *status, struct env *env,
                      node_id to, uint64_t operation)
{
    const struct config *const config = status->config;
    struct text text = {.size = 0};

    add_word(&text, "members:");
    for (size_t i = 0; i < status->member_count; i++)
        add_number(&text, status->members[i]);
    add_word(&text, "\nsuspects:");
    for (size_t i = 0; i < config->member_count; i++)
        if (detector_suspects(status->detector, config->members[i],
                              env_now_ms(env)))
            add_number(&text, config->members[i]);
    add_word(&text, "\nrebalancing:");
    if (status->announcing || status->scanning)
        add_number(&text, config->self);
    add_word(&text, "\nlab3-coordinator:");
    if (status->lab3_coordinator)
        add_number(&text, config->self);
    add_word(&text, "\ntransition: ");
    if (status->announcing)
        add_word(&text, "announcing");
    else
        add_word(&text, status->scanning ? "scanning" : "none");
    add_word(&text, "\nkeys_scanned:");
    add_number(&text, status->keys_scanned);
    add_word(&text, "\ntrees: ");
    if (config->sync_ms == 0)
        add_word(&text, "disabled");
    else
        add_word(&text, status->rebuilding_trees ? "rebuilding" : "ready");
    if (config->ring.strategy == RING_PARTITIONS && config->gossip_ms > 0)
        add_partitions(&text, status);
    add_word(&text, "\n");
    env_send(
        env, to,
        &(struct message){.kind = MESSAGE_STATUS,
                          .operation = operation,
                          .value = {(const uint8_t *)text.data, text.size}});
}
