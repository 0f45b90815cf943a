/* figures_averages.c: shows why percentiles cannot be averaged. Compares the
 * average of ten nodes' percentiles with the percentile of their merged
 * histograms. */
#include "figures_histogram.h"

/* The last of the ten nodes is slow: 5% of its requests wait for a disk. */
enum {
    NODES = 10,
    NODE_REQUESTS = 100000, /* requests to each fast node */
    PERCENTILE = 999000,    /* in parts per million */
};

static uint64_t node_us(struct prng *prng, bool slow)
{
    if (slow && prng_below(prng, 20) == 0)
        return whole_us(log_normal(prng, 250.0 * MS, 0.3));
    return whole_us(log_normal(prng, 2.0 * MS, 0.5));
}

/* Encodes and decodes a histogram, as if it were sent to another node. */
static struct histogram *round_trip(const struct histogram *histogram)
{
    struct histogram *decoded = NULL;
    size_t length = 0;
    uint8_t *bytes;
    int rv = histogram_encode(histogram, NULL, 0, &length);

    if (rv != DYN_ERANGE)
        check(rv, "histogram_encode");
    bytes = allocate(length + 1, 1);
    check(histogram_encode(histogram, bytes, length, &length),
          "histogram_encode");
    check(histogram_decode(&decoded, bytes, length), "histogram_decode");
    if (decoded == NULL)
        fail("histogram_decode", "returned DYN_OK but no histogram");
    free(bytes);
    return decoded;
}

/* Generates one node's latency samples, and also appends them to `all`. */
static struct times node_times(struct prng *prng, bool slow, size_t requests,
                               struct times *all)
{
    struct times node = allocate_times(requests);

    while (node.count < requests) {
        node.us[node.count] = node_us(prng, slow);
        all->us[all->count++] = node.us[node.count++];
    }
    sort(&node);
    return node;
}

static void run_cluster(const char *name, size_t slow_requests, uint64_t seed,
                        struct error *error)
{
    struct prng prng = prng_seeded(seed);
    struct times all = allocate_times((size_t)NODES * NODE_REQUESTS);
    struct histogram *sum = histogram_new();
    double average = 0;

    printf("{\"name\":\"%s\",\"nodes\":[", name);
    for (int i = 0; i < NODES; i++) {
        const bool slow = i == NODES - 1;
        struct times node =
            node_times(&prng, slow, slow ? slow_requests : NODE_REQUESTS, &all);
        struct histogram *own = histogram_of(&node);
        struct histogram *decoded = round_trip(own);

        check(histogram_merge(sum, decoded), "histogram_merge");
        compare(error, own, &node);
        average += (double)percentile(own, PERCENTILE) / NODES;
        printf("%s\n{\"requests\":%zu,\"us\":%" PRIu64 "}", i == 0 ? "" : ",",
               node.count, percentile(own, PERCENTILE));
        histogram_close(decoded);
        histogram_close(own);
        free(node.us);
    }
    sort(&all);
    compare(error, sum, &all);
    printf("],\n\"average\":%.0f,\"merged\":%" PRIu64 ",\"exact\":%" PRIu64 "}",
           average, percentile(sum, PERCENTILE),
           exact_percentile(&all, PERCENTILE));
    histogram_close(sum);
    free(all.us);
}

void figures_averages(const struct options *options, struct error *error)
{
    printf("\"stores\":[\n");
    run_cluster("asked", NODE_REQUESTS, options->seed, error);
    printf(",\n");
    run_cluster("avoided", NODE_REQUESTS / 50, options->seed, error);
    printf("],\n");
}
