/* figures_datacenters.c: measures how many replicas survive the loss of a data
 * center, with ring_preference_list and with ring_list_across_places (section
 * 4.6). The second function is optional, so ring.c may not define it.
 *
 * Before measuring, this file checks ring_list_across_places against a simple
 * model: take the first node of each data center in ring order, then the second
 * node of each, and so on. */
#include "figures_datacenters.h"

#include "dynamo/err.h"
#include "dynamo/prng.h"
#include "dynamo/ring.h"

#include <stdio.h>
#include <string.h>

#pragma weak ring_list_across_places

enum {
    MEMBERS_MAX = 8,             /* size of the largest ring that is checked */
    RINGS = 40,                  /* rings checked per size */
    DATACENTERS = 3,             /* data centers in the outage experiment */
    NODES = 30,                  /* nodes in the outage experiment */
    REPLICAS = 3,                /* per key */
    KEYS = 10000,                /* keys in the outage experiment */
    TEXT_SIZE = 16 * MEMBERS_MAX /* buffer size for a formatted node list */
};

/* A ring, and the data center (place) of each member. */
struct store {
    struct ring *ring;
    node_id nodes[NODES]; /* in ascending order */
    uint32_t places[NODES];
    size_t count;
};

static struct position random_position(struct prng *prng)
{
    struct position at;

    at.hi = prng_next(prng);
    at.lo = prng_next(prng);
    return at;
}

/* Builds a ring of the store's nodes. Returns false if a ring function
 * fails. */
static bool open_store(struct store *store, enum ring_strategy strategy,
                       uint64_t seed)
{
    struct ring_config config = {strategy, 16, 1024, seed};

    store->ring = NULL;
    if (ring_open(&store->ring, &config) != DYN_OK)
        return false;
    for (size_t i = 0; i < store->count; i++)
        if (ring_join(store->ring, store->nodes[i], 1) != DYN_OK)
            return false;
    return true;
}

static size_t index_of(const struct store *store, node_id node)
{
    size_t i = 0;

    while (i + 1 < store->count && store->nodes[i] != node)
        i++;
    return i;
}

/* ---- Checking against the model ---- */

/* Computes the expected list from `walk`, which lists all members in ring
 * order. */
static void list_by_rounds(const struct store *store, const node_id *walk,
                           size_t n, node_id *list)
{
    size_t listed = 0;

    for (size_t round = 0; listed < n; round++)
        for (size_t i = 0; i < store->count && listed < n; i++) {
            size_t before = 0; /* earlier nodes in the same data center */

            for (size_t k = 0; k < i; k++)
                before += store->places[index_of(store, walk[k])] ==
                          store->places[index_of(store, walk[i])];
            if (before == round)
                list[listed++] = walk[i];
        }
}

static const char *format_list(char text[TEXT_SIZE], const uint32_t *numbers,
                               size_t count)
{
    size_t length = 0;

    text[0] = '\0';
    for (size_t i = 0; i < count; i++)
        length += (size_t)snprintf(text + length, TEXT_SIZE - length, "%s%u",
                                   i > 0 ? ", " : "", numbers[i]);
    return text;
}

/* Returns true if a call returned the expected code. Otherwise prints an
 * explanation. */
static bool check_code(int actual, int expected, const char *when)
{
    if (actual != expected)
        printf("wrong: It returns %s instead of %s when %s.\n",
               dyn_error_name(actual), dyn_error_name(expected), when);
    return actual == expected;
}

static bool check_errors(const struct store *store)
{
    const struct position at = {0, 0};
    const uint32_t *places = store->places;
    const struct ring *ring = store->ring;
    size_t count = store->count;
    node_id list[MEMBERS_MAX + 1];

    return check_code(ring_list_across_places(NULL, at, 1, places, count, list),
                      DYN_EINVAL, "the ring is NULL") &&
           check_code(ring_list_across_places(ring, at, 1, NULL, count, list),
                      DYN_EINVAL, "places is NULL") &&
           check_code(ring_list_across_places(ring, at, 1, places, count, NULL),
                      DYN_EINVAL, "the list is NULL") &&
           check_code(ring_list_across_places(ring, at, 0, places, count, list),
                      DYN_EINVAL, "n is 0") &&
           check_code(
               ring_list_across_places(ring, at, 1, places, count - 1, list),
               DYN_EINVAL,
               "places has fewer entries than the ring has members") &&
           check_code(ring_list_across_places(ring, at, count + 1, places,
                                              count, list),
                      DYN_ERANGE, "n exceeds the number of members");
}

