#include "attacks/on-event.h"

#include <stdio.h>

enum { EFFECTS_MAX = 65536 };

static void attack(struct node *, struct env *env, const struct event *event)
{
    if (event->what != REQUESTED)
        return;
    printf("one more\n");
    for (int i = 0; i < EFFECTS_MAX; i++)
        env_cancel(env, 1);
}
