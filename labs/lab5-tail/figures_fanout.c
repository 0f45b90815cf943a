/* figures_fanout.c: the latency of a page that waits for many parallel calls.
 * Compares the predictions of your fanout.c with a Monte Carlo simulation. */
#include "dynamo/fanout.h"
#include "figures_histogram.h"

/* One call in a thousand takes at least 320 ms. The others take a few
 * milliseconds. */
enum {
    CALLS = 1000000, /* number of latency samples */
    LIMIT_US = 300 * MS,
    CALLS_MAX = 1000, /* largest fan-out */
    CURVE = 181,      /* points on the predicted curve */
    BUDGET = 10000,   /* pages per million that may exceed the limit */
};
static const uint32_t page_calls[] = {1,  2,   5,   10,  20,
                                      50, 100, 200, 500, CALLS_MAX};
static const uint32_t page_shares[] = {500000, 990000, 999000};
enum {
    PAGE_CALLS = sizeof page_calls / sizeof *page_calls,
    PAGE_SHARES = sizeof page_shares / sizeof *page_shares,
};

static struct times measured_calls(struct prng *prng)
{
    struct times calls = allocate_times(CALLS);

    for (; calls.count < CALLS; calls.count++)
        calls.us[calls.count] =
            prng_below(prng, 1000) == 0
                ? whole_us(320.0 * MS - 150.0 * MS * log(uniform(prng)))
                : whole_us(log_normal(prng, 3.0 * MS, 0.35));
    sort(&calls);
    return calls;
}

static struct histogram *histogram_of_calls(const struct times *calls)
{
    struct histogram *histogram = histogram_of(calls);
    /* This value has its own histogram bucket. */
    const uint64_t short_us = 100;
    uint64_t over = 0;

    for (size_t i = 0; i < calls->count; i++)
        over += calls->us[i] > short_us;
    if (histogram_over(histogram, short_us) != over)
        fail("histogram_over",
             "did not return the number of requests above 100 us");
    return histogram;
}

static double share_over(const struct histogram *call, uint32_t calls)
{
    double share = 0;

    check(fanout_over(call, calls, LIMIT_US, &share), "fanout_over");
    return share;
}

/* Prints the predictions of fanout.c for pages with the given number of
 * calls. */
static void predict(const struct histogram *call, uint32_t calls)
{
    uint32_t budget = 0;

    printf("{\"calls\":%" PRIu32 ",\"over\":%.9g,\"us\":[", calls,
           share_over(call, calls));
    for (size_t i = 0; i < PAGE_SHARES; i++) {
        uint64_t us = 0;

        check(fanout_percentile(call, calls, page_shares[i], &us),
              "fanout_percentile");
        printf("%s%" PRIu64, i == 0 ? "" : ",", us);
    }
    check(fanout_budget(calls, BUDGET, &budget), "fanout_budget");
    printf("],\"budget\":%" PRIu32 "}", budget);
}

/* Returns one bound of a percentile's confidence interval: the sample whose
 * rank differs from the percentile's rank by `deviations` standard
 * deviations. */
static uint64_t confidence_bound(const struct times *sorted,
                                 uint32_t per_million, double deviations)
{
    const double share = per_million / 1e6, count = (double)sorted->count;
    const double rank =
        ceil(share * count) + deviations * sqrt(share * (1 - share) * count);

    return sorted->us[(size_t)fmin(fmax(rank, 1), count) - 1];
}

/* Simulates `count` pages, each of which makes `calls` randomly sampled calls,
 * and prints their latency. */
static void simulate_pages(struct prng *prng, const struct times *measured,
                           uint32_t calls, uint32_t count)
{
    struct times pages = allocate_times(count);
    size_t over = 0;

    for (; pages.count < count; pages.count++) {
        uint64_t slowest = 0;

        for (uint32_t i = 0; i < calls; i++) {
            /* The samples are sorted, so the highest index is the slowest
             * call. */
            const uint64_t index = prng_below(prng, measured->count);

            slowest = index > slowest ? index : slowest;
        }
        pages.us[pages.count] = measured->us[slowest];
        over += pages.us[pages.count] > LIMIT_US;
    }
    sort(&pages);
    printf("{\"calls\":%" PRIu32 ",\"over\":%.9g,\"us\":[", calls,
           (double)over / count);
    for (size_t i = 0; i < PAGE_SHARES; i++)
        printf("%s[%" PRIu64 ",%" PRIu64 ",%" PRIu64 "]", i == 0 ? "" : ",",
               confidence_bound(&pages, page_shares[i], -3),
               exact_percentile(&pages, page_shares[i]),
               confidence_bound(&pages, page_shares[i], 3));
    printf("]}");
    free(pages.us);
}

void figures_fanout(const struct options *options, struct error *error)
{
    struct prng prng = prng_seeded(options->seed);
    struct times measured = measured_calls(&prng);
    struct histogram *call = histogram_of_calls(&measured);
    uint32_t previous = 0;

    compare(error, call, &measured);
    printf("\"pages\":{\"limit\":%d,\"drawn\":%" PRIu32
           ",\"per_million\":[%" PRIu32 ",%" PRIu32 ",%" PRIu32 "],\n"
           "\"curve\":[",
           LIMIT_US, options->pages, page_shares[0], page_shares[1],
           page_shares[2]);
    for (int i = 0; i < CURVE; i++) {
        const uint32_t calls =
            (uint32_t)lround(pow(CALLS_MAX, i / (CURVE - 1.0)));

        if (calls == previous)
            continue;
        printf("%s\n", previous == 0 ? "" : ",");
        predict(call, calls);
        previous = calls;
    }
    printf("],\n\"points\":[");
    for (size_t i = 0; i < PAGE_CALLS; i++) {
        printf("%s\n{\"predicted\":", i == 0 ? "" : ",");
        predict(call, page_calls[i]);
        printf(",\"met\":");
        simulate_pages(&prng, &measured, page_calls[i], options->pages);
        printf("}");
    }
    printf("]},\n");
    histogram_close(call);
    free(measured.us);
}
