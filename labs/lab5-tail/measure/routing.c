/* routing.c: compares server-driven and client-driven coordination, as in Table
 * 2 of the paper.
 *
 * A server-driven request goes to the load balancer or to a random node, which
 * coordinates it. A client-driven get goes to all replicas, and client.c
 * decides when it is complete. A client-driven put goes to the node that
 * client.c chooses.
 *
 * Half of the requests are puts. The load is open-loop: latency is measured
 * from each request's scheduled send time. */
#include "network.h"

#include "dynamo/client.h"
#include "dynamo/prng.h"

#include <stdlib.h>

enum route { SERVER, CLIENT, ROUTES };

struct operation {
    enum route route;
    bool is_put, done;
    uint64_t get; /* the get ID assigned by client.c */
};

struct run {
    const struct measure_options *options;
    struct measure_network *network;
    struct client *client;
    struct prng prng;
    uint64_t begin_us;
    struct operation *operations;
    struct histogram *gets[ROUTES], *puts[ROUTES];
};

/* Opens a client with a fixed view: a single partition, replicated on all
 * nodes. R is a majority. */
static struct client *open_client(size_t count)
{
    node_id nodes[MEASURE_NODES_MAX];
    const struct client_config config = {.seeds = nodes,
                                         .seed_count = count,
                                         .r = (uint32_t)count / 2 + 1,
                                         .poll_us = CLIENT_US_MAX,
                                         .wait_us = US_PER_S};
    const struct client_view view = {.stamp = 1,
                                     .nodes = nodes,
                                     .count = count,
                                     .partitions = 1,
                                     .n = (uint32_t)count,
                                     .replicas = nodes};
    struct client *client = NULL;

    for (size_t i = 0; i < count; i++)
        nodes[i] = (node_id)i;
    measure_need(client_open(&client, &config), "client_open");
    measure_need(client_learn(client, &view), "client_learn");
    return client;
}

void measure_check_client(void)
{
    struct client *client = open_client(1);
    node_id nodes[CLIENT_REPLICAS_MAX];
    uint64_t get = 0;
    size_t count;
    bool over;

    measure_need(client_get(client, 0, &get, nodes, &count), "client_get");
    measure_need(client_answered(client, get, 0, &over), "client_answered");
    measure_need(client_coordinator(client, 0, nodes), "client_coordinator");
    client_close(client);
}

static void send_client_driven(struct run *run, struct measure_request request)
{
    struct operation *operation = &run->operations[request.id];
    const char *function =
        operation->is_put ? "client_coordinator" : "client_get";
    node_id nodes[CLIENT_REPLICAS_MAX] = {0};
    size_t count = 1;

    if (operation->is_put) {
        measure_need(client_coordinator(run->client, 0, nodes), function);
    } else {
        request.command = COMMAND_HELD;
        measure_need(client_get(run->client, 0, &operation->get, nodes, &count),
                     function);
        measure_expect(count == run->options->nodes, function,
                       "did not return all N replicas");
    }
    for (size_t i = 0; i < count; i++) {
        measure_expect(nodes[i] < run->options->nodes, function,
                       "returned a node that is not a member");
        measure_send(run->network, nodes[i], request.id, request);
    }
}

static void start(struct run *run, uint64_t id, enum route route)
{
    const struct measure_options *options = run->options;
    const bool is_put = prng_below(&run->prng, 2) == 1;
    const struct measure_request request = {
        id, is_put ? COMMAND_SET : COMMAND_GET,
        (uint32_t)prng_below(&run->prng, options->keys), id};

    run->operations[id] = (struct operation){.route = route, .is_put = is_put};
    if (route == CLIENT)
        send_client_driven(run, request);
    else if (options->balancer != 0)
        measure_send(run->network, options->nodes, id, request);
    else
        measure_send(run->network, prng_below(&run->prng, options->nodes), id,
                     request);
}

static void on_reply(struct run *run, const struct measure_reply *reply)
{
    struct operation *operation = &run->operations[reply->id];
    struct histogram **latency = operation->is_put ? run->puts : run->gets;
    const uint64_t due_us =
        run->begin_us + reply->id * run->options->interval_us;

    if (operation->done)
        return; /* R other replicas were faster */
    operation->done = true;
    if (operation->route == CLIENT && !operation->is_put)
        measure_need(client_answered(run->client, operation->get,
                                     (node_id)reply->target, &operation->done),
                     "client_answered");
    if (operation->done && reply->id >= run->options->warmup)
        measure_need(histogram_record(latency[operation->route],
                                      reply->at_us - due_us, 1),
                     "histogram_record");
}

/* Runs the experiment. Requests alternate between the routes `first` and
 * `last`. */
static void run_routes(const struct measure_options *options, enum route first,
                       enum route last)
{
    static const char *const names[ROUTES][2] = {{"server_get", "server_put"},
                                                 {"client_get", "client_put"}};
    struct run run = {.options = options,
                      .network = measure_connect(options),
                      .client = open_client(options->nodes),
                      .prng = prng_seeded(1),
                      .operations = measure_allocate(options->requests,
                                                     sizeof *run.operations)};
    struct measure_reply reply;

    for (enum route route = first; route <= last; route++) {
        run.gets[route] = measure_histogram();
        run.puts[route] = measure_histogram();
    }
    run.begin_us = measure_now_us();
    for (uint64_t id = 0; id < options->requests; id++) {
        while (measure_receive(
            run.network, run.begin_us + id * options->interval_us, &reply))
            on_reply(&run, &reply);
        start(&run, id, id % 2 == 0 ? first : last);
    }
    while (measure_in_flight(run.network) > 0 &&
           measure_receive(run.network, UINT64_MAX, &reply))
        on_reply(&run, &reply);
    for (uint64_t id = 0; id < options->requests; id++)
        measure_expect(run.operations[id].done, "client_answered",
                       "did not complete a get that all replicas answered");
    for (enum route route = first; route <= last; route++) {
        measure_print_histogram(options->out, names[route][0], run.gets[route]);
        measure_print_histogram(options->out, names[route][1], run.puts[route]);
        histogram_close(run.gets[route]);
        histogram_close(run.puts[route]);
    }
    free(run.operations);
    client_close(run.client);
    measure_disconnect(run.network);
}

void measure_server_driven(const struct measure_options *options)
{
    run_routes(options, SERVER, SERVER);
}

void measure_client_driven(const struct measure_options *options)
{
    run_routes(options, CLIENT, CLIENT);
}

void measure_both_routes(const struct measure_options *options)
{
    run_routes(options, SERVER, CLIENT);
}
