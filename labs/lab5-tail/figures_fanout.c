/* figures_fanout.c: pages of many calls, predicted by your fanout.c and drawn at random. */
#include "dynamo/fanout.h"
#include "figures_histogram.h"

/* One call in a thousand takes 320 ms or more, the others some milliseconds. */
enum {
    CALLS = 1000000, /* that were measured, from which pages draw */
    LIMIT_US = 300 * MS,
    CALLS_MOST = 1000, /* of a page */
    CURVE = 181,       /* numbers of calls for which pages are predicted */
    BUDGET = 10000,    /* of a million pages may exceed a limit */
};
static const uint32_t page_calls[] = {1,  2,   5,   10,  20,
                                      50, 100, 200, 500, CALLS_MOST};
static const uint32_t page_shares[] = {500000, 990000, 999000};
enum {
    PAGE_CALLS = sizeof page_calls / sizeof *page_calls,
    PAGE_SHARES = sizeof page_shares / sizeof *page_shares,
};

static struct times measured_calls(struct prng *prng)
{
    struct times calls = times_of(CALLS);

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
    const uint64_t short_us = 100; /* in a bucket of its own */
    uint64_t over = 0;

    for (size_t i = 0; i < calls->count; i++)
        over += calls->us[i] > short_us;
    if (histogram_over(histogram, short_us) != over)
        unfinished("histogram_over",
                   "does not count the requests above 100 us");
    return histogram;
}

static double share_over(const struct histogram *call, uint32_t calls)
{
    double share = 0;

    need(fanout_over(call, calls, LIMIT_US, &share), "fanout_over");
    return share;
}

/* What fanout.h says of pages of so many calls. */
static void predict(const struct histogram *call, uint32_t calls)
{
    uint32_t budget = 0;

    printf("{\"calls\":%" PRIu32 ",\"over\":%.9g,\"us\":[", calls,
           share_over(call, calls));
    for (size_t i = 0; i < PAGE_SHARES; i++) {
        uint64_t us = 0;

        need(fanout_percentile(call, calls, page_shares[i], &us),
             "fanout_percentile");
        printf("%s%" PRIu64, i == 0 ? "" : ",", us);
    }
    need(fanout_budget(calls, BUDGET, &budget), "fanout_budget");
    printf("],\"budget\":%" PRIu32 "}", budget);
}

/* The page whose rank is so many deviations of chance from that of a percentile. */
static uint64_t ranked(const struct times *sorted, uint32_t per_million,
                       double deviations)
{
    const double share = per_million / 1e6, count = (double)sorted->count;
    const double rank =
        ceil(share * count) + deviations * sqrt(share * (1 - share) * count);

    return sorted->us[(size_t)fmin(fmax(rank, 1), count) - 1];
}

/* Pages of so many calls, each drawn from those that were measured. */
static void draw_pages(struct prng *prng, const struct times *measured,
                       uint32_t calls, uint32_t count)
{
    struct times pages = times_of(count);
    size_t over = 0;

    for (; pages.count < count; pages.count++) {
        uint64_t slowest = 0;

        for (uint32_t i = 0; i < calls; i++) {
            /* Sorted as they are, the slowest one is the one furthest back. */
            const uint64_t drawn = prng_below(prng, measured->count);

            slowest = drawn > slowest ? drawn : slowest;
        }
        pages.us[pages.count] = measured->us[slowest];
        over += pages.us[pages.count] > LIMIT_US;
    }
    sort(&pages);
    printf("{\"calls\":%" PRIu32 ",\"over\":%.9g,\"us\":[", calls,
           (double)over / count);
    for (size_t i = 0; i < PAGE_SHARES; i++)
        printf("%s[%" PRIu64 ",%" PRIu64 ",%" PRIu64 "]", i == 0 ? "" : ",",
               ranked(&pages, page_shares[i], -3),
               exact(&pages, page_shares[i]),
               ranked(&pages, page_shares[i], 3));
    printf("]}");
    free(pages.us);
}

void figures_pages(const struct options *options, struct error *error)
{
    struct prng prng = prng_seeded(options->seed);
    struct times measured = measured_calls(&prng);
    struct histogram *call = histogram_of_calls(&measured);
    uint32_t before = 0;

    compare(error, call, &measured);
    printf("\"pages\":{\"limit\":%d,\"drawn\":%" PRIu32
           ",\"per_million\":[%" PRIu32 ",%" PRIu32 ",%" PRIu32 "],\n"
           "\"curve\":[",
           LIMIT_US, options->pages, page_shares[0], page_shares[1],
           page_shares[2]);
    for (int i = 0; i < CURVE; i++) {
        const uint32_t calls =
            (uint32_t)lround(pow(CALLS_MOST, i / (CURVE - 1.0)));

        if (calls == before)
            continue;
        printf("%s\n", before == 0 ? "" : ",");
        predict(call, calls);
        before = calls;
    }
    printf("],\n\"points\":[");
    for (size_t i = 0; i < PAGE_CALLS; i++) {
        printf("%s\n{\"predicted\":", i == 0 ? "" : ",");
        predict(call, page_calls[i]);
        printf(",\"met\":");
        draw_pages(&prng, &measured, page_calls[i], options->pages);
        printf("}");
    }
    printf("]},\n");
    histogram_close(call);
    free(measured.us);
}
