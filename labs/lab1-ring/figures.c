/* figures.c: reproduces Figures 6 and 8 of the Dynamo paper with your ring.
 *
 *     figures 8 [--seconds=S] [--trials=N] [--seed=K]
 *     figures 6 [--seconds=S] [--trials=N] [--seed=K]
 *     figures places [--seed=K]
 *
 * Prints one CSV table on stdout, and progress on stderr. The experiments use
 * only the interface in ring.h. Each trial builds a ring from a different seed,
 * and the CSV lists the seeds. Without --trials, each data point runs as many
 * trials as fit in its share of the time budget, so that even a slow ring
 * finishes.
 *
 * Exit status: 0 on success, 1 if the ring is incomplete or incorrect, 2 for
 * invalid arguments. */
#define _POSIX_C_SOURCE 200809L
#include "base/version.h"
#include "dynamo/err.h"
#include "dynamo/prng.h"
#include "dynamo/ring.h"
#include "figures_datacenters.h"

#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum {
    NODES = 30,      /* S in Figure 8 */
    REPLICAS = 3,    /* N in Figure 8 */
    TRIALS_MAX = 400 /* more trials would not visibly change a mean */
};

struct options {
    int figure;      /* 6 or 8, or 0 for `places` */
    double seconds;  /* CPU time for the whole table */
    unsigned trials; /* per data point; 0 means as many as time allows */
    uint64_t seed;   /* for the first trial; incremented for each trial */
};

/* Running mean and standard deviation (Welford's method). */
struct sample {
    unsigned count;
    double mean;
    double squares; /* sum of squared deviations from the mean */
};

static void sample_add(struct sample *sample, double value)
{
    double before = value - sample->mean;

    sample->count++;
    sample->mean += before / sample->count;
    sample->squares += before * (value - sample->mean);
}

static double sample_deviation(const struct sample *sample)
{
    return sample->count < 2 ? 0 : sqrt(sample->squares / (sample->count - 1));
}

static double cpu_seconds(void)
{
    return (double)clock() / CLOCKS_PER_SEC;
}

/* Overwrites the progress line if stderr is a terminal. */
static void progress(const char *format, ...)
{
    va_list arguments;

    if (!isatty(STDERR_FILENO))
        return;
    va_start(arguments, format);
    (void)fputc('\r', stderr);
    (void)vfprintf(stderr, format, arguments);
    va_end(arguments);
}

static bool more_trials(const struct options *options, unsigned done,
                        double started, double seconds)
{
    if (options->trials > 0)
        return done < options->trials;
    return done == 0 ||
           (done < TRIALS_MAX && cpu_seconds() - started < seconds);
}

/* ---- Error messages for an incomplete ring ---- */

static void fail(const char *function, const char *part, const char *problem)
{
    progress("%40s\r", "");
    (void)fprintf(stderr,
                  "figures: %s %s. Finish the %s part before you plot "
                  "its figures (make test-lab1 shows what is missing).\n",
                  function, problem, part);
    exit(1);
}

static void check(int rv, const char *function, const char *part)
{
    char problem[160];

    if (rv == DYN_OK)
        return;
    (void)snprintf(problem, sizeof problem, "returned %s (%s)",
                   dyn_error_name(rv), dyn_error_text(rv));
    fail(function, part, problem);
}

/* ---- Rings ---- */

static const char *part_of(enum ring_strategy strategy)
{
    return strategy == RING_TOKENS ? "tokens" : "partitions";
}

/* Builds a ring that has NODES members and the given number of metadata
 * entries. */
static struct ring *build_ring(enum ring_strategy strategy, uint32_t metadata,
                               uint64_t seed)
{
    struct ring_config config = {
        .strategy = strategy,
        .tokens = metadata / NODES,
        /* The paper does not give Q for strategy 2. Q = 1024 reproduces the
         * published curve. */
        .partitions = strategy == RING_PARTITIONS ? metadata : 1024,
        .seed = seed,
    };
    const char *part = part_of(strategy);
    struct ring *ring = NULL;

    check(ring_open(&ring, &config), "ring_open", part);
    if (ring == NULL)
        fail("ring_open", part, "returned DYN_OK but no ring");
    for (node_id node = 0; node < NODES; node++)
        check(ring_join(ring, node, 1), "ring_join", part);
    if (ring_members(ring, NULL, 0) != NODES)
        fail("ring_members", part, "did not return 30 after 30 joins");
    if (ring_metadata(ring) != metadata)
        fail("ring_metadata", "metrics",
             "did not count one entry per token (strategies 1 and 2) "
             "or per partition (strategy 3)");
    return ring;
}

/* ---- Figure 8: efficiency versus metadata size ---- */

