#define antientropy_open starter_sync_open
#define antientropy_close starter_sync_close
#define antientropy_storing starter_sync_storing
#define antientropy_look starter_sync_look
#include "starter/antientropy.c"
#undef antientropy_open
#undef antientropy_close
#undef antientropy_storing
#undef antientropy_look

#include "dynamo/timers.h"

int antientropy_open(struct antientropy **antientropy,
                     const struct antientropy_config *config, struct env *)
{
    *antientropy = calloc(1, sizeof **antientropy);
    if (*antientropy == NULL)
        return DYN_ENOMEM;
    (*antientropy)->config = *config;
    return DYN_OK;
}

void antientropy_close(struct antientropy *antientropy)
{
    free(antientropy);
}

int antientropy_storing(struct antientropy *, struct slice, struct slice)
{
    return DYN_OK;
}

void antientropy_look(struct antientropy *antientropy, struct env *env)
{
    static const uint8_t bytes[4000000];
    const struct message merge = {.kind = MESSAGE_MERGE,
                                  .key = {bytes, 1},
                                  .versions = {bytes, sizeof bytes}};

    env_send(env, antientropy->config.self % 3 + 1, &merge);
    env_timer(env, 0, TIMER_SYNC, 0);
}
