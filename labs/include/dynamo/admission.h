/* admission.h: an admission controller that limits a node's background work
 * (section 6.5). You implement these functions in admission.c (lab 5, part F).
 *
 * Background work, such as hinted handoff and Merkle tree comparisons, competes
 * with clients for the disk and the network. In the paper, each node measures
 * how long its own resources take to serve client (foreground) requests. One
 * example is the 99th percentile of database read latency over the last 60 s.
 * While that value is well below a threshold, such as 50 ms, there is spare
 * capacity for background work. As the value approaches the threshold, that
 * spare capacity disappears. Delays in the network and on other nodes are not
 * counted, because less background work on this node would not reduce them.
 *
 * This controller divides time into periods, and decides how many slices of
 * background work may start in each period. It uses additive increase and
 * multiplicative decrease (AIMD). While foreground requests are fast, each
 * period gets one more slice than the previous period. When they are slow, each
 * period gets half as many slices as the previous period. The controller never
 * starves background work indefinitely, because postponed repairs still have to
 * be done eventually.
 *
 * The caller provides the clock and performs the work. These functions work on
 * in-memory data only. Times are in microseconds and come from a single clock.
 * They are below 2^63, are not before begin_us, and never decrease from one
 * call to the next. Every call must return quickly, even if billions of periods
 * have passed since the previous call.
 *
 * Ownership: the caller must close every controller that it opens.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL. Only admission_close accepts NULL. Any function that returns an
 * error code may return DYN_ENOMEM. A call that fails writes no output and has
 * no effect that a caller can observe. */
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

/* Creates a controller and stores it in *admission. The caller must close it.
 * Period i starts at begin_us + i * period_us and ends just before the next
 * period starts.
 * DYN_EINVAL: a setting is out of range. */
int admission_open(struct admission **admission,
                   const struct admission_config *config);

/* Frees the controller. NULL is allowed. */
void admission_close(struct admission *admission);

/* Records a client request that has just finished. `us` is the time that the
 * request spent on this node's resources. */
int admission_note(struct admission *admission, uint64_t now_us, uint64_t us);

/* Requests permission to start a slice of background work now. Returns DYN_OK
 * if the slice may start, and counts it against the current period.
 * DYN_ENOENT: all slices of the current period have been used. */
int admission_take(struct admission *admission, uint64_t now_us);

/* Gets the number of slices allowed in the current period, used or not.
 *
 * Period 0 has 1 slice. The number for period i depends on the number for the
 * previous period and on the requests that finished within the window of period
 * i. The window consists of the periods from (i - window) to (i - 1), or as
 * many of them as exist.
 * - If any requests finished within the window, and their latency percentile
 *   (histogram_percentile with per_million) exceeds threshold_us, period i gets
 *   half as many slices as the previous period, rounded down.
 * - Otherwise, period i gets one more slice than the previous period, up to
 *   `most`.
 * - As an exception, if the result is 0 and each of the `patience` periods
 *   before i also had 0 slices, period i gets 1 slice. If `patience` is 0, no
 *   period ever has 0 slices. */
int admission_slices(struct admission *admission, uint64_t now_us,
                     uint32_t *slices);

#endif
