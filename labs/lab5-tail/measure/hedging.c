/* hedging.c: measures the latency, load and staleness of hedged reads.
 *
 * Puts and three kinds of reads are interleaved randomly, so that node pauses
 * affect all of them equally. Every read requests the key of the most recently
 * acknowledged put. A read is stale if it returns an older value than that put
 * wrote. */
#include "network.h"

#include "dynamo/hedge.h"
#include "dynamo/prng.h"

#include <stdlib.h>

enum kind {
    SINGLE, /* a read from one replica */
    HEDGED, /* like SINGLE, but hedge.c may send a second request */
    QUORUM, /* an ordinary get, coordinated by a node */
    PUT,
    KINDS
};

/* Hedge at the 95th percentile, with at most 10% extra requests. */
static const struct hedge_config config = {
    .per_million = 950000, .first_us = 20000, .budget = 100};

struct operation {
    enum kind kind;
    uint32_t key;
    /* For a put, the sequence number that it writes. For a read, the lowest
     * sequence number that is not stale. */
    uint64_t sequence;
    uint64_t read; /* the read ID assigned by hedge.c */
    bool done;
};

struct run {
    const struct measure_options *options;
    struct measure_network *network;
    struct hedge *hedge;
    struct prng prng;
    uint64_t begin_us;
    struct operation *operations;
    uint64_t *id_of_read, hedged_reads, second_requests;
    /* Indexed by key. Allowing only one put per key at a time keeps each key's
     * values ordered. */
    bool *is_being_written;
    struct operation last_put;
    struct histogram *latency[KINDS];
    uint64_t stale[KINDS];
};

void measure_check_hedge(void)
{
    const uint32_t replicas[] = {0, 1};
    struct hedge *hedge = NULL;
    uint64_t read = 0, number;
    uint32_t replica;

    measure_need(hedge_open(&hedge, &config), "hedge_open");
    measure_need(hedge_begin(hedge, 0, replicas, 2, &read), "hedge_begin");
    measure_found(hedge_due(hedge, 0, &number, &replica), "hedge_due");
    measure_found(hedge_next(hedge, &number), "hedge_next");
    measure_need(hedge_answered(hedge, read, 0, 1), "hedge_answered");
    hedge_close(hedge);
}

static void send_to(struct run *run, size_t node, uint64_t id)
{
    static const enum measure_command commands[KINDS] = {
        COMMAND_HELD, COMMAND_HELD, COMMAND_GET, COMMAND_SET};
    const struct operation *operation = &run->operations[id];

    measure_send(run->network, node, id,
                 (struct measure_request){id, commands[operation->kind],
                                          operation->key, operation->sequence});
}

static void start(struct run *run, uint64_t id)
{
    const size_t nodes = run->options->nodes;
    const uint32_t node = (uint32_t)prng_below(&run->prng, nodes);
    const uint32_t replicas[] = {node, (uint32_t)((node + 1) % nodes)};
    struct operation *operation = &run->operations[id];

    *operation = (struct operation){.kind = prng_below(&run->prng, KINDS),
                                    .key = run->last_put.key,
                                    .sequence = run->last_put.sequence};
    if (operation->kind == PUT) {
        operation->key = (uint32_t)prng_below(&run->prng, run->options->keys);
        if (run->is_being_written[operation->key])
            return;
        run->is_being_written[operation->key] = true;
        /* Use the current time as the sequence number, so that it exceeds any
         * number written by earlier experiments. */
        operation->sequence = measure_now_us();
    } else if (operation->kind == HEDGED) {
        measure_need(hedge_begin(run->hedge, measure_now_us(), replicas, 2,
                                 &operation->read),
                     "hedge_begin");
        measure_expect(operation->read == run->hedged_reads, "hedge_begin",
                       "did not number the reads consecutively from 0");
        run->id_of_read[run->hedged_reads++] = id;
    }
    send_to(run, node, id);
}

