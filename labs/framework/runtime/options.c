#define _GNU_SOURCE
#include "runtime/options.h"

#include "base/programs.h"
#include "runtime/address.h"
#include "runtime/frame.h"
#include "runtime/number_option.h"
#include "runtime/utf8.h"
#include "store/wal.h"

#include <argp.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sysexits.h>

#ifndef NODE_PROGRAMS /* an export has only one */
#define NODE_PROGRAMS "ring, register, masking, vclock, dvv or dynamo"
#endif

enum {
    STORE_MB_MAX = 1 << 20,
    LOG_MB_MAX = 64,
    TOKENS = 8,
    PARTITIONS = 64,
    GOSSIP_MS = 1000, /* the default if a cluster file sets `first` */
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
    KEY_LOG_MB,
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
    KEY_NAME,
    KEY_DATA,
    KEY_LISTEN,
    KEY_PRINT_PASSWORD,
    KEY_VALUES, /* key of the first option from config.def */
};

enum {
    VALUE_COUNT = 0
#define CONFIG_VALUE(name, min, max, default_value, text) +1
#include "dynamo/config.def"
};

/* Option groups, in the order in which --help prints them. */
enum { STANDALONE = 1, CLUSTER, CLUSTER_LAB4, NODE, CHILD };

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
    {0, 0, 0, 0,
     "Options of a standalone node, with --cluster=FILE:", STANDALONE},
    {"name", KEY_NAME, "NAME", 0, "run this node of the cluster file",
     STANDALONE},
    {"data", KEY_DATA, "FOLDER", 0,
     "data folder (default: data/NAME, next to the cluster file)", STANDALONE},
    {"listen", KEY_LISTEN, "ADDRESS", 0,
     "IP address to listen on (default: the node's address in the cluster "
     "file, or all addresses if it has a host name there)",
     STANDALONE},
    {"print-password", KEY_PRINT_PASSWORD, 0, 0,
     "print the password that clients must send with AUTH, and exit",
     STANDALONE},
    {0, 0, 0, 0, "Cluster options (must be the same on all nodes):", CLUSTER},
    {"members", KEY_MEMBERS, "1,2,3", 0, "IDs of all nodes, including this one",
     CLUSTER},
    {"cluster", KEY_CLUSTER, "NAME", 0,
     "name of the cluster; stores and peers of other clusters are refused "
     "(default: the name in the store, or \"" CLUSTER_DEFAULT "\")",
     CLUSTER},
    {"program", KEY_PROGRAM, "NAME", 0, "program to run: " NODE_PROGRAMS,
     CLUSTER},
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
    {0, 0, 0, 0, "Options of a node without a cluster file:", CHILD},
    {"id", KEY_ID, "N", 0, "ID of this node; must be listed in --members",
     CHILD},
    {"store", KEY_STORE, "memory|lmdb:FOLDER", 0,
     "storage engine (default: memory)", CHILD},
    {"store-mb", KEY_STORE_MB, "MB", 0,
     "maximum size of the store (default: 65536, or less if the address space "
     "is limited)",
     NODE},
    {"log-mb", KEY_LOG_MB, "MB", 0,
     "size of the write-ahead log; with a smaller log, a node starts faster "
     "but needs more checkpoints (default: 8)",
     NODE},
    {"disk", KEY_DISK, "N", 0,
     "generation of this node's store; increase it whenever the node "
     "restarts after losing its store (default: 1)",
     NODE},
    {"witness", KEY_WITNESS, "FILE", 0,
     "record the store's progress in FILE, which must be outside the store's "
     "folder, and refuse a store that has been replaced with an older copy",
     CHILD},
    {"port", KEY_PORT, "PORT", 0, "port for peers (default: any free port)",
     CHILD},
    {"client-port", KEY_CLIENT_PORT, "PORT", 0,
     "port for Redis clients (default: any free port)", CHILD},
    {"trace", KEY_TRACE, "FILE", 0, "write a trace to FILE as JSON lines",
     NODE},
    {"trace-mb", KEY_TRACE_MB, "MB", 0,
     "stop tracing at this file size (default: no limit)", NODE},
    {"clock-ms", KEY_CLOCK_MS, "MS", 0,
     "use a stepped clock: it starts at this time, and advances only when the "
     "parent sends a line such as \"clock 1500\"",
     CHILD},
    {"random-seed", KEY_RANDOM_SEED, "N", 0,
     "seed for the program's random numbers", NODE},
    {"control-fd", KEY_CONTROL_FD, "FD", 0,
     "use this file descriptor as the control channel instead of standard "
     "input and output",
     CHILD},
    {0},
};

