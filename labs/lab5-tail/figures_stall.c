/* figures_stall.c: demonstrates coordinated omission by running your load.c
 * against a store that stalls periodically. */
#include "dynamo/load.h"
#include "figures_histogram.h"

/* The simulated store serves any number of requests concurrently, each in about
 * half a millisecond. It stalls for STALL_US once in every STALL_EVERY_US. */
enum {
    SECONDS = 60,
    INTERVAL_US = 1 * MS, /* between two requests */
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

static void store_make(struct store *store, uint64_t seed)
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
static bool is_drawn(const struct store *store, uint64_t at_us)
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
                uint64_t took_us)
{
    if (!is_drawn(store, at_us))
        return;
    printf("%s[%.3f,%.3f]", dots->any ? "," : "",
           ((double)at_us - (double)store->stalls[0]) / MS,
           (double)took_us / MS);
    dots->any = true;
}

static void dots_end(void)
{
    printf("],\n");
}

/* Computes the latencies that real clients would experience. A new client
 * arrives at every interval, however long the other clients have been
 * waiting. */
static struct times clients_met(const struct store *store)
{
    struct times met = times_of(REQUESTS);
    /* when each connection becomes idle */
    uint64_t free_us[CONNECTIONS] = {0};
    struct dots dots = {false};

    dots_begin("met_dots");
    for (uint64_t i = 0; i < REQUESTS; i++) {
        const uint64_t came_us = i * INTERVAL_US;
        size_t first = 0;

        for (size_t j = 1; j < CONNECTIONS; j++)
            if (free_us[j] < free_us[first])
                first = j;
        free_us[first] = answer_us(
            store, came_us > free_us[first] ? came_us : free_us[first], i);
        met.us[met.count++] = free_us[first] - came_us;
        dot(&dots, store, came_us, free_us[first] - came_us);
    }
    dots_end();
    sort(&met);
    return met;
}

/* Computes the latencies that a closed-loop client measures. It sends its next
 * request only after the previous reply has arrived and the interval has
 * passed. */
static struct times closed_loop(const struct store *store)
{
    struct times measured = times_of(REQUESTS);
    uint64_t now_us = 0;
    struct dots dots = {false};

    dots_begin("closed_dots");
    while (measured.count < REQUESTS &&
           now_us < (uint64_t)REQUESTS * INTERVAL_US) {
        const uint64_t took_us =
            answer_us(store, now_us, measured.count) - now_us;

        measured.us[measured.count++] = took_us;
        dot(&dots, store, now_us, took_us);
        now_us += took_us > INTERVAL_US ? took_us : INTERVAL_US;
    }
    dots_end();
    sort(&measured);
    return measured;
}

/* One run of your load.c, with the request in flight on each connection. */
struct run {
    struct load *load;
    const struct store *store;
    uint64_t left; /* requests sent so far */
    bool busy[CONNECTIONS];
    uint64_t answer_us[CONNECTIONS];
    struct dots dots;
};

/* Returns the connection whose reply arrives first, or CONNECTIONS if no
 * request is in flight. */
static uint32_t first_answer(const struct run *run)
{
    uint32_t first = CONNECTIONS;

    for (uint32_t i = 0; i < CONNECTIONS; i++)
        if (run->busy[i] &&
            (first == CONNECTIONS || run->answer_us[i] < run->answer_us[first]))
            first = i;
    return first;
}

static void hear(struct run *run, uint64_t now_us)
{
    uint32_t i;

    while ((i = first_answer(run)) < CONNECTIONS &&
           run->answer_us[i] <= now_us) {
        need(load_answered(run->load, i, run->answer_us[i]), "load_answered");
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
            unfinished("load_due",
                       "names a request that there is not, or a connection "
                       "that is not free");
        run->busy[i] = true;
        run->answer_us[i] = answer_us(run->store, now_us, request);
        run->left++;
        dot(&run->dots, run->store, now_us, run->answer_us[i] - now_us);
    }
    if (rv != DYN_ENOENT)
        need(rv, "load_due");
}

/* Stores the time of the next reply or request in *at_us. Returns false if
 * there are no more events. */
static bool next_us(const struct run *run, uint64_t now_us, uint64_t *at_us)
{
    const uint32_t i = first_answer(run);
    uint64_t due_us = 0;
    const int rv = load_next(run->load, &due_us);

    if (rv != DYN_OK && rv != DYN_ENOENT)
        need(rv, "load_next");
    if (rv == DYN_OK && due_us > now_us &&
        (i == CONNECTIONS || due_us < run->answer_us[i]))
        *at_us = due_us;
    else if (i < CONNECTIONS)
        *at_us = run->answer_us[i];
    else if (rv == DYN_OK)
        unfinished("load_due",
                   "sends nothing when load_next says that it will");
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

    need(load_open(&run.load, &config), "load_open");
    if (run.load == NULL)
        unfinished("load_open", "returned DYN_OK without a load");
    dots_begin("service_dots");
    do {
        hear(&run, now_us);
        send_due(&run, now_us);
        if (now_us > (uint64_t)3 * REQUESTS * INTERVAL_US)
            unfinished("load_next",
                       "goes on long after the last request was to leave");
    } while (next_us(&run, now_us, &now_us));
    dots_end();
    if (load_latency(run.load) == NULL || load_service(run.load) == NULL)
        unfinished("load_latency or load_service", "returned NULL");
    if (histogram_count(load_latency(run.load)) != run.left ||
        histogram_count(load_service(run.load)) != run.left)
        unfinished("load_answered",
                   "does not record each request that was answered once");
    return run;
}

void figures_stall(const struct options *options, struct error *error)
{
    struct store *store = room_for(1, sizeof *store);
    struct times met, closed;
    struct histogram *histogram;
    struct run run;

    store_make(store, options->seed);
    printf("\"stall\":{\n");
    met = clients_met(store);
    closed = closed_loop(store);
    histogram = histogram_of(&met);
    compare(error, histogram, &met);
    histogram_close(histogram);
    run = run_load(store);
    printf("\"stall_ms\":%d,\"seconds\":%d,\"requests\":%d,\"connections\":%d,"
           "\"stalls\":%d,\n\"left\":%" PRIu64 ",\"closed_requests\":%zu,\n",
           STALL_US / MS, SECONDS, REQUESTS, CONNECTIONS, STALLS, run.left,
           closed.count);
    printf("\"percentiles\":[");
    for (int i = 0; i < SHARES; i++) {
        const uint32_t share = drawn_share(i);

        printf("%s\n{\"per_million\":%" PRIu32 ",\"met\":%" PRIu64
               ",\"latency\":%" PRIu64 ",\"service\":%" PRIu64
               ",\"closed\":%" PRIu64 "}",
               i == 0 ? "" : ",", share, exact(&met, share),
               percentile(load_latency(run.load), share),
               percentile(load_service(run.load), share),
               exact(&closed, share));
    }
    printf("]},\n");
    load_close(run.load);
    free(closed.us);
    free(met.us);
    free(store);
}
