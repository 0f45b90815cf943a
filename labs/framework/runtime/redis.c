#include "runtime/redis.h"

#include "dynamo/err.h"
#include "runtime/redis_local.h"
#include "runtime/redis_reply.h"
#include "runtime/redis_session.h"
#include "runtime/redis_transaction.h"

#include <string.h>

/* ---- Size checks ---- */

static bool check_key(struct slice key, struct buffer *response)
{
    if (key.size >= 1 && key.size <= KEY_SIZE_MAX)
        return true;
    buffer_print(response, "-ERR key must be 1 to %d bytes long, got %zu\r\n",
                 KEY_SIZE_MAX, key.size);
    return false;
}

static bool check_value(struct slice value, struct buffer *response)
{
    if (value.size <= VALUE_SIZE_MAX)
        return true;
    buffer_print(response,
                 "-ERR value must be at most %d bytes long, got %zu\r\n",
                 VALUE_SIZE_MAX, value.size);
    return false;
}

/* Checks that the key and the value have valid sizes, and that the parser did
 * not discard any word as too long. Otherwise writes an error to `response` and
 * returns false. `key` and `value` are word indexes, or 0 if the command has no
 * such argument. */
static bool check_sizes(const struct command *command, size_t key, size_t value,
                        struct buffer *response)
{
    if (key > 0 && !check_key(command->words[key], response))
        return false;
    if (value > 0 && !check_value(command->words[value], response))
        return false;
    for (size_t i = 0; i < command->count; i++)
        if (command->words[i].data == NULL) {
            buffer_print(response,
                         "-ERR the command is too long; the limit is %d "
                         "bytes\r\n",
                         COMMAND_SIZE_MAX);
            return false;
        }
    return true;
}

/* ---- Commands that are forwarded to the program ---- */

static enum redis_outcome build_get(const struct command *command,
                                    struct request *request)
{
    *request = (struct request){.kind = REQUEST_GET, .key = command->words[1]};
    return REDIS_REQUEST;
}

/* DYN.HELD returns this replica's local versions, for clients that coordinate
 * reads themselves. */
static enum redis_outcome build_held(const struct command *command,
                                     const struct node_info *info,
                                     struct buffer *response,
                                     struct request *request)
{
    if (info->contexts)
        return build_get(command, request);
    resp_error(response, "ERR this program does not store mergeable versions; "
                         "use --program=dvv");
    return REDIS_HANDLED;
}

static enum redis_outcome build_status(const struct node_info *info,
                                       struct buffer *response,
                                       struct request *request)
{
    *request = (struct request){0};
    if (info->status || info->reports)
        return REDIS_REQUEST;
    resp_error(
        response,
        "ERR this program has no failure detector; use --program=dynamo");
    return REDIS_HANDLED;
}

static int digit_of(uint8_t letter)
{
    const char *digits = "0123456789abcdef";
    const char *at = letter != 0 ? strchr(digits, letter) : NULL;

    return at != NULL ? (int)(at - digits) : -1;
}

/* Decodes a hexadecimal context, as produced by write_context, into
 * `scratch`. */
static bool read_context(struct slice text, struct buffer *scratch)
{
    uint8_t *bytes = buffer_reserve(scratch, text.size / 2 + 1);

    if (bytes == NULL || text.size % 2 != 0)
        return false;
    for (size_t i = 0; i < text.size; i += 2) {
        int high = digit_of(text.data[i]), low = digit_of(text.data[i + 1]);

        if (high < 0 || low < 0)
            return false;
        bytes[i / 2] = (uint8_t)(16 * high + low);
    }
    scratch->size += text.size / 2;
    return true;
}

static enum redis_outcome build_put(struct slice key, struct slice context,
                                    struct slice value, struct buffer *response,
                                    struct buffer *scratch,
                                    struct request *request)
{
    if (!read_context(context, scratch) || scratch->size > VALUE_SIZE_MAX) {
        resp_error(response,
                   "CORRUPT invalid context; pass the first element of "
                   "a DYN.GET reply unchanged");
        return REDIS_HANDLED;
    }
    *request = (struct request){.kind = REQUEST_PUT,
                                .key = key,
                                .value = value,
                                .context = {scratch->data, scratch->size}};
    return REDIS_REQUEST;
}

/* SET overwrites all existing versions. If the program uses contexts, this
 * requires a get to fetch the current context, followed by a put. */
static enum redis_outcome
build_set(const struct command *command, const struct node_info *info,
          struct buffer *response, struct buffer *scratch,
          struct request *request, enum response_form *form)
{
    const struct slice *words = command->words;

