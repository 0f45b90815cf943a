/* figures_coordination.c: gets and puts by your client.c, which asks replicas itself, and the same
 * through a load balancer, which sends each to any node: Table 2 of the paper. */
#include "dynamo/client.h"
#include "figures.h"

/* Five nodes, each of them slow now and then. */
enum {
    WAY_NODES = 5,
    WAY_PARTITIONS = 5,
    WAY_N = 3,
    WAY_QUORUM = 2, /* R and W */
    WAY_REQUESTS = 100000,
};

/* What each node takes for whatever it is asked now, and each message. */
struct luck {
    uint64_t node_us[WAY_NODES], hop_us[WAY_NODES];
    uint64_t client_hop_us;
};

/* Which nodes are slow just now, and by how much. */
struct stalls {
    uint64_t us[WAY_NODES];
};

static struct stalls draw_stalls(struct prng *prng)
{
    struct stalls stalls = {{0}};

    for (int i = 0; i < WAY_NODES; i++)
        if (prng_below(prng, 33) == 0)
            stalls.us[i] = whole_us(10.0 * MS - 10.0 * MS * log(uniform(prng)));
    return stalls;
}

static struct luck draw_luck(struct prng *prng, const struct stalls *stalls)
{
    struct luck luck;

    for (int i = 0; i < WAY_NODES; i++) {
        luck.node_us[i] =
            whole_us(log_normal(prng, 0.4 * MS, 0.5)) + stalls->us[i];
        luck.hop_us[i] = whole_us(log_normal(prng, 0.15 * MS, 0.3));
    }
    luck.client_hop_us = whole_us(log_normal(prng, 0.15 * MS, 0.3));
    return luck;
}

/* Time until two of three replicas have answered. They are asked by a node, `self`, which
 * needs no message to itself, or by a client (WAY_NODES). */
static uint64_t gather_us(const struct luck *luck, const node_id *replicas,
                          node_id self)
{
    uint64_t us[WAY_N];
    struct times times = {us, WAY_N};

    for (int i = 0; i < WAY_N; i++)
        us[i] = replicas[i] == self ? 0
                                    : 2 * luck->hop_us[replicas[i]] +
                                          luck->node_us[replicas[i]];
    sort(&times);
    return us[WAY_QUORUM - 1];
}

/* A put by a replica that coordinates it: it writes, and needs one more. */
static uint64_t coordinated_us(const struct luck *luck, const node_id *replicas,
                               node_id self)
{
    return luck->node_us[self] + gather_us(luck, replicas, self);
}

/* A get by the client: over when client.c says so. */
static uint64_t client_get_us(struct client *client, const struct luck *luck,
                              uint32_t partition, node_id *replicas)
{
    node_id nodes[CLIENT_REPLICAS_MAX];
    uint64_t get = 0, at_us = 0;
    bool over = false;
    size_t count = 0;

    need(client_get(client, partition, &get, nodes, &count), "client_get");
    if (count != WAY_N)
        unfinished("client_get", "does not name the N replicas");
    for (int i = 0; i < WAY_N; i++) {
        if (nodes[i] >= WAY_NODES)
            unfinished("client_get", "names a node that is no member");
        replicas[i] = nodes[i];
    }
    /* Answers come in the order of their times. */
    for (size_t answers = 0; answers < count && !over; answers++) {
        size_t next = 0;
        uint64_t next_us = UINT64_MAX;

        for (size_t i = 0; i < count; i++) {
            const uint64_t us =
                2 * luck->hop_us[replicas[i]] + luck->node_us[replicas[i]];

            if (nodes[i] != WAY_NODES && us < next_us) {
                next = i;
                next_us = us;
            }
        }
        nodes[next] = WAY_NODES; /* it has answered */
        at_us = next_us;
        need(client_answered(client, get, replicas[next], &over),
             "client_answered");
    }
    if (!over)
        unfinished("client_answered", "does not end a get");
    return at_us;
}

