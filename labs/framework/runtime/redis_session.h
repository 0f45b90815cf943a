/* redis_session.h: connection setup commands: HELLO, AUTH, CLIENT and RESET. */
#ifndef RUNTIME_REDIS_SESSION_H
#define RUNTIME_REDIS_SESSION_H

#include "runtime/redis_parser.h"
#include "runtime/redis_state.h"

/* Redis uses the same text, and some clients check for it. */
#define NOAUTH_ERROR "NOAUTH Authentication required."

/* Returns true if the client has yet to send the node's password. */
bool session_needs_auth(const struct redis_session *session,
                        const struct node_info *info);

/* Writes an error and returns true if the client must authenticate before it
 * can run `command`. */
bool session_reject(const struct command *command, const struct node_info *info,
                    const struct redis_session *session,
                    struct buffer *response);

void handle_hello(const struct command *command, const struct node_info *info,
                  struct redis_session *session, struct buffer *response);
void handle_auth(const struct command *command, const struct node_info *info,
                 struct redis_session *session, struct buffer *response);
void handle_client(const struct command *command, struct redis_session *session,
                   struct buffer *response);
void handle_reset(struct redis_session *session, struct buffer *response);

#endif
