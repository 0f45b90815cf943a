/* redis_parser.c: an incremental parser for Redis commands.
 *
 * We do not use hiredis here, because it is designed to parse replies and would
 * buffer a command of any length. This parser processes words as they arrive,
 * and discards those that are too long. */
#include "runtime/redis_parser.h"

#include "dynamo/err.h"
#include "runtime/redis_inline.h"

#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

enum {
    DIGITS_MAX = 18,           /* in a count or a length */
    WORDS_ASKED_MAX = 1 << 20, /* Redis's own limit */
    LETTER_CASE = 'a' ^ 'A',
};

/* The parser's state, named after the input that it expects next. */
enum place {
    AT_COMMAND,   /* "*3\r\n", or an inline command */
    AT_WORD,      /* "$5\r\n" */
    IN_WORD,      /* the bytes of a bulk string */
    AT_WORD_END,  /* "\r\n" */
    IN_LONG_LINE, /* the rest of an oversized inline command */
};

struct command_reader {
    struct buffer arrived;
    size_t taken; /* bytes of `input` already parsed */
    enum place place;
    uint64_t words_left, word_left; /* words left in the command */
    bool keeping;            /* false if the current word is being discarded */
    struct command *command; /* the command being parsed */
    struct command *spare;   /* a command to reuse, or NULL */
    size_t starts[COMMAND_WORDS_MAX]; /* word offsets in command->bytes */
};

/* The result of one parsing step. */
enum progress {
    GOES_ON,
    NEEDS_MORE, /* more input is required */
    IS_WHOLE,   /* a command is complete */
    IS_WRONG,
    HAS_NO_MEMORY,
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
    buffer_free(&reader->arrived);
    free(reader);
}

int command_reader_feed(struct command_reader *reader, struct slice bytes)
{
    if (reader->taken > 0)
        buffer_take(&reader->arrived, reader->taken);
    reader->taken = 0;
    return buffer_add(&reader->arrived, bytes.data, bytes.size) ? DYN_OK
                                                                : DYN_ENOMEM;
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
    return (struct slice){reader->arrived.data + reader->taken,
                          reader->arrived.size - reader->taken};
}

static enum progress begin(struct command_reader *reader)
{
    reader->command = reader->spare;
    reader->spare = NULL;
    if (reader->command == NULL)
        reader->command = calloc(1, sizeof *reader->command);
    /* Allocate the buffer now so that even empty words have a non-NULL
     * pointer. */
    if (reader->command == NULL ||
        buffer_room(&reader->command->bytes, 1) == NULL)
        return HAS_NO_MEMORY;
    return GOES_ON;
}

static void begin_word(struct command_reader *reader, size_t size)
{
    struct command *command = reader->command;
    const size_t start = command->bytes.size;

    reader->keeping =
        command->count < COMMAND_WORDS_MAX && size <= COMMAND_SIZE_MAX - start;
    if (command->count == COMMAND_WORDS_MAX)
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

    reader->place = AT_COMMAND;
    for (size_t i = 0; i < command->count; i++)
        if (command->words[i].data != NULL)
            command->words[i].data = command->bytes.data + reader->starts[i];
    return IS_WHOLE;
}

/* ---- Arrays of bulk strings ---- */

/* Parses a line such as "*3\r\n". The caller has already checked the first
 * character. */
static enum progress take_number(struct command_reader *reader, int64_t *number)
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
        return NEEDS_MORE;
    if (at == start || line.data[at] != '\r' || line.data[at + 1] != '\n')
        return IS_WRONG;
    if (minus)
        *number = -*number;
    reader->taken += at + 2;
    return GOES_ON;
}

static enum progress take_count(struct command_reader *reader, const char **why)
{
    int64_t count;
    enum progress progress = take_number(reader, &count);

    *why = "Protocol error: '*' and a number begin a command, at most "
           "1048576";
    if (progress != GOES_ON)
        return progress;
    if (count > WORDS_ASKED_MAX)
        return IS_WRONG;
    if (count <= 0)
        return GOES_ON; /* ignore an empty array, as Redis does */
    reader->words_left = (uint64_t)count;
    reader->place = AT_WORD;
    return begin(reader);
}

static enum progress take_length(struct command_reader *reader,
                                 const char **why)
{
    int64_t length;
    enum progress progress = IS_WRONG;

    *why = "Protocol error: '$' and its length begin each word of a command";
    if (*rest(reader).data == '$')
        progress = take_number(reader, &length);
    if (progress != GOES_ON)
        return progress;
    if (length < 0)
        return IS_WRONG;
    reader->word_left = (uint64_t)length;
    reader->place = IN_WORD;
    begin_word(reader, (size_t)length);
    return GOES_ON;
}

static enum progress take_bytes(struct command_reader *reader)
{
    const struct slice there = rest(reader);
    const size_t size =
        there.size < reader->word_left ? there.size : reader->word_left;

