/* figures_disk.c: experiments in which clients wait for a disk. They cover
 * write buffering (buffer.c) and admission control for background repair
 * (admission.c). */
#include "dynamo/admission.h"
#include "dynamo/buffer.h"
#include "figures.h"

#include <string.h>

/* ---- Write buffering ---- */

/* Each of three replicas has a disk that writes one object at a time. Writes
 * are fast, apart from occasional stalls. One put arrives every millisecond,
 * and completes when two replicas have acknowledged it. */
enum {
    WRITE_REPLICAS = 3,
    WRITE_QUORUM = 2,
    WRITES = 60000,
    WRITE_KEYS = 5000,
    OBJECTS = 1000,
    MEMORY_US = 10,
    RISK_EVERY = 100, /* sample buffer_at_risk once per this many puts */
};

struct writer {
    struct prng prng;
    uint64_t free_us;      /* unbuffered run: when the disk becomes idle */
    struct buffer *buffer; /* for the buffered run */
    bool is_writing;
    uint64_t ends_us; /* when the write in progress completes */
};

static uint64_t sample_write_us(struct prng *prng)
{
    const bool stalls = prng_below(prng, 2000) == 0;
    const double write_us = log_normal(prng, 0.3 * MS, 0.3);

    return whole_us(write_us +
                    (stalls ? 60.0 * MS - 30.0 * MS * log(uniform(prng)) : 0));
}

static void begin_write(struct writer *writer, uint64_t now_us)
{
    struct slice key, value;
    const int rv = buffer_next(writer->buffer, &key, &value);

    writer->is_writing = rv == DYN_OK;
    if (rv != DYN_ENOENT)
        check(rv, "buffer_next");
    if (writer->is_writing)
        writer->ends_us = now_us + sample_write_us(&writer->prng);
}

/* Completes all disk writes that end by now_us. Stores the latency of each
 * completed durable put i in latency_us[i]. */
static void write_until(struct writer *writer, uint64_t now_us,
                        uint64_t *latency_us)
{
    while (writer->is_writing && writer->ends_us <= now_us) {
        uint64_t put;

        check(buffer_written(writer->buffer), "buffer_written");
        while (buffer_answer(writer->buffer, &put) == DYN_OK) {
            if (put >= WRITES)
                fail("buffer_answer", "returned an unknown put");
            latency_us[put] = writer->ends_us - put * MS;
        }
        begin_write(writer, writer->ends_us);
    }
}

static void put_object(struct writer *writer, uint64_t i, uint64_t key,
                       bool durable)
{
    uint64_t put = 0;

    check(buffer_put(
              writer->buffer, (struct slice){(const uint8_t *)&key, sizeof key},
              (struct slice){(const uint8_t *)&i, sizeof i}, durable, &put),
          "buffer_put");
    if (put != i)
        fail("buffer_put", "did not number the puts consecutively from 0");
    if (!writer->is_writing)
        begin_write(writer, i * MS);
}

/* Returns the latency of a put, given the latency of each replica. */
static uint64_t quorum_us(const uint64_t *us)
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
    uint64_t *latency_us[WRITE_REPLICAS], *network_us[WRITE_REPLICAS];
    struct times buffered = allocate_times(WRITES),
                 unbuffered = allocate_times(WRITES);
    struct prng keys = prng_seeded(options->seed);

    for (uint64_t w = 0; w < WRITE_REPLICAS; w++) {
        writers[w] = (struct writer){.prng = prng_seeded(options->seed + w)};
        latency_us[w] = allocate(WRITES, sizeof(uint64_t));
        network_us[w] = allocate(WRITES, sizeof(uint64_t));
        check(buffer_open(&writers[w].buffer, OBJECTS), "buffer_open");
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
            writer->free_us += sample_write_us(&writer->prng);
            waited_us[w] = writer->free_us - i * MS + network_us[w][i];
            write_until(writer, i * MS, latency_us[w]);
            if (!durable)
                latency_us[w][i] = MEMORY_US;
            put_object(writer, i, key, durable);
        }
        unbuffered.us[unbuffered.count++] = quorum_us(waited_us);
        if (i % RISK_EVERY == 0)
            printf("%s%zu", i == 0 ? "" : ",",
                   buffer_at_risk(writers[0].buffer));
    }
    for (uint64_t w = 0; w < WRITE_REPLICAS; w++) {
        write_until(&writers[w], UINT64_MAX / 2, latency_us[w]);
        buffer_close(writers[w].buffer);
    }
    for (uint64_t i = 0; i < WRITES; i++) {
        uint64_t us[WRITE_REPLICAS];

        for (uint64_t w = 0; w < WRITE_REPLICAS; w++) {
            if (latency_us[w][i] == 0)
                fail("buffer_answer", "never returned one of the durable puts");
            us[w] = latency_us[w][i] + network_us[w][i];
        }
        buffered.us[buffered.count++] = quorum_us(us);
    }
    sort(&buffered);
    sort(&unbuffered);
    printf("],\n");
    print_percentiles((const struct times *const[]){&buffered, &unbuffered}, 2);
    printf("},\n");
    for (uint64_t w = 0; w < WRITE_REPLICAS; w++) {
        free(latency_us[w]);
        free(network_us[w]);
    }
    free(buffered.us);
    free(unbuffered.us);
}

