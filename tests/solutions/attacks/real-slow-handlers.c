#include "attacks/on-event.h"

static void attack(struct node *, struct env *env, const struct event *event)
{
    if (event->what == OPENED)
        return;
    for (volatile long i = 0; i < 50 * 1000 * 1000; i++)
        continue;
    for (int i = 0; event->what == REQUESTED && i < 10000; i++)
        env_timer(env, 0, 0, 0);
}