static struct client *make_client(void)
{
    const node_id seed = 0;
    const struct client_config config = {.seeds = &seed,
                                         .seed_count = 1,
                                         .r = WAY_QUORUM,
                                         .poll_us = 10 * MILLION,
                                         .wait_us = 100 * MS};
    node_id nodes[WAY_NODES], replicas[WAY_PARTITIONS * WAY_N];
    const struct client_view view = {.stamp = 1,
                                     .nodes = nodes,
                                     .count = WAY_NODES,
                                     .partitions = WAY_PARTITIONS,
                                     .n = WAY_N,
                                     .replicas = replicas};
    struct client *client = NULL;

    for (node_id i = 0; i < WAY_NODES; i++)
        nodes[i] = i;
    for (node_id i = 0; i < WAY_PARTITIONS * WAY_N; i++)
        replicas[i] = (i / WAY_N + i % WAY_N) % WAY_NODES;
    need(client_open(&client, &config), "client_open");
    if (client == NULL)
        unfinished("client_open", "returned DYN_OK without a client");
    need(client_learn(client, &view), "client_learn");
    return client;
}

static bool holds(const node_id *replicas, node_id node)
{
    for (int i = 0; i < WAY_N; i++)
        if (replicas[i] == node)
            return true;
    return false;
}

static void print_way(const char *name, struct times *by_client,
                      struct times *by_server)
{
    struct times *const both[] = {by_client, by_server};

    printf("\"%s\":{\"means\":[", name);
    for (int way = 0; way < 2; way++) {
        double sum = 0;

        for (size_t i = 0; i < both[way]->count; i++)
            sum += (double)both[way]->us[i];
        printf("%s%.1f", way == 0 ? "" : ",", sum / (double)both[way]->count);
        sort(both[way]);
    }
    printf("],");
    print_percentiles((const struct times *const[]){by_client, by_server}, 2);
    printf("}");
    free(by_client->us);
    free(by_server->us);
}

void figures_ways(const struct options *options)
{
    struct prng prng = prng_seeded(options->seed);
    struct client *const client = make_client();
    struct times gets[2] = {times_of(WAY_REQUESTS), times_of(WAY_REQUESTS)};
    struct times puts[2] = {times_of(WAY_REQUESTS), times_of(WAY_REQUESTS)};

    for (size_t i = 0; i < WAY_REQUESTS; i++) {
        const uint32_t partition = (uint32_t)prng_below(&prng, WAY_PARTITIONS);
        const node_id drawn = (node_id)prng_below(&prng, WAY_NODES);
        const struct stalls stalls = draw_stalls(&prng);
        struct luck luck = draw_luck(&prng, &stalls);
        node_id replicas[WAY_N], first = 0;
        uint64_t us;

        gets[0].us[i] = client_get_us(client, &luck, partition, replicas);
        gets[1].us[i] = 2 * luck.client_hop_us + luck.node_us[drawn] +
                        gather_us(&luck, replicas, drawn);
        need(client_coordinator(client, partition, &first),
             "client_coordinator");
        if (!holds(replicas, first))
            unfinished("client_coordinator", "names no replica");
        /* The client writes what it has just read, while the same nodes are slow. */
        luck = draw_luck(&prng, &stalls);
        puts[0].us[i] =
            2 * luck.client_hop_us + coordinated_us(&luck, replicas, first);
        /* A node that is no replica hands the put to the first replica. */
        us = 2 * luck.client_hop_us;
        if (holds(replicas, drawn))
            us += coordinated_us(&luck, replicas, drawn);
        else
            us += luck.node_us[drawn] + 2 * luck.hop_us[replicas[0]] +
                  coordinated_us(&luck, replicas, replicas[0]);
        puts[1].us[i] = us;
    }
    for (int way = 0; way < 2; way++)
        gets[way].count = puts[way].count = WAY_REQUESTS;
    printf("\"ways\":{\"requests\":%d,\n", WAY_REQUESTS);
    print_way("gets", &gets[0], &gets[1]);
    printf(",\n");
    print_way("puts", &puts[0], &puts[1]);
    printf("},\n");
    client_close(client);
}
