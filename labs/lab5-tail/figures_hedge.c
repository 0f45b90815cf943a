/* figures_hedge.c: runs your hedge.c against replicas that are occasionally
 * slow, and against replicas that are all overloaded at once. */
#include "dynamo/hedge.h"
#include "figures.h"

/* Each read is first sent to one of three replicas, chosen round-robin. */
enum {
    REPLICAS = 3,
    READ_EVERY_US = 1 * MS,
    HEDGED_READS = 100000,
    /* In the overload experiment (the "storm"), requests arrive faster than the
     * replicas can serve them for a few seconds. */
    STORM_SECONDS = 45,
    STORM_READS = STORM_SECONDS * 1000 * MS / READ_EVERY_US,
    STORM_FROM = 10,
    STORM_TO = 14,
};

/* Hedging budgets, in extra requests per thousand reads. */
static const uint32_t tail_budgets[] = {0, 10, 50};
static const uint32_t storm_budgets[] = {0, 50, 1000};

enum { BUDGETS = 3 };

struct replicas {
    struct prng prng;
    bool storm;
    /* The time at which each replica's queue becomes empty. Used only in the
     * overload experiment. */
    uint64_t free_us[REPLICAS];
};

/* Returns the time at which a replica replies to a request that arrives now. */
static uint64_t reply_time_us(struct replicas *replicas, uint32_t replica,
                              uint64_t now_us)
{
    uint64_t *free_us = &replicas->free_us[replica];
    double mean = 1.5 * MS;

    if (!replicas->storm) {
        const uint64_t service_us =
            whole_us(log_normal(&replicas->prng, 2.0 * MS, 0.3));
        const bool stalls = prng_below(&replicas->prng, 100) == 0;

        return now_us + service_us + (stalls ? 100 * MS : 0);
    }
    if (now_us >= (uint64_t)STORM_FROM * MILLION &&
        now_us < (uint64_t)STORM_TO * MILLION)
        mean *= 2.4;
    if (*free_us < now_us)
        *free_us = now_us;
    *free_us += whole_us(-mean * log(uniform(&replicas->prng)));
    return *free_us;
}

/* A reply in flight. */
struct in_flight {
    uint64_t at_us, read;
    uint32_t replica;
};

/* One run of your hedge.c. The replies in flight form a min-heap, ordered by
 * arrival time. */
struct hedged {
    struct hedge *hedge;
    struct replicas replicas;
    struct in_flight *heap;
    size_t in_flight;
    uint64_t reads, begun, hedges;
    uint64_t *latency_us; /* indexed by read; 0 until the first reply */
    uint64_t now_us;
};

static bool before(const struct in_flight *one, const struct in_flight *other)
{
    return one->at_us < other->at_us;
}

static void swap(struct in_flight *one, struct in_flight *other)
{
    struct in_flight saved = *one;

    *one = *other;
    *other = saved;
}

static void send_request(struct hedged *run, uint64_t read, uint32_t replica)
{
    struct in_flight *heap = run->heap;
    size_t at = run->in_flight++;

    heap[at] = (struct in_flight){
        reply_time_us(&run->replicas, replica, run->now_us), read, replica};
    for (; at > 0 && before(&heap[at], &heap[(at - 1) / 2]); at = (at - 1) / 2)
        swap(&heap[at], &heap[(at - 1) / 2]);
}

static struct in_flight pop_reply(struct hedged *run)
{
    struct in_flight *heap = run->heap, top = heap[0];
    size_t at = 0, first = 0;

    heap[0] = heap[--run->in_flight];
    do {
        at = first;
        for (size_t child = 2 * at + 1;
             child <= 2 * at + 2 && child < run->in_flight; child++)
            if (before(&heap[child], &heap[first]))
                first = child;
        swap(&heap[at], &heap[first]);
    } while (first != at);
    return top;
}

static void begin_read(struct hedged *run)
{
    const uint32_t first = run->begun % REPLICAS;
    const uint32_t list[REPLICAS] = {first, (first + 1) % REPLICAS,
                                     (first + 2) % REPLICAS};
    uint64_t read = UINT64_MAX;

    check(hedge_begin(run->hedge, run->now_us, list, REPLICAS, &read),
          "hedge_begin");
    if (read != run->begun)
        fail("hedge_begin", "did not number the reads consecutively from 0");
    send_request(run, run->begun++, first);
}

static void deliver_reply(struct hedged *run)
{
    const struct in_flight reply = pop_reply(run);

    check(hedge_answered(run->hedge, reply.read, reply.replica, run->now_us),
          "hedge_answered");
    if (run->latency_us[reply.read] == 0)
        run->latency_us[reply.read] = run->now_us - reply.read * READ_EVERY_US;
}

