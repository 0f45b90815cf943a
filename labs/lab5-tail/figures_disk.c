/* figures_disk.c: a disk that clients wait for: puts through your buffer.c, and repair
 * that your admission.c lets in. */
#include "dynamo/admission.h"
#include "dynamo/buffer.h"
#include "figures.h"

#include <string.h>

/* ---- Writing later ---- */

/* Three replicas have a disk each, which writes one object after the other, quickly but
 * for stalls. A put comes in each millisecond, and is answered when two replicas have
 * it. */
enum {
    WRITE_REPLICAS = 3,
    WRITE_QUORUM = 2,
    WRITES = 60000,
    WRITE_KEYS = 5000,
    OBJECTS = 1000,
    MEMORY_US = 10,
    RISK_EVERY = 100, /* puts */
};

struct writer {
    struct prng prng;
    uint64_t free_us;      /* the disk, where each put waits for it */
    struct buffer *buffer; /* and where it does not */
    bool writes;
    uint64_t ends_us; /* the write that is under way */
};

static uint64_t write_takes(struct prng *prng)
{
    const bool stalls = prng_below(prng, 2000) == 0;

    return whole_us(log_normal(prng, 0.3 * MS, 0.3) +
                    (stalls ? 60.0 * MS - 30.0 * MS * log(uniform(prng)) : 0));
}

static void begin_write(struct writer *writer, uint64_t now_us)
{
    struct slice key, value;
    const int rv = buffer_next(writer->buffer, &key, &value);

    writer->writes = rv == DYN_OK;
    if (rv != DYN_ENOENT)
        need(rv, "buffer_next");
    if (writer->writes)
        writer->ends_us = now_us + write_takes(&writer->prng);
}

/* The disk does what it can until now. took_us[i] becomes what a durable put i took. */
static void write_until(struct writer *writer, uint64_t now_us,
                        uint64_t *took_us)
{
    while (writer->writes && writer->ends_us <= now_us) {
        uint64_t put;

        need(buffer_written(writer->buffer), "buffer_written");
        while (buffer_answer(writer->buffer, &put) == DYN_OK) {
            if (put >= WRITES)
                unfinished("buffer_answer", "names a put that never was");
            took_us[put] = writer->ends_us - put * MS;
        }
        begin_write(writer, writer->ends_us);
    }
}

static void put_object(struct writer *writer, uint64_t i, uint64_t key,
                       bool durable)
{
    uint64_t put = 0;

    need(buffer_put(
             writer->buffer, (struct slice){(const uint8_t *)&key, sizeof key},
             (struct slice){(const uint8_t *)&i, sizeof i}, durable, &put),
         "buffer_put");
    if (put != i)
        unfinished("buffer_put", "does not number puts from 0");
    if (!writer->writes)
        begin_write(writer, i * MS);
}

/* What a put took whose replicas took so long each. */
static uint64_t second_of(const uint64_t *us)
{
    struct times times = {.count = WRITE_REPLICAS};
    uint64_t sorted[WRITE_REPLICAS];

    memcpy(sorted, us, sizeof sorted);
    times.us = sorted;
    sort(&times);
    return sorted[WRITE_QUORUM - 1];
}

void figures_writes(const struct options *options)
{
    struct writer writers[WRITE_REPLICAS];
    uint64_t *took_us[WRITE_REPLICAS], *network_us[WRITE_REPLICAS];
    struct times with = times_of(WRITES), without = times_of(WRITES);
    struct prng keys = prng_seeded(options->seed);

    for (uint64_t w = 0; w < WRITE_REPLICAS; w++) {
        writers[w] = (struct writer){.prng = prng_seeded(options->seed + w)};
        took_us[w] = room_for(WRITES, sizeof(uint64_t));
        network_us[w] = room_for(WRITES, sizeof(uint64_t));
        need(buffer_open(&writers[w].buffer, OBJECTS), "buffer_open");
    }
    printf("\"writes\":{\"puts\":%d,\"objects\":%d,\"every_us\":%d,"
           "\"at_risk\":[",
           WRITES, OBJECTS, RISK_EVERY * MS);
    for (uint64_t i = 0; i < WRITES; i++) {
        const uint64_t key = prng_below(&keys, WRITE_KEYS);
        uint64_t waited_us[WRITE_REPLICAS];

        for (uint64_t w = 0; w < WRITE_REPLICAS; w++) {
            struct writer *const writer = &writers[w];
            const bool durable = i % WRITE_REPLICAS == w;

            network_us[w][i] = whole_us(log_normal(&keys, 0.5 * MS, 0.4));
            if (writer->free_us < i * MS)
                writer->free_us = i * MS;
            writer->free_us += write_takes(&writer->prng);
            waited_us[w] = writer->free_us - i * MS + network_us[w][i];
            write_until(writer, i * MS, took_us[w]);
            if (!durable)
                took_us[w][i] = MEMORY_US;
            put_object(writer, i, key, durable);
        }
        without.us[without.count++] = second_of(waited_us);
        if (i % RISK_EVERY == 0)
            printf("%s%zu", i == 0 ? "" : ",",
                   buffer_at_risk(writers[0].buffer));
    }
    for (uint64_t w = 0; w < WRITE_REPLICAS; w++) {
        write_until(&writers[w], UINT64_MAX / 2, took_us[w]);
        buffer_close(writers[w].buffer);
    }
    for (uint64_t i = 0; i < WRITES; i++) {
        uint64_t us[WRITE_REPLICAS];

        for (uint64_t w = 0; w < WRITE_REPLICAS; w++) {
            if (took_us[w][i] == 0)
                unfinished("buffer_answer",
                           "does not name each durable put in the end");
            us[w] = took_us[w][i] + network_us[w][i];
        }
        with.us[with.count++] = second_of(us);
    }
    sort(&with);
    sort(&without);
    printf("],\n");
    print_percentiles((const struct times *const[]){&with, &without}, 2);
    printf("},\n");
    for (uint64_t w = 0; w < WRITE_REPLICAS; w++) {
        free(took_us[w]);
        free(network_us[w]);
    }
    free(with.us);
    free(without.us);
}

