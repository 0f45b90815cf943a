#define _GNU_SOURCE
#include "load/options.h"

#include "load/value.h"
#include "runtime/number_option.h"

#include <argp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    KEYS = 10000,
    VALUE_SIZE = 100,
    CONNECTIONS = 50,
    CONNECTIONS_MAX = 10000,
    PIPELINE_MAX = 1000,
    SECONDS = 10,
    TIMEOUT_S = 10,
};

static const double READ_FRACTION = 0.5, THETA = 0.99, THETA_MAX = 20;
static const double RATE_MAX = 1e7, RATE_MIN = 1e-3;
static const double SECONDS_MAX = 1e6, SECONDS_MIN = 1e-3;
static const uint64_t KEYS_MAX = UINT64_C(1) << 40;

enum key {
    KEY_TARGET = 256,
    KEY_CONNECTIONS,
    KEY_PIPELINE,
    KEY_RATE,
    KEY_ARRIVALS,
    KEY_KEYS,
    KEY_PREFIX,
    KEY_DISTRIBUTION,
    KEY_THETA,
    KEY_READS,
    KEY_SIZE,
    KEY_SEED,
    KEY_WARMUP,
    KEY_SECONDS,
    KEY_REQUESTS,
    KEY_TIMEOUT,
    KEY_JSON,
    KEY_HISTOGRAM,
    KEY_PROGRESS,
    KEY_DRY_RUN,
};

static const struct argp_option all_options[] = {
    {0, 0, 0, 0, "Targets and load:", 1},
    {"target", KEY_TARGET, "HOST:PORT", 0,
     "address of a Redis-protocol server (127.0.0.1:6379); repeat the option "
     "or use commas to spread the connections over several servers",
     1},
    {"connections", KEY_CONNECTIONS, "N", 0, "total number of connections (50)",
     1},
    {"pipeline", KEY_PIPELINE, "N", 0,
     "maximum requests in flight per connection (1)", 1},
    {"rate", KEY_RATE, "OPS", 0,
     "run an open loop that schedules OPS requests per second, regardless of "
     "responses. The default is a closed loop, in which each connection "
     "sends its next request when it receives a response",
     1},
    {"arrivals", KEY_ARRIVALS, "even|poisson", 0,
     "arrival process of an open loop: evenly spaced, or Poisson to model "
     "many independent clients (even)",
     1},
    {0, 0, 0, 0, "Workload:", 2},
    {"keys", KEY_KEYS, "N", 0, "number of keys (10000)", 2},
    {"prefix", KEY_PREFIX, "TEXT", 0,
     "key prefix, which is followed by a number (load:)", 2},
    {"distribution", KEY_DISTRIBUTION, "uniform|zipf", 0,
     "distribution of requests over keys (uniform)", 2},
    {"theta", KEY_THETA, "T", 0,
     "Zipf exponent: key k, counting from 0, has a probability proportional "
     "to 1 / (k + 1)^T (0.99)",
     2},
    {"reads", KEY_READS, "FRACTION", 0, "fraction of gets, from 0 to 1 (0.5)",
     2},
    {"size", KEY_SIZE, "BYTES|MIN-MAX", 0,
     "value size in bytes, at least 10, or a range to sample uniformly (100)",
     2},
    {"seed", KEY_SEED, "N", 0, "random seed for the sequence of requests (1)",
     2},
    {0, 0, 0, 0, "Duration:", 3},
    {"warmup", KEY_WARMUP, "S", 0, "seconds to run before measuring (0)", 3},
    {"seconds", KEY_SECONDS, "S", 0,
     "seconds to measure (10, unless --requests is given)", 3},
    {"requests", KEY_REQUESTS, "N", 0, "stop after N measured requests", 3},
    {"timeout", KEY_TIMEOUT, "S", 0,
     "reconnect if a response takes more than S seconds (10)", 3},
    {0, 0, 0, 0, "Output:", 4},
    {"json", KEY_JSON, "FILE", 0,
     "write the results to FILE as JSON; with -, write them to standard "
     "output and the table to standard error",
     4},
    {"histogram", KEY_HISTOGRAM, "FILE", 0,
     "write the latency histogram to FILE", 4},
    {"progress", KEY_PROGRESS, 0, 0,
     "print progress to standard error every second, even if it is not a "
     "terminal",
     4},
    {"dry-run", KEY_DRY_RUN, 0, 0,
     "print the first --requests requests without sending them, one per "
     "line: number, scheduled time (us), get or put, key, value size",
     4},
    {0},
};

