/* redis_local.h: commands that the runtime handles without involving the
 * program. */
#ifndef RUNTIME_REDIS_LOCAL_H
#define RUNTIME_REDIS_LOCAL_H

#include "runtime/redis.h"

void answer_ping(const struct command *command, struct buffer *answer);
void answer_info(const struct redis_about *about,
                 const struct redis_session *session, struct buffer *answer);
void answer_config(const struct command *command,
                   const struct redis_session *session, struct buffer *answer);
void answer_select(const struct command *command, struct buffer *answer);
void answer_command(const struct command *command,
                    const struct redis_session *session, struct buffer *answer);

#endif
