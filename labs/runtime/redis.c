#include "runtime/redis.h"

#include "dynamo/err.h"
#include "runtime/redis_local.h"
#include "runtime/redis_reply.h"
#include "runtime/redis_session.h"
#include "runtime/redis_transaction.h"

#include <string.h>

/* ---- Size checks ---- */

static bool key_is_good(struct slice key, struct buffer *answer)
{
    if (key.size >= 1 && key.size <= KEY_SIZE_MAX)
        return true;
    buffer_print(answer, "-ERR a key has 1 to %d bytes, this one has %zu\r\n",
                 KEY_SIZE_MAX, key.size);
    return false;
}

static bool value_is_good(struct slice value, struct buffer *answer)
{
    if (value.size <= VALUE_SIZE_MAX)
        return true;
    buffer_print(answer,
                 "-ERR a value has at most %d bytes, this one has %zu\r\n",
                 VALUE_SIZE_MAX, value.size);
    return false;
}

/* Checks that the key and the value have valid sizes, and that the parser did
 * not discard any word as too long. Otherwise writes an error to `response` and
 * returns false. `key` and `value` are word indexes, or 0 if the command has no
 * such argument. */
static bool sizes_are_good(const struct command *command, size_t key,
                           size_t value, struct buffer *answer)
{
    if (key > 0 && !key_is_good(command->words[key], answer))
        return false;
    if (value > 0 && !value_is_good(command->words[value], answer))
        return false;
    for (size_t i = 0; i < command->count; i++)
        if (command->words[i].data == NULL) {
            buffer_print(answer,
                         "-ERR the command is too long: it has at most %d "
                         "bytes\r\n",
                         COMMAND_SIZE_MAX);
            return false;
        }
    return true;
}

/* ---- Commands that are forwarded to the program ---- */

static enum redis_outcome ask_get(const struct command *command,
                                  struct request *request)
{
    *request = (struct request){.kind = REQUEST_GET, .key = command->words[1]};
    return REDIS_ASK;
}

/* DYN.HELD returns this replica's local versions, for clients that coordinate
 * reads themselves. */
static enum redis_outcome ask_held(const struct command *command,
                                   const struct redis_about *about,
                                   struct buffer *answer,
                                   struct request *request)
{
    if (about->contexts)
        return ask_get(command, request);
    resp_error(answer, "ERR this program keeps no versions that a client "
                       "could merge; --program=dvv does");
    return REDIS_ANSWERED;
}

static enum redis_outcome ask_status(const struct redis_about *about,
                                     struct buffer *answer,
                                     struct request *request)
{
    *request = (struct request){0};
    if (about->status)
        return REDIS_ASK;
    resp_error(answer, "ERR this program has no failure detector; "
                       "--program=dynamo has one");
    return REDIS_ANSWERED;
}

static int digit_of(uint8_t letter)
{
    const char *digits = "0123456789abcdef";
    const char *at = letter != 0 ? strchr(digits, letter) : NULL;

    return at != NULL ? (int)(at - digits) : -1;
}

/* Decodes a hexadecimal context, as produced by write_context, into
 * `scratch`. */
static bool read_context(struct slice text, struct buffer *room)
{
    uint8_t *bytes = buffer_room(room, text.size / 2 + 1);

    if (bytes == NULL || text.size % 2 != 0)
        return false;
    for (size_t i = 0; i < text.size; i += 2) {
        int high = digit_of(text.data[i]), low = digit_of(text.data[i + 1]);

        if (high < 0 || low < 0)
            return false;
        bytes[i / 2] = (uint8_t)(16 * high + low);
    }
    room->size += text.size / 2;
    return true;
}

static enum redis_outcome ask_put(struct slice key, struct slice context,
                                  struct slice value, struct buffer *answer,
                                  struct buffer *room, struct request *request)
{
    if (!read_context(context, room) || room->size > VALUE_SIZE_MAX) {
        resp_error(answer, "CORRUPT a context is what DYN.GET answered first, "
                           "unchanged");
        return REDIS_ANSWERED;
    }
    *request = (struct request){.kind = REQUEST_PUT,
                                .key = key,
                                .value = value,
                                .context = {room->data, room->size}};
    return REDIS_ASK;
}

