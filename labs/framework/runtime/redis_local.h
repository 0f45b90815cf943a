/* redis_local.h: commands that the runtime handles without involving the
 * program. */
#ifndef RUNTIME_REDIS_LOCAL_H
#define RUNTIME_REDIS_LOCAL_H

#include "runtime/redis_parser.h"
#include "runtime/redis_state.h"

/* Returns true if the response includes the result of the replica audit. */
bool redis_reads_audit(const struct command *command,
                       const struct node_info *info);

void handle_ping(const struct command *command, struct buffer *response);
void handle_info(const struct command *command, const struct node_info *info,
                 const struct redis_session *session, struct buffer *response);
void handle_config(const struct command *command,
                   const struct redis_session *session,
                   struct buffer *response);
void handle_select(const struct command *command, struct buffer *response);
void handle_command(const struct command *command,
                    const struct redis_session *session,
                    struct buffer *response);

#endif
