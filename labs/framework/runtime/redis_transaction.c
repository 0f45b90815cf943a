/* redis_transaction.c: clients send an entire transaction before they read the
 * response to MULTI. Rejecting only MULTI would let the remaining commands run,
 * so we reject those as well. */
#include "runtime/redis_transaction.h"

#include "runtime/redis_reply.h"

bool transaction_reject(bool *in_multi, const struct command *command,
                        struct buffer *response)
{
    const bool began = *in_multi;

    if (command_word_is(command, 0, "MULTI")) {
        *in_multi = true;
        resp_error(response,
                   "ERR transactions are not supported, and commands are "
                   "rejected until EXEC or DISCARD; to pipeline without "
                   "MULTI, use pipeline(transaction=False) in redis-py or "
                   "execAsPipeline() in node-redis");
    } else if (command_word_is(command, 0, "WATCH")) {
        resp_error(response,
                   "ERR WATCH is not supported; use DYN.GET to get a "
                   "context, and DYN.PUT to replace only the versions that "
                   "you read");
    } else if (command_word_is(command, 0, "EXEC")) {
        *in_multi = false;
        resp_error(
            response,
            began ? "EXECABORT transactions are not supported, so nothing was "
                    "executed; send the commands without MULTI and EXEC"
                  : "ERR EXEC without MULTI");
    } else if (command_word_is(command, 0, "DISCARD")) {
        *in_multi = false;
        if (began)
            resp_ok(response);
        else
            resp_error(response, "ERR DISCARD without MULTI");
    } else if (began && !command_word_is(command, 0, "RESET") &&
               !command_word_is(command, 0, "QUIT")) {
        resp_error(response,
                   "ERR command not executed, because transactions are not "
                   "supported; send DISCARD to leave MULTI");
    } else {
        return false;
    }
    return true;
}
