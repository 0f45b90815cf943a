/* admission.c: admission control for background work (section 6.5).
 *
 * The interface is specified in dynamo/admission.h. */
#include "dynamo/admission.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>

struct admission {
    struct admission_config config;
    uint64_t period; /* index of the current period */
    uint32_t slices; /* slices allowed in this period */
    uint32_t taken;  /* slices already started in this period */
    /* Number of consecutive periods without slices, including this one. */
    uint32_t starved;
    /* A ring buffer with one histogram per period. Period i is at index
     * i % (window + 1). */
    struct histogram *latencies[];
};

int admission_open(struct admission **admission,
                   const struct admission_config *config)
{
    struct admission *created;

    if (admission == NULL || config == NULL || config->begin_us > INT64_MAX ||
        config->period_us < 1 || config->period_us > ADMISSION_US_MAX ||
        config->window < 1 || config->window > ADMISSION_WINDOW_MAX ||
        config->per_million > 1'000'000 ||
        config->threshold_us > ADMISSION_US_MAX || config->most < 1 ||
        config->most > ADMISSION_SLICES_MAX ||
        config->patience > ADMISSION_PATIENCE_MAX)
        return DYN_EINVAL;
    created = calloc(1, sizeof *created + ((size_t)config->window + 1) *
                                              sizeof(struct histogram *));
    if (created == NULL)
        return DYN_ENOMEM;
    created->config = *config;
    created->slices = 1;
    for (size_t i = 0; i <= config->window; i++)
        if (histogram_open(&created->latencies[i]) != DYN_OK) {
            admission_close(created);
            return DYN_ENOMEM;
        }
    *admission = created;
    return DYN_OK;
}

void admission_close(struct admission *admission)
{
    if (admission == NULL)
        return;
    for (size_t i = 0; i <= admission->config.window; i++)
        histogram_close(admission->latencies[i]);
    free(admission);
}

/* Returns the histogram slot for `period`, which must be the current period or
 * one in its window. */
static struct histogram **histogram_of(struct admission *admission,
                                       uint64_t period)
{
    assert(period <= admission->period);
    assert(admission->period - period <= admission->config.window);
    return &admission->latencies[period % (admission->config.window + 1)];
}

/* Sets *slow to whether the monitored latency percentile exceeds the threshold.
 * The percentile is computed over the window that ends with the current
 * period. */
static int is_slow(struct admission *admission, bool *slow)
{
    struct histogram *all = NULL;
    uint64_t us = 0;
    int rv = histogram_open(&all);

    for (uint32_t i = 0;
         rv == DYN_OK && i < admission->config.window && i <= admission->period;
         i++)
        rv = histogram_merge(all,
                             *histogram_of(admission, admission->period - i));
    *slow = false;
    if (rv == DYN_OK && histogram_count(all) > 0) {
        rv = histogram_percentile(all, admission->config.per_million, &us);
        *slow = us > admission->config.threshold_us;
    }
    histogram_close(all);
    return rv;
}

/* Starts the next period and adjusts the number of slices by additive increase
 * and multiplicative decrease. */
static int next_period(struct admission *admission)
{
    struct histogram *empty, **oldest;
    bool slow;
    int rv = is_slow(admission, &slow);

    if (rv != DYN_OK)
        return rv;
    rv = histogram_open(&empty);
    if (rv != DYN_OK)
        return rv;
    admission->period++;
    oldest = histogram_of(admission, admission->period);
    histogram_close(*oldest);
    *oldest = empty;
    admission->taken = 0;
    if (slow)
        admission->slices /= 2;
    else if (admission->slices < admission->config.most)
        admission->slices++;
    if (admission->slices == 0 &&
        admission->starved >= admission->config.patience)
        admission->slices = 1;
    admission->starved = admission->slices == 0 ? admission->starved + 1 : 0;
    assert(admission->slices <= admission->config.most);
    assert(admission->starved <= admission->config.patience);
    return DYN_OK;
}

static bool is_quiet(struct admission *admission)
{
    for (size_t i = 0; i <= admission->config.window; i++)
        if (histogram_count(admission->latencies[i]) > 0)
            return false;
    return true;
}

/* Advances to the period that contains `now_us`. Once the window is empty and
 * the number of slices has reached its maximum, further periods change nothing
 * and are skipped in one step. */
static int advance_to(struct admission *admission, uint64_t now_us)
{
    const struct admission_config *config = &admission->config;
    uint64_t period = (now_us - config->begin_us) / config->period_us;

    while (admission->period < period) {
        int rv;

        if (admission->slices == config->most && is_quiet(admission)) {
            admission->period = period;
            admission->taken = 0;
            break;
        }
        rv = next_period(admission);
        if (rv != DYN_OK)
            return rv;
    }
    return DYN_OK;
}

int admission_note(struct admission *admission, uint64_t now_us, uint64_t us)
{
    int rv;

    if (admission == NULL)
        return DYN_EINVAL;
    rv = advance_to(admission, now_us);
    if (rv != DYN_OK)
        return rv;
    return histogram_record(*histogram_of(admission, admission->period), us, 1);
}

int admission_take(struct admission *admission, uint64_t now_us)
{
    int rv;

    if (admission == NULL)
        return DYN_EINVAL;
    rv = advance_to(admission, now_us);
    if (rv != DYN_OK)
        return rv;
    assert(admission->taken <= admission->slices);
    if (admission->taken == admission->slices)
        return DYN_ENOENT;
    admission->taken++;
    return DYN_OK;
}

int admission_slices(struct admission *admission, uint64_t now_us,
                     uint32_t *slices)
{
    int rv;

    if (admission == NULL || slices == NULL)
        return DYN_EINVAL;
    rv = advance_to(admission, now_us);
    if (rv != DYN_OK)
        return rv;
    *slices = admission->slices;
    return DYN_OK;
}
