/* redis_parser.c: an incremental parser for Redis commands.
 *
 * We do not use hiredis here, because it is designed to parse replies and would
 * buffer a command of any length. This parser processes words as they arrive,
 * and discards those that are too long. */
#include "runtime/redis_parser.h"

#include "dynamo/err.h"
#include "runtime/redis_inline.h"

#include <assert.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum {
    DIGITS_MAX = 18,            /* maximum digits in a count or length */
    ARRAY_LENGTH_MAX = 1 << 20, /* Redis's own limit */
    LETTER_CASE = 'a' ^ 'A',
};

/* The parser's state, named after the input that it expects next. */
enum state {
    AT_COMMAND,   /* "*3\r\n", or an inline command */
    AT_WORD,      /* "$5\r\n" */
    IN_WORD,      /* the bytes of a bulk string */
    AT_WORD_END,  /* "\r\n" */
    IN_LONG_LINE, /* the rest of an oversized inline command */
};

struct command_reader {
    struct buffer input;
    size_t consumed; /* bytes of `input` already parsed */
    enum state state;
    uint64_t words_left;     /* in the current command */
    uint64_t bytes_left;     /* in the current word */
    bool keeping;            /* false if the current word is being discarded */
    struct command *command; /* the command being parsed */
    struct command *spare;   /* a command to reuse, or NULL */
    size_t starts[COMMAND_WORDS_MAX]; /* word offsets in command->bytes */
};

/* The result of one parsing step. */
enum progress {
    PARSE_CONTINUE,
    PARSE_NEED_INPUT, /* more input is required */
    PARSE_DONE,       /* a command is complete */
    PARSE_ERROR,
    PARSE_NO_MEMORY,
};

void command_free(struct command *command)
{
    if (command == NULL)
        return;
    buffer_free(&command->bytes);
    free(command);
}

struct command_reader *command_reader_open(void)
{
    return calloc(1, sizeof(struct command_reader));
}

void command_reader_close(struct command_reader *reader)
{
    if (reader == NULL)
        return;
    command_free(reader->command);
    command_free(reader->spare);
    buffer_free(&reader->input);
    free(reader);
}

/* Discards the parsed input once it is a sixteenth of the buffer. Doing so
 * every time would take quadratic time for a long pipeline. */
static void compact(struct command_reader *reader)
{
    if (reader->consumed == 0 || reader->consumed < reader->input.size / 16)
        return;
    buffer_consume(&reader->input, reader->consumed);
    buffer_shrink(&reader->input);
    reader->consumed = 0;
}

int command_reader_feed(struct command_reader *reader, struct slice bytes)
{
    return buffer_add(&reader->input, bytes.data, bytes.size) ? DYN_OK
                                                              : DYN_ENOMEM;
}

size_t command_reader_buffered(const struct command_reader *reader)
{
    return reader->input.size - reader->consumed +
           (reader->command != NULL ? reader->command->bytes.size : 0);
}

void command_reader_reuse(struct command_reader *reader,
                          struct command *command)
{
    command_free(reader->spare);
    reader->spare = command;
    command->count = 0;
    buffer_reuse(&command->bytes);
}

/* ---- Building a command ---- */

static struct slice rest(const struct command_reader *reader)
{
    assert(reader->consumed <= reader->input.size);
    if (reader->input.data == NULL)
        return (struct slice){0};
    return (struct slice){reader->input.data + reader->consumed,
                          reader->input.size - reader->consumed};
}

static enum progress begin(struct command_reader *reader)
{
    assert(reader->command == NULL);
    reader->command = reader->spare;
    reader->spare = NULL;
    if (reader->command == NULL)
        reader->command = calloc(1, sizeof *reader->command);
    /* Allocate the buffer now so that even empty words have a non-NULL
     * pointer. */
    if (reader->command == NULL ||
        buffer_reserve(&reader->command->bytes, 1) == NULL)
        return PARSE_NO_MEMORY;
    return PARSE_CONTINUE;
}

