#define _GNU_SOURCE
#include "runtime/redis_local.h"

#include "runtime/redis_reply.h"

#include <inttypes.h>
#include <unistd.h>

void handle_ping(const struct command *command, struct buffer *response)
{
    if (command->count == 2)
        resp_bulk(response, command->words[1]);
    else
        buffer_add_text(response, "+PONG\r\n");
}

/* Prints latency statistics in microseconds, measured from the submission of a
 * request to the program's reply. */
static void print_latency(struct buffer *text, const char *what,
                          const struct latency *latency)
{
    static const struct {
        const char *name;
        uint32_t per_million;
    } percentiles[] = {
        {"p50", 500000}, {"p95", 950000}, {"p99", 990000}, {"p99.9", 999000}};

    buffer_print(text, "%ss:%" PRIu64 "\r\n", what, latency->count);
    for (size_t i = 0; i < sizeof percentiles / sizeof percentiles[0]; i++)
        buffer_print(text, "%s_us_%s:%" PRIu64 "\r\n", what,
                     percentiles[i].name,
                     latency_percentile(latency, percentiles[i].per_million));
    buffer_print(text, "%s_us_most:%" PRIu64 "\r\n", what, latency->max_us);
}

/* Prints the program's status (node_status.h) with Redis's punctuation. For
 * example, "members: 1 2 3" becomes "members:1,2,3". */
static void print_status(struct buffer *text, const struct node_info *info)
{
    struct buffer status = {0};

    info->read_status(info->owner, &status);
    for (size_t i = 0; i < status.size; i++) {
        if (status.data[i] == '\n')
            buffer_add_text(text, "\r\n");
        else if (status.data[i] != ' ')
            buffer_add(text, &status.data[i], 1);
        else if (i > 0 && status.data[i - 1] != ':')
            buffer_add_text(text, ",");
    }
    buffer_free(&status);
    buffer_print(text, "hints_pending:%" PRIu64 "\r\n", *info->hints);
}

/* The Cluster section runs one of the program's handlers, so a client that only
 * polls the counters can omit it by naming another section. */
static bool wants_cluster_section(const struct command *command)
{
    static const char *const names[] = {"cluster", "default", "all",
                                        "everything"};

    for (size_t i = 1; i < command->count; i++)
        for (size_t j = 0; j < sizeof names / sizeof names[0]; j++)
            if (command_word_is(command, i, names[j]))
                return true;
    return command->count == 1;
}

bool redis_reads_audit(const struct command *command,
                       const struct node_info *info)
{
    return info->audit != NULL && command_word_is(command, 0, "INFO") &&
           wants_cluster_section(command);
}

/* Client libraries check the fields of the Server section before they use a
 * connection. */
void handle_info(const struct command *command, const struct node_info *info,
                 const struct redis_session *session, struct buffer *response)
{
    struct buffer text = {0};

    buffer_add_text(&text, "# Server\r\nredis_version:7.0.0\r\n"
                           "redis_mode:standalone\r\nrole:master\r\n"
                           "loading:0\r\n\r\n");
    buffer_print(&text, "# Node\r\nnode_id:%" PRIu32 "\r\nprogram:%s\r\n",
                 info->node, info->program);
    buffer_print(&text, "process_id:%ld\r\npeer_port:%u\r\nclient_port:%u\r\n",
                 (long)getpid(), info->peer_port, info->client_port);
    buffer_print(&text, "cluster:%s\r\ndisk:%" PRIu32 "\r\n", info->cluster,
                 info->disk);
    if (info->status && wants_cluster_section(command)) {
        buffer_add_text(&text, "\r\n# Cluster\r\n");
        print_status(&text, info);
    }
    buffer_add_text(&text, "\r\n# Counts\r\n");
#define NODE_COUNT(name, meaning)                                              \
    buffer_print(&text, "%s:%" PRIu64 "\r\n", #name, info->counts->name);
    NODE_COUNTS(NODE_COUNT)
#undef NODE_COUNT
    if (info->next_timer_ms != NULL) {
        uint64_t ms = info->next_timer_ms(info->owner);

        if (ms != UINT64_MAX)
            buffer_print(&text, "next_timer_ms:%" PRIu64 "\r\n", ms);
    }
    buffer_add_text(&text, "\r\n# Latency\r\n");
    print_latency(&text, "get", info->gets);
    print_latency(&text, "put", info->puts);
    resp_verbatim(response, session->resp3,
                  (struct slice){text.data, text.size});
    buffer_free(&text);
}

/* The only settings that CONFIG GET reports. Tools such as redis-benchmark
 * query them. */
static const struct {
    const char *name, *value;
} settings[] = {{"save", ""}, {"appendonly", "no"}, {"databases", "1"}};

enum { SETTINGS = sizeof settings / sizeof settings[0] };

static bool is_requested(const struct command *command, const char *name)
{
    for (size_t i = 2; i < command->count; i++)
        if (command_word_is(command, i, name) ||
            command_word_is(command, i, "*"))
            return true;
    return false;
}

void handle_config(const struct command *command,
                   const struct redis_session *session, struct buffer *response)
{
    size_t count = 0;

    if (!command_word_is(command, 1, "GET") || command->count < 3) {
        resp_error(response, "ERR only CONFIG GET is supported; configure the "
                             "node on its command line");
        return;
    }
    for (size_t i = 0; i < SETTINGS; i++)
        count += is_requested(command, settings[i].name);
    resp_map(response, session->resp3, count);
    for (size_t i = 0; i < SETTINGS; i++) {
        if (!is_requested(command, settings[i].name))
            continue;
        resp_text(response, settings[i].name);
        resp_text(response, settings[i].value);
    }
}

void handle_select(const struct command *command, struct buffer *response)
{
    if (command_word_is(command, 1, "0"))
        resp_ok(response);
    else
        resp_error(response, "ERR only database 0 exists");
}

/* Returns an empty command table, which clients accept. */
void handle_command(const struct command *command,
                    const struct redis_session *session,
                    struct buffer *response)
{
    if (command_word_is(command, 1, "COUNT"))
        resp_number(response, 0);
    else if (command_word_is(command, 1, "DOCS"))
        resp_map(response, session->resp3, 0);
    else
        resp_array(response, 0);
}
