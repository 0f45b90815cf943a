/* measure.h: experiments that run lab 5's code against a real store.
 *
 * The program only generates load and records latencies. Its caller,
 * labs/experiments/lab5_measure.py, starts and pauses the nodes. Every node
 * must be a replica of every key.
 *
 * All external names start with measure_, because student files are linked into
 * the same program. Times are in microseconds of CLOCK_MONOTONIC. On failure, a
 * function prints a one-line message and exits. */
#ifndef LAB5_MEASURE_H
#define LAB5_MEASURE_H

#include "dynamo/histogram.h"

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum { US_PER_S = 1000000, MEASURE_NODES_MAX = 9 };

/* Exit statuses. */
enum { EXIT_LAB_CODE = 1, EXIT_USAGE = 2, EXIT_STORE = 3, EXIT_OVERLOAD = 4 };

struct measure_options {
    uint16_t ports[MEASURE_NODES_MAX]; /* the nodes' Redis ports on 127.0.0.1 */
    size_t nodes;
    uint16_t balancer;    /* for server-driven requests; 0 picks random nodes */
    uint32_t connections; /* per port */
    uint32_t keys;
    uint64_t interval_us; /* time between requests */
    uint64_t requests;
    uint64_t warmup; /* initial requests that routing.c does not record */
    FILE *out;       /* receives the result, a single JSON object */
};

/* ---- Experiments ----
 *
 * Each experiment writes members of the JSON object, with a trailing comma. */

void measure_fill(const struct measure_options *options);
void measure_closed_loop(const struct measure_options *options);
void measure_open_loop(const struct measure_options *options);
void measure_server_driven(const struct measure_options *options);
void measure_client_driven(const struct measure_options *options);
void measure_both_routes(const struct measure_options *options);
void measure_hedging(const struct measure_options *options);

/* These functions detect stubs early, by calling the student functions that an
 * experiment needs without connecting to a store. */
void measure_check_load(void);
void measure_check_client(void);
void measure_check_hedge(void);

/* ---- Helpers (report.c) ---- */

[[noreturn]] void measure_fail(int status, const char *subject,
                               const char *text);
/* Fails unless `code`, the result of `function`, is DYN_OK. */
void measure_need(int code, const char *function);
/* Returns false for DYN_ENOENT, and otherwise acts like measure_need. */
bool measure_found(int code, const char *function);
/* Exits with the message "`function` `text`" unless the condition holds. */
void measure_expect(bool holds, const char *function, const char *text);

uint64_t measure_now_us(void);
/* Allocates zeroed memory, which the caller frees. */
void *measure_allocate(size_t count, size_t size);
/* Returns an empty histogram, which the caller closes. */
struct histogram *measure_histogram(void);

/* Writes "name": {"count": ..., "mean": ..., "percentiles": [...]}. Each
 * percentile is a pair [per_million, us]. */
void measure_print_histogram(FILE *out, const char *name,
                             const struct histogram *histogram);
/* Writes "name": number. */
void measure_print_number(FILE *out, const char *name, uint64_t number);

#endif