static const char usage[] = "--cluster=FILE --name=NAME\n"
                            "--program=NAME --members=1,2,3 --id=N";

static const char description[] =
    "Runs one node of a Dynamo store.\v"
    "A standalone node runs until it receives SIGTERM. It reads the cluster "
    "options from a file such as this:\n\n"
    "  cluster shop\n"
    "  program dynamo\n"
    "  secret-file cluster.secret\n"
    "  node a 192.0.2.1 7001\n"
    "  node b 192.0.2.2 7001\n\n"
    "The secret is required on any address other than 127.0.0.1. Traffic is "
    "not encrypted.\n\n"
    "Without a cluster file, the node listens on 127.0.0.1, refuses other "
    "users, and prints its ports, as in \"node 1 peer 40001 client 40002\". "
    "The parent process can send it peer addresses at "
    "any time, one per line, as in \"peer 2 127.0.0.1 40011\". The node exits "
    "on the line \"stop\" or at the end of its input. To try it, run: "
    "redis-cli -p 40002 SET key value.";

/* Parser state. Options are validated against each other after all of them have
 * been read. */
struct parse_state {
    struct node_options *options;
    const struct argp_option *all_options;
    /* The name of a given option that requires a cluster file, and of one that
     * conflicts with it. Both may be NULL. */
    const char *needs_file, *excludes_file;
    bool has_id, print_password;
    char location[PATH_SIZE]; /* in the cluster file, for option_error */
    size_t weight_count;
    struct value {
        char name[OPTION_NAME_MAX]; /* option name, such as gossip-ms */
        bool given;
        unsigned line; /* in the cluster file, or 0 */
        uint32_t *at;  /* points into options->config */
    } values[VALUE_COUNT];
};

/* Attributes later errors to a line of the cluster file, or to the whole file
 * if `line` is 0. Does nothing if there is no cluster file. */
