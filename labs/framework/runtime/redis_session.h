/* redis_session.h: connection setup commands: HELLO, AUTH, CLIENT and RESET. */
#ifndef RUNTIME_REDIS_SESSION_H
#define RUNTIME_REDIS_SESSION_H

#include "runtime/redis_parser.h"
#include "runtime/redis_state.h"

void handle_hello(const struct command *command, struct redis_session *session,
                  struct buffer *response);
void handle_auth(const struct command *command, struct buffer *response);
void handle_client(const struct command *command, struct redis_session *session,
                   struct buffer *response);
void handle_reset(struct redis_session *session, struct buffer *response);

#endif
