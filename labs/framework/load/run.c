/* run.c: starts a run and handles its events. Requests are sent by send.c, and
 * finish.c ends the run. */
#define _GNU_SOURCE
#include "load/run.h"

#include "load/count_response.h"
#include "load/progress.h"
#include "load/run_state.h"
#include "load/targets.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <uv.h>

enum { START_MS = 5000 }; /* maximum wait for the initial connections */

/* ---- Stopping early ---- */

static void end_early(struct load *load, enum run_end end)
{
    load->result->end = end;
    run_finish(load);
}

static void on_signal(uv_signal_t *handle, int)
{
    end_early(handle->data, RUN_INTERRUPTED);
}

/* ---- Sending ---- */

static void on_alarm(void *owner)
{
    run_send_due(owner);
}

static void on_time_limit(uv_timer_t *timer)
{
    run_send_due(timer->data);
    run_drain(timer->data, RUN_TIME);
}

/* ---- Starting ---- */

static size_t count_up(const struct load *load, const struct target *target)
{
    size_t count = 0;

    for (size_t i = 0; i < load->options->connections; i++)
        count += connection_is_up(load->slots[i].connection) &&
                 (target == NULL || load->slots[i].target == target);
    return count;
}

/* Prints an error for each target that has no established connection. */
static void report_unreachable(const struct load *load)
{
    for (size_t i = 0; i < load->options->target_count; i++) {
        /* Connections are assigned round-robin, so slot i belongs to target
         * i. */
        const struct slot *slot = &load->slots[i];

        if (count_up(load, slot->target) == 0)
            fprintf(stderr, "dynamo-load: cannot connect to %s: %s\n",
                    slot->target->name,
                    slot->why[0] != '\0' ? slot->why : "timed out");
    }
}

static void begin(struct load *load)
{
    const struct load_options *options = load->options;

    if (load->phase != STARTING)
        return;
    report_unreachable(load);
    if (count_up(load, NULL) == 0) {
        end_early(load, RUN_UNREACHABLE);
        return;
    }
    load->phase = SENDING;
    load->begin_ns = load->last_up_ns = uv_hrtime();
    load->result->began = time(NULL);
    load->counted_from_ns =
        load->begin_ns + (uint64_t)(options->warmup_s * NS_IN_S);
    uv_timer_stop(&load->deadline);
    if (options->seconds > 0) {
        load->end_ns =
            load->counted_from_ns + (uint64_t)(options->seconds * NS_IN_S);
        uv_update_time(&load->loop);
        uv_timer_start(
            &load->deadline, on_time_limit,
            (uint64_t)((options->warmup_s + options->seconds) * 1000) + 1, 0);
    }
    for (size_t i = 0; i < options->connections; i++)
        slot_list(&load->slots[i]);
    run_send_due(load);
}

static void on_start_timeout(uv_timer_t *timer)
{
    begin(timer->data);
}

static void begin_if_all_tried(struct load *load)
{
    for (size_t i = 0; i < load->options->connections; i++)
        if (!load->slots[i].tried)
            return;
    begin(load);
}

/* ---- Connection callbacks ---- */

static void on_ready(void *owner)
{
    struct slot *slot = owner;
    struct load *load = slot->load;

    if (load->phase == STARTING) {
        slot->tried = true;
        begin_if_all_tried(load);
    } else {
        slot_list(slot);
        run_send_due(load);
    }
}

static void on_responded(void *owner, const struct flight *flight,
                         const struct server_response *response)
{
    struct load *load = ((struct slot *)owner)->load;
    uint64_t now_ns = uv_hrtime();

    load->in_flight--;
    run_update_rows(load, now_ns);
    if (flight->counted)
        load->last_response_ns = now_ns;
    count_response(load->tally, &load->writer, flight, response, now_ns);
    run_finish_if_drained(load);
}

static void on_lost(void *owner, const struct flight *flight, const char *kind,
                    const char *why)
{
    struct load *load = ((struct slot *)owner)->load;

    if (load->phase == FINISHED)
        return;
    load->in_flight--;
    run_update_rows(load, uv_hrtime());
    if (flight->counted)
        tally_error(load->tally, kind, why, strlen(why));
    run_finish_if_drained(load);
}

static void on_broke(void *owner, bool was_up, const char *why)
{
    struct slot *slot = owner;
    struct load *load = slot->load;

    slot_unlist(slot);
    if (load->phase == STARTING) {
        snprintf(slot->why, sizeof slot->why, "%s", why);
        slot->tried = true;
        begin_if_all_tried(load);
    } else if (load->phase != FINISHED) {
        tally_broke(load->tally, was_up, why);
    }
}

/* ---- Periodic tick ---- */

