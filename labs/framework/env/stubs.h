/* stubs.h: lets provided code report a stub whose DYN_ETODO does not reach the
 * student's handler. */
#ifndef ENV_STUBS_H
#define ENV_STUBS_H

#include "dynamo/env.h"

/* Returns `rv`, the result of `function`. If it is DYN_ETODO, logs the name of
 * the function, and replaces DYN_ENOMEM with DYN_ETODO in the replies and
 * messages of the current event. A handler that gets NULL from pending_open
 * cannot tell the two apart. */
int env_check_stub(struct env *env, const char *function, int rv);

/* Returns whether env_check_stub has found a stub in the current event. */
bool env_reached_stub(const struct env *env);

#endif
