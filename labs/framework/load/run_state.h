/* run_state.h: the state of a run, shared by run.c, send.c and finish.c. */
#ifndef LOAD_RUN_STATE_H
#define LOAD_RUN_STATE_H

#include "load/alarm.h"
#include "load/connection.h"
#include "load/run.h"
#include "load/schedule.h"
#include "load/value.h"

#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>
#include <uv.h>

enum { WHY_MAX = 100, TICK_MS = 100 };

static const double NS_IN_S = 1e9;

enum phase {
    STARTING, /* waiting for every connection's first attempt */
    SENDING,
    DRAINING, /* no longer sending; waiting for the remaining responses */
    FINISHED,
};

struct load;

/* A connection and its entry in the list of ready connections. */
struct slot {
    struct load *load;
    struct connection *connection;
    const struct target *target;
    bool tried; /* the first connection attempt has finished */
    bool listed;
    uint64_t free_since_ns; /* when the slot joined the ready list */
    char why[WHY_MAX];      /* error of the last failed attempt at startup */
    struct slot *prev, *next;
};

struct load {
    const struct load_options *options;
    struct result *result;
    struct tally *tally;
    struct writer writer;
    struct schedule schedule;
    uv_loop_t loop;
    struct sockaddr_storage addresses[TARGETS_MAX];
    struct slot *slots, *ready; /* `ready` is a FIFO list of free slots */
    struct alarm alarm;         /* fires when the next request is due */
    uv_timer_t tick, deadline;  /* `deadline` ends the current phase */
    uv_signal_t interrupt, terminate;
    enum phase phase;
    /* end_ns is 0 if there is no time limit */
    uint64_t begin_ns, counted_from_ns, end_ns;
    uint64_t counted; /* requests sent after the warm-up */
    uint64_t last_response_ns, last_up_ns;
    size_t in_flight, rows_shown;
    char buf[CONNECTION_READ_SIZE];
};

static inline bool is_open_loop(const struct load *load)
{
    return load->options->rate > 0;
}

/* ---- finish.c ---- */

/* Finalizes the per-second statistics up to `now_ns`. */
void run_update_rows(struct load *load, uint64_t now_ns);

/* Stops sending, and finishes the run once all responses have arrived. */
void run_drain(struct load *load, enum run_end end);

/* Finishes the run if it is draining and no requests are in flight. */
void run_finish_if_drained(struct load *load);

/* Finishes the run immediately: computes the final statistics and closes all
 * handles. Does nothing if the run has already finished. */
void run_finish(struct load *load);

/* ---- send.c ---- */

/* Sends the requests that are due, as long as a connection is free. */
void run_send_due(struct load *load);

/* Appends a slot to the ready list if its connection can accept a request. */
void slot_list(struct slot *slot);

/* Removes a slot from the ready list, if it is listed. */
void slot_unlist(struct slot *slot);

#endif
