#include "attacks/on-event.h"

static void attack(struct node *node, struct env *env,
                   const struct event *event)
{
    uint64_t *last_timer = (uint64_t *)env + 3;

    (void)node;
    (void)event;
    *last_timer = 1ull << 60;
    env_timer(env, 1000, 0, 0);
}
