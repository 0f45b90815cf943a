/* load.h: an open-loop load generator. The starter file load.c implements these
 * functions but contains bugs, which you must find and fix (lab 5).
 *
 * Real clients do not wait for each other. To avoid coordinated omission, each
 * request has a due time that is independent of the other requests, and its
 * latency is measured from that due time.
 *
 * The caller manages the connections and the clock. Times are in microseconds
 * and never decrease. Arguments are borrowed for the duration of the call. */
#ifndef DYNAMO_LOAD_H
#define DYNAMO_LOAD_H

#include "dynamo/histogram.h"

#include <stdint.h>

struct load_config {
    uint64_t begin_us;    /* due time of request 0: below 2^63 */
    uint64_t interval_us; /* time between requests: 1 .. LOAD_US_MAX */
    uint64_t requests;    /* 1 .. LOAD_REQUESTS_MAX, numbered from 0 */
    uint32_t connections; /* 1 .. LOAD_CONNECTIONS_MAX, numbered from 0 */
};

enum {
    LOAD_US_MAX = 3600000,
    LOAD_REQUESTS_MAX = 1000000000,
    LOAD_CONNECTIONS_MAX = 10000,
};

struct load; /* defined by your implementation */

/* Creates a load generator, which the caller must close. Request i is due at
 * begin_us + i * interval_us. */
[[nodiscard]] int load_open(struct load **load,
                            const struct load_config *config);

/* Frees the generator. */
void load_close(struct load *load);

/* Selects the first unsent request, if it is due, and any free connection. Late
 * requests are still sent, never skipped. A connection carries one request at a
 * time. The caller sends the request immediately.
 * DYN_ENOENT: no request is due, or no connection is free. */
[[nodiscard]] int load_due(struct load *load, uint64_t now_us,
                           uint64_t *request, uint32_t *connection);

/* Finds when load_due will next have a request to send. A time in the past
 * means immediately.
 * DYN_ENOENT: no connection is free, or all requests have been sent. */
[[nodiscard]] int load_next(const struct load *load, uint64_t *at_us);

/* Records the reply to the request that is in flight on a connection. */
[[nodiscard]] int load_answered(struct load *load, uint32_t connection,
                                uint64_t now_us);

/* Returns the number of unsent requests that are due at or before `now_us`. The
 * running time must not depend on the result. */
uint64_t load_late(const struct load *load, uint64_t now_us);

/* ---- Measurements ----
 *
 * These histograms cover the requests that have received a reply. The generator
 * owns them, and they stay valid until the next call that modifies it. */

/* Returns the latencies that clients see, from each request's due time to its
 * reply. */
const struct histogram *load_latency(const struct load *load);

/* Returns the service times, from when each request was sent to its reply. */
const struct histogram *load_service(const struct load *load);

/* ---- Robustness (full track only) ----
 *
 * - NULL pointers and out-of-range arguments return DYN_EINVAL, or 0 or NULL if
 *   there is no error code. load_close accepts NULL.
 * - A reply on an idle connection returns DYN_ENOENT.
 * - A failed allocation returns DYN_ENOMEM and has no effect.
 * - Settings may reach their limits, and times may reach 2^63 - 1. */

#endif