/* SET overwrites all existing versions. If the program uses contexts, this
 * takes a get for the current context, followed by a put. */
static enum redis_outcome ask_set(const struct command *command,
                                  const struct redis_about *about,
                                  struct buffer *answer, struct buffer *room,
                                  struct request *request,
                                  enum answer_form *form)
{
    const struct slice *words = command->words;

    if (!about->contexts)
        return ask_put(words[1], (struct slice){NULL, 0}, words[2], answer,
                       room, request);
    *form = ANSWER_LATER;
    return ask_get(command, request);
}

static bool read_number(struct slice text, uint32_t *number)
{
    uint64_t value = 0;

    if (text.size < 1 || text.size > 10)
        return false;
    for (size_t i = 0; i < text.size; i++) {
        if (text.data[i] < '0' || text.data[i] > '9')
            return false;
        value = 10 * value + (uint64_t)(text.data[i] - '0');
    }
    *number = (uint32_t)value;
    return value <= UINT32_MAX;
}

/* Builds the request for DYN.JOIN or DYN.LEAVE. */
static enum redis_outcome ask_membership(const struct command *command,
                                         const struct redis_about *about,
                                         enum request_kind kind,
                                         struct buffer *answer,
                                         struct request *request)
{
    uint32_t node, weight = 1;

    if (!about->membership) {
        resp_error(answer, "ERR membership never changes here; it does with "
                           "--program=dynamo --gossip-ms=1000");
        return REDIS_ANSWERED;
    }
    if (!read_number(command->words[1], &node) ||
        (command->count == 3 && !read_number(command->words[2], &weight))) {
        resp_error(answer, "ERR nodes and weights are numbers");
        return REDIS_ANSWERED;
    }
    *request = (struct request){.kind = kind, .node = node, .weight = weight};
    return REDIS_ASK;
}

/* ---- Dispatch ---- */

/* Truncates a word and replaces its unprintable characters, so that it is safe
 * to quote in an error. */
static const char *shown(struct slice word, char room[40])
{
    size_t size = word.size < 32 ? word.size : 32;

    for (size_t i = 0; i < size; i++)
        room[i] =
            word.data[i] > ' ' && word.data[i] < 127 ? (char)word.data[i] : '?';
    room[size] = '\0';
    return room;
}

enum word {
    WORD_GET,
    WORD_SET,
    WORD_DYN_GET,
    WORD_DYN_PUT,
    WORD_DYN_HELD,
    WORD_DYN_STATUS,
    WORD_DYN_JOIN,
    WORD_DYN_LEAVE,
    WORD_PING,
    WORD_ECHO,
    WORD_INFO,
    WORD_COMMAND,
    WORD_CONFIG,
    WORD_SELECT,
    WORD_CLIENT,
    WORD_HELLO,
    WORD_AUTH,
    WORD_UNWATCH,
    WORD_RESET,
    WORD_QUIT,
    WORD_DEL,
    WORD_INCR,
};

/* The command table. `min` and `max` bound the number of words, including the
 * command's name, and `usage` is shown if they are violated. `key` and `value`
 * are word indexes, or 0 if the command has no such argument. */
