/* seeds.c: generates the fuzzers' seed corpus, with one valid example of each
 * kind of input.
 *
 *     seeds message FOLDER    messages of every kind, requests and replies
 *     seeds effects FOLDER    effects of every kind, singly and as one list
 *     seeds redis FOLDER      valid, invalid and oversized commands
 *     seeds wal FOLDER        a log with every kind of damage to each record
 *
 * Writes the files FOLDER/0, FOLDER/1 and so on. The folder must exist. */
#include "dynamo/err.h"
#include "env/effects_codec.h"
#include "runtime/redis_parser.h"
#include "store/store.h"
#include "store/wal_format.h"
#include "wal_fuzz.h"
#include "wire/wire.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const struct slice key = {(const uint8_t *)"key", 3};
static const struct slice value = {(const uint8_t *)"value", 5};

struct seeds {
    const char *folder;
    int written;
    int failed;
};

static void write_seed(struct seeds *seeds, const uint8_t *bytes, size_t size)
{
    char path[4096];
    FILE *file;

    if (snprintf(path, sizeof path, "%s/%d", seeds->folder, seeds->written++) >=
        (int)sizeof path) {
        seeds->failed = 1;
        return;
    }
    file = fopen(path, "wb");
    if (file == NULL || fwrite(bytes, 1, size, file) != size)
        seeds->failed = 1;
    if (file != NULL && fclose(file) != 0)
        seeds->failed = 1;
}

static void write_messages(struct seeds *seeds)
{
    static const enum message_kind kinds[] = {
#define MESSAGE_KIND(number, name, label, fields, text) name,
#include "dynamo/message.def"
    };
    const struct slice values[] = {value, key};
    const struct slice a_bytes = key, a_set = value;
    const struct version a_version = {70000, 2};
    const int a_uint = 300, a_int = DYN_EUNAVAILABLE, a_node = 70000;
    struct message message = {
#define MESSAGE_FIELD(number, type, name, text) .name = a_##type,
#include "dynamo/message.def"
    };
    struct request request = {.key = key,
                              .value = value,
                              .context = value,
                              .node = 70000,
                              .weight = 3};
    struct reply reply = {DYN_EUNAVAILABLE, NULL, 0, value};
    uint8_t buffer[256];

    for (size_t i = 0; i < sizeof kinds / sizeof *kinds; i++) {
        message.kind = kinds[i];
        write_seed(seeds, buffer,
                   message_encode(&message, buffer, sizeof buffer));
    }
    for (request.kind = REQUEST_GET; request.kind <= REQUEST_LEAVE;
         request.kind++)
        write_seed(seeds, buffer,
                   request_encode(&request, buffer, sizeof buffer));
    write_seed(seeds, buffer, reply_encode(&reply, buffer, sizeof buffer));
    reply = (struct reply){DYN_OK, values, 2, value};
    write_seed(seeds, buffer, reply_encode(&reply, buffer, sizeof buffer));
}

/* Records one effect of each kind. */
static void record(struct env *env)
{
    const struct message message = {
        .kind = MESSAGE_READ, .operation = 1, .key = key};
    const struct reply reply = {.code = DYN_OK};

    env_send(env, 2, &message);
    env_reply(env, 3, &reply);
    env_cancel(env, env_timer(env, 5, -1, 6));
    (void)env_put(env, key, value);
    (void)env_delete(env, key);
    env_note(env, "note %d", 7);
}

static void write_effects(struct seeds *seeds)
{
    struct store *store = store_memory();
    struct env *env = store != NULL ? env_open(store, 1) : NULL;
    const struct effect *effects;
    uint8_t buffer[256];
    size_t count;

    seeds->failed = env == NULL;
    if (env != NULL) {
        env_begin(env, 0);
        record(env);
        effects = env_effects(env, &count);
        write_seed(seeds, buffer,
                   effects_encode(effects, count, buffer, sizeof buffer));
        for (size_t i = 0; i < count; i++)
            write_seed(seeds, buffer,
                       effects_encode(&effects[i], 1, buffer, sizeof buffer));
    }
    env_close(env);
    if (store != NULL)
        store->engine->close(store);
}

static void write_commands(struct seeds *seeds)
{
    static const char *const streams[] = {
        "*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$2\r\n\r\n\r\n*0\r\n*-1\r\nPING\r\n",
        "\r\nset 'a\\' b'\t\"\\x41\\n\" c\"d\"\n*1\r\n$0\r\n\r\n",
        "GET \"unclosed\n",
        "POST / HTTP/1.1\r\n",
        "*1\r\n$1\r\ntoo long\r\n",
        "*1\r\n$-1\r\n",
        "*1048577\r\n",
    };
    char text[2 * COMMAND_SIZE_MAX];

    for (size_t i = 0; i < sizeof streams / sizeof *streams; i++)
        write_seed(seeds, (const uint8_t *)streams[i], strlen(streams[i]));
    for (int size = COMMAND_SIZE_MAX - 1; size <= COMMAND_SIZE_MAX + 1;
         size++) {
        snprintf(text, sizeof text, "GET %0*d\nPING\n", size - 4, 0);
        write_seed(seeds, (const uint8_t *)text, strlen(text));
        snprintf(text, sizeof text, "*2\r\n$3\r\nGET\r\n$%d\r\n%0*d\r\nPING\n",
                 size - 3, size - 3, 0);
        write_seed(seeds, (const uint8_t *)text, strlen(text));
    }
}

static void write_logs(struct seeds *seeds)
{
    /* Three records of one sector each: a put, a put with a delete, and a put
     * of an empty value. */
    static const char records[] = "\3"
                                  "\1\1k\2vv"
                                  "\2\1l\1w\1k\7ignored"
                                  "\1\1m\0";
    enum { SIZE = sizeof records - 1 };
    uint8_t input[SIZE + 4];

    memcpy(input, records, SIZE);
    write_seed(seeds, input, SIZE);
    for (int kind = 0; kind < DAMAGE_KINDS; kind++)
        for (size_t record = 0; record < 3; record++) {
            /* This is the offset of the record's first key. */
            const size_t at = record * WAL_ALIGNMENT + WAL_HEADER_SIZE +
                              WAL_WRITE_HEADER_SIZE;
            const uint8_t damage[] = {kind, at >> 8, at & 0xff, 2};

            memcpy(input + SIZE, damage, sizeof damage);
            write_seed(seeds, input, sizeof input);
        }
}

int main(int argc, char **argv)
{
    static const struct {
        const char *name;
        void (*write)(struct seeds *seeds);
    } targets[] = {{"message", write_messages},
                   {"effects", write_effects},
                   {"redis", write_commands},
                   {"wal", write_logs}};
    struct seeds seeds = {.folder = argc == 3 ? argv[2] : NULL};

    for (size_t i = 0; argc == 3 && i < sizeof targets / sizeof *targets; i++)
        if (strcmp(argv[1], targets[i].name) == 0)
            targets[i].write(&seeds);
    if (seeds.written == 0 && !seeds.failed) {
        fprintf(stderr, "usage: seeds message|effects|redis|wal FOLDER\n");
        return 2;
    }
    if (seeds.failed) {
        fprintf(stderr,
                "seeds: cannot write to %s; check that the folder exists\n",
                seeds.folder);
        return 1;
    }
    printf("%d seeds in %s\n", seeds.written, seeds.folder);
    return 0;
}