/* ---- Work in the background ---- */

/* A disk does one thing after the other: a request in each millisecond, and slices of
 * repair from when a node has come back, by so many tasks at a time. */
enum {
    DISK_SECONDS = 20,
    DISK_REQUESTS = DISK_SECONDS * 1000,
    DISK_REQUEST_US = MS / 2,
    REPAIR_FROM_US = 2 * MILLION,
    REPAIR_SLICES = 800,
    REPAIR_SLICE_US = 2 * MS,
    REPAIR_TASKS = 64,
    PERIOD_US = 100 * MS,
    PERIODS = DISK_SECONDS * MILLION / PERIOD_US,
    PROMISE_US = 20 * MS,
};

struct disk {
    struct admission *admission; /* NULL: whatever wants to begin does */
    uint64_t free_us;            /* when all that it got is done */
    uint64_t busy_us[REPAIR_TASKS];
    uint64_t begun, done_us;     /* slices; when the last of them is done */
    uint64_t *took_us, *ends_us; /* by request */
    uint64_t told;               /* requests that the admission knows of */
};

static void tell_ended(struct disk *disk, uint64_t now_us, uint64_t begun)
{
    while (disk->told < begun && disk->ends_us[disk->told] <= now_us) {
        if (disk->admission != NULL)
            need(admission_note(disk->admission, now_us,
                                disk->took_us[disk->told]),
                 "admission_note");
        disk->told++;
    }
}

static void begin_slices(struct disk *disk, uint64_t now_us)
{
    for (size_t i = 0; i < REPAIR_TASKS; i++) {
        int rv = DYN_OK;

        if (now_us < REPAIR_FROM_US || disk->begun == REPAIR_SLICES ||
            disk->busy_us[i] > now_us)
            continue;
        if (disk->admission != NULL)
            rv = admission_take(disk->admission, now_us);
        if (rv == DYN_ENOENT)
            break;
        need(rv, "admission_take");
        disk->free_us =
            (disk->free_us > now_us ? disk->free_us : now_us) + REPAIR_SLICE_US;
        disk->busy_us[i] = disk->free_us;
        if (++disk->begun == REPAIR_SLICES)
            disk->done_us = disk->free_us;
    }
}

/* What each period's requests took, at most 99 % of them, and how far repair is. */
static void run_disk(struct disk *disk)
{
    const uint64_t each = DISK_REQUESTS / PERIODS;

    disk->took_us = room_for(DISK_REQUESTS, sizeof(uint64_t));
    disk->ends_us = room_for(DISK_REQUESTS, sizeof(uint64_t));
    printf("\"begun\":[");
    for (uint64_t i = 0; i < DISK_REQUESTS; i++) {
        const uint64_t now_us = i * MS;

        tell_ended(disk, now_us, i);
        begin_slices(disk, now_us);
        if (disk->free_us < now_us)
            disk->free_us = now_us;
        disk->free_us += DISK_REQUEST_US;
        disk->ends_us[i] = disk->free_us;
        disk->took_us[i] = disk->free_us - now_us;
        if ((i + 1) % each == 0)
            printf("%s%" PRIu64, i + 1 == each ? "" : ",", disk->begun);
    }
    printf("],\"us\":[");
    for (size_t i = 0; i < PERIODS; i++) {
        struct times times = {disk->took_us + i * each, each};

        sort(&times);
        printf("%s%" PRIu64, i == 0 ? "" : ",", exact(&times, 990000));
    }
    printf("],\"done_us\":%" PRIu64 "}", disk->done_us);
    free(disk->took_us);
    free(disk->ends_us);
}

void figures_repair(const struct options *options)
{
    const struct admission_config config = {.period_us = PERIOD_US,
                                            .window = 1,
                                            .per_million = 990000,
                                            .threshold_us = PROMISE_US,
                                            .most = 20,
                                            .patience = 3};
    struct disk all = {0}, admitted = {0};

    (void)options;
    need(admission_open(&admitted.admission, &config), "admission_open");
    if (admitted.admission == NULL)
        unfinished("admission_open", "returned DYN_OK without an admission");
    printf("\"repair\":{\"slices\":%d,\"period_us\":%d,\"promise_us\":%d,"
           "\"from_us\":%d,\n\"all\":{",
           REPAIR_SLICES, PERIOD_US, PROMISE_US, REPAIR_FROM_US);
    run_disk(&all);
    printf(",\n\"admitted\":{");
    run_disk(&admitted);
    printf("},\n");
    admission_close(admitted.admission);
}
