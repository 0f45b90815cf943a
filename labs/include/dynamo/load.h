/* load.h: an open-loop load generator that avoids coordinated omission. The
 * starter file load.c implements these functions but contains bugs, which you
 * must find and fix (lab 5, part B).
 *
 * Real clients do not wait for each other. When a store stalls, new requests
 * keep arriving, and every one of them has to wait. A generator that stops
 * sending during the stall measures one slow request where real clients would
 * have seen thousands. This mistake is called coordinated omission. To avoid
 * it, each request has a due time that is independent of the other requests,
 * and its latency is measured from that due time.
 *
 * The caller manages the connections and the clock. It asks the generator which
 * request to send, sends the request, and reports each reply. These functions
 * work on in-memory data only. Times are in microseconds and come from a single
 * clock. They are below 2^63 and never decrease from one call to the next.
 *
 * Ownership: the caller must close every generator that it opens. Pointer
 * arguments are borrowed only for the duration of the call.
 *
 * Errors: see err.h. NULL pointers are checked first and rejected with
 * DYN_EINVAL, or with 0 if the function returns a count. Only load_close
 * accepts NULL. Any function that returns an error code may return DYN_ENOMEM.
 * A call that fails changes no state and writes no output. */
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

/* Creates a load generator and stores it in *load. The caller must close it.
 * Request i is due at begin_us + i * interval_us.
 * DYN_EINVAL: a setting is out of range. */
int load_open(struct load **load, const struct load_config *config);

/* Frees the generator. NULL is allowed. */
void load_close(struct load *load);

/* Selects the request to send now and the connection to send it on. The request
 * is the first unsent request, provided that it is due. Late requests are still
 * sent, never skipped. A connection carries one request at a time, and the free
 * connection with the lowest number is used. The caller sends the request
 * immediately and calls this function again until there is nothing left to
 * send.
 * DYN_ENOENT: no request is due, or no connection is free. */
int load_due(struct load *load, uint64_t now_us, uint64_t *request,
             uint32_t *connection);

/* Finds when load_due will next have a request to send, assuming that no reply
 * arrives first. The result is that request's due time, even if it is in the
 * past.
 * DYN_ENOENT: nothing can be sent until a reply arrives, or all requests have
 * been sent. */
int load_next(const struct load *load, uint64_t *at_us);

/* Records the reply to the request on a connection.
 * DYN_EINVAL: there is no such connection.
 * DYN_ENOENT: no request is in flight on this connection. */
int load_answered(struct load *load, uint32_t connection, uint64_t now_us);

/* Returns the number of requests that are due but have not been sent. A request
 * that is due exactly at `now_us` is included. The running time must not depend
 * on the result. */
uint64_t load_late(const struct load *load, uint64_t now_us);

/* ---- Measurements ----
 *
 * These histograms cover the requests that have received a reply. They are
 * owned by the generator and stay valid until the next call that modifies it.
 * Both functions return NULL if `load` is NULL. */

/* Returns the latencies that clients see, from each request's due time to its
 * reply. */
const struct histogram *load_latency(const struct load *load);

/* Returns the service times, measured from when each request was sent to its
 * reply. The service time is the store's own contribution to the latency, as
 * far as the generator can observe it. */
const struct histogram *load_service(const struct load *load);

#endif
