/* calls_client.c: host call handlers for client.h. */
#include "dynamo/client.h"
#include "handles.h"
#include "out_parameters.h"

#include <string.h>

DEFINE_HANDLES(static, client)

/* client_open(client, *config, [seed, ...] or nil, r, poll_us, wait_us)
 *     -> [code, created] */
static void call_client_open(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct client_config config;
    struct client *created = NULL;
    bool is_null = read_null_request(in);
    uint32_t *seeds;
    int code;

    memset(&config, 0, sizeof config);
    seeds = read_words(in, &config.seed_count);
    config.seeds = seeds;
    config.r = (uint32_t)read_uint(in);
    config.poll_us = read_uint(in);
    config.wait_us = read_uint(in);
    code =
        client_open(place.nowhere ? NULL : &created, is_null ? NULL : &config);
    free(seeds);
    answer_client(out, place, code, created);
}

/* client_ask(client, now, random, *node) -> [code, node, untouched] */
static void call_client_ask(struct reader *in, struct writer *out)
{
    struct client *client = read_client(in);
    uint64_t now_us = read_uint(in);
    uint64_t random = read_uint(in);
    struct result node = read_result(in, sizeof(uint32_t));
    int code = client_ask(client, now_us, random, place_of(node));

    answer_one(out, code, node, answer_word);
}

/* client_next(client, *at) -> [code, at, untouched] */
static void call_client_next(struct reader *in, struct writer *out)
{
    struct client *client = read_client(in);
    struct result at = read_result(in, sizeof(uint64_t));
    int code = client_next(client, place_of(at));

    answer_one(out, code, at, answer_us);
}

/* client_learn(client, *view, stamp, [node, ...] or nil, partitions, n,
 *              [replica, ...] or nil) -> [code] */
static void call_client_learn(struct reader *in, struct writer *out)
{
    struct client *client = read_client(in);
    struct client_view view;
    uint32_t *nodes, *replicas;
    size_t replica_count;
    bool is_null = read_null_request(in);

    memset(&view, 0, sizeof view);
    view.stamp = read_uint(in);
    nodes = read_words(in, &view.count);
    view.nodes = nodes;
    view.partitions = (uint32_t)read_uint(in);
    view.n = (uint32_t)read_uint(in);
    replicas = read_words(in, &replica_count);
    view.replicas = replicas;
    answer_code(out, client_learn(client, is_null ? NULL : &view));
    free(nodes);
    free(replicas);
}

/* client_missing(client, node) -> [code] */
static void call_client_missing(struct reader *in, struct writer *out)
{
    struct client *client = read_client(in);

    answer_code(out, client_missing(client, (uint32_t)read_uint(in)));
}

/* client_get(client, partition, *get, *nodes, *count)
 *     -> [code, get, [node, ...], untouched_count]
 *
 * untouched_count is the number of untouched outputs among `get` and
 * `count`. */
static void call_client_get(struct reader *in, struct writer *out)
{
    struct client *client = read_client(in);
    uint32_t partition = (uint32_t)read_uint(in);
    struct result get = read_result(in, sizeof(uint64_t));
    struct result nodes =
        read_result(in, CLIENT_REPLICAS_MAX * sizeof(uint32_t));
    struct result count = read_result(in, sizeof(size_t));
    int code = client_get(client, partition, place_of(get), place_of(nodes),
                          place_of(count));
    const size_t *counted = count.room;
    size_t given = 0;
    const unsigned untouched = is_untouched(get) + is_untouched(count);

    if (code == DYN_OK && !is_untouched(count))
        given = *counted < CLIENT_REPLICAS_MAX ? *counted : CLIENT_REPLICAS_MAX;
    write_array(out, 4);
    write_int(out, code);
    answer_us(out, get);
    write_nodes(out, nodes.room, given);
    write_uint(out, untouched);
    free(nodes.room);
    free(count.room);
}

/* client_answered(client, get, node, *over) -> [code, over, untouched] */
static void call_client_answered(struct reader *in, struct writer *out)
{
    struct client *client = read_client(in);
    uint64_t get = read_uint(in);
    uint32_t node = (uint32_t)read_uint(in);
    struct result over = read_result(in, sizeof(bool));
    int code = client_answered(client, get, node, place_of(over));

    answer_one(out, code, over, answer_bool);
}

/* client_give_up(client, get) -> [code] */
static void call_client_give_up(struct reader *in, struct writer *out)
{
    struct client *client = read_client(in);

    answer_code(out, client_give_up(client, read_uint(in)));
}

/* client_coordinator(client, partition, *node) -> [code, node, untouched] */
static void call_client_coordinator(struct reader *in, struct writer *out)
{
    struct client *client = read_client(in);
    uint32_t partition = (uint32_t)read_uint(in);
    struct result node = read_result(in, sizeof(uint32_t));
    int code = client_coordinator(client, partition, place_of(node));

    answer_one(out, code, node, answer_word);
}

const struct call client_calls[] = {
    {"client_open", 6, call_client_open},
    {"client_close", 1, call_client_close},
    {"client_ask", 4, call_client_ask},
    {"client_next", 2, call_client_next},
    {"client_learn", 7, call_client_learn},
    {"client_missing", 2, call_client_missing},
    {"client_get", 5, call_client_get},
    {"client_answered", 4, call_client_answered},
    {"client_give_up", 2, call_client_give_up},
    {"client_coordinator", 3, call_client_coordinator},
    {NULL, 0, NULL},
};
