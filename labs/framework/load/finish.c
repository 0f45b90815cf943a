/* finish.c: ends a run. It waits for the remaining responses, computes the
 * final statistics, and closes the handles. */
#define _GNU_SOURCE
#include "load/run_state.h"

#include <uv.h>

/* Counts the requests that were scheduled before `until_ns` but not sent,
 * excluding the warm-up. */
static uint64_t count_never_sent(const struct load *load, uint64_t until_ns)
{
    struct schedule schedule = load->schedule;
    uint64_t limit = load->options->requests, count = 0;

    while (limit == 0 || load->counted + count < limit) {
        uint64_t due_ns = load->begin_ns + schedule_next_ns(&schedule);

        if (due_ns >= until_ns)
            break;
        count += due_ns >= load->counted_from_ns;
        schedule_advance(&schedule);
    }
    return count;
}

static double seconds_counted(const struct load *load, uint64_t now_ns)
{
    uint64_t until_ns = now_ns;

    if (load->result->end == RUN_REQUESTS && load->last_response_ns > 0)
        until_ns = load->last_response_ns;
    else if (load->result->end == RUN_TIME)
        /* In a closed loop, do not extend the measured time to cover responses
         * that arrive after the end. They are offset by the responses to
         * warm-up requests, which arrived after the start but were not
         * counted. */
        until_ns = is_open_loop(load) && load->last_response_ns > load->end_ns
                       ? load->last_response_ns
                       : load->end_ns;
    return until_ns > load->counted_from_ns
               ? (double)(until_ns - load->counted_from_ns) / NS_IN_S
               : 0;
}

static void close_handles(struct load *load)
{
    for (size_t i = 0; i < load->options->connections; i++)
        connection_close(load->slots[i].connection);
    alarm_close(&load->alarm);
    uv_close((uv_handle_t *)&load->tick, NULL);
    uv_close((uv_handle_t *)&load->deadline, NULL);
    uv_close((uv_handle_t *)&load->interrupt, NULL);
    uv_close((uv_handle_t *)&load->terminate, NULL);
}

void run_update_rows(struct load *load, uint64_t now_ns)
{
    if (load->phase != STARTING && now_ns > load->counted_from_ns)
        tally_seconds(
            load->tally,
            (uint64_t)((double)(now_ns - load->counted_from_ns) / NS_IN_S));
}

void run_finish(struct load *load)
{
    uint64_t now_ns = uv_hrtime();

    if (load->phase == FINISHED)
        return;
    if (load->phase != STARTING) {
        run_update_rows(load, now_ns);
        tally_end(load->tally);
        load->result->elapsed_s = seconds_counted(load, now_ns);
        if (is_open_loop(load))
            load->tally->never_sent = count_never_sent(
                load, load->end_ns > 0 && load->end_ns < now_ns ? load->end_ns
                                                                : now_ns);
    }
    load->tally->unanswered = load->in_flight;
    load->phase = FINISHED;
    close_handles(load);
}

static void on_drained(uv_timer_t *timer)
{
    run_finish(timer->data);
}

void run_finish_if_drained(struct load *load)
{
    if (load->phase == DRAINING && load->in_flight == 0)
        run_finish(load);
}

void run_drain(struct load *load, enum run_end end)
{
    if (load->phase != SENDING)
        return;
    load->phase = DRAINING;
    load->result->end = end;
    /* This deadline is only a fallback, because unresponsive connections time
     * out earlier. */
    uv_timer_start(&load->deadline, on_drained,
                   (uint64_t)(load->options->timeout_s * 1000) + 5 * TICK_MS,
                   0);
    run_finish_if_drained(load);
}