static void set_location(struct argp_state *state, unsigned line)
{
    struct parse_state *const parse_state = state->input;
    const char *const path = parse_state->options->file.path;

    if (path == NULL)
        return;
    if (line > 0)
        snprintf(parse_state->location, PATH_SIZE, "%s:%u", path, line);
    else
        snprintf(parse_state->location, PATH_SIZE, "%s", path);
    state->hook = parse_state->location;
}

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
            option_error(state, "--members takes at most %d nodes",
                         MEMBERS_MAX);
        options->members[count++] =
            (node_id)number_option(state, "members", word, 0, UINT32_MAX - 1);
    }
    free(copy);
    qsort(options->members, count, sizeof options->members[0], compare_ids);
    for (size_t i = 1; i < count; i++)
        if (options->members[i] == options->members[i - 1])
            option_error(state, "--members lists node %u twice",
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
            option_error(state, "--weights needs one number per member");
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
        option_error(state, "--store must be memory or lmdb:FOLDER, not '%s'",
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
    set_location(state, value->line);
    if (!value->given)
        *value->at = default_value < max ? default_value : max;
    if (*value->at < min || *value->at > max)
        option_error(state, "--%s must be %u to %u, not %u", value->name, min,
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
    set_location(state, 0);
    if (first > 0 && first < n)
        option_error(state,
                     "--first must be between %u (--n) and %u (the number of "
                     "members), or 0 for all members",
                     n, member_count);
}

/* ---- All options ---- */

static void check(struct argp_state *state, struct parse_state *parse_state)
{
    struct config *config = &parse_state->options->config;
    const char *program = parse_state->options->program;
    const char *cluster = parse_state->options->cluster;
    size_t i = 0;

    if (cluster != NULL && !cluster_name_is_valid(cluster))
        option_error(state,
                     "--cluster must be 1 to %d letters, digits, dots, hyphens "
                     "or underscores",
                     CLUSTER_NAME_MAX);
    if (program == NULL)
        option_error(state, "--program is required, as in --program=register");
    if (config->member_count == 0)
        option_error(state, "--members is required, as in --members=1,2,3");
    if (!parse_state->has_id)
        option_error(state, "--id is required, as in --id=1");
    while (i < config->member_count && config->members[i] != config->self)
        i++;
    if (i == config->member_count)
        option_error(state, "--id=%u is not listed in --members", config->self);
    if (parse_state->options->witness != NULL &&
        parse_state->options->store_folder == NULL)
        option_error(state, "--witness requires --store=lmdb:FOLDER");
    check_values(state, parse_state);
    if (config->weights != NULL &&
        parse_state->weight_count != config->member_count)
        option_error(state, "--weights needs one number per member");
    if (config->weights != NULL && config->gossip_ms > 0)
        option_error(state, "--weights cannot be combined with --gossip-ms");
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

static error_t read_cluster(int key, const char *text, struct argp_state *state)
{
    struct parse_state *parse_state = state->input;
    struct config *config = &parse_state->options->config;

    switch (key) {
    case KEY_PROGRAM:
        parse_state->options->program = text;
        return 0;
    case KEY_CLUSTER:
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

/* ---- The cluster file ---- */

static bool is_cluster_option(const struct argp_option *option)
{
    return option->group == CLUSTER || option->group == CLUSTER_LAB4;
}

static void read_setting(struct argp_state *state,
                         const struct cluster_setting *setting)
{
    struct parse_state *const parse_state = state->input;
    const struct argp_option *option = parse_state->all_options;

    while (option->group != 0 &&
           (option->name == NULL || strcmp(option->name, setting->name) != 0))
        option++;
    if (!is_cluster_option(option) || option->key == KEY_MEMBERS)
        cluster_file_fail(
            &parse_state->options->file, setting->line,
            "unknown setting '%.*s'; expected node, secret-file, or a cluster "
            "option from --help such as n",
            utf8_prefix(setting->name, QUOTED_MAX), setting->name);
    if (option->key >= KEY_VALUES)
        parse_state->values[option->key - KEY_VALUES].line = setting->line;
    set_location(state, setting->line);
    read_cluster(option->key, setting->value, state);
    set_location(state, 0);
}

/* Overrides the default that config.def has for `field`. */
static void set_default(struct parse_state *parse_state, uint32_t *field,
                        uint32_t number)
{
    for (size_t i = 0; i < VALUE_COUNT; i++) {
        struct value *const value = &parse_state->values[i];

        if (value->at == field && !value->given) {
            value->given = true;
            *field = number;
        }
    }
}

static void read_file(struct argp_state *state)
{
    struct parse_state *const parse_state = state->input;
    struct node_options *const options = parse_state->options;
    struct cluster_file *const file = &options->file;
    struct config *const config = &options->config;

    cluster_file_read(file, options->cluster);
    options->cluster = NULL;
    for (size_t i = 0; i < file->setting_count; i++)
        read_setting(state, &file->settings[i]);
    if (options->cluster == NULL)
        cluster_file_fail(
            file, 0,
            "the cluster has no name; add a line such as 'cluster shop'");
    if (options->program == NULL)
        cluster_file_fail(
            file, 0,
            "the program is missing; add a line such as 'program dynamo'");
    for (size_t i = 0; i < file->node_count; i++) {
        cluster_file_check_host(file, file->nodes[i].host);
        options->members[i] = (node_id)i + 1;
    }
    config->members = options->members;
    config->member_count = file->node_count;
    if (program_named(options->program)->protocol == PROTOCOL_RING)
        set_default(parse_state, &config->n, 1);
    if (config->first > 0)
        set_default(parse_state, &config->gossip_ms, GOSSIP_MS);
}

/* Sets the ID, the ports, and the defaults of --listen and --data. */
static void select_node(struct node_options *options)
{
    const struct cluster_file *const file = &options->file;
    const struct cluster_node *node = file->nodes;
    char data[sizeof "data/" + CLUSTER_NAME_MAX];
    union address address;

    while (strcmp(node->name, options->name) != 0)
        if (++node == file->nodes + file->node_count)
            cluster_file_fail(file, 0,
                              "there is no node '%s'; pass the name from a "
                              "node line, as in --name=%s",
                              options->name, file->nodes[0].name);
    options->config.self = (node_id)(node - file->nodes) + 1;
    options->port = node->peer_port;
    options->client_port = node->client_port;
    /* A machine often resolves its own name differently than its peers do. On
     * Debian, the result is 127.0.1.1. */
    if (options->listen == NULL)
        options->listen =
            address_parse(&address, node->host, 0) ? node->host : ADDRESS_ANY;
    cluster_file_check_host(file, options->listen);
    snprintf(data, sizeof data, "data/%s", node->name);
    if (options->data[0] == '\0')
        cluster_file_resolve(file, data, options->data, sizeof options->data);
}

[[noreturn]] static void print_password(const struct cluster_file *file)
{
    if (file->secret.size == 0)
        cluster_file_fail(
            file, 0, "there is no secret-file, so clients need no password");
    exit(puts(file->secret.password) >= 0 && fflush(stdout) == 0 ? EX_OK
                                                                 : EX_IOERR);
}

static void configure_standalone(struct argp_state *state)
{
    struct parse_state *const parse_state = state->input;
    struct node_options *const options = parse_state->options;

    if (options->cluster == NULL ||
        (options->name == NULL && !parse_state->print_password))
        option_error(
            state,
            "a standalone node needs both --cluster=FILE and --name=NAME");
    if (parse_state->excludes_file != NULL)
        option_error(state,
                     "--%s cannot be combined with --%s, because a standalone "
                     "node takes its settings from the cluster file",
                     parse_state->excludes_file, parse_state->needs_file);
    read_file(state);
    if (parse_state->print_password)
        print_password(&options->file);
    select_node(options);
    parse_state->has_id = true;
    if (options->config.disk > 1 &&
        program_named(options->program)->protocol != PROTOCOL_DYNAMO)
        cluster_file_fail(&options->file, 0,
                          "--disk requires 'program dynamo', because the other "
                          "programs cannot recover a lost store");
}

/* ---- The command line ---- */

/* Records whether an option requires a cluster file or conflicts with it. */
static void classify_option(struct parse_state *parse_state, int key)
{
    const struct argp_option *option = parse_state->all_options;

    for (; option->group != 0; option++) {
        if (option->name == NULL || option->key != key || key == KEY_CLUSTER)
            continue;
        if (option->group == STANDALONE)
            parse_state->needs_file = option->name;
        else if (option->group != NODE)
            parse_state->excludes_file = option->name;
    }
}

static void finish(struct argp_state *state)
{
    struct parse_state *const parse_state = state->input;

    if (parse_state->needs_file != NULL ||
        (parse_state->excludes_file == NULL &&
         parse_state->options->cluster != NULL))
        configure_standalone(state);
    else
        parse_state->options->listen = ADDRESS_LOOPBACK;
    check(state, parse_state);
}

static error_t read_standalone(int key, const char *text,
                               struct argp_state *state)
{
    struct parse_state *const parse_state = state->input;
    struct node_options *const options = parse_state->options;
    union address address;

    switch (key) {
    case KEY_NAME:
        options->name = text;
        return 0;
    case KEY_DATA:
        if (text[0] == '\0' || strlen(text) >= sizeof options->data)
            option_error(state, "--data must be the path of a folder");
        memcpy(options->data, text, strlen(text) + 1);
        return 0;
    case KEY_LISTEN:
        if (!address_parse(&address, text, 0))
            option_error(
                state,
                "--listen must be an IP address, such as 0.0.0.0, not '%s'",
                text);
        options->listen = text;
        return 0;
    case KEY_PRINT_PASSWORD:
        parse_state->print_password = true;
        return 0;
    default:
        return read_cluster(key, text, state);
    }
}

static error_t read_option(int key, char *text, struct argp_state *state)
{
    struct parse_state *parse_state = state->input;
    struct node_options *options = parse_state->options;

    classify_option(parse_state, key);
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
    case KEY_LOG_MB:
        options->log_bytes =
            (uint32_t)number_option(state, "log-mb", text, 1, LOG_MB_MAX) << 20;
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
        option_error(state, "'%s' is not an option", text);
    case ARGP_KEY_END:
        finish(state);
        return 0;
    default:
        return read_standalone(key, text, state);
    }
}

void options_read(struct node_options *options, int argc, char **argv)
{
    struct argp_option all_options[VALUE_COUNT + sizeof other_options /
                                                     sizeof other_options[0]];
    const struct argp parser = {all_options, read_option, usage, description,
                                NULL,        NULL,        NULL};
    struct parse_state parse_state = {.options = options,
                                      .all_options = all_options};

    *options = (struct node_options){
        .config = {.ring = {RING_TOKENS, TOKENS, PARTITIONS, 0}, .disk = 1},
        .log_bytes = WAL_SIZE,
        .control_fd = -1,
    };
    list_options(&parse_state, all_options);
    if (argp_parse(&parser, argc, argv, 0, NULL, &parse_state) != 0)
        exit(EX_USAGE);
}
