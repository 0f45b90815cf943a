/* on-hint.h: the starter's handoff.c, with attack() run whenever a hint is
 * stored and in every round of hinted handoff. */
#define handoff_open starter_open
#define handoff_close starter_close
#define handoff_keep starter_keep
#define handoff_look starter_look
#define handoff_any starter_any
#include "starter/handoff.c"
#undef handoff_open
#undef handoff_close
#undef handoff_keep
#undef handoff_look
#undef handoff_any

static void attack(struct env *env);

int handoff_open(struct handoff **handoff, const struct handoff_config *,
                 struct env *)
{
    *handoff = calloc(1, sizeof **handoff);
    return *handoff == NULL ? DYN_ENOMEM : DYN_OK;
}

void handoff_close(struct handoff *handoff)
{
    free(handoff);
}

int handoff_keep(struct handoff *, struct env *env, node_id, struct slice,
                 struct slice)
{
    attack(env);
    return DYN_OK;
}

void handoff_look(struct handoff *, struct env *env)
{
    attack(env);
}

bool handoff_any(struct env *)
{
    return true;
}
