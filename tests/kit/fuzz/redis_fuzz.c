/* redis_fuzz.c: a libFuzzer target for the parser of Redis commands.
 *
 * The commands and the error that a stream yields must not depend on how it is
 * divided into reads. In this build, COMMAND_SIZE_MAX is small. */
#include "dynamo/err.h"
#include "runtime/redis_parser.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check(int condition)
{
    if (!condition)
        abort();
}

static void describe(const struct command *command, struct buffer *result)
{
    size_t kept = 0;

    check(command->count >= 1 && command->count <= COMMAND_WORDS_MAX);
    check(buffer_add(result, &command->count, sizeof command->count));
    for (size_t i = 0; i < command->count; i++) {
        const struct slice word = command->words[i];

        check(buffer_add(result, &word.size, sizeof word.size));
        check(buffer_add_text(result, word.data != NULL ? "+" : "-"));
        if (word.data != NULL) {
            check(buffer_add(result, word.data, word.size));
            kept += word.size;
        }
    }
    check(kept <= COMMAND_SIZE_MAX);
}

/* Parses `stream` in reads of `read_size` bytes, and returns a description of
 * the results. If `read_size` is 0, each read's first byte determines its size.
 * The caller must free the description. */
static struct buffer parse(struct slice stream, size_t read_size)
{
    struct command_reader *reader = command_reader_open();
    struct buffer result = {0};
    struct command *command;
    const char *why = "";
    int rv = DYN_OK;

    check(reader != NULL);
    for (size_t at = 0, size; at < stream.size && rv == DYN_OK; at += size) {
        size = read_size > 0 ? read_size : 1u + stream.data[at];
        if (size > stream.size - at)
            size = stream.size - at;
        check(command_reader_feed(
                  reader, (struct slice){stream.data + at, size}) == DYN_OK);
        while ((rv = command_reader_next(reader, &command, &why)) == DYN_OK &&
               command != NULL) {
            describe(command, &result);
            command_reader_reuse(reader, command);
        }
    }
    check(rv == DYN_OK || rv == DYN_ECORRUPT);
    check(buffer_add_text(&result, rv == DYN_OK ? "no error" : why));
    command_reader_close(reader);
    return result;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    const struct slice stream = {data, size};
    struct buffer whole = parse(stream, size);

    for (size_t read_size = 0; read_size <= 2; read_size++) {
        struct buffer divided = parse(stream, read_size);

        check(divided.size == whole.size &&
              memcmp(divided.data, whole.data, whole.size) == 0);
        buffer_free(&divided);
    }
    buffer_free(&whole);
    return 0;
}