/* ---- Admission control ---- */

/* A disk serves one operation at a time. A client request arrives every
 * millisecond. From REPAIR_FROM_US on, up to REPAIR_TASKS concurrent tasks also
 * submit slices of repair work. */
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
    SLA_US = 20 * MS,
};

struct disk {
    struct admission *admission; /* NULL admits every slice */
    uint64_t free_us;            /* when the disk's queue becomes empty */
    uint64_t busy_us[REPAIR_TASKS];
    /* The number of repair slices started, and the time at which the last slice
     * completes. */
    uint64_t begun, done_us;
    uint64_t *latency_us, *ends_us; /* indexed by request */
    uint64_t reported; /* requests reported to admission control so far */
};

static void report_completed(struct disk *disk, uint64_t now_us, uint64_t begun)
{
    while (disk->reported < begun && disk->ends_us[disk->reported] <= now_us) {
        if (disk->admission != NULL)
            check(admission_note(disk->admission, now_us,
                                 disk->latency_us[disk->reported]),
                  "admission_note");
        disk->reported++;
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
        check(rv, "admission_take");
        disk->free_us =
            (disk->free_us > now_us ? disk->free_us : now_us) + REPAIR_SLICE_US;
        disk->busy_us[i] = disk->free_us;
        if (++disk->begun == REPAIR_SLICES)
            disk->done_us = disk->free_us;
    }
}

/* Runs the simulation, and prints the repair progress and the 99th percentile
 * of request latency for each period. */
static void run_disk(struct disk *disk)
{
    const uint64_t per_period = DISK_REQUESTS / PERIODS;

    disk->latency_us = allocate(DISK_REQUESTS, sizeof(uint64_t));
    disk->ends_us = allocate(DISK_REQUESTS, sizeof(uint64_t));
    printf("\"begun\":[");
    for (uint64_t i = 0; i < DISK_REQUESTS; i++) {
        const uint64_t now_us = i * MS;

        report_completed(disk, now_us, i);
        begin_slices(disk, now_us);
        if (disk->free_us < now_us)
            disk->free_us = now_us;
        disk->free_us += DISK_REQUEST_US;
        disk->ends_us[i] = disk->free_us;
        disk->latency_us[i] = disk->free_us - now_us;
        if ((i + 1) % per_period == 0)
            printf("%s%" PRIu64, i + 1 == per_period ? "" : ",", disk->begun);
    }
    printf("],\"us\":[");
    for (size_t i = 0; i < PERIODS; i++) {
        struct times times = {disk->latency_us + i * per_period, per_period};

        sort(&times);
        printf("%s%" PRIu64, i == 0 ? "" : ",",
               exact_percentile(&times, 990000));
    }
    printf("],\"done_us\":%" PRIu64 "}", disk->done_us);
    free(disk->latency_us);
    free(disk->ends_us);
}

void figures_repair(const struct options *)
{
    const struct admission_config config = {.period_us = PERIOD_US,
                                            .window = 1,
                                            .per_million = 990000,
                                            .threshold_us = SLA_US,
                                            .most = 20,
                                            .patience = 3};
    struct disk all = {0}, admitted = {0};

    check(admission_open(&admitted.admission, &config), "admission_open");
    if (admitted.admission == NULL)
        fail("admission_open", "returned DYN_OK but no admission controller");
    printf("\"repair\":{\"slices\":%d,\"period_us\":%d,\"promise_us\":%d,"
           "\"from_us\":%d,\n\"all\":{",
           REPAIR_SLICES, PERIOD_US, SLA_US, REPAIR_FROM_US);
    run_disk(&all);
    printf(",\n\"admitted\":{");
    run_disk(&admitted);
    printf("},\n");
    admission_close(admitted.admission);
}