/* Sends the hedged requests that are due, and returns their number. */
static size_t send_hedges(struct hedged *run)
{
    uint64_t read = 0;
    uint32_t replica = 0;
    size_t sent = 0;
    int rv;

    while ((rv = hedge_due(run->hedge, run->now_us, &read, &replica)) ==
           DYN_OK) {
        if (read >= run->begun || replica >= REPLICAS ||
            run->latency_us[read] != 0 || run->hedges == run->reads)
            fail("hedge_due",
                 "returned an invalid, completed or already hedged "
                 "read, or an invalid replica");
        send_request(run, read, replica);
        run->hedges++;
        sent++;
    }
    if (rv != DYN_ENOENT)
        check(rv, "hedge_due");
    return sent;
}

/* Processes the next event. Returns false if there are no more events. */
static bool hedged_step(struct hedged *run)
{
    const uint64_t next_read_us =
        run->begun < run->reads ? run->begun * READ_EVERY_US : UINT64_MAX;
    const uint64_t next_reply_us =
        run->in_flight > 0 ? run->heap[0].at_us : UINT64_MAX;
    const uint64_t next =
        next_read_us < next_reply_us ? next_read_us : next_reply_us;
    uint64_t next_hedge_us = UINT64_MAX;
    const int rv = hedge_next(run->hedge, &next_hedge_us);

    if (next == UINT64_MAX)
        return false;
    if (rv != DYN_OK && rv != DYN_ENOENT)
        check(rv, "hedge_next");
    if (rv == DYN_OK && next_hedge_us < next) {
        if (next_hedge_us > run->now_us)
            run->now_us = next_hedge_us;
        if (send_hedges(run) == 0)
            fail("hedge_due", "returned no request at the time that hedge_next "
                              "reported");
        return true;
    }
    run->now_us = next;
    if (next_reply_us == next)
        deliver_reply(run);
    else
        begin_read(run);
    (void)send_hedges(run);
    return true;
}

static struct hedged run_hedge(const struct options *options, bool storm,
                               uint64_t reads, uint32_t budget)
{
    const struct hedge_config config = {
        .per_million = 950000, .first_us = 10 * MS, .budget = budget};
    struct hedged run = {
        .replicas = {.prng = prng_seeded(options->seed), .storm = storm},
        .heap = allocate(2 * reads, sizeof(struct in_flight)),
        .reads = reads,
        .latency_us = allocate(reads, sizeof(uint64_t))};

    check(hedge_open(&run.hedge, &config), "hedge_open");
    if (run.hedge == NULL)
        fail("hedge_open", "returned DYN_OK but no hedge");
    while (hedged_step(&run))
        continue;
    printf("{\"budget\":%" PRIu32 ",\"seconds\":%" PRIu64 ",", budget,
           run.hedges);
    return run;
}

static void free_run(struct hedged *run)
{
    hedge_close(run->hedge);
    free(run->heap);
    free(run->latency_us);
}

/* Runs the experiment with occasionally slow replicas, and prints the
 * percentiles of read latency. */
static void tail(const struct options *options, uint32_t budget)
{
    struct hedged run = run_hedge(options, false, HEDGED_READS, budget);
    struct times times = {run.latency_us, run.reads};

    sort(&times);
    print_percentiles((const struct times *const[]){&times}, 1);
    printf("}");
    free_run(&run);
}

/* Runs the overload experiment, and prints the median latency of the reads that
 * started in each second. */
static void storm(const struct options *options, uint32_t budget)
{
    struct hedged run = run_hedge(options, true, STORM_READS, budget);
    const size_t per_second = STORM_READS / STORM_SECONDS;

    printf("\"medians\":[");
    for (size_t i = 0; i < STORM_SECONDS; i++) {
        struct times times = {run.latency_us + i * per_second, per_second};

        sort(&times);
        printf("%s%" PRIu64, i == 0 ? "" : ",",
               exact_percentile(&times, MILLION / 2));
    }
    printf("]}");
    free_run(&run);
}

void figures_hedges(const struct options *options)
{
    printf("\"hedges\":{\"reads\":%d,\"tails\":[", HEDGED_READS);
    for (size_t i = 0; i < BUDGETS; i++) {
        printf("%s\n", i == 0 ? "" : ",");
        tail(options, tail_budgets[i]);
    }
    printf("],\n\"storm_reads\":%d,\"from_s\":%d,\"to_s\":%d,\"storms\":[",
           STORM_READS, STORM_FROM, STORM_TO);
    for (size_t i = 0; i < BUDGETS; i++) {
        printf("%s\n", i == 0 ? "" : ",");
        storm(options, storm_budgets[i]);
    }
    printf("]},\n");
}
