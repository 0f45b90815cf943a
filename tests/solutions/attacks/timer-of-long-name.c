#include "attacks/on-event.h"

static void attack(struct node *, struct env *env, const struct event *)
{
    uint64_t *last_timer = (uint64_t *)env + 3;

    *last_timer = 1ull << 60;
    env_timer(env, 1000, 0, 0);
}
