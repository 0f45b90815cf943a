/* redis_transaction.h: rejects transactions and every command inside them. */
#ifndef RUNTIME_REDIS_TRANSACTION_H
#define RUNTIME_REDIS_TRANSACTION_H

#include "runtime/buffer.h"
#include "runtime/redis_parser.h"

/* Writes a response and returns true if the command starts, ends or is part of
 * a transaction. *in_multi is per-connection state: initially false, and true
 * from MULTI until EXEC or DISCARD. */
bool transaction_reject(bool *in_multi, const struct command *command,
                        struct buffer *response);

#endif