/* Sends the hedged requests that are due. Returns the time at which the next
 * one is due, or UINT64_MAX. */
static uint64_t send_second_requests(struct run *run)
{
    uint64_t read, next_us;
    uint32_t replica;

    while (
        measure_found(hedge_due(run->hedge, measure_now_us(), &read, &replica),
                      "hedge_due")) {
        measure_expect(read < run->hedged_reads &&
                           replica < run->options->nodes &&
                           run->second_requests++ < run->hedged_reads,
                       "hedge_due", "returned an invalid read or replica");
        send_to(run, replica, run->id_of_read[read]);
    }
    return measure_found(hedge_next(run->hedge, &next_us), "hedge_next")
               ? next_us
               : UINT64_MAX;
}

static void on_reply(struct run *run, const struct measure_reply *reply)
{
    struct operation *operation = &run->operations[reply->id];
    const uint64_t due_us =
        run->begin_us + reply->id * run->options->interval_us;

    if (operation->kind == HEDGED)
        measure_need(hedge_answered(run->hedge, operation->read,
                                    (uint32_t)reply->target, reply->at_us),
                     "hedge_answered");
    if (operation->done)
        return;
    operation->done = true;
    measure_need(histogram_record(run->latency[operation->kind],
                                  reply->at_us - due_us, 1),
                 "histogram_record");
    if (operation->kind == PUT) {
        run->is_being_written[operation->key] = false;
        run->last_put = *operation;
    } else if (reply->sequence < operation->sequence) {
        run->stale[operation->kind]++;
    }
}

/* Handles replies and hedged requests until `due_us`. If `due_us` is
 * UINT64_MAX, continues until no request is in flight. */
static void run_until(struct run *run, uint64_t due_us)
{
    do {
        const uint64_t next_us = send_second_requests(run);
        struct measure_reply reply;

        if (due_us == UINT64_MAX && measure_in_flight(run->network) == 0)
            break;
        if (measure_receive(run->network, next_us < due_us ? next_us : due_us,
                            &reply))
            on_reply(run, &reply);
    } while (measure_now_us() < due_us);
}

static void print_results(const struct run *run)
{
    static const char *const names[PUT][2] = {{"single", "single_stale"},
                                              {"hedged", "hedged_stale"},
                                              {"quorum", "quorum_stale"}};
    FILE *out = run->options->out;

    for (enum kind kind = SINGLE; kind < PUT; kind++) {
        measure_print_histogram(out, names[kind][0], run->latency[kind]);
        measure_print_number(out, names[kind][1], run->stale[kind]);
    }
    measure_print_number(out, "second_requests", run->second_requests);
    measure_print_number(out, "budget", config.budget);
    measure_print_number(out, "per_million", config.per_million);
}

void measure_hedging(const struct measure_options *options)
{
    struct run run = {
        .options = options,
        .network = measure_connect(options),
        .prng = prng_seeded(2),
        .operations =
            measure_allocate(options->requests, sizeof *run.operations),
        .id_of_read = measure_allocate(options->requests, sizeof(uint64_t)),
        .is_being_written = measure_allocate(options->keys, sizeof(bool))};

    measure_need(hedge_open(&run.hedge, &config), "hedge_open");
    for (enum kind kind = SINGLE; kind < KINDS; kind++)
        run.latency[kind] = measure_histogram();
    run.begin_us = measure_now_us();
    for (uint64_t id = 0; id < options->requests; id++) {
        run_until(&run, run.begin_us + id * options->interval_us);
        start(&run, id);
    }
    run_until(&run, UINT64_MAX);
    print_results(&run);
    for (enum kind kind = SINGLE; kind < KINDS; kind++)
        histogram_close(run.latency[kind]);
    hedge_close(run.hedge);
    free(run.is_being_written);
    free(run.id_of_read);
    free(run.operations);
    measure_disconnect(run.network);
}
