/* figures_averages.c: percentiles of ten nodes, their average, and the percentile of all
 * their times together. */
#include "figures_histogram.h"

/* Of ten nodes the last is slow: a twentieth of what it is asked waits for a disk. */
enum {
    NODES = 10,
    NODE_REQUESTS = 100000, /* that each of the others is asked */
    DRAWN = 999000,         /* the percentile */
};

static uint64_t node_us(struct prng *prng, bool slow)
{
    if (slow && prng_below(prng, 20) == 0)
        return whole_us(log_normal(prng, 250.0 * MS, 0.3));
    return whole_us(log_normal(prng, 2.0 * MS, 0.5));
}

/* The histogram as another node gets it. */
static struct histogram *sent(const struct histogram *histogram)
{
    struct histogram *got = NULL;
    size_t length = 0;
    uint8_t *bytes;
    int rv = histogram_encode(histogram, NULL, 0, &length);

    if (rv != DYN_ERANGE)
        need(rv, "histogram_encode");
    bytes = room_for(length + 1, 1);
    need(histogram_encode(histogram, bytes, length, &length),
         "histogram_encode");
    need(histogram_decode(&got, bytes, length), "histogram_decode");
    if (got == NULL)
        unfinished("histogram_decode", "returned DYN_OK without a histogram");
    free(bytes);
    return got;
}

/* The times of one node, which are also added to all. */
static struct times node_times(struct prng *prng, bool slow, size_t requests,
                               struct times *all)
{
    struct times node = times_of(requests);

    while (node.count < requests) {
        node.us[node.count] = node_us(prng, slow);
        all->us[all->count++] = node.us[node.count++];
    }
    sort(&node);
    return node;
}

static void store_of_nodes(const char *name, size_t slow_requests,
                           uint64_t seed, struct error *error)
{
    struct prng prng = prng_seeded(seed);
    struct times all = times_of((size_t)NODES * NODE_REQUESTS);
    struct histogram *sum = histogram_new();
    double average = 0;

    printf("{\"name\":\"%s\",\"nodes\":[", name);
    for (int i = 0; i < NODES; i++) {
        const bool slow = i == NODES - 1;
        struct times node =
            node_times(&prng, slow, slow ? slow_requests : NODE_REQUESTS, &all);
        struct histogram *own = histogram_of(&node);
        struct histogram *got = sent(own);

        need(histogram_merge(sum, got), "histogram_merge");
        compare(error, own, &node);
        average += (double)percentile(own, DRAWN) / NODES;
        printf("%s\n{\"requests\":%zu,\"us\":%" PRIu64 "}", i == 0 ? "" : ",",
               node.count, percentile(own, DRAWN));
        histogram_close(got);
        histogram_close(own);
        free(node.us);
    }
    sort(&all);
    compare(error, sum, &all);
    printf("],\n\"average\":%.0f,\"merged\":%" PRIu64 ",\"exact\":%" PRIu64 "}",
           average, percentile(sum, DRAWN), exact(&all, DRAWN));
    histogram_close(sum);
    free(all.us);
}

void figures_stores(const struct options *options, struct error *error)
{
    printf("\"stores\":[\n");
    store_of_nodes("asked", NODE_REQUESTS, options->seed, error);
    printf(",\n");
    store_of_nodes("avoided", NODE_REQUESTS / 50, options->seed, error);
    printf("],\n");
}
