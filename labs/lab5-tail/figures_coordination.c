/* figures_coordination.c: reproduces Table 2 of the paper. Compares
 * client-driven coordination, in which your client.c contacts the replicas
 * directly, with server-driven coordination, in which a load balancer sends
 * each request to a random node. */
#include "dynamo/client.h"
#include "figures.h"

/* The cluster has five nodes, each of which stalls occasionally. */
enum {
    NODES = 5,
    PARTITIONS = 5,
    REPLICAS = 3,
    QUORUM = 2, /* R and W */
    REQUESTS = 100000,
};

/* Randomly sampled processing times and one-way network delays for one
 * request. */
struct delays {
    uint64_t node_us[NODES], hop_us[NODES];
    uint64_t client_hop_us;
};

/* The duration of each node's current stall, or 0 if the node is not
 * stalled. */
struct stalls {
    uint64_t us[NODES];
};

static struct stalls sample_stalls(struct prng *prng)
{
    struct stalls stalls = {{0}};

    for (int i = 0; i < NODES; i++)
        if (prng_below(prng, 33) == 0)
            stalls.us[i] = whole_us(10.0 * MS - 10.0 * MS * log(uniform(prng)));
    return stalls;
}

static struct delays sample_delays(struct prng *prng,
                                   const struct stalls *stalls)
{
    struct delays delays;

    for (int i = 0; i < NODES; i++) {
        delays.node_us[i] =
            whole_us(log_normal(prng, 0.4 * MS, 0.5)) + stalls->us[i];
        delays.hop_us[i] = whole_us(log_normal(prng, 0.15 * MS, 0.3));
    }
    delays.client_hop_us = whole_us(log_normal(prng, 0.15 * MS, 0.3));
    return delays;
}

/* Returns the time until two of the three replicas have replied to the
 * coordinator `self`. If `self` is a replica, its own reply takes no time. */
static uint64_t gather_us(const struct delays *delays, const node_id *replicas,
                          node_id self)
{
    uint64_t us[REPLICAS];
    struct times times = {us, REPLICAS};

    for (int i = 0; i < REPLICAS; i++)
        us[i] = replicas[i] == self ? 0
                                    : 2 * delays->hop_us[replicas[i]] +
                                          delays->node_us[replicas[i]];
    sort(&times);
    return us[QUORUM - 1];
}

/* Returns the latency of a put that the replica `self` coordinates. It writes
 * locally, then waits for one other replica. */
static uint64_t coordinated_us(const struct delays *delays,
                               const node_id *replicas, node_id self)
{
    return delays->node_us[self] + gather_us(delays, replicas, self);
}

/* Returns the latency of a client-driven get, which ends when client.c reports
 * that it is complete. */
static uint64_t client_get_us(struct client *client,
                              const struct delays *delays, uint32_t partition,
                              node_id *replicas)
{
    node_id nodes[CLIENT_REPLICAS_MAX];
    uint64_t get = 0, at_us = 0;
    bool over = false;
    size_t count = 0;

    check(client_get(client, partition, &get, nodes, &count), "client_get");
    if (count != REPLICAS)
        fail("client_get", "did not return all N replicas");
    for (int i = 0; i < REPLICAS; i++) {
        if (nodes[i] >= NODES)
            fail("client_get", "returned a node that is not a member");
        replicas[i] = nodes[i];
    }
    /* Deliver the replies in order of arrival. */
    for (size_t answers = 0; answers < count && !over; answers++) {
        size_t next = 0;
        uint64_t next_us = UINT64_MAX;

        for (size_t i = 0; i < count; i++) {
            const uint64_t us =
                2 * delays->hop_us[replicas[i]] + delays->node_us[replicas[i]];

            if (nodes[i] != NODES && us < next_us) {
                next = i;
                next_us = us;
            }
        }
        nodes[next] = NODES; /* mark the replica as having replied */
        at_us = next_us;
        check(client_answered(client, get, replicas[next], &over),
              "client_answered");
    }
    if (!over)
        fail("client_answered",
             "did not complete a get after all replicas replied");
    return at_us;
}

