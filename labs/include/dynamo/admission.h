/* admission.h: an admission controller that limits a node's background work
 * (section 6.5). You implement these functions in admission.c (lab 5).
 *
 * The controller divides time into periods, and decides how many slices of
 * background work may start in each period. It uses additive increase and
 * multiplicative decrease (AIMD).
 *
 * The caller provides the clock and performs the work. Times are in
 * microseconds and never decrease. Arguments are borrowed for the duration of
 * the call. Periods without any call count too, and a call must return quickly
 * however many of them have passed. */
#ifndef DYNAMO_ADMISSION_H
#define DYNAMO_ADMISSION_H

#include "dynamo/histogram.h"

#include <stdint.h>

struct admission_config {
    uint64_t begin_us;  /* The start of period 0: below 2^63. */
    uint64_t period_us; /* The length of a period: 1 .. ADMISSION_US_MAX. */
    /* The number of past periods to consider: 1 .. ADMISSION_WINDOW_MAX. */
    uint32_t window;
    /* The percentile to monitor, in millionths: 0 .. 1,000,000. */
    uint32_t per_million;
    /* The highest acceptable value of that percentile:
     * 0 .. ADMISSION_US_MAX. */
    uint64_t threshold_us;
    /* The maximum number of slices per period: 1 .. ADMISSION_SLICES_MAX. */
    uint32_t most;
    /* The starvation limit, which is the maximum number of consecutive periods
     * with no slices: 0 .. ADMISSION_PATIENCE_MAX. */
    uint32_t patience;
};

enum {
    ADMISSION_US_MAX = 60000000,
    ADMISSION_WINDOW_MAX = 600,
    ADMISSION_SLICES_MAX = 10000,
    ADMISSION_PATIENCE_MAX = 10000,
};

struct admission; /* defined by your implementation */

/* Creates a controller, which the caller must close. Period i starts at
 * begin_us + i * period_us, and no call comes before period 0. */
[[nodiscard]] int admission_open(struct admission **admission,
                                 const struct admission_config *config);

/* Frees the controller. */
void admission_close(struct admission *admission);

/* Records a client request that has just finished. `us` is the time that the
 * request spent on this node's resources. */
[[nodiscard]] int admission_note(struct admission *admission, uint64_t now_us,
                                 uint64_t us);

/* Requests permission to start a slice of background work now. Returns DYN_OK
 * if the slice may start, and counts it against the current period.
 * DYN_ENOENT: all slices of the current period have been used. */
[[nodiscard]] int admission_take(struct admission *admission, uint64_t now_us);

/* Gets the number of slices allowed in the current period, used or not.
 *
 * Period 0 has 1 .. `most` slices. The number changes at the start of each
 * later period, based on the requests that finished in the previous `window`
 * periods. They are slow if their percentile exceeds threshold_us. Within 2 %
 * of the threshold, you may decide either way.
 * - If they are not slow, or there are none, add between 1 and 1 + most / 10
 *   slices, up to `most`.
 * - If they are slow, remove between a quarter and three quarters of the
 *   slices, and at least one. You may keep the number unchanged if the requests
 *   of the last period alone are not slow.
 * - A single slice is always allowed instead of none. It is required after
 *   `patience` consecutive periods with none. */
[[nodiscard]] int admission_slices(struct admission *admission, uint64_t now_us,
                                   uint32_t *slices);

/* ---- Robustness (full track only) ----
 *
 * - NULL pointers and out-of-range settings return DYN_EINVAL. admission_close
 *   accepts NULL.
 * - A failed allocation returns DYN_ENOMEM and has no effect.
 * - Settings may reach their limits, and times and latencies may reach
 *   2^63 - 1. */

#endif
