#define _GNU_SOURCE
#include "runtime/options.h"

#include "runtime/frame.h"
#include "runtime/number_option.h"

#include <argp.h>
#include <limits.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

enum {
    STORE_MB = 256,
    STORE_MB_MAX = 1 << 20,
    TOKENS = 8,
    PARTITIONS = 64,
};

enum key {
    KEY_ID = 256,
    KEY_PROGRAM,
    KEY_MEMBERS,
    KEY_STRATEGY,
    KEY_TOKENS,
    KEY_PARTITIONS,
    KEY_RING_SEED,
    KEY_WEIGHTS,
    KEY_STORE,
    KEY_STORE_MB,
    KEY_PORT,
    KEY_CLIENT_PORT,
    KEY_TRACE,
    KEY_TRACE_MB,
    KEY_CLOCK_MS,
    KEY_RANDOM_SEED,
    KEY_CONTROL_FD,
    KEY_DISK,
    KEY_CLUSTER,
    KEY_WITNESS,
    KEY_VALUES, /* key of the first option from config.def */
};

enum {
    VALUE_COUNT = 0
#define CONFIG_VALUE(name, min, max, default_value, text) +1
#include "dynamo/config.def"
};

/* Option groups, in the order in which --help prints them. */
enum { CLUSTER = 1, CLUSTER_LAB4, NODE };

enum { OPTION_NAME_MAX = 32 };

/* One option per entry of config.def, in the same order. list_options replaces
 * the underscores in their names with hyphens. */
