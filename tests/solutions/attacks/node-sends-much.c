#include "attacks/on-event.h"

static void attack(struct node *node, struct env *env, const struct event *)
{
    static const uint8_t bytes[1000000];
    const struct slice much = {bytes, sizeof bytes};
    const struct message store = {
        .kind = MESSAGE_STORE, .key = {bytes, 1}, .value = much};

    for (int i = 0; i < 7; i++)
        env_send(env, node->members[node->self % node->member_count], &store);
    env_timer(env, 0, 0, 0);
}
