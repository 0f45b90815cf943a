/* admission.c: an implementation that keeps every request of the current window
 * in a list, and builds a histogram from the list at the start of each
 * period. */
#include "dynamo/admission.h"

#include "dynamo/err.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

struct ended {
    uint64_t period, us;
};

struct admission {
    struct admission_config is;
    struct ended *list; /* oldest first */
    size_t count, room;
    uint64_t now;         /* the current period */
    uint64_t last_with;   /* the most recent period that had slices */
    uint32_t left, whole; /* remaining and total slices of this period */
};

static bool within(uint64_t number, uint64_t least, uint64_t most)
{
    return number >= least && number <= most;
}

int admission_open(struct admission **admission,
                   const struct admission_config *config)
{
    if (admission == NULL || config == NULL)
        return DYN_EINVAL;
    if (config->begin_us >> 63 != 0 ||
        !within(config->period_us, 1, ADMISSION_US_MAX) ||
        !within(config->window, 1, ADMISSION_WINDOW_MAX) ||
        !within(config->per_million, 0, 1000000) ||
        !within(config->threshold_us, 0, ADMISSION_US_MAX) ||
        !within(config->most, 1, ADMISSION_SLICES_MAX) ||
        !within(config->patience, 0, ADMISSION_PATIENCE_MAX))
        return DYN_EINVAL;
    *admission = malloc(sizeof **admission);
    if (*admission == NULL)
        return DYN_ENOMEM;
    **admission = (struct admission){.is = *config, .left = 1, .whole = 1};
    return DYN_OK;
}

void admission_close(struct admission *admission)
{
    if (admission == NULL)
        return;
    free(admission->list);
    free(admission);
}

/* Discards the requests that finished before the window of the given period. */
static void forget(struct admission *admission, uint64_t period)
{
    size_t old = 0;

    while (old < admission->count &&
           admission->list[old].period + admission->is.window < period)
        old++;
    admission->count -= old;
    if (admission->count > 0 && old > 0)
        memmove(admission->list, admission->list + old,
                admission->count * sizeof *admission->list);
}

/* Sets *too_long to whether the percentile of the listed requests exceeds the
 * threshold. */
static int took_too_long(const struct admission *admission, bool *too_long)
{
    struct histogram *histogram;
    uint64_t us = 0;
    int code;

    *too_long = false;
    if (admission->count == 0)
        return DYN_OK;
    code = histogram_open(&histogram);
    if (code != DYN_OK)
        return code;
    for (size_t i = 0; i < admission->count && code == DYN_OK; i++)
        code = histogram_record(histogram, admission->list[i].us, 1);
    if (code == DYN_OK)
        code = histogram_percentile(histogram, admission->is.per_million, &us);
    *too_long = us > admission->is.threshold_us;
    histogram_close(histogram);
    return code;
}

static int advance(struct admission *admission, uint64_t period)
{
    while (admission->now != period) {
        const uint64_t next = admission->now + 1;
        uint32_t slices = admission->whole;
        bool too_long;
        int code;

        /* A request that is too old for the next period is also too old for all
         * later periods. */
        forget(admission, next);
        code = took_too_long(admission, &too_long);
        if (code != DYN_OK)
            return code;
        if (too_long)
            slices >>= 1;
        else if (slices != admission->is.most)
            slices++;
        if (slices == 0 && next - admission->last_with > admission->is.patience)
            slices = 1;
        admission->now = next;
        if (slices == admission->is.most && admission->count == 0)
            admission->now = period;
        if (slices > 0)
            admission->last_with = admission->now;
        admission->left = admission->whole = slices;
    }
    return DYN_OK;
}

static int arrive(struct admission *admission, uint64_t now_us)
{
    return advance(admission,
                   (now_us - admission->is.begin_us) / admission->is.period_us);
}

int admission_note(struct admission *admission, uint64_t now_us, uint64_t us)
{
    int code;

    if (admission == NULL)
        return DYN_EINVAL;
    code = arrive(admission, now_us);
    if (code != DYN_OK)
        return code;
    if (admission->count == admission->room) {
        size_t room = 2 * admission->room + 8;
        struct ended *list = realloc(admission->list, room * sizeof *list);

        if (list == NULL)
            return DYN_ENOMEM;
        admission->list = list;
        admission->room = room;
    }
    admission->list[admission->count++] = (struct ended){admission->now, us};
    return DYN_OK;
}

int admission_take(struct admission *admission, uint64_t now_us)
{
    int code;

    if (admission == NULL)
        return DYN_EINVAL;
    code = arrive(admission, now_us);
    if (code == DYN_OK && admission->left == 0)
        code = DYN_ENOENT;
    if (code == DYN_OK)
        admission->left--;
    return code;
}

int admission_slices(struct admission *admission, uint64_t now_us,
                     uint32_t *slices)
{
    int code;

    if (admission == NULL || slices == NULL)
        return DYN_EINVAL;
    code = arrive(admission, now_us);
    if (code == DYN_OK)
        *slices = admission->whole;
    return code;
}
