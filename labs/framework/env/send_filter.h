/* send_filter.h: lets provided code intercept a handler's messages. */
#ifndef ENV_SEND_FILTER_H
#define ENV_SEND_FILTER_H

#include "dynamo/env.h"

typedef void send_filter(void *arg, struct env *env, node_id to,
                         const struct message *message);

/* Makes env_send call `filter` instead of sending, or send again if `filter` is
 * NULL. The filter's own calls of env_send are not filtered. */
void env_filter_sends(struct env *env, send_filter *filter, void *arg);

#endif