static const char description[] =
    "Generates load on a Redis-protocol server and measures its latency.\v"
    "In an open loop, latency is measured from a request's scheduled time, "
    "which avoids coordinated omission when the server stalls. Service time is "
    "measured from the actual send time. Every value identifies the put that "
    "wrote it, and every value that is read is verified. Ctrl-C stops the run "
    "and prints the results so far.\n\n"
    "Exit status: 0 if the run completed, even if requests failed; 1 if the "
    "run failed or the results could not be written; 2 if a wrong value was "
    "read.";

/* Parser state. Options are validated against each other after all of them have
 * been read. */
struct parse_state {
    struct load_options *options;
    bool has_theta, has_arrivals, has_seconds;
};

/* ---- Values ---- */

static double decimal(struct argp_state *state, const char *name,
                      const char *text, double min, double max)
{
    char *end;
    double value = strtod(text, &end);

    if (end == text || *end != '\0' || !(value >= min) || !(value <= max))
        argp_error(state, "--%s takes a number from %g to %g, not '%s'", name,
                   min, max, text);
    return value;
}

/* Parses an option that has two possible values. Returns true for `second`. */
static bool choice(struct argp_state *state, const char *name, const char *text,
                   const char *first, const char *second)
{
    if (strcmp(text, first) != 0 && strcmp(text, second) != 0)
        argp_error(state, "--%s must be %s or %s, not '%s'", name, first,
                   second, text);
    return strcmp(text, second) == 0;
}

/* Splits "HOST:PORT", or "[HOST]:PORT" for IPv6, into `target`. Returns false
 * if the syntax is invalid. */
static bool split_target(struct target *target, char *word)
{
    char *colon = strrchr(word, ':'), *host = word;
    size_t length;

    if (colon == NULL || strlen(word) >= HOST_MAX)
        return false;
    snprintf(target->name, sizeof target->name, "%s", word);
    *colon = '\0';
    length = strlen(host);
    if (length > 2 && host[0] == '[' && host[length - 1] == ']') {
        host[length - 1] = '\0';
        host++;
    }
    if (*host == '\0' || strlen(colon + 1) >= PORT_TEXT_MAX)
        return false;
    snprintf(target->host, sizeof target->host, "%s", host);
    snprintf(target->port, sizeof target->port, "%s", colon + 1);
    return true;
}

static void read_targets(struct argp_state *state, struct load_options *options,
                         const char *text)
{
    char *copy = strdup(text), *rest = copy, *word;

    if (copy == NULL)
        argp_failure(state, EXIT_FAILURE, 0, "out of memory");
    while ((word = strsep(&rest, ",")) != NULL) {
        struct target *target = &options->targets[options->target_count];

        if (options->target_count++ == TARGETS_MAX)
            argp_error(state, "at most %d targets are supported", TARGETS_MAX);
        if (!split_target(target, word))
            argp_error(state,
                       "--target takes HOST:PORT, as in 127.0.0.1:6379, not "
                       "'%s'",
                       text);
        number_option(state, "target's port", target->port, 1, UINT16_MAX);
    }
    free(copy);
}

static size_t size_of_value(struct argp_state *state, const char *text)
{
    return (size_t)number_option(state, "size", text, VALUE_SIZE_MIN,
                                 VALUE_SIZE_LIMIT);
}

static void read_size(struct argp_state *state, struct workload *workload,
                      const char *text)
{
    const char *dash = strchr(text, '-');
    char min[32];

    snprintf(min, sizeof min, "%.*s",
             dash == NULL ? (int)strlen(text) : (int)(dash - text), text);
    workload->size_min = size_of_value(state, min);
    workload->size_max =
        dash == NULL ? workload->size_min : size_of_value(state, dash + 1);
    if (workload->size_max < workload->size_min)
        argp_error(state, "--size must list the smaller number first, not '%s'",
                   text);
}

static void read_prefix(struct argp_state *state, struct workload *workload,
                        const char *text)
{
    if (strlen(text) > KEY_PREFIX_MAX)
        argp_error(state, "--prefix must be at most %d bytes long",
                   KEY_PREFIX_MAX);
    workload->prefix = text;
}

/* ---- All options ---- */

static void check(struct argp_state *state, struct parse_state *parse_state)
{
    struct load_options *options = parse_state->options;

    if (parse_state->has_arrivals && options->rate == 0)
        argp_error(state, "--arrivals requires --rate");
    if (parse_state->has_theta && !options->workload.zipf)
        argp_error(state, "--theta requires --distribution=zipf");
    if (options->dry_run && options->requests == 0)
        argp_error(state, "--dry-run requires --requests");
    if (options->target_count == 0)
        read_targets(state, options, "127.0.0.1:6379");
    if (options->connections < options->target_count)
        argp_error(state,
                   "--connections=%zu is too few for %zu targets; use at "
                   "least --connections=%zu",
                   options->connections, options->target_count,
                   options->target_count);
    if (!parse_state->has_seconds && options->requests == 0)
        options->seconds = SECONDS;
    /* The two outputs would corrupt each other in a shared file. */
    if (options->json != NULL && options->histogram != NULL &&
        strcmp(options->json, options->histogram) == 0)
        argp_error(state, "--json and --histogram cannot both write to '%s'",
                   options->json);
}