static void on_tick(uv_timer_t *timer)
{
    struct load *load = timer->data;
    uint64_t now_ns = uv_hrtime();
    uint64_t timeout_ns = (uint64_t)(load->options->timeout_s * NS_IN_S);

    if (load->phase == STARTING)
        return;
    run_update_rows(load, now_ns);
    if (load->tally->row_count > load->rows_shown)
        progress_show(load->options, load->tally);
    load->rows_shown = load->tally->row_count;
    if (now_ns > timeout_ns)
        for (size_t i = 0; i < load->options->connections; i++)
            connection_expire(load->slots[i].connection, now_ns - timeout_ns);
    if (load->phase == FINISHED)
        return;
    if (count_up(load, NULL) > 0)
        load->last_up_ns = now_ns;
    /* A run with no time limit would never finish if all targets stayed
     * down. */
    else if (load->end_ns == 0 && now_ns - load->last_up_ns > timeout_ns)
        end_early(load, RUN_UNREACHABLE);
}

/* ---- Setup ---- */

static int open_connections(struct load *load)
{
    static const struct connection_watcher watcher = {
        .ready = on_ready,
        .responded = on_responded,
        .lost = on_lost,
        .broke = on_broke,
    };
    const struct load_options *options = load->options;

    for (size_t i = 0; i < options->connections; i++) {
        size_t target = i % options->target_count;
        struct slot *slot = &load->slots[i];
        const struct connection_setup setup = {
            .loop = &load->loop,
            .address = (const struct sockaddr *)&load->addresses[target],
            .max_in_flight = options->pipeline,
            .buf = load->buf,
            .watcher = &watcher,
            .owner = slot};

        slot->load = load;
        slot->target = &options->targets[target];
        slot->connection = connection_open(&setup);
        if (slot->connection == NULL)
            return UV_ENOMEM;
    }
    return 0;
}

/* Opens the run's timers and signal handlers. On success, they must be closed
 * by calling run_finish. */
static int open_handles(struct load *load)
{
    int rv = alarm_open(&load->alarm, &load->loop, on_alarm, load);

    if (rv != 0)
        return rv;
    uv_timer_init(&load->loop, &load->tick);
    uv_timer_init(&load->loop, &load->deadline);
    uv_signal_init(&load->loop, &load->interrupt);
    uv_signal_init(&load->loop, &load->terminate);
    load->tick.data = load->deadline.data = load;
    load->interrupt.data = load->terminate.data = load;
    uv_timer_start(&load->tick, on_tick, TICK_MS, TICK_MS);
    uv_timer_start(&load->deadline, on_start_timeout, START_MS, 0);
    uv_signal_start(&load->interrupt, on_signal, SIGINT);
    uv_signal_start(&load->terminate, on_signal, SIGTERM);
    return 0;
}

static int run(struct load *load)
{
    int rv = targets_resolve(load->options, &load->loop, load->addresses);

    if (rv != 0)
        return -1;
    rv = open_handles(load);
    if (rv == 0) {
        rv = open_connections(load);
        if (rv != 0)
            run_finish(load);
        uv_run(&load->loop, UV_RUN_DEFAULT);
    }
    if (rv != 0)
        fprintf(stderr, "dynamo-load: cannot start: %s\n", uv_strerror(rv));
    /* report_unreachable has already printed the reason. */
    if (load->begin_ns == 0 && load->result->end == RUN_UNREACHABLE)
        rv = -1;
    return rv == 0 ? 0 : -1;
}

static uint32_t random_run_id(void)
{
    uint32_t run = 0;

    if (uv_random(NULL, NULL, &run, sizeof run, 0, NULL) != 0)
        run = (uint32_t)uv_hrtime();
    return run & VALUE_RUN_MAX;
}

int run_load(const struct load_options *options, struct result *result)
{
    struct load *load = calloc(1, sizeof *load);
    struct tally *tally = tally_open();
    int rv = -1;

    *result = (struct result){
        .tally = tally, .run = random_run_id(), .began = time(NULL)};
    if (load != NULL)
        load->slots = calloc(options->connections, sizeof *load->slots);
    if (tally == NULL || load == NULL || load->slots == NULL) {
        fprintf(stderr, "dynamo-load: out of memory\n");
    } else {
        load->options = options;
        load->result = result;
        load->tally = tally;
        load->writer =
            (struct writer){.operations = operations_open(&options->workload),
                            .run = result->run};
        load->schedule = schedule_open(options->rate, options->poisson,
                                       options->workload.seed);
        uv_loop_init(&load->loop);
        rv = run(load);
        uv_loop_close(&load->loop);
    }
    if (load != NULL)
        free(load->slots);
    free(load);
    return rv;
}
