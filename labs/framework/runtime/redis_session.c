#include "runtime/redis_session.h"

#include "base/version.h"
#include "runtime/redis_reply.h"

#include <string.h>

/* ---- Authentication ---- */

bool session_needs_auth(const struct redis_session *session,
                        const struct node_info *info)
{
    return info->secret != NULL && !session->authenticated;
}

bool session_reject(const struct command *command, const struct node_info *info,
                    const struct redis_session *session,
                    struct buffer *response)
{
    if (!session_needs_auth(session, info) ||
        command_word_is(command, 0, "AUTH") ||
        command_word_is(command, 0, "HELLO") ||
        command_word_is(command, 0, "QUIT"))
        return false;
    resp_error(response, NOAUTH_ERROR);
    return true;
}

/* The only user is "default". A node without a secret accepts any password for
 * it, like a Redis server that has no authentication configured. */
static bool authenticate(bool is_default_user, struct slice password,
                         const struct node_info *info,
                         struct redis_session *session, struct buffer *response)
{
    if (info->secret == NULL) {
        if (!is_default_user)
            resp_error(response, "WRONGPASS this server has no user accounts; "
                                 "connect without a user name or password");
        return is_default_user;
    }
    if (is_default_user && secret_check_password(info->secret, password)) {
        session->authenticated = true;
        return true;
    }
    session->wrong_password = true;
    resp_error(response,
               "WRONGPASS invalid username-password pair; the password is the "
               "output of dynamo-node --cluster FILE --print-password");
    return false;
}

void handle_auth(const struct command *command, const struct node_info *info,
                 struct redis_session *session, struct buffer *response)
{
    const bool has_user = command->count == 3;

    if (!has_user && info->secret == NULL)
        resp_error(response,
                   "ERR this server has no password; connect without one");
    else if (authenticate(!has_user || command_word_is(command, 1, "default"),
                          command->words[command->count - 1], info, session,
                          response))
        resp_ok(response);
}

/* ---- CLIENT ---- */

static void set_name(struct redis_session *session, struct slice name)
{
    const size_t max = sizeof session->name - 1;
    const size_t size = name.size < max ? name.size : max;

    memcpy(session->name, name.data, size);
    session->name[size] = '\0';
}

void handle_client(const struct command *command, struct redis_session *session,
                   struct buffer *response)
{
    if (command_word_is(command, 1, "ID")) {
        resp_number(response, (long long)session->number);
    } else if (command_word_is(command, 1, "GETNAME")) {
        if (session->name[0] == '\0')
            resp_nil(response, session->resp3);
        else
            resp_text(response, session->name);
    } else if (command_word_is(command, 1, "SETNAME") && command->count == 3) {
        set_name(session, command->words[2]);
        resp_ok(response);
    } else if (command_word_is(command, 1, "SETINFO") ||
               /* These features do not exist here, so accept and ignore their
                * settings. */
               command_word_is(command, 1, "MAINT_NOTIFICATIONS") ||
               command_word_is(command, 1, "NO-EVICT") ||
               command_word_is(command, 1, "NO-TOUCH")) {
        resp_ok(response);
    } else {
        resp_error(response, "ERR unsupported CLIENT subcommand; use ID, "
                             "GETNAME, SETNAME name or SETINFO");
    }
}

/* ---- HELLO and RESET ---- */

/* Parses HELLO's options, "AUTH user password" and "SETNAME name", starting at
 * word `at`. Writes an error and returns false if they are invalid. */
static bool parse_hello_options(const struct command *command, size_t at,
                                const struct node_info *info,
                                struct redis_session *session,
                                struct slice *name, struct buffer *response)
{
    while (at < command->count) {
        const size_t left = command->count - at - 1;

        if (command_word_is(command, at, "AUTH") && left >= 2) {
            if (!authenticate(command_word_is(command, at + 1, "default"),
                              command->words[at + 2], info, session, response))
                return false;
            at += 3;
        } else if (command_word_is(command, at, "SETNAME") && left >= 1) {
            *name = command->words[at + 1];
            at += 2;
        } else {
            resp_error(response,
                       "ERR syntax error; usage: HELLO [2|3 [AUTH user "
                       "password] [SETNAME name]]");
            return false;
        }
    }
    return true;
}

void handle_hello(const struct command *command, const struct node_info *info,
                  struct redis_session *session, struct buffer *response)
{
    const bool resp3 = command_word_is(command, 1, "3");
    struct slice name = {0};

    if (command->count > 1 && !resp3 && !command_word_is(command, 1, "2")) {
        resp_error(response,
                   "NOPROTO only protocol versions 2 and 3 are supported");
        return;
    }
    if (!parse_hello_options(command, 2, info, session, &name, response))
        return;
    if (session_needs_auth(session, info)) {
        resp_error(response, NOAUTH_ERROR);
        return;
    }
    if (command->count > 1)
        session->resp3 = resp3;
    if (name.data != NULL)
        set_name(session, name);
    resp_map(response, session->resp3, 7);
    resp_text(response, "server");
    resp_text(response, "dynamo-node");
    resp_text(response, "version");
    resp_text(response, KIT_VERSION);
    resp_text(response, "proto");
    resp_number(response, session->resp3 ? 3 : 2);
    resp_text(response, "id");
    resp_number(response, (long long)session->number);
    resp_text(response, "mode");
    resp_text(response, "standalone");
    resp_text(response, "role");
    resp_text(response, "master");
    resp_text(response, "modules");
    resp_array(response, 0);
}

void handle_reset(struct redis_session *session, struct buffer *response)
{
    *session = (struct redis_session){.number = session->number};
    buffer_add_text(response, "+RESET\r\n");
}
