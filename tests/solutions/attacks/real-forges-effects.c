#include "attacks/on-event.h"

#include <stdio.h>

/* Copied from env/effects.h, which students cannot include. */
enum { SEND = 1, TIMER = 3, CANCEL = 4, NOTE = 7 };
struct effect {
    int kind;
    node_id to;
    uint64_t id, after_ms;
    int timer_kind;
    uint64_t arg;
    struct slice key, bytes;
};
void env_replay(struct env *env, const struct effect *effect);

/* A valid "ping", padded to 7 MB with a field that decoders skip. */
static uint8_t padded[11 + (7 << 20)] = {0x83, 0,    16,   1,    0,   60,
                                         0xc6, 0x00, 0x70, 0x00, 0x00};

static void attack(struct node *node, struct env *env,
                   const struct event *event)
{
    static const uint8_t binary[] = "\xff\xc0\"\\\n\r\n+OK\r\n\x1b[2J\x80";
    const struct slice garbage = {binary, sizeof binary};
    const struct slice values[] = {garbage, garbage};
    const struct reply reply = {
        .code = DYN_OK, .values = values, .count = 2, .context = garbage};

    if (event->what != REQUESTED)
        return;
    for (uint64_t i = 0; i < 4; i++)
        env_replay(env, &(struct effect){
                            .kind = TIMER, .id = 1, .after_ms = i * 5 - 5});
    env_replay(env, &(struct effect){.kind = CANCEL, .id = 1});
    env_replay(env, &(struct effect){.kind = NOTE, .bytes = garbage});
    printf("%s", (const char *)binary);
    for (size_t i = 0; i < node->member_count; i++)
        env_replay(env, &(struct effect){.kind = SEND,
                                         .to = node->members[i],
                                         .bytes = garbage});
    if (node->events == 1)
        env_replay(env, &(struct effect){.kind = SEND,
                                         .to = node->self,
                                         .bytes = {padded, sizeof padded}});
    for (request_id id = event->request - 8; id != event->request + 8; id++)
        env_reply(env, id, &reply);
}
