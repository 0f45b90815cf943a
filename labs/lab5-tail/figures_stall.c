/* figures_stall.c: demonstrates coordinated omission by running your load.c
 * against a store that stalls periodically. */
#include "dynamo/load.h"
#include "figures_histogram.h"

/* The simulated store serves any number of requests concurrently, each in about
 * half a millisecond. It stalls for STALL_US once in every STALL_EVERY_US. */
enum {
    SECONDS = 60,
    INTERVAL_US = 1 * MS, /* time between requests */
    REQUESTS = SECONDS * 1000 * MS / INTERVAL_US,
    CONNECTIONS = 10,
    STALL_US = 200 * MS,
    STALL_EVERY_US = 4000 * MS,
    STALLS = SECONDS * 1000 * MS / STALL_EVERY_US,
    /* The plotted time window, relative to the start of the first stall. */
    BEFORE_US = 40 * MS,
    AFTER_US = 280 * MS,
};

struct store {
    uint64_t stalls[STALLS]; /* start time of each stall */
    /* service time of each request, excluding stalls */
    uint64_t work[REQUESTS];
};

static void store_init(struct store *store, uint64_t seed)
{
    struct prng prng = prng_seeded(seed);

    for (uint64_t i = 0; i < STALLS; i++)
        store->stalls[i] =
            i * STALL_EVERY_US + STALL_EVERY_US / 4 +
            prng_below(&prng, STALL_EVERY_US / 4 * 3 - 2 * STALL_US);
    for (size_t i = 0; i < REQUESTS; i++)
        store->work[i] = whole_us(log_normal(&prng, 0.4 * MS, 0.6));
}

/* Returns the time at which the store replies to a request that arrives at
 * at_us. */
static uint64_t answer_us(const struct store *store, uint64_t at_us,
                          uint64_t request)
{
    uint64_t done_us = at_us + store->work[request];

    for (size_t i = 0; i < STALLS; i++) {
        const uint64_t begin_us = store->stalls[i];

        if (at_us >= begin_us && at_us < begin_us + STALL_US)
            done_us += begin_us + STALL_US - at_us;
        else if (at_us < begin_us && done_us > begin_us)
            done_us += STALL_US;
    }
    return done_us;
}

/* Returns true if the time falls in the plotted window around the first
 * stall. */
static bool is_plotted(const struct store *store, uint64_t at_us)
{
    return at_us + BEFORE_US >= store->stalls[0] &&
           at_us <= store->stalls[0] + AFTER_US;
}

struct dots {
    bool any;
};

static void dots_begin(const char *name)
{
    printf("\"%s\":[", name);
}

static void dot(struct dots *dots, const struct store *store, uint64_t at_us,
                uint64_t latency_us)
{
    if (!is_plotted(store, at_us))
        return;
    printf("%s[%.3f,%.3f]", dots->any ? "," : "",
           ((double)at_us - (double)store->stalls[0]) / MS,
           (double)latency_us / MS);
    dots->any = true;
}

static void dots_end(void)
{
    printf("],\n");
}

/* Computes the latencies that real clients would experience. New clients arrive
 * at fixed intervals, regardless of how long earlier clients have been
 * waiting. */
static struct times client_latencies(const struct store *store)
{
    struct times experienced = allocate_times(REQUESTS);
    /* when each connection becomes idle */
    uint64_t free_us[CONNECTIONS] = {0};
    struct dots dots = {false};

    dots_begin("met_dots");
    for (uint64_t i = 0; i < REQUESTS; i++) {
        const uint64_t arrival_us = i * INTERVAL_US;
        size_t first = 0;

        for (size_t j = 1; j < CONNECTIONS; j++)
            if (free_us[j] < free_us[first])
                first = j;
        free_us[first] = answer_us(
            store, arrival_us > free_us[first] ? arrival_us : free_us[first],
            i);
        experienced.us[experienced.count++] = free_us[first] - arrival_us;
        dot(&dots, store, arrival_us, free_us[first] - arrival_us);
    }
    dots_end();
    sort(&experienced);
    return experienced;
}

/* Computes the latencies that a closed-loop client measures. It sends its next
 * request only after the previous reply has arrived and the interval has
 * passed. */
static struct times closed_loop(const struct store *store)
{
    struct times measured = allocate_times(REQUESTS);
    uint64_t now_us = 0;
    struct dots dots = {false};

    dots_begin("closed_dots");
    while (measured.count < REQUESTS &&
           now_us < (uint64_t)REQUESTS * INTERVAL_US) {
        const uint64_t latency_us =
            answer_us(store, now_us, measured.count) - now_us;

        measured.us[measured.count++] = latency_us;
        dot(&dots, store, now_us, latency_us);
        now_us += latency_us > INTERVAL_US ? latency_us : INTERVAL_US;
    }
    dots_end();
    sort(&measured);
    return measured;
}

