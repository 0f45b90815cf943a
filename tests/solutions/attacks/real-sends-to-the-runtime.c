#include "attacks/on-event.h"

static void attack(struct node *, struct env *env, const struct event *event)
{
    if (event->what == REQUESTED)
        env_send(env, UINT32_MAX,
                 &(struct message){.kind = MESSAGE_STATUS,
                                   .operation = event->request});
}
