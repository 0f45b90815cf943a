#include "node_status.h"

#include <inttypes.h>
#include <stdio.h>

enum { STATUS_SIZE_MAX = 4096 };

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
    add_word(&text, "\n");
    env_send(
        env, to,
        &(struct message){.kind = MESSAGE_STATUS,
                          .operation = operation,
                          .value = {(const uint8_t *)text.data, text.size}});
}