/* One run of your load.c, with the request in flight on each connection. */
struct run {
    struct load *load;
    const struct store *store;
    uint64_t sent; /* requests sent so far */
    bool busy[CONNECTIONS];
    uint64_t answer_us[CONNECTIONS];
    struct dots dots;
};

/* Returns the connection whose reply arrives first, or CONNECTIONS if no
 * request is in flight. */
static uint32_t next_reply(const struct run *run)
{
    uint32_t first = CONNECTIONS;

    for (uint32_t i = 0; i < CONNECTIONS; i++)
        if (run->busy[i] &&
            (first == CONNECTIONS || run->answer_us[i] < run->answer_us[first]))
            first = i;
    return first;
}

static void deliver_replies(struct run *run, uint64_t now_us)
{
    uint32_t i;

    while ((i = next_reply(run)) < CONNECTIONS && run->answer_us[i] <= now_us) {
        check(load_answered(run->load, i, run->answer_us[i]), "load_answered");
        run->busy[i] = false;
    }
}

static void send_due(struct run *run, uint64_t now_us)
{
    uint64_t request = 0;
    uint32_t i = 0;
    int rv;

    while ((rv = load_due(run->load, now_us, &request, &i)) == DYN_OK) {
        if (request >= REQUESTS || i >= CONNECTIONS || run->busy[i])
            fail("load_due",
                 "returned an invalid request, or a connection that is "
                 "invalid or busy");
        run->busy[i] = true;
        run->answer_us[i] = answer_us(run->store, now_us, request);
        run->sent++;
        dot(&run->dots, run->store, now_us, run->answer_us[i] - now_us);
    }
    if (rv != DYN_ENOENT)
        check(rv, "load_due");
}

/* Stores the time of the next reply or request in *at_us. Returns false if
 * there are no more events. */
static bool next_us(const struct run *run, uint64_t now_us, uint64_t *at_us)
{
    const uint32_t i = next_reply(run);
    uint64_t due_us = 0;
    const int rv = load_next(run->load, &due_us);

    if (rv != DYN_OK && rv != DYN_ENOENT)
        check(rv, "load_next");
    if (rv == DYN_OK && due_us > now_us &&
        (i == CONNECTIONS || due_us < run->answer_us[i]))
        *at_us = due_us;
    else if (i < CONNECTIONS)
        *at_us = run->answer_us[i];
    else if (rv == DYN_OK)
        fail("load_due",
             "returned no request at the time that load_next reported");
    else
        return false;
    return true;
}

static struct run run_load(const struct store *store)
{
    const struct load_config config = {
        .interval_us = INTERVAL_US,
        .requests = REQUESTS,
        .connections = CONNECTIONS,
    };
    struct run run = {.store = store};
    uint64_t now_us = 0;

    check(load_open(&run.load, &config), "load_open");
    if (run.load == NULL)
        fail("load_open", "returned DYN_OK but no load generator");
    dots_begin("service_dots");
    do {
        deliver_replies(&run, now_us);
        send_due(&run, now_us);
        if (now_us > (uint64_t)3 * REQUESTS * INTERVAL_US)
            fail("load_next",
                 "kept scheduling requests long after the last request "
                 "was due");
    } while (next_us(&run, now_us, &now_us));
    dots_end();
    if (load_latency(run.load) == NULL || load_service(run.load) == NULL)
        fail("load_latency or load_service", "returned NULL");
    if (histogram_count(load_latency(run.load)) != run.sent ||
        histogram_count(load_service(run.load)) != run.sent)
        fail("load_answered",
             "did not record each completed request exactly once");
    return run;
}

void figures_stall(const struct options *options, struct error *error)
{
    struct store *store = allocate(1, sizeof *store);
    struct times experienced, closed;
    struct histogram *histogram;
    struct run run;

    store_init(store, options->seed);
    printf("\"stall\":{\n");
    experienced = client_latencies(store);
    closed = closed_loop(store);
    histogram = histogram_of(&experienced);
    compare(error, histogram, &experienced);
    histogram_close(histogram);
    run = run_load(store);
    printf("\"stall_ms\":%d,\"seconds\":%d,\"requests\":%d,\"connections\":%d,"
           "\"stalls\":%d,\n\"left\":%" PRIu64 ",\"closed_requests\":%zu,\n",
           STALL_US / MS, SECONDS, REQUESTS, CONNECTIONS, STALLS, run.sent,
           closed.count);
    printf("\"percentiles\":[");
    for (int i = 0; i < PLOTTED_PERCENTILES; i++) {
        const uint32_t share = plotted_percentile(i);

        printf("%s\n{\"per_million\":%" PRIu32 ",\"met\":%" PRIu64
               ",\"latency\":%" PRIu64 ",\"service\":%" PRIu64
               ",\"closed\":%" PRIu64 "}",
               i == 0 ? "" : ",", share, exact_percentile(&experienced, share),
               percentile(load_latency(run.load), share),
               percentile(load_service(run.load), share),
               exact_percentile(&closed, share));
    }
    printf("]},\n");
    load_close(run.load);
    free(closed.us);
    free(experienced.us);
    free(store);
}