static const struct argp_option value_options[VALUE_COUNT] = {
#define CONFIG_VALUE(name, min, max, default_value, text)                      \
    {#name, 0, "N", 0, text " (" #default_value ")", CLUSTER},
#define CONFIG_VALUE_LAB4(name, min, max, default_value, text)                 \
    {#name, 0, "N", 0, text " (" #default_value ")", CLUSTER_LAB4},
#include "dynamo/config.def"
};

static const struct argp_option other_options[] = {
    {0, 0, 0, 0, "Cluster options (must be the same on all nodes):", CLUSTER},
    {"members", KEY_MEMBERS, "1,2,3", 0, "IDs of all nodes, including this one",
     CLUSTER},
    {"cluster", KEY_CLUSTER, "NAME", 0,
     "name of the cluster; stores and peers of other clusters are refused "
     "(default: the name in the store, or \"" CLUSTER_DEFAULT "\")",
     CLUSTER},
    {"program", KEY_PROGRAM, "NAME", 0,
     "program to run: ring, register, masking, vclock, dvv or dynamo", CLUSTER},
    {"strategy", KEY_STRATEGY, "1|2|3", 0, "partitioning strategy (default: 1)",
     CLUSTER},
    {"tokens", KEY_TOKENS, "T", 0,
     "number of virtual nodes per member, for strategies 1 and 2 (default: 8)",
     CLUSTER},
    {"partitions", KEY_PARTITIONS, "Q", 0,
     "number of partitions, for strategies 2 and 3 (default: 64)", CLUSTER},
    {"ring-seed", KEY_RING_SEED, "N", 0,
     "seed for the placement of tokens (default: 0)", CLUSTER},
    {"weights", KEY_WEIGHTS, "2,1,1", 0,
     "weight of each member, in ascending order of ID (default: all 1)",
     CLUSTER},
    {0, 0, 0, 0, "Cluster options for --program=dynamo only:", CLUSTER_LAB4},
    {0, 0, 0, 0, "Node options:", NODE},
    {"id", KEY_ID, "N", 0, "ID of this node; must be listed in --members",
     NODE},
    {"store", KEY_STORE, "memory|lmdb:FOLDER", 0,
     "storage engine (default: memory)", NODE},
    {"store-mb", KEY_STORE_MB, "MB", 0,
     "maximum size of the store (default: 256)", NODE},
    {"disk", KEY_DISK, "N", 0,
     "generation of this node's store; increase it whenever the node "
     "restarts after losing its store (default: 1)",
     NODE},
    {"witness", KEY_WITNESS, "FILE", 0,
     "record the store's progress in FILE, which must be outside the store's "
     "folder, and refuse a store that has been replaced with an older copy",
     NODE},
    {"port", KEY_PORT, "PORT", 0, "port for peers (default: any free port)",
     NODE},
    {"client-port", KEY_CLIENT_PORT, "PORT", 0,
     "port for Redis clients (default: any free port)", NODE},
    {"trace", KEY_TRACE, "FILE", 0, "write a trace to FILE as JSON lines",
     NODE},
    {"trace-mb", KEY_TRACE_MB, "MB", 0,
     "stop tracing at this file size (default: no limit)", NODE},
    {"clock-ms", KEY_CLOCK_MS, "MS", 0,
     "use a stepped clock: it starts at this time, and advances only when the "
     "parent sends a line such as \"clock 1500\"",
     NODE},
    {"random-seed", KEY_RANDOM_SEED, "N", 0,
     "seed for the program's random numbers", NODE},
    {"control-fd", KEY_CONTROL_FD, "FD", 0,
     "use this file descriptor as the control channel instead of standard "
     "input and output",
     NODE},
    {0},
};

static const char description[] =
    "Runs one node of a Dynamo store.\v"
    "The node listens on 127.0.0.1 and prints its ports, as in \"node 1 peer "
    "40001 client 40002\". The parent process can send it peer addresses at "
    "any time, one per line, as in \"peer 2 127.0.0.1 40011\". The node exits "
    "on the line \"stop\" or at the end of its input. To try it, run: "
    "redis-cli -p 40002 SET key value.";

/* Parser state. Options are validated against each other after all of them have
 * been read. */
struct parse_state {
    struct node_options *options;
    bool has_id;
    size_t weight_count;
    struct value {
        char name[OPTION_NAME_MAX]; /* option name, such as gossip-ms */
        bool given;
        uint32_t *at; /* points into options->config */
    } values[VALUE_COUNT];
};

/* ---- Values ---- */

static int compare_ids(const void *left, const void *right)
{
    node_id a = *(const node_id *)left, b = *(const node_id *)right;

    return a < b ? -1 : a > b;
}

static void read_members(struct argp_state *state, struct node_options *options,
                         const char *text)
{
    size_t count = 0;
    char *copy = strdup(text), *rest = copy, *word;

    if (copy == NULL)
        argp_failure(state, EX_OSERR, 0, "out of memory");
    while ((word = strsep(&rest, ",")) != NULL) {
        if (count == MEMBERS_MAX)
            argp_error(state, "--members takes at most %d nodes", MEMBERS_MAX);
        options->members[count++] =
            (node_id)number_option(state, "members", word, 0, UINT32_MAX - 1);
    }
    free(copy);
    qsort(options->members, count, sizeof options->members[0], compare_ids);
    for (size_t i = 1; i < count; i++)
        if (options->members[i] == options->members[i - 1])
            argp_error(state, "--members lists node %u twice",
                       options->members[i]);
    options->config.members = options->members;
    options->config.member_count = count;
}

/* Returns the number of weights. */
static size_t read_weights(struct argp_state *state,
                           struct node_options *options, const char *text)
{
    size_t count = 0;
    char *copy = strdup(text), *rest = copy, *word;

    if (copy == NULL)
        argp_failure(state, EX_OSERR, 0, "out of memory");
    while ((word = strsep(&rest, ",")) != NULL) {
        if (count == MEMBERS_MAX)
            argp_error(state, "--weights needs one number per member");
        options->weights[count++] =
            (uint32_t)number_option(state, "weights", word, 1, RING_WEIGHT_MAX);
    }
    free(copy);
    options->config.weights = options->weights;
    return count;
}

static void read_store(struct argp_state *state, struct node_options *options,
                       const char *text)
{
    static const char prefix[] = "lmdb:";
    const size_t length = sizeof prefix - 1;

    if (strcmp(text, "memory") == 0)
        options->store_folder = NULL;
    else if (strncmp(text, prefix, length) == 0 && text[length] != '\0')
        options->store_folder = text + length;
    else
        argp_error(state, "--store must be memory or lmdb:FOLDER, not '%s'",
                   text);
}

/* ---- Options from config.def ---- */

/* Fills `options` with the options from config.def, followed by other_options
 * and its terminator. */
static void list_options(struct parse_state *parse_state,
                         struct argp_option *options)
{
    struct config *const config = &parse_state->options->config;
    uint32_t *const places[] = {
#define CONFIG_VALUE(name, min, max, default_value, text) &config->name,
#include "dynamo/config.def"
    };

    for (int i = 0; i < VALUE_COUNT; i++) {
        struct value *const value = &parse_state->values[i];

        snprintf(value->name, sizeof value->name, "%s", value_options[i].name);
        for (char *at = value->name; *at != '\0'; at++)
            *at = *at == '_' ? '-' : *at;
        value->at = places[i];
        options[i] = value_options[i];
        options[i].name = value->name;
        options[i].key = KEY_VALUES + i;
    }
    memcpy(options + VALUE_COUNT, other_options, sizeof other_options);
}

/* Applies the default if the option was not given, and returns the value. Exits
 * if the value is out of range. */
static uint32_t resolve_value(struct argp_state *state,
                              const struct value *value, uint32_t min,
                              uint32_t max, uint32_t default_value)
{
    if (!value->given)
        *value->at = default_value < max ? default_value : max;
    if (*value->at < min || *value->at > max)
        argp_error(state, "--%s must be %u to %u, not %u", value->name, min,
                   max, *value->at);
    return *value->at;
}

static void check_values(struct argp_state *state,
                         const struct parse_state *parse_state)
{
    const struct config *const config = &parse_state->options->config;
    const uint32_t member_count = (uint32_t)config->member_count;
    const struct value *value = parse_state->values;

#define CONFIG_VALUE(name, min, max, default_value, text)                      \
    const uint32_t name =                                                      \
        resolve_value(state, value++, min, max, default_value);                \
    (void)name;
#include "dynamo/config.def"
    if (first > 0 && first < n)
        argp_error(state,
                   "--first must be between %u (--n) and %u (the number of "
                   "members), or 0 for all members",
                   n, member_count);
}

/* ---- All options ---- */

static void check(struct argp_state *state, struct parse_state *parse_state)
{
    struct config *config = &parse_state->options->config;
    const char *program = parse_state->options->program;
    size_t i = 0;

    if (program == NULL)
        argp_error(state, "--program is required, as in --program=register");
    if (config->member_count == 0)
        argp_error(state, "--members is required, as in --members=1,2,3");
    if (!parse_state->has_id)
        argp_error(state, "--id is required, as in --id=1");
    while (i < config->member_count && config->members[i] != config->self)
        i++;
    if (i == config->member_count)
        argp_error(state, "--id=%u is not listed in --members", config->self);
    if (parse_state->options->witness != NULL &&
        parse_state->options->store_folder == NULL)
        argp_error(state, "--witness requires --store=lmdb:FOLDER");
    check_values(state, parse_state);
    if (config->weights != NULL &&
        parse_state->weight_count != config->member_count)
        argp_error(state, "--weights needs one number per member");
    if (config->weights != NULL && config->gossip_ms > 0)
        argp_error(state, "--weights cannot be combined with --gossip-ms");
}

static error_t read_value(int key, const char *text, struct argp_state *state)
{
    struct parse_state *const parse_state = state->input;
    struct value *value;

    if (key < KEY_VALUES || key >= KEY_VALUES + VALUE_COUNT)
        return ARGP_ERR_UNKNOWN;
    value = &parse_state->values[key - KEY_VALUES];
    value->given = true;
    *value->at =
        (uint32_t)number_option(state, value->name, text, 0, UINT32_MAX);
    return 0;
}

static error_t read_cluster(int key, char *text, struct argp_state *state)
{
    struct parse_state *parse_state = state->input;
    struct config *config = &parse_state->options->config;

    switch (key) {
    case KEY_PROGRAM:
        parse_state->options->program = text;
        return 0;
    case KEY_CLUSTER:
        if (!cluster_name_is_valid(text))
            argp_error(state,
                       "--cluster must be 1 to %d letters, digits, dots, "
                       "hyphens or underscores",
                       CLUSTER_NAME_MAX);
        parse_state->options->cluster = text;
        return 0;
    case KEY_MEMBERS:
        read_members(state, parse_state->options, text);
        return 0;
    case KEY_STRATEGY:
        config->ring.strategy =
            (enum ring_strategy)number_option(state, "strategy", text, 1, 3);
        return 0;
    case KEY_TOKENS:
        config->ring.tokens =
            (uint32_t)number_option(state, "tokens", text, 1, RING_TOKENS_MAX);
        return 0;
    case KEY_PARTITIONS:
        config->ring.partitions = (uint32_t)number_option(
            state, "partitions", text, 1, RING_PARTITIONS_MAX);
        return 0;
    case KEY_WEIGHTS:
        parse_state->weight_count =
            read_weights(state, parse_state->options, text);
        return 0;
    case KEY_RING_SEED:
        config->ring.seed =
            number_option(state, "ring-seed", text, 0, UINT64_MAX);
        return 0;
    default:
        return read_value(key, text, state);
    }
}

static error_t read_option(int key, char *text, struct argp_state *state)
{
    struct parse_state *parse_state = state->input;
    struct node_options *options = parse_state->options;

    switch (key) {
    case KEY_ID:
        parse_state->has_id = true;
        options->config.self =
            (node_id)number_option(state, "id", text, 0, UINT32_MAX);
        return 0;
    case KEY_STORE:
        read_store(state, options, text);
        return 0;
    case KEY_STORE_MB:
        options->store_bytes =
            (size_t)number_option(state, "store-mb", text, 1, STORE_MB_MAX)
            << 20;
        return 0;
    case KEY_DISK:
        options->config.disk =
            (uint32_t)number_option(state, "disk", text, 1, UINT32_MAX);
        return 0;
    case KEY_WITNESS:
        options->witness = text;
        return 0;
    case KEY_PORT:
        options->port =
            (uint16_t)number_option(state, "port", text, 0, UINT16_MAX);
        return 0;
    case KEY_CLIENT_PORT:
        options->client_port =
            (uint16_t)number_option(state, "client-port", text, 0, UINT16_MAX);
        return 0;
    case KEY_TRACE:
        options->trace = text;
        return 0;
    case KEY_TRACE_MB:
        options->trace_bytes =
            (size_t)number_option(state, "trace-mb", text, 1, STORE_MB_MAX)
            << 20;
        return 0;
    case KEY_CLOCK_MS:
        options->clock_ms =
            number_option(state, "clock-ms", text, 1, UINT32_MAX);
        return 0;
    case KEY_RANDOM_SEED:
        options->random_seed =
            number_option(state, "random-seed", text, 0, UINT64_MAX);
        return 0;
    case KEY_CONTROL_FD:
        options->control_fd =
            (int)number_option(state, "control-fd", text, 0, INT_MAX);
        return 0;
    case ARGP_KEY_ARG:
        argp_error(state, "'%s' is not an option", text);
        return 0;
    case ARGP_KEY_END:
        check(state, parse_state);
        return 0;
    default:
        return read_cluster(key, text, state);
    }
}

void options_read(struct node_options *options, int argc, char **argv)
{
    struct argp_option all_options[VALUE_COUNT + sizeof other_options /
                                                     sizeof other_options[0]];
    const struct argp parser = {all_options, read_option, NULL, description,
                                NULL,        NULL,        NULL};
    struct parse_state parse_state = {.options = options};

    *options = (struct node_options){
        .config = {.ring = {RING_TOKENS, TOKENS, PARTITIONS, 0}, .disk = 1},
        .store_bytes = (size_t)STORE_MB << 20,
        .control_fd = -1,
    };
    list_options(&parse_state, all_options);
    if (argp_parse(&parser, argc, argv, 0, NULL, &parse_state) != 0)
        exit(EX_USAGE);
}