static struct client *open_client(void)
{
    const node_id seed = 0;
    const struct client_config config = {.seeds = &seed,
                                         .seed_count = 1,
                                         .r = QUORUM,
                                         .poll_us = 10 * MILLION,
                                         .wait_us = 100 * MS};
    node_id nodes[NODES], replicas[PARTITIONS * REPLICAS];
    const struct client_view view = {.stamp = 1,
                                     .nodes = nodes,
                                     .count = NODES,
                                     .partitions = PARTITIONS,
                                     .n = REPLICAS,
                                     .replicas = replicas};
    struct client *client = NULL;

    for (node_id i = 0; i < NODES; i++)
        nodes[i] = i;
    for (node_id i = 0; i < PARTITIONS * REPLICAS; i++)
        replicas[i] = (i / REPLICAS + i % REPLICAS) % NODES;
    check(client_open(&client, &config), "client_open");
    if (client == NULL)
        fail("client_open", "returned DYN_OK but no client");
    check(client_learn(client, &view), "client_learn");
    return client;
}

static bool is_replica(const node_id *replicas, node_id node)
{
    for (int i = 0; i < REPLICAS; i++)
        if (replicas[i] == node)
            return true;
    return false;
}

static void print_comparison(const char *name, struct times *by_client,
                             struct times *by_server)
{
    struct times *const both[] = {by_client, by_server};

    printf("\"%s\":{\"means\":[", name);
    for (int route = 0; route < 2; route++) {
        double sum = 0;

        for (size_t i = 0; i < both[route]->count; i++)
            sum += (double)both[route]->us[i];
        printf("%s%.1f", route == 0 ? "" : ",",
               sum / (double)both[route]->count);
        sort(both[route]);
    }
    printf("],");
    print_percentiles((const struct times *const[]){by_client, by_server}, 2);
    printf("}");
    free(by_client->us);
    free(by_server->us);
}

void figures_coordination(const struct options *options)
{
    struct prng prng = prng_seeded(options->seed);
    struct client *const client = open_client();
    struct times gets[2] = {allocate_times(REQUESTS), allocate_times(REQUESTS)};
    struct times puts[2] = {allocate_times(REQUESTS), allocate_times(REQUESTS)};

    for (size_t i = 0; i < REQUESTS; i++) {
        const uint32_t partition = (uint32_t)prng_below(&prng, PARTITIONS);
        const node_id random_node = (node_id)prng_below(&prng, NODES);
        const struct stalls stalls = sample_stalls(&prng);
        struct delays delays = sample_delays(&prng, &stalls);
        node_id replicas[REPLICAS], first = 0;
        uint64_t us;

        gets[0].us[i] = client_get_us(client, &delays, partition, replicas);
        gets[1].us[i] = 2 * delays.client_hop_us + delays.node_us[random_node] +
                        gather_us(&delays, replicas, random_node);
        check(client_coordinator(client, partition, &first),
              "client_coordinator");
        if (!is_replica(replicas, first))
            fail("client_coordinator", "returned a node that is not a replica");
        /* The put immediately follows the get, so the same nodes are still
         * stalled. */
        delays = sample_delays(&prng, &stalls);
        puts[0].us[i] =
            2 * delays.client_hop_us + coordinated_us(&delays, replicas, first);
        /* A node that is not a replica forwards the put to the first
         * replica. */
        us = 2 * delays.client_hop_us;
        if (is_replica(replicas, random_node))
            us += coordinated_us(&delays, replicas, random_node);
        else
            us += delays.node_us[random_node] + 2 * delays.hop_us[replicas[0]] +
                  coordinated_us(&delays, replicas, replicas[0]);
        puts[1].us[i] = us;
    }
    for (int route = 0; route < 2; route++)
        gets[route].count = puts[route].count = REQUESTS;
    printf("\"ways\":{\"requests\":%d,\n", REQUESTS);
    print_comparison("gets", &gets[0], &gets[1]);
    printf(",\n");
    print_comparison("puts", &puts[0], &puts[1]);
    printf("},\n");
    client_close(client);
}
