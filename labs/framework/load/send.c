/* send.c: decides when each request is sent, and on which connection. */
#define _GNU_SOURCE
#include "load/run_state.h"

#include "load/request.h"

#include <utlist.h>

enum { NS_IN_US = 1000 };

/* Fills in *flight and returns true if a request is due now. */
static bool next_flight(struct load *load, struct flight *flight)
{
    uint64_t now_ns = uv_hrtime(), due_ns = now_ns;

    if (load->phase != SENDING)
        return false;
    if (is_open_loop(load))
        due_ns = load->begin_ns + schedule_next_ns(&load->schedule);
    /* Compare the scheduled time, not the current time. A request that is due
     * before the run ends may still be sent afterwards, once a connection is
     * free. */
    if (load->end_ns > 0 && due_ns >= load->end_ns) {
        run_drain(load, RUN_TIME);
        return false;
    }
    if (due_ns > now_ns) {
        alarm_set(&load->alarm, due_ns);
        return false;
    }
    *flight = (struct flight){
        .op = operations_at(&load->writer.operations, load->writer.count),
        .due_ns = due_ns,
        .sent_ns = now_ns,
        .counted = due_ns >= load->counted_from_ns,
    };
    return true;
}

static void send_one(struct load *load, struct slot *slot,
                     const struct flight *flight)
{
    /* An allocation failure is detected later, in connection_flush. */
    request_write(connection_buffer(slot->connection), &load->writer,
                  &flight->op);
    connection_submit(slot->connection, flight);
    load->writer.count++;
    load->in_flight++;
    schedule_advance(&load->schedule);
    if (!flight->counted)
        return;
    tally_sent(load->tally, (flight->sent_ns - flight->due_ns) / NS_IN_US,
               slot->free_since_ns <= flight->due_ns);
    load->counted++;
}

/* Sends due requests on one connection, and returns true if it sent any. A
 * closed loop fills the connection's pipeline in one write. An open loop sends
 * a single request, to spread the load over the connections. */
static bool send_on_slot(struct load *load, struct slot *slot)
{
    size_t max =
        is_open_loop(load) ? 1 : connection_vacancies(slot->connection);
    uint64_t wanted = load->options->requests;
    struct flight flight;
    size_t sent = 0;

    while (sent < max && next_flight(load, &flight)) {
        send_one(load, slot, &flight);
        sent++;
        if (wanted > 0 && load->counted == wanted) {
            run_drain(load, RUN_REQUESTS);
            break;
        }
    }
    if (sent > 0)
        connection_flush(slot->connection);
    return sent > 0;
}

void slot_unlist(struct slot *slot)
{
    if (slot->listed)
        DL_DELETE(slot->load->ready, slot);
    slot->listed = false;
}

void slot_list(struct slot *slot)
{
    if (slot->listed || connection_vacancies(slot->connection) == 0)
        return;
    DL_APPEND(slot->load->ready, slot);
    slot->listed = true;
    slot->free_since_ns = uv_hrtime();
}

/* Moves a slot to the back of the ready list, or removes it if its connection
 * is full. */
static void rotate_slot(struct slot *slot)
{
    if (connection_vacancies(slot->connection) == 0) {
        slot_unlist(slot);
    } else if (slot->listed) {
        DL_DELETE(slot->load->ready, slot);
        DL_APPEND(slot->load->ready, slot);
    }
}

void run_send_due(struct load *load)
{
    while (load->phase == SENDING && load->ready != NULL) {
        struct slot *slot = load->ready;

        if (!send_on_slot(load, slot))
            return;
        rotate_slot(slot);
    }
}