static double efficiency(enum ring_strategy strategy, uint32_t metadata,
                         uint64_t seed)
{
    struct ring *ring = build_ring(strategy, metadata, seed);
    double shares[NODES] = {0};
    double sum = 0;
    double result;

    check(ring_shares(ring, REPLICAS, shares, NODES), "ring_shares", "metrics");
    for (size_t i = 0; i < NODES; i++)
        sum += shares[i];
    if (!(fabs(sum - REPLICAS) < 1e-6))
        fail("ring_shares", "metrics",
             "returned shares that do not add up to n");
    result = load_efficiency(shares, NODES);
    /* With equal loads, rounding can push the result slightly above 1. The
     * tests allow the same tolerance. */
    if (!(result > 0 && result <= 1 + 1e-9))
        fail("load_efficiency", "metrics", "returned a value outside (0, 1]");
    ring_close(ring);
    return result < 1 ? result : 1;
}

static void figure8(const struct options *options)
{
    enum { SIZES = 10, POINTS = 3 * SIZES };
    double end = cpu_seconds() + options->seconds;
    int done = 0;

    printf("strategy,metadata,trials,first_seed,last_seed,mean,deviation\n");
    for (int strategy = RING_TOKENS; strategy <= RING_PARTITIONS; strategy++) {
        for (int k = 1; k <= SIZES; k++) {
            uint32_t metadata = (uint32_t)NODES << k;
            struct sample sample = {0};
            double started = cpu_seconds();

            /* Any time left over from the small rings is given to the large
             * rings. */
            double share = (end - started) / (POINTS - done);

            progress("Figure 8: strategy %d, point %d of %d ", strategy, ++done,
                     POINTS);
            while (more_trials(options, sample.count, started, share))
                sample_add(&sample,
                           efficiency((enum ring_strategy)strategy, metadata,
                                      options->seed + sample.count));
            printf("%d,%u,%u,%llu,%llu,%.6f,%.6f\n", strategy, metadata,
                   sample.count, (unsigned long long)options->seed,
                   (unsigned long long)(options->seed + sample.count - 1),
                   sample.mean, sample_deviation(&sample));
            (void)fflush(stdout);
        }
    }
    progress("%40s\r", "");
}

/* ---- Figure 6: fraction of imbalanced nodes versus load ---- */

/* This experiment uses your ring with synthetic traffic, because Amazon's
 * traces are not public:
 * - The load follows a daily sine wave between 1/8 of the peak and the peak.
 * - HOT_KEYS keys are popular at the peak, and proportionally fewer at lower
 *   loads ("during low loads fewer popular keys are accessed", section 6.2).
 * - The request rate of the r-th most popular key is proportional to r^-skew.
 * - Each time window has its own popular keys, and each request adds load to
 *   all N nodes in the key's preference list.
 *
 * The paper does not specify T, HOT_KEYS or skew. They were chosen so that
 * strategy 1 matches the two published values: about 20% at the lowest load and
 * 10% at the peak. */
enum {
    WINDOWS = 48, /* 30 minutes each */
    HOT_KEYS = 24000,
    /* T = 48; strategy 3 gets the same amount of metadata */
    METADATA = 48 * NODES
};
static const double skew = 0.5;
static const double low_load = 0.125;
static const double threshold = 0.15;

/* Returns the load relative to the peak. It is lowest at 04:00 and highest at
 * 16:00. */
static double load_at(int window)
{
    double hour = (window + 0.5) * 24 / WINDOWS;
    double wave = (1 - cos((hour - 4) * 2 * acos(-1.0) / 24)) / 2;

    return low_load + (1 - low_load) * wave;
}

/* Writes each key's preference list, REPLICAS nodes per key, to lists[]. */
static void place_keys(const struct ring *ring, enum ring_strategy strategy,
                       uint64_t seed, node_id *lists)
{
    for (int i = 0; i < HOT_KEYS; i++) {
        char name[64];
        int length = snprintf(name, sizeof name, "cart/%llu/%d",
                              (unsigned long long)seed, i);
        struct slice key = {(const uint8_t *)name, (size_t)length};
        node_id *list = &lists[(size_t)i * REPLICAS];

        check(ring_preference_list(ring, ring_position(key), REPLICAS, list),
              "ring_preference_list", part_of(strategy));
        for (int r = 0; r < REPLICAS; r++)
            if (list[r] >= NODES)
                fail("ring_preference_list", part_of(strategy),
                     "returned a node that is not a member");
    }
}

static void shuffle(struct prng *prng, uint32_t *numbers, uint32_t count)
{
    for (uint32_t i = count; i > 1; i--) {
        uint32_t j = (uint32_t)prng_below(prng, i);
        uint32_t saved = numbers[i - 1];

        numbers[i - 1] = numbers[j];
        numbers[j] = saved;
    }
}