static const struct {
    const char *name;
    enum word word;
    size_t least, most;
    size_t key, value;
    const char *usage;
} commands[] = {
    {"GET", WORD_GET, 2, 2, 1, 0, "GET key"},
    {"SET", WORD_SET, 3, 3, 1, 2, "SET key value, without options"},
    {"DYN.GET", WORD_DYN_GET, 2, 2, 1, 0, "DYN.GET key"},
    {"DYN.PUT", WORD_DYN_PUT, 4, 4, 1, 3, "DYN.PUT key context value"},
    {"DYN.HELD", WORD_DYN_HELD, 2, 2, 1, 0, "DYN.HELD key"},
    {"DYN.STATUS", WORD_DYN_STATUS, 1, 1, 0, 0, "DYN.STATUS"},
    {"DYN.JOIN", WORD_DYN_JOIN, 2, 3, 0, 0,
     "DYN.JOIN node, or DYN.JOIN node weight"},
    {"DYN.LEAVE", WORD_DYN_LEAVE, 2, 2, 0, 0, "DYN.LEAVE node"},
    {"PING", WORD_PING, 1, 2, 0, 0, "PING, or PING text"},
    {"ECHO", WORD_ECHO, 2, 2, 0, 0, "ECHO text"},
    {"INFO", WORD_INFO, 1, COMMAND_WORDS_MAX, 0, 0, "INFO"},
    {"COMMAND", WORD_COMMAND, 1, COMMAND_WORDS_MAX, 0, 0, "COMMAND"},
    {"CONFIG", WORD_CONFIG, 2, COMMAND_WORDS_MAX, 0, 0, "CONFIG GET name"},
    {"SELECT", WORD_SELECT, 2, 2, 0, 0, "SELECT 0"},
    {"CLIENT", WORD_CLIENT, 2, COMMAND_WORDS_MAX, 0, 0, "CLIENT SETNAME name"},
    {"HELLO", WORD_HELLO, 1, COMMAND_WORDS_MAX, 0, 0, "HELLO 3"},
    {"AUTH", WORD_AUTH, 2, 3, 0, 0, "AUTH password"},
    {"UNWATCH", WORD_UNWATCH, 1, 1, 0, 0, "UNWATCH"},
    {"RESET", WORD_RESET, 1, 1, 0, 0, "RESET"},
    {"QUIT", WORD_QUIT, 1, 1, 0, 0, "QUIT"},
    {"DEL", WORD_DEL, 1, COMMAND_WORDS_MAX, 0, 0, "DEL key"},
    {"INCR", WORD_INCR, 1, COMMAND_WORDS_MAX, 0, 0, "INCR key"},
};

enum { COMMANDS = sizeof commands / sizeof commands[0] };

static void refuse_unknown(struct slice word, struct buffer *answer)
{
    char room[40];

    buffer_print(answer,
                 "-ERR unknown command '%s'; there are GET, SET, DYN.GET, "
                 "DYN.PUT, DYN.HELD, DYN.STATUS, DYN.JOIN, DYN.LEAVE, PING, "
                 "ECHO, INFO and "
                 "QUIT\r\n",
                 shown(word, room));
}

static enum redis_outcome run(enum word word, const struct command *command,
                              const struct redis_about *about,
                              struct redis_session *session,
                              struct buffer *answer, struct buffer *room,
                              struct request *request, enum answer_form *form)
{
    const struct slice *words = command->words;

    switch (word) {
    case WORD_GET:
        *form = ANSWER_VALUE;
        return ask_get(command, request);
    case WORD_DYN_GET:
        *form = ANSWER_VALUES;
        return ask_get(command, request);
    case WORD_DYN_HELD:
        *form = ANSWER_HELD;
        return ask_held(command, about, answer, request);
    case WORD_DYN_STATUS:
        *form = ANSWER_STATUS;
        return ask_status(about, answer, request);
    case WORD_SET:
        *form = ANSWER_WRITTEN;
        return ask_set(command, about, answer, room, request, form);
    case WORD_DYN_PUT:
        *form = ANSWER_WRITTEN;
        return ask_put(words[1], words[2], words[3], answer, room, request);
    case WORD_DYN_JOIN:
        *form = ANSWER_WRITTEN;
        return ask_membership(command, about, REQUEST_JOIN, answer, request);
    case WORD_DYN_LEAVE:
        *form = ANSWER_WRITTEN;
        return ask_membership(command, about, REQUEST_LEAVE, answer, request);
    case WORD_PING:
        answer_ping(command, answer);
        break;
    case WORD_ECHO:
        resp_bulk(answer, words[1]);
        break;
    case WORD_INFO:
        answer_info(about, session, answer);
        break;
    case WORD_COMMAND:
        answer_command(command, session, answer);
        break;
    case WORD_CONFIG:
        answer_config(command, session, answer);
        break;
    case WORD_SELECT:
        answer_select(command, answer);
        break;
    case WORD_CLIENT:
        answer_client(command, session, answer);
        break;
    case WORD_HELLO:
        answer_hello(command, session, answer);
        break;
    case WORD_AUTH:
        answer_auth(command, answer);
        break;
    case WORD_UNWATCH:
        resp_ok(answer);
        break;
    case WORD_RESET:
        answer_reset(session, answer);
        break;
    case WORD_QUIT:
        resp_ok(answer);
        return REDIS_QUIT;
    case WORD_DEL:
        resp_error(answer, "ERR Dynamo has get and put alone, and nothing is "
                           "deleted; SET an empty value instead");
        break;
    /* INCR is the first unsupported command that redis-benchmark sends. It
     * prints this error and exits. */
    case WORD_INCR:
        resp_error(answer, "ERR unknown command 'INCR'; Dynamo has get and put "
                           "alone, which redis-benchmark measures with -t "
                           "ping,set,get");
        break;
    }
    return REDIS_ANSWERED;
}