    if (!info->contexts)
        return build_put(words[1], (struct slice){NULL, 0}, words[2], response,
                         scratch, request);
    *form = RESPONSE_DEFERRED;
    return build_get(command, request);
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

/* A standalone node accepts the names in its cluster file too. A name may be a
 * number, and then takes precedence over the node with that ID. */
static bool read_node(struct slice word, const struct cluster_file *file,
                      uint32_t *node)
{
    if (file == NULL)
        return read_number(word, node);
    for (*node = 1; *node <= file->node_count; ++*node) {
        const char *const name = file->nodes[*node - 1].name;

        if (strlen(name) == word.size &&
            memcmp(name, word.data, word.size) == 0)
            return true;
    }
    return read_number(word, node) && *node >= 1 && *node <= file->node_count;
}

/* Builds the request for DYN.JOIN or DYN.LEAVE. */
static enum redis_outcome build_membership(const struct command *command,
                                           const struct node_info *info,
                                           enum request_kind kind,
                                           struct buffer *response,
                                           struct request *request)
{
    uint32_t node, weight = 1;

    if (!info->membership) {
        resp_error(response,
                   info->file != NULL
                       ? "ERR this cluster's membership is fixed; it can "
                         "change only in a dynamo cluster that was created "
                         "with 'first' in its cluster file"
                       : "ERR membership changes are disabled; enable them "
                         "with --program=dynamo --gossip-ms=1000");
        return REDIS_HANDLED;
    }
    if (!read_node(command->words[1], info->file, &node) ||
        (command->count == 3 && !read_number(command->words[2], &weight))) {
        resp_error(response,
                   info->file != NULL
                       ? "ERR expected the name or number of a node in the "
                         "cluster file, and optionally an integer weight"
                       : "ERR node and weight must be non-negative integers");
        return REDIS_HANDLED;
    }
    *request = (struct request){.kind = kind, .node = node, .weight = weight};
    return REDIS_REQUEST;
}

/* ---- Dispatch ---- */

/* Truncates a word and replaces its unprintable characters, so that it is safe
 * to quote in an error. */
static const char *printable(struct slice word, char scratch[40])
{
    size_t size = word.size < 32 ? word.size : 32;

    for (size_t i = 0; i < size; i++)
        scratch[i] =
            word.data[i] > ' ' && word.data[i] < 127 ? (char)word.data[i] : '?';
    scratch[size] = '\0';
    return scratch;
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
    size_t min, max;
    size_t key, value;
    const char *usage;
} commands[] = {
    {"GET", WORD_GET, 2, 2, 1, 0, "GET key"},
    {"SET", WORD_SET, 3, 3, 1, 2, "SET key value (options are not supported)"},
    {"DYN.GET", WORD_DYN_GET, 2, 2, 1, 0, "DYN.GET key"},
    {"DYN.PUT", WORD_DYN_PUT, 4, 4, 1, 3, "DYN.PUT key context value"},
    {"DYN.HELD", WORD_DYN_HELD, 2, 2, 1, 0, "DYN.HELD key"},
    {"DYN.STATUS", WORD_DYN_STATUS, 1, 1, 0, 0, "DYN.STATUS"},
    {"DYN.JOIN", WORD_DYN_JOIN, 2, 3, 0, 0, "DYN.JOIN node [weight]"},
    {"DYN.LEAVE", WORD_DYN_LEAVE, 2, 2, 0, 0, "DYN.LEAVE node"},
    {"PING", WORD_PING, 1, 2, 0, 0, "PING [text]"},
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

bool redis_is_get_or_put(const struct command *command)
{
    return command_word_is(command, 0, "GET") ||
           command_word_is(command, 0, "SET") ||
           command_word_is(command, 0, "DYN.GET") ||
           command_word_is(command, 0, "DYN.PUT");
}

static void reject_unknown(struct slice word, struct buffer *response)
{
    char scratch[40];

    buffer_print(response,
                 "-ERR unknown command '%s'; supported commands are GET, "
                 "SET, DYN.GET, DYN.PUT, DYN.HELD, DYN.STATUS, DYN.JOIN, "
                 "DYN.LEAVE, PING, ECHO, INFO and QUIT\r\n",
                 printable(word, scratch));
}

static enum redis_outcome run(enum word word, const struct command *command,
                              const struct node_info *info,
                              struct redis_session *session,
                              struct buffer *response, struct buffer *scratch,
                              struct request *request, enum response_form *form)
{
    const struct slice *words = command->words;

    switch (word) {
    case WORD_GET:
        *form = RESPONSE_VALUE;
        return build_get(command, request);
    case WORD_DYN_GET:
        *form = RESPONSE_VALUES;
        return build_get(command, request);
    case WORD_DYN_HELD:
        *form = RESPONSE_HELD;
        return build_held(command, info, response, request);
    case WORD_DYN_STATUS:
        *form = RESPONSE_STATUS;
        return build_status(info, response, request);
    case WORD_SET:
        *form = RESPONSE_WRITTEN;
        return build_set(command, info, response, scratch, request, form);
    case WORD_DYN_PUT:
        *form = RESPONSE_WRITTEN;
        return build_put(words[1], words[2], words[3], response, scratch,
                         request);
    case WORD_DYN_JOIN:
        *form = RESPONSE_WRITTEN;
        return build_membership(command, info, REQUEST_JOIN, response, request);
    case WORD_DYN_LEAVE:
        *form = RESPONSE_LEFT;
        return build_membership(command, info, REQUEST_LEAVE, response,
                                request);
    case WORD_PING:
        handle_ping(command, response);
        break;
    case WORD_ECHO:
        resp_bulk(response, words[1]);
        break;
    case WORD_INFO:
        handle_info(command, info, session, response);
        break;
    case WORD_COMMAND:
        handle_command(command, session, response);
        break;
    case WORD_CONFIG:
        handle_config(command, session, response);
        break;
    case WORD_SELECT:
        handle_select(command, response);
        break;
    case WORD_CLIENT:
        handle_client(command, session, response);
        break;
    case WORD_HELLO:
        handle_hello(command, info, session, response);
        break;
    case WORD_AUTH:
        handle_auth(command, info, session, response);
        break;
    case WORD_UNWATCH:
        resp_ok(response);
        break;
    case WORD_RESET:
        handle_reset(session, response);
        break;
    case WORD_QUIT:
        resp_ok(response);
        return REDIS_QUIT;
    case WORD_DEL:
        resp_error(response,
                   info->contexts
                       ? "ERR Dynamo supports only get and put, and cannot "
                         "delete keys; read the key with DYN.GET, and DYN.PUT "
                         "an empty value with its context"
                       : "ERR Dynamo supports only get and put, and cannot "
                         "delete keys; SET an empty value instead");
        break;
    case WORD_INCR:
        /* INCR is the first unsupported command that redis-benchmark sends, so
         * this is the error that its users see. */
        resp_error(response,
                   "ERR unknown command 'INCR'; Dynamo supports only get and "
                   "put, so run redis-benchmark with -t ping,set,get");
        break;
    }
    return REDIS_HANDLED;
}

enum redis_outcome
redis_command(const struct command *command, const struct node_info *info,
              struct redis_session *session, struct buffer *response,
              struct buffer *scratch, struct request *request,
              enum response_form *form)
{
    if (session_reject(command, info, session, response) ||
        transaction_reject(&session->in_multi, command, response))
        return REDIS_HANDLED;
    for (size_t i = 0; i < COMMANDS; i++) {
        if (!command_word_is(command, 0, commands[i].name))
            continue;
        if (command->count < commands[i].min ||
            command->count > commands[i].max) {
            buffer_print(response,
                         "-ERR wrong number of arguments; usage: %s\r\n",
                         commands[i].usage);
            return REDIS_HANDLED;
        }
        if (!check_sizes(command, commands[i].key, commands[i].value, response))
            return REDIS_HANDLED;
        return run(commands[i].word, command, info, session, response, scratch,
                   request, form);
    }
    if (check_sizes(command, 0, 0, response))
        reject_unknown(command->words[0], response);
    return REDIS_HANDLED;
}

/* ---- Replies ---- */

/* Writes a context in hexadecimal, so that users can copy and paste it in a
 * terminal. */
static void write_context(struct buffer *response, struct slice context)
{
    buffer_print(response, "$%zu\r\n", 2 * context.size);
    buffer_add_hex(response, context);
    buffer_add_text(response, "\r\n");
}

/* Writes an error such as "UNAVAILABLE" followed by its description. Redis
 * clients treat the first word as the error type. */
static void write_code(struct buffer *response, enum response_form form,
                       int code)
{
    const char *name = dyn_error_name(code), *text = dyn_error_text(code);

    if (strncmp(name, "DYN_E", 5) == 0)
        name += 5;
    if (code == DYN_ERANGE && form == RESPONSE_LEFT)
        text = "fewer than N members would remain; add another node first";
    buffer_print(response, "-%s %s\r\n", strcmp(name, "?") == 0 ? "ERR" : name,
                 text);
}

void redis_reply(struct buffer *response, enum response_form form, bool resp3,
                 const struct reply *reply)
{
    if (reply->code != DYN_OK) {
        write_code(response, form, reply->code);
        return;
    }
    switch (form) {
    case RESPONSE_WRITTEN:
    case RESPONSE_LEFT:
        resp_ok(response);
        break;
    case RESPONSE_DEFERRED: /* clients.c responds after the put */
        break;
    case RESPONSE_HELD:
    case RESPONSE_STATUS:
        /* Do not assume that there is a value, because student code can send
         * any reply for any request ID. */
        if (reply->count == 0)
            resp_nil(response, resp3);
        else
            resp_bulk(response, reply->values[0]);
        break;
    case RESPONSE_VALUE:
        if (reply->count == 0)
            resp_nil(response, resp3);
        else if (reply->count > 1)
            buffer_print(response,
                         "-CONFLICT %zu versions of this key are concurrent; "
                         "read them with DYN.GET, then resolve them with "
                         "DYN.PUT\r\n",
                         reply->count);
        else
            resp_bulk(response, reply->values[0]);
        break;
    case RESPONSE_VALUES:
        resp_array(response, 2);
        write_context(response, reply->context);
        resp_array(response, reply->count);
        for (size_t i = 0; i < reply->count; i++)
            resp_bulk(response, reply->values[i]);
        break;
    }
}