/* Simulates one day on one ring, and adds one value to each window's sample. */
static void simulate_day(enum ring_strategy strategy, uint64_t seed,
                         const double *weight, node_id *lists,
                         uint32_t *ranking, struct sample *samples)
{
    struct ring *ring = build_ring(strategy, METADATA, seed);
    struct prng prng = prng_seeded(seed);

    place_keys(ring, strategy, seed, lists);
    ring_close(ring);
    for (int window = 0; window < WINDOWS; window++) {
        double loads[NODES] = {0};
        int popular = (int)(HOT_KEYS * load_at(window));

        for (uint32_t i = 0; i < HOT_KEYS; i++)
            ranking[i] = i;
        shuffle(&prng, ranking, HOT_KEYS);
        for (int i = 0; i < popular; i++)
            for (int r = 0; r < REPLICAS; r++)
                loads[lists[(size_t)ranking[i] * REPLICAS + (size_t)r]] +=
                    weight[i];
        sample_add(&samples[window], load_imbalance(loads, NODES, threshold));
    }
}

static void figure6(const struct options *options)
{
    node_id *lists = calloc((size_t)HOT_KEYS * REPLICAS, sizeof *lists);
    uint32_t *ranking = calloc(HOT_KEYS, sizeof *ranking);
    double *weight = calloc(HOT_KEYS, sizeof *weight);

    if (lists == NULL || ranking == NULL || weight == NULL) {
        (void)fprintf(stderr,
                      "figures: out of memory while allocating %d keys.\n",
                      HOT_KEYS);
        exit(1);
    }
    for (int i = 0; i < HOT_KEYS; i++)
        weight[i] = pow(i + 1, -skew);
    printf(
        "strategy,metadata,window,hour,load,trials,first_seed,last_seed,mean,"
        "deviation\n");
    for (int strategy = RING_TOKENS; strategy <= RING_PARTITIONS;
         strategy += RING_PARTITIONS - RING_TOKENS) {
        struct sample samples[WINDOWS] = {0};
        double started = cpu_seconds();

        while (more_trials(options, samples[0].count, started,
                           options->seconds / 2)) {
            progress("Figure 6: strategy %d, day %u ", strategy,
                     samples[0].count + 1);
            simulate_day((enum ring_strategy)strategy,
                         options->seed + samples[0].count, weight, lists,
                         ranking, samples);
        }
        for (int window = 0; window < WINDOWS; window++)
            printf(
                "%d,%d,%d,%.1f,%.4f,%u,%llu,%llu,%.6f,%.6f\n", strategy,
                METADATA, window, window * 24.0 / WINDOWS, load_at(window),
                samples[window].count, (unsigned long long)options->seed,
                (unsigned long long)(options->seed + samples[window].count - 1),
                samples[window].mean, sample_deviation(&samples[window]));
    }
    progress("%40s\r", "");
    free(weight);
    free(ranking);
    free(lists);
}

/* ---- Command line ---- */

static void usage(void)
{
    (void)fprintf(stderr,
                  "usage: figures 6|8|places [--seconds=S] [--trials=N] "
                  "[--seed=K]\n");
    exit(2);
}

/* Returns the rest of `argument` if it starts with `name`, and NULL
 * otherwise. */
static const char *value_of(const char *argument, const char *name)
{
    size_t length = strlen(name);

    return strncmp(argument, name, length) == 0 ? argument + length : NULL;
}

static struct options parse(int argc, char **argv)
{
    struct options options = {.seed = 1};

    handle_version_option(argc, argv);
    if (argc < 2 || (strcmp(argv[1], "6") != 0 && strcmp(argv[1], "8") != 0 &&
                     strcmp(argv[1], "places") != 0))
        usage();
    if (strcmp(argv[1], "places") != 0)
        options.figure = argv[1][0] - '0';
    options.seconds = options.figure == 8 ? 14 : 6;
    for (int i = 2; i < argc; i++) {
        const char *value = NULL;

        if ((value = value_of(argv[i], "--seconds=")) != NULL)
            options.seconds = strtod(value, NULL);
        else if ((value = value_of(argv[i], "--trials=")) != NULL)
            options.trials = (unsigned)strtoul(value, NULL, 10);
        else if ((value = value_of(argv[i], "--seed=")) != NULL)
            options.seed = strtoull(value, NULL, 0);
        else
            usage();
    }
    return options;
}

int main(int argc, char **argv)
{
    struct options options = parse(argc, argv);

    if (options.figure == 8)
        figure8(&options);
    else if (options.figure == 6)
        figure6(&options);
    else
        lab1_figure_places(options.seed);
    return ferror(stdout) || fflush(stdout) != 0;
}