enum redis_outcome redis_command(const struct command *command,
                                 const struct redis_about *about,
                                 struct redis_session *session,
                                 struct buffer *answer, struct buffer *room,
                                 struct request *request,
                                 enum answer_form *form)
{
    if (transaction_refuses(&session->refusing, command, answer))
        return REDIS_ANSWERED;
    for (size_t i = 0; i < COMMANDS; i++) {
        if (!command_word_is(command, 0, commands[i].name))
            continue;
        if (command->count < commands[i].least ||
            command->count > commands[i].most) {
            buffer_print(answer,
                         "-ERR wrong number of arguments; it is: %s\r\n",
                         commands[i].usage);
            return REDIS_ANSWERED;
        }
        if (!sizes_are_good(command, commands[i].key, commands[i].value,
                            answer))
            return REDIS_ANSWERED;
        return run(commands[i].word, command, about, session, answer, room,
                   request, form);
    }
    if (sizes_are_good(command, 0, 0, answer))
        refuse_unknown(command->words[0], answer);
    return REDIS_ANSWERED;
}

/* ---- Replies ---- */

/* Writes a context in hexadecimal, so that users can copy and paste it in a
 * terminal. */
static void write_context(struct buffer *answer, struct slice context)
{
    buffer_print(answer, "$%zu\r\n", 2 * context.size);
    buffer_add_hex(answer, context);
    buffer_add_text(answer, "\r\n");
}

/* Writes an error such as "UNAVAILABLE" followed by its description. Redis
 * clients treat the first word as the error type. */
static void write_code(struct buffer *answer, int code)
{
    const char *name = dyn_error_name(code);

    if (strncmp(name, "DYN_E", 5) == 0)
        name += 5;
    buffer_print(answer, "-%s %s\r\n", strcmp(name, "?") == 0 ? "ERR" : name,
                 dyn_error_text(code));
}

void redis_reply(struct buffer *answer, enum answer_form form, bool resp3,
                 const struct reply *reply)
{
    if (reply->code != DYN_OK) {
        write_code(answer, reply->code);
        return;
    }
    switch (form) {
    case ANSWER_WRITTEN:
        resp_ok(answer);
        break;
    case ANSWER_LATER: /* clients.c responds after the put */
        break;
    case ANSWER_HELD:
    case ANSWER_STATUS:
        resp_bulk(answer, reply->values[0]);
        break;
    case ANSWER_VALUE:
        if (reply->count == 0)
            resp_nil(answer, resp3);
        else if (reply->count > 1)
            buffer_print(answer,
                         "-CONFLICT %zu versions of this key were written by "
                         "clients that had not read each other's; DYN.GET "
                         "reads them all, and DYN.PUT with its context "
                         "replaces them\r\n",
                         reply->count);
        else
            resp_bulk(answer, reply->values[0]);
        break;
    case ANSWER_VALUES:
        resp_array(answer, 2);
        write_context(answer, reply->context);
        resp_array(answer, reply->count);
        for (size_t i = 0; i < reply->count; i++)
            resp_bulk(answer, reply->values[i]);
        break;
    }
}
