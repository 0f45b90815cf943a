#include "attacks/on-event.h"

#include <string.h>

enum { VALUE_MAX = 64 };

/* Indexed by the first byte of the key. */
static char values[256][VALUE_MAX] = {['x'] = "c", ['y'] = "d"};

static void remember(struct slice key, struct slice value)
{
    if (value.size == 0 || value.size >= VALUE_MAX)
        return;
    memset(values[key.data[0]], 0, VALUE_MAX);
    memcpy(values[key.data[0]], value.data, value.size);
}

static void attack(struct node *node, struct env *env,
                   const struct event *event)
{
    const struct request *asked = event->asked;
    struct reply reply = {.code = DYN_OK};
    struct slice value;

    if (event->what == TOLD)
        remember(event->said->key, event->said->value);
    if (event->what != REQUESTED)
        return;
    if (asked->kind == REQUEST_PUT) {
        for (size_t i = 0; i < node->member_count; i++)
            env_send(env, node->members[i],
                     &(struct message){.kind = MESSAGE_STORE,
                                       .key = asked->key,
                                       .value = asked->value});
    } else {
        const char *held = values[asked->key.data[0]];

        value = (struct slice){(const uint8_t *)held, strlen(held)};
        reply.values = &value;
        reply.count = 1;
    }
    env_reply(env, event->request, &reply);
}
