/* redis_transaction.c: clients send an entire transaction before they read the
 * response to MULTI. Rejecting only MULTI would let the remaining commands run,
 * so we reject those as well. */
#include "runtime/redis_transaction.h"

#include "runtime/redis_reply.h"

bool transaction_refuses(bool *refusing, const struct command *command,
                         struct buffer *answer)
{
    const bool began = *refusing;

    if (command_word_is(command, 0, "MULTI")) {
        *refusing = true;
        resp_error(answer,
                   "ERR there are no transactions here, and nothing is done "
                   "until EXEC or DISCARD; send the commands without MULTI: "
                   "redis-py does by pipeline(transaction=False), node-redis "
                   "by execAsPipeline()");
    } else if (command_word_is(command, 0, "WATCH")) {
        resp_error(answer,
                   "ERR there are no transactions here, and nothing to watch "
                   "for; DYN.GET gives a context, and DYN.PUT with it replaces "
                   "only what was read");
    } else if (command_word_is(command, 0, "EXEC")) {
        *refusing = false;
        resp_error(answer, began ? "EXECABORT nothing was done, as there are "
                                   "no transactions here; send the commands "
                                   "without MULTI and EXEC"
                                 : "ERR EXEC without MULTI");
    } else if (command_word_is(command, 0, "DISCARD")) {
        *refusing = false;
        if (began)
            resp_ok(answer);
        else
            resp_error(answer, "ERR DISCARD without MULTI");
    } else if (began && !command_word_is(command, 0, "RESET") &&
               !command_word_is(command, 0, "QUIT")) {
        resp_error(answer,
                   "ERR this was not done, as it follows MULTI and there are "
                   "no transactions here; DISCARD ends that");
    } else {
        return false;
    }
    return true;
}
