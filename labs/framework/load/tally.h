/* tally.h: the statistics of a run. Memory use is constant, apart from one row
 * per second. */
#ifndef LOAD_TALLY_H
#define LOAD_TALLY_H

#include "load/operations.h"
#include "runtime/latency.h"

#include <stddef.h>
#include <stdint.h>

enum {
    ERROR_KINDS_MAX = 16, /* the last slot collects all other kinds */
    ERROR_NAME_MAX = 32,
    EXAMPLE_MAX = 300,
    WRONG_SHOWN_MAX = 5,
    LATE_US = 1000, /* a request delayed by more than this is late */
};

struct error_count {
    char name[ERROR_NAME_MAX];
    uint64_t count;
    char example[EXAMPLE_MAX]; /* message of the first occurrence */
};

/* Statistics for the responses received in one second. */
struct row {
    uint64_t ops, errors;
    /* Latency of the successful requests. */
    uint64_t p50_us, p99_us, p999_us, max_us;
};

struct tally {
    /* Successful requests only. Latency is measured from the scheduled time,
     * and service time from the actual send time. */
    struct latency latency[OP_KINDS], service[OP_KINDS];
    uint64_t misses, old, wrong;
    uint64_t sent, never_sent, unanswered;
    uint64_t late; /* requests sent more than LATE_US behind schedule */
    uint64_t
        late_while_free; /* late requests for which a connection was free */
    uint64_t errors;
    struct error_count kinds[ERROR_KINDS_MAX];
    size_t kind_count;
    uint64_t connections_lost, connects_failed;
    struct error_count broke; /* connection failures, with the first message */
    char wrong_shown[WRONG_SHOWN_MAX][EXAMPLE_MAX];
    size_t wrong_shown_count;
    struct latency this_second;
    struct row *rows; /* one per second; tally_end adds a partial row */
    size_t row_count, row_capacity;
    uint64_t errors_before; /* value of `errors` at the start of this second */
};

/* Creates an empty tally. Returns NULL if out of memory. */
struct tally *tally_open(void);
void tally_close(struct tally *tally);

/* Finalizes the rows for the first `seconds` seconds of the measurement. */
void tally_seconds(struct tally *tally, uint64_t seconds);

/* Records a successful request. */
void tally_success(struct tally *tally, enum op_kind kind, uint64_t latency_us,
                   uint64_t service_us);

/* Records that a request was sent `late_us` after its scheduled time.
 * `was_free` is true if a connection was available during that whole delay. */
void tally_sent(struct tally *tally, uint64_t late_us, bool was_free);

/* Records a failed request. If `kind` is NULL, the first word of `text` is used
 * as the error kind. */
void tally_error(struct tally *tally, const char *kind, const char *text,
                 size_t size);

/* Records a get that returned a wrong value. */
void tally_wrong(struct tally *tally, const char *key, const char *why);

/* Records a lost connection or a failed connection attempt. */
void tally_broke(struct tally *tally, bool was_up, const char *why);

/* Adds a row for the final partial second, if it saw any responses or
 * errors. */
void tally_end(struct tally *tally);

#endif