static error_t read_workload(int key, char *text, struct argp_state *state)
{
    struct parse_state *parse_state = state->input;
    struct workload *workload = &parse_state->options->workload;

    switch (key) {
    case KEY_KEYS:
        workload->keys = number_option(state, "keys", text, 1, KEYS_MAX);
        return 0;
    case KEY_PREFIX:
        read_prefix(state, workload, text);
        return 0;
    case KEY_DISTRIBUTION:
        workload->zipf = choice(state, "distribution", text, "uniform", "zipf");
        return 0;
    case KEY_THETA:
        parse_state->has_theta = true;
        workload->theta = decimal(state, "theta", text, 0.01, THETA_MAX);
        return 0;
    case KEY_READS:
        workload->reads = decimal(state, "reads", text, 0, 1);
        return 0;
    case KEY_SIZE:
        read_size(state, workload, text);
        return 0;
    case KEY_SEED:
        workload->seed = number_option(state, "seed", text, 0, UINT64_MAX);
        return 0;
    default:
        return ARGP_ERR_UNKNOWN;
    }
}

static error_t read_length(int key, char *text, struct argp_state *state)
{
    struct parse_state *parse_state = state->input;
    struct load_options *options = parse_state->options;

    switch (key) {
    case KEY_WARMUP:
        options->warmup_s = decimal(state, "warmup", text, 0, SECONDS_MAX);
        return 0;
    case KEY_SECONDS:
        parse_state->has_seconds = true;
        options->seconds =
            decimal(state, "seconds", text, SECONDS_MIN, SECONDS_MAX);
        return 0;
    case KEY_REQUESTS:
        options->requests =
            number_option(state, "requests", text, 1, INT64_MAX);
        return 0;
    case KEY_TIMEOUT:
        options->timeout_s =
            decimal(state, "timeout", text, SECONDS_MIN, SECONDS_MAX);
        return 0;
    default:
        return read_workload(key, text, state);
    }
}

static error_t read_option(int key, char *text, struct argp_state *state)
{
    struct parse_state *parse_state = state->input;
    struct load_options *options = parse_state->options;

    switch (key) {
    case KEY_TARGET:
        read_targets(state, options, text);
        return 0;
    case KEY_CONNECTIONS:
        options->connections = (size_t)number_option(state, "connections", text,
                                                     1, CONNECTIONS_MAX);
        return 0;
    case KEY_PIPELINE:
        options->pipeline =
            (size_t)number_option(state, "pipeline", text, 1, PIPELINE_MAX);
        return 0;
    case KEY_RATE:
        options->rate = decimal(state, "rate", text, RATE_MIN, RATE_MAX);
        return 0;
    case KEY_ARRIVALS:
        parse_state->has_arrivals = true;
        options->poisson = choice(state, "arrivals", text, "even", "poisson");
        return 0;
    case KEY_JSON:
        options->json = text;
        return 0;
    case KEY_HISTOGRAM:
        options->histogram = text;
        return 0;
    case KEY_PROGRESS:
        options->progress = true;
        return 0;
    case KEY_DRY_RUN:
        options->dry_run = true;
        return 0;
    case ARGP_KEY_ARG:
        argp_error(state, "'%s' is not an option; options start with --", text);
        return 0;
    case ARGP_KEY_END:
        check(state, parse_state);
        return 0;
    default:
        return read_length(key, text, state);
    }
}

void load_options_read(struct load_options *options, int argc, char **argv)
{
    static const struct argp parser = {
        all_options, read_option, NULL, description, NULL, NULL, NULL};
    struct parse_state parse_state = {.options = options};

    *options = (struct load_options){
        .workload = {.seed = 1,
                     .keys = KEYS,
                     .prefix = "load:",
                     .theta = THETA,
                     .reads = READ_FRACTION,
                     .size_min = VALUE_SIZE,
                     .size_max = VALUE_SIZE},
        .connections = CONNECTIONS,
        .pipeline = 1,
        .timeout_s = TIMEOUT_S,
    };
    argp_err_exit_status = EXIT_FAILURE;
    if (argp_parse(&parser, argc, argv, 0, NULL, &parse_state) != 0)
        exit(EXIT_FAILURE);
}
