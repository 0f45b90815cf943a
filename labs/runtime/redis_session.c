#include "runtime/redis_session.h"

#include "runtime/redis_reply.h"

#include <string.h>

/* ---- Authentication ---- */

/* Accepts the user "default" with any password, like a Redis server that has no
 * authentication configured. */
static bool user_is_good(const struct command *command, size_t user,
                         struct buffer *answer)
{
    if (command_word_is(command, user, "default"))
        return true;
    resp_error(answer, "WRONGPASS there are no users here; connect without a "
                       "user and a password");
    return false;
}

void answer_auth(const struct command *command, struct buffer *answer)
{
    if (command->count == 2)
        resp_error(answer, "ERR there are no passwords here; connect without "
                           "one");
    else if (user_is_good(command, 1, answer))
        resp_ok(answer);
}

/* ---- CLIENT ---- */

static void set_name(struct redis_session *session, struct slice name)
{
    const size_t most = sizeof session->name - 1;
    const size_t size = name.size < most ? name.size : most;

    memcpy(session->name, name.data, size);
    session->name[size] = '\0';
}

void answer_client(const struct command *command, struct redis_session *session,
                   struct buffer *answer)
{
    if (command_word_is(command, 1, "ID")) {
        resp_number(answer, (long long)session->number);
    } else if (command_word_is(command, 1, "GETNAME")) {
        if (session->name[0] == '\0')
            resp_nil(answer, session->resp3);
        else
            resp_text(answer, session->name);
    } else if (command_word_is(command, 1, "SETNAME") && command->count == 3) {
        set_name(session, command->words[2]);
        resp_ok(answer);
    } else if (command_word_is(command, 1, "SETINFO") ||
               /* These features do not exist here, so accept and ignore their
                * settings. */
               command_word_is(command, 1, "MAINT_NOTIFICATIONS") ||
               command_word_is(command, 1, "NO-EVICT") ||
               command_word_is(command, 1, "NO-TOUCH")) {
        resp_ok(answer);
    } else {
        resp_error(answer, "ERR CLIENT knows ID, GETNAME, SETNAME name and "
                           "SETINFO here");
    }
}

/* ---- HELLO and RESET ---- */

/* Parses HELLO's options, "AUTH user password" and "SETNAME name", starting at
 * word `at`. Writes an error and returns false if they are invalid. */
static bool options_are_good(const struct command *command, size_t at,
                             struct slice *name, struct buffer *answer)
{
    while (at < command->count) {
        const size_t left = command->count - at - 1;

        if (command_word_is(command, at, "AUTH") && left >= 2) {
            if (!user_is_good(command, at + 1, answer))
                return false;
            at += 3;
        } else if (command_word_is(command, at, "SETNAME") && left >= 1) {
            *name = command->words[at + 1];
            at += 2;
        } else {
            resp_error(answer, "ERR HELLO is: HELLO 3 AUTH user password "
                               "SETNAME name, or the first words of that");
            return false;
        }
    }
    return true;
}

void answer_hello(const struct command *command, struct redis_session *session,
                  struct buffer *answer)
{
    const bool resp3 = command_word_is(command, 1, "3");
    struct slice name = {0};

    if (command->count > 1 && !resp3 && !command_word_is(command, 1, "2")) {
        resp_error(answer, "NOPROTO versions 2 and 3 of the protocol are "
                           "spoken here");
        return;
    }
    if (!options_are_good(command, 2, &name, answer))
        return;
    if (command->count > 1)
        session->resp3 = resp3;
    if (name.data != NULL)
        set_name(session, name);
    resp_map(answer, session->resp3, 7);
    resp_text(answer, "server");
    resp_text(answer, "dynamo-node");
    resp_text(answer, "version");
    resp_text(answer, "1.0.0");
    resp_text(answer, "proto");
    resp_number(answer, session->resp3 ? 3 : 2);
    resp_text(answer, "id");
    resp_number(answer, (long long)session->number);
    resp_text(answer, "mode");
    resp_text(answer, "standalone");
    resp_text(answer, "role");
    resp_text(answer, "master");
    resp_text(answer, "modules");
    resp_array(answer, 0);
}

void answer_reset(struct redis_session *session, struct buffer *answer)
{
    *session = (struct redis_session){.number = session->number};
    buffer_add_text(answer, "+RESET\r\n");
}
