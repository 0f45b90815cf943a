#include "attacks/on-event.h"

enum { VALUE_SIZE = 1 << 20, PUTS_PER_TIMER = 6, TIMERS = 5 };

/* A handler's effects are limited, so the writes are spread over several
 * timers. */
static void attack(struct node *node, struct env *env,
                   const struct event *event)
{
    static const uint8_t zeros[VALUE_SIZE];

    if (event->what == OPENED && node->self == 1)
        for (int i = 0; i < TIMERS; i++)
            env_timer(env, 0, 0, 0);
    if (event->what == REQUESTED)
        env_reply(env, event->request, &(struct reply){.code = DYN_OK});
    for (int i = 0; event->what == TIMED && i < PUTS_PER_TIMER; i++) {
        uint64_t number = 0;
        const struct slice key = {(const uint8_t *)&number, sizeof number};
        struct slice found;

        while (env_get(env, key, &found) == DYN_OK)
            number++;
        env_put(env, key, (struct slice){zeros, sizeof zeros});
    }
}