    if (reader->keeping &&
        !buffer_add(&reader->command->bytes, there.data, size))
        return HAS_NO_MEMORY;
    reader->taken += size;
    reader->word_left -= size;
    if (reader->word_left == 0)
        reader->place = AT_WORD_END;
    return GOES_ON;
}

static enum progress take_word_end(struct command_reader *reader,
                                   const char **why)
{
    const struct slice there = rest(reader);

    *why = "Protocol error: a word of a command is longer than it says";
    if (there.data[0] != '\r' || (there.size > 1 && there.data[1] != '\n'))
        return IS_WRONG;
    if (there.size < 2)
        return NEEDS_MORE;
    reader->taken += 2;
    reader->place = AT_WORD;
    return --reader->words_left == 0 ? finish(reader) : GOES_ON;
}

/* ---- Inline commands ---- */

static enum progress split(struct command_reader *reader, struct slice line,
                           const char **why)
{
    struct command *command = reader->command;
    uint8_t *room = buffer_room(&command->bytes, line.size + 1);
    size_t size;
    int rv;

    if (room == NULL)
        return HAS_NO_MEMORY;
    while ((rv = command_line_word(&line, room, &size)) == DYN_OK) {
        begin_word(reader, size);
        command->bytes.size += size;
        room += size;
    }
    *why = "Protocol error: unbalanced quotes in a command";
    if (rv == DYN_ECORRUPT)
        return IS_WRONG;
    if (command->count > 0)
        return finish(reader);
    command_reader_reuse(reader, command); /* ignore an empty line */
    reader->command = NULL;
    return GOES_ON;
}

/* Detects an HTTP request. A web page can make a browser send one to this port,
 * and its lines would otherwise run as commands. */
static bool is_http(const struct command *command)
{
    return command_word_is(command, 0, "POST") ||
           command_word_is(command, 0, "Host:");
}

static enum progress take_line(struct command_reader *reader, const char **why)
{
    const struct slice there = rest(reader);
    const uint8_t *end = memchr(there.data, '\n', there.size);
    enum progress progress;

    if (end == NULL && there.size <= COMMAND_SIZE_MAX)
        return NEEDS_MORE;
    progress = begin(reader);
    if (progress != GOES_ON)
        return progress;
    if (end == NULL) {
        begin_word(reader, SIZE_MAX); /* marks the command as too long */
        reader->place = IN_LONG_LINE;
        return GOES_ON;
    }
    reader->taken += (size_t)(end - there.data) + 1;
    progress = split(reader, (struct slice){there.data, end - there.data}, why);
    if (progress != IS_WHOLE || !is_http(reader->command))
        return progress;
    *why = "Protocol error: this port speaks the Redis protocol, and not HTTP";
    return IS_WRONG;
}

static enum progress take_long_line(struct command_reader *reader)
{
    const struct slice there = rest(reader);
    const uint8_t *end = memchr(there.data, '\n', there.size);

    reader->taken += end != NULL ? (size_t)(end - there.data) + 1 : there.size;
    return end != NULL ? finish(reader) : NEEDS_MORE;
}

/* ---- The reader ---- */

static enum progress take(struct command_reader *reader, const char **why)
{
    const struct slice there = rest(reader);

    if (there.size == 0 && (reader->place != IN_WORD || reader->word_left > 0))
        return NEEDS_MORE;
    switch (reader->place) {
    case AT_COMMAND:
        return *there.data == '*' ? take_count(reader, why)
                                  : take_line(reader, why);
    case AT_WORD:
        return take_length(reader, why);
    case IN_WORD:
        return take_bytes(reader);
    case AT_WORD_END:
        return take_word_end(reader, why);
    case IN_LONG_LINE:
        return take_long_line(reader);
    }
    return IS_WRONG;
}

int command_reader_next(struct command_reader *reader, struct command **command,
                        const char **why)
{
    enum progress progress;

    *command = NULL;
    do
        progress = take(reader, why);
    while (progress == GOES_ON);
    if (progress == IS_WRONG)
        return DYN_ECORRUPT;
    if (progress == HAS_NO_MEMORY) {
        *why = "there is no memory for the command";
        return DYN_ENOMEM;
    }
    if (progress == IS_WHOLE) {
        *command = reader->command;
        reader->command = NULL;
    }
    return DYN_OK;
}

bool command_word_is(const struct command *command, size_t at, const char *text)
{
    const struct slice word =
        at < command->count ? command->words[at] : (struct slice){0};

    /* Compare the first letter first, because it rules out most mismatches
     * cheaply. */
    return word.data != NULL && word.size > 0 &&
           ((word.data[0] ^ (uint8_t)text[0]) & ~LETTER_CASE) == 0 &&
           word.size == strlen(text) &&
           strncasecmp((const char *)word.data, text, word.size) == 0;
}