static void begin_word(struct command_reader *reader, size_t size)
{
    struct command *command = reader->command;
    const size_t start = command->bytes.size;

    reader->keeping =
        command->count < COMMAND_WORDS_MAX && size <= COMMAND_SIZE_MAX - start;
    if (command->count >= COMMAND_WORDS_MAX)
        return;
    reader->starts[command->count] = start;
    /* The buffer may still be reallocated, so finish() sets the final
     * pointers. */
    command->words[command->count++] =
        (struct slice){reader->keeping ? command->bytes.data : NULL, size};
}

static enum progress finish(struct command_reader *reader)
{
    struct command *command = reader->command;

    assert(command->count >= 1 && command->count <= COMMAND_WORDS_MAX);
    reader->state = AT_COMMAND;
    for (size_t i = 0; i < command->count; i++)
        if (command->words[i].data != NULL)
            command->words[i].data = command->bytes.data + reader->starts[i];
    return PARSE_DONE;
}

/* ---- Arrays of bulk strings ---- */

/* Parses a line such as "*3\r\n". The caller has already checked the first
 * character. */
static enum progress parse_number(struct command_reader *reader,
                                  int64_t *number)
{
    const struct slice line = rest(reader);
    const bool minus = line.size > 1 && line.data[1] == '-';
    const size_t start = minus ? 2 : 1;
    size_t at = start;

    *number = 0;
    for (; at < line.size && at < start + DIGITS_MAX; at++) {
        if (line.data[at] < '0' || line.data[at] > '9')
            break;
        *number = 10 * *number + (line.data[at] - '0');
    }
    if (at + 2 > line.size && (at == line.size || line.data[at] == '\r'))
        return PARSE_NEED_INPUT;
    if (at == start || line.data[at] != '\r' || line.data[at + 1] != '\n')
        return PARSE_ERROR;
    if (minus)
        *number = -*number;
    reader->consumed += at + 2;
    return PARSE_CONTINUE;
}

static enum progress parse_count(struct command_reader *reader,
                                 const char **why)
{
    int64_t count;
    enum progress progress = parse_number(reader, &count);

    *why = "Protocol error: expected '*' followed by an argument count of at "
           "most 1048576";
    if (progress != PARSE_CONTINUE)
        return progress;
    if (count > ARRAY_LENGTH_MAX)
        return PARSE_ERROR;
    if (count <= 0)
        return PARSE_CONTINUE; /* ignore an empty array, as Redis does */
    reader->words_left = (uint64_t)count;
    reader->state = AT_WORD;
    return begin(reader);
}

static enum progress parse_length(struct command_reader *reader,
                                  const char **why)
{
    int64_t length;
    enum progress progress = PARSE_ERROR;

    *why = "Protocol error: expected '$' followed by the length of an argument";
    if (*rest(reader).data == '$')
        progress = parse_number(reader, &length);
    if (progress != PARSE_CONTINUE)
        return progress;
    if (length < 0)
        return PARSE_ERROR;
    reader->bytes_left = (uint64_t)length;
    reader->state = IN_WORD;
    begin_word(reader, (size_t)length);
    return PARSE_CONTINUE;
}

static enum progress parse_bytes(struct command_reader *reader)
{
    const struct slice unread = rest(reader);
    const size_t size =
        unread.size < reader->bytes_left ? unread.size : reader->bytes_left;

    if (reader->keeping &&
        !buffer_add(&reader->command->bytes, unread.data, size))
        return PARSE_NO_MEMORY;
    reader->consumed += size;
    reader->bytes_left -= size;
    if (reader->bytes_left == 0)
        reader->state = AT_WORD_END;
    return PARSE_CONTINUE;
}

static enum progress parse_word_end(struct command_reader *reader,
                                    const char **why)
{
    const struct slice unread = rest(reader);

    *why = "Protocol error: an argument is longer than its declared length";
    if (unread.data[0] != '\r' || (unread.size > 1 && unread.data[1] != '\n'))
        return PARSE_ERROR;
    if (unread.size < 2)
        return PARSE_NEED_INPUT;
    assert(reader->words_left > 0 && reader->bytes_left == 0);
    reader->consumed += 2;
    reader->state = AT_WORD;
    return --reader->words_left == 0 ? finish(reader) : PARSE_CONTINUE;
}

/* ---- Inline commands ---- */