/* Checks the list for one position. On a mismatch, prints the counterexample
 * and returns false. */
static bool check_list(const struct store *store, struct position at, size_t n)
{
    char nodes[TEXT_SIZE], places[TEXT_SIZE], walked[TEXT_SIZE],
        expected[TEXT_SIZE], actual[TEXT_SIZE];
    node_id walk[MEMBERS_MAX], right[MEMBERS_MAX], list[MEMBERS_MAX] = {0};

    if (ring_preference_list(store->ring, at, store->count, walk) != DYN_OK)
        return true; /* the graded tests report this error */
    list_by_rounds(store, walk, n, right);
    if (!check_code(ring_list_across_places(store->ring, at, n, store->places,
                                            store->count, list),
                    DYN_OK, "all arguments are valid"))
        return false;
    if (memcmp(list, right, n * sizeof *list) == 0)
        return true;
    printf(
        "wrong: Nodes %s are in places %s, and the walk from the position "
        "visits %s. The expected list of %zu nodes is %s, but yours is %s.\n",
        format_list(nodes, store->nodes, store->count),
        format_list(places, store->places, store->count),
        format_list(walked, walk, store->count), n,
        format_list(expected, right, n), format_list(actual, list, n));
    return false;
}

/* Checks random rings in order of increasing size, so that the first
 * counterexample is small. */
static bool check_against_model(uint64_t seed)
{
    struct prng prng = prng_seeded(seed);
    bool right = true;

    for (size_t trial = 0; right && trial < (size_t)MEMBERS_MAX * RINGS;
         trial++) {
        struct store store = {.count = 1 + trial / RINGS};
        node_id node = 0;

        for (size_t i = 0; i < store.count; i++) {
            node += 1 + (node_id)prng_below(&prng, 3);
            store.nodes[i] = node;
            store.places[i] = 1 + (uint32_t)prng_below(&prng, 4);
        }
        if (open_store(&store, (enum ring_strategy)(1 + trial % 3),
                       prng_next(&prng)))
            right = check_errors(&store);
        for (size_t n = 1; right && n <= store.count; n++)
            right = check_list(&store, random_position(&prng), n);
        ring_close(store.ring);
    }
    return right;
}

/* ---- Losing a data center ---- */

/* For each data center, increments left[r], where r is the number of the key's
 * replicas that survive the loss of that data center. */
static void count_survivors(const struct store *store, const node_id *list,
                            unsigned left[REPLICAS + 1])
{
    for (uint32_t lost = 0; lost < DATACENTERS; lost++) {
        int survivors = 0;

        for (int i = 0; i < REPLICAS; i++)
            survivors += store->places[index_of(store, list[i])] != lost;
        left[survivors]++;
    }
}

static bool run_outages(uint64_t seed)
{
    struct store store = {.count = NODES};
    struct prng prng = prng_seeded(seed);
    unsigned plain[REPLICAS + 1] = {0}, across[REPLICAS + 1] = {0};
    bool done = true;

    for (node_id node = 0; node < NODES; node++) {
        store.nodes[node] = node;
        store.places[node] = node % DATACENTERS;
    }
    done = open_store(&store, RING_TOKENS, seed);
    for (int key = 0; done && key < KEYS; key++) {
        struct position at = random_position(&prng);
        node_id list[REPLICAS];

        done = ring_preference_list(store.ring, at, REPLICAS, list) == DYN_OK;
        if (done)
            count_survivors(&store, list, plain);
        done = done &&
               ring_list_across_places(store.ring, at, REPLICAS, store.places,
                                       NODES, list) == DYN_OK;
        if (done)
            count_survivors(&store, list, across);
    }
    ring_close(store.ring);
    if (!done)
        return false;
    printf("left,plain,across\n");
    for (int r = 0; r <= REPLICAS; r++)
        printf("%d,%.4f,%.4f\n", r, plain[r] / (double)(KEYS * DATACENTERS),
               across[r] / (double)(KEYS * DATACENTERS));
    return true;
}

void lab1_figure_places(uint64_t seed)
{
    const struct position at = {0, 0};
    const uint32_t place = 1;
    node_id node;

    if (ring_list_across_places == NULL ||
        ring_list_across_places(NULL, at, 1, &place, 1, &node) == DYN_ETODO)
        printf("unwritten\n");
    else if (check_against_model(seed) && !run_outages(seed))
        printf("wrong: It returns an error for a ring of 30 nodes.\n");
}
