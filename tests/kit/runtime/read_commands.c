/* read_commands.c: parses Redis commands from standard input and prints them.
 * The first argument is the size of the chunks that are fed to the parser. */
#include "dynamo/err.h"
#include "runtime/redis_parser.h"

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>

static void print(const struct command *command)
{
    for (size_t i = 0; i < command->count; i++) {
        const struct slice word = command->words[i];

        if (word.data == NULL) {
            printf("(%zu) ", word.size);
            continue;
        }
        putchar('[');
        for (size_t at = 0; at < word.size; at++)
            putchar(word.data[at]);
        printf("] ");
    }
    putchar('\n');
}

int main(int argc, char **argv)
{
    const size_t chunk_size = argc == 2 ? strtoul(argv[1], NULL, 10) : 1;
    struct command_reader *reader = command_reader_open();
    uint8_t *buf = malloc(chunk_size);
    struct command *command;
    const char *why = "";
    size_t size;
    int rv = DYN_OK;

    while (rv == DYN_OK && (size = fread(buf, 1, chunk_size, stdin)) > 0) {
        rv = command_reader_feed(reader, (struct slice){buf, size});
        while (rv == DYN_OK &&
               (rv = command_reader_next(reader, &command, &why)) == DYN_OK &&
               command != NULL) {
            print(command);
            command_reader_reuse(reader, command);
        }
    }
    if (rv != DYN_OK)
        puts(why);
    command_reader_close(reader);
    free(buf);
    return 0;
}