static enum progress split(struct command_reader *reader, struct slice line,
                           const char **why)
{
    struct command *command = reader->command;
    uint8_t *buf = buffer_reserve(&command->bytes, line.size + 1);
    size_t size;
    int rv;

    if (buf == NULL)
        return PARSE_NO_MEMORY;
    while ((rv = command_line_word(&line, buf, &size)) == DYN_OK) {
        begin_word(reader, size);
        command->bytes.size += size;
        buf += size;
    }
    *why = "Protocol error: unbalanced quotes in a command";
    if (rv == DYN_ECORRUPT)
        return PARSE_ERROR;
    if (command->count > 0)
        return finish(reader);
    command_reader_reuse(reader, command); /* ignore an empty line */
    reader->command = NULL;
    return PARSE_CONTINUE;
}

/* Detects an HTTP request. A web page can make a browser send one to this port,
 * and its lines would otherwise run as commands. */
static bool is_http(const struct command *command)
{
    return command_word_is(command, 0, "POST") ||
           command_word_is(command, 0, "Host:");
}

static enum progress parse_line(struct command_reader *reader, const char **why)
{
    const struct slice unread = rest(reader);
    const uint8_t *end = memchr(unread.data, '\n', unread.size);
    const size_t size = end != NULL ? (size_t)(end - unread.data) : unread.size;
    enum progress progress;

    if (end == NULL && size <= COMMAND_SIZE_MAX)
        return PARSE_NEED_INPUT;
    progress = begin(reader);
    if (progress != PARSE_CONTINUE)
        return progress;
    if (size > COMMAND_SIZE_MAX) {
        begin_word(reader, SIZE_MAX); /* marks the command as too long */
        reader->state = IN_LONG_LINE;
        return PARSE_CONTINUE;
    }
    reader->consumed += size + 1;
    progress = split(reader, (struct slice){unread.data, size}, why);
    if (progress != PARSE_DONE || !is_http(reader->command))
        return progress;
    *why = "Protocol error: this port speaks the Redis protocol, not HTTP";
    return PARSE_ERROR;
}

static enum progress skip_long_line(struct command_reader *reader)
{
    const struct slice unread = rest(reader);
    const uint8_t *end = memchr(unread.data, '\n', unread.size);

    reader->consumed +=
        end != NULL ? (size_t)(end - unread.data) + 1 : unread.size;
    return end != NULL ? finish(reader) : PARSE_NEED_INPUT;
}

/* ---- The reader ---- */

static enum progress parse_step(struct command_reader *reader, const char **why)
{
    const struct slice unread = rest(reader);

    if (unread.size == 0 &&
        (reader->state != IN_WORD || reader->bytes_left > 0))
        return PARSE_NEED_INPUT;
    switch (reader->state) {
    case AT_COMMAND:
        return *unread.data == '*' ? parse_count(reader, why)
                                   : parse_line(reader, why);
    case AT_WORD:
        return parse_length(reader, why);
    case IN_WORD:
        return parse_bytes(reader);
    case AT_WORD_END:
        return parse_word_end(reader, why);
    case IN_LONG_LINE:
        return skip_long_line(reader);
    }
    return PARSE_ERROR;
}

int command_reader_next(struct command_reader *reader, struct command **command,
                        const char **why)
{
    enum progress progress;

    *command = NULL;
    do
        progress = parse_step(reader, why);
    while (progress == PARSE_CONTINUE);
    if (progress == PARSE_ERROR)
        return DYN_ECORRUPT;
    if (progress == PARSE_NO_MEMORY) {
        *why = "out of memory while reading the command";
        return DYN_ENOMEM;
    }
    compact(reader);
    if (progress == PARSE_DONE) {
        *command = reader->command;
        reader->command = NULL;
    }
    return DYN_OK;
}

bool command_word_is(const struct command *command, size_t at, const char *text)
{
    const struct slice word =
        at < command->count ? command->words[at] : (struct slice){0};

    /* Check the initial letter before the rest, since that rules out most
     * mismatches cheaply. */
    return word.data != NULL && word.size > 0 &&
           ((word.data[0] ^ (uint8_t)text[0]) & ~LETTER_CASE) == 0 &&
           word.size == strlen(text) &&
           strncasecmp((const char *)word.data, text, word.size) == 0;
}
