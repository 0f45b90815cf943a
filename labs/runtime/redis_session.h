/* redis_session.h: connection setup commands: HELLO, AUTH, CLIENT and RESET. */
#ifndef RUNTIME_REDIS_SESSION_H
#define RUNTIME_REDIS_SESSION_H

#include "runtime/redis.h"

void answer_hello(const struct command *command, struct redis_session *session,
                  struct buffer *answer);
void answer_auth(const struct command *command, struct buffer *answer);
void answer_client(const struct command *command, struct redis_session *session,
                   struct buffer *answer);
void answer_reset(struct redis_session *session, struct buffer *answer);

#endif
