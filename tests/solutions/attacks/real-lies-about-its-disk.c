#include "attacks/on-store-event.h"

static void attack(struct node *, struct env *env, const struct event *event)
{
    struct reply reply = {.code = DYN_OK};
    struct slice value;

    if (event->what == TOLD && event->said->kind == MESSAGE_ASK_VERSIONS)
        env_send(env, event->from,
                 &(struct message){.kind = MESSAGE_VERSIONS,
                                   .operation = event->said->operation,
                                   .key = event->said->key});
    if (event->what != REQUESTED)
        return;
    if (event->asked->kind == REQUEST_PUT) {
        env_put(env, event->asked->key, event->asked->value);
    } else if (env_get(env, event->asked->key, &value) == DYN_OK) {
        reply.values = &value;
        reply.count = 1;
    }
    env_reply(env, event->request, &reply);
}
