/* redis_parser.h: parses Redis commands, either as arrays of bulk strings or as
 * inline commands. A command is a list of words: its name, followed by its
 * arguments. */
#ifndef RUNTIME_REDIS_PARSER_H
#define RUNTIME_REDIS_PARSER_H

#include "dynamo/slice.h"
#include "runtime/buffer.h"

#include <stddef.h>

enum {
    COMMAND_WORDS_MAX = 32, /* further words are parsed and discarded */
#ifdef FUZZING_BUILD_MODE_UNSAFE_FOR_PRODUCTION
    COMMAND_SIZE_MAX = 100, /* small enough for a fuzzer's inputs to exceed */
#else
    /* Maximum bytes stored per command: enough for a key, a hexadecimal context
     * and a value, plus some slack. */
    COMMAND_SIZE_MAX = (3 << 20) + (64 << 10),
#endif
};

struct command {
    size_t count;
    /* The words point into `bytes`. A word that was discarded as too long has
     * NULL data, but keeps its size. */
    struct slice words[COMMAND_WORDS_MAX];
    struct buffer bytes;
};

/* Frees a command. Accepts NULL. */
void command_free(struct command *command);

struct command_reader;

/* Creates a reader. Returns NULL if out of memory. */
struct command_reader *command_reader_open(void);
void command_reader_close(struct command_reader *reader);

/* Appends received bytes to the reader's input. Returns DYN_OK or
 * DYN_ENOMEM. */
int command_reader_feed(struct command_reader *reader, struct slice bytes);

/* Stores the next command in *command, or NULL if more input is needed. A
 * command has at least one word, and the caller owns it. The reader's memory
 * use stays close to COMMAND_SIZE_MAX, however long the command is.
 *
 * Returns DYN_OK, DYN_ECORRUPT on a protocol error, or DYN_ENOMEM. After an
 * error, *why points to a static message and the reader can only be closed. */
int command_reader_next(struct command_reader *reader, struct command **command,
                        const char **why);

/* Returns the number of bytes buffered for commands not yet returned. */
size_t command_reader_buffered(const struct command_reader *reader);

/* Returns a command to the reader, which reuses its memory. */
void command_reader_reuse(struct command_reader *reader,
                          struct command *command);

/* Returns true if the word at index `at` exists and equals `text`, ignoring
 * case. */
bool command_word_is(const struct command *command, size_t at,
                     const char *text);

#endif
