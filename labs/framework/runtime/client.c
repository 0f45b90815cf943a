/* client.c: sends responses, and bounds the memory of slow clients.
 *
 * A connection starts no commands while it has too much unsent output, and is
 * normally not read either. That would deadlock a client that writes a whole
 * pipeline before it reads, as redis-py does. So if a client has stopped
 * reading, we read ahead, and raise its output limit by the amount of buffered
 * input. The pipeline then fits if either its commands or its responses do.
 *
 * All connections share TOTAL_BYTES_MAX. As the buffers fill up, the output
 * limit of each connection drops, and then reading ahead pauses. We close a
 * connection only if its client then stays stalled, or if slow clients
 * exceed the limit anyway. */
#define _GNU_SOURCE
#include "runtime/client.h"

#include "runtime/log.h"
#include "runtime/scan_schedule.h"
#include "runtime/write_out.h"

#include <malloc.h>
#include <utlist.h>

enum {
    UNSENT_MAX = 4 << 20,  /* unsent or expected bytes of one connection */
    UNSENT_MIN = 16 << 10, /* the same, once the buffers are half full */
    TOTAL_BYTES_MAX = 128 << 20,
    /* Leaves space for the commands that are already running. */
    TOTAL_BYTES_FULL = TOTAL_BYTES_MAX - UNSENT_MAX,
    BACKLOG_TOLERATED = TOTAL_BYTES_MAX / 4, /* even if the buffers are full */
    STALLED_TICKS_MAX = 5000 / SCAN_STEP_MS,
};

/* ---- Limits ---- */

static size_t unsent_bytes(const struct client *client)
{
    return client->pipeline.done_bytes + client->queue.size +
           client->writing.size;
}

/* Returns the size of the commands that have been read, but not started. */
static size_t read_ahead_bytes(const struct client *client)
{
    return client->has_input ? command_reader_buffered(client->reader) : 0;
}

static size_t buffered_bytes(const struct client *client)
{
    return unsent_bytes(client) + command_reader_buffered(client->reader) +
           (client->blocked != NULL ? client->blocked->bytes.size : 0);
}

static bool buffers_are_full(const struct client_buffers *buffers)
{
    return buffers->total >= TOTAL_BYTES_FULL;
}

static size_t output_limit(const struct client *client)
{
    const bool is_half_full = client->buffers->total >= TOTAL_BYTES_MAX / 2;

    if (buffers_are_full(client->buffers))
        return UNSENT_MIN;
    return (is_half_full ? UNSENT_MIN : UNSENT_MAX) + read_ahead_bytes(client);
}

bool client_output_is_full(const struct client *client)
{
    const size_t expected = pipeline_expected_bytes(&client->pipeline);
    const struct client_buffers *const buffers = client->buffers;

    /* Let the next flush send or evict before more output is created. */
    if (buffers->added >= UNSENT_MAX &&
        buffers->total + buffers->added >= TOTAL_BYTES_MAX)
        return true;
    return expected >= UNSENT_MAX ||
           expected + client->queue.size + client->writing.size >=
               output_limit(client);
}

bool client_needs_read_ahead(const struct client *client)
{
    return client->stalled_ticks > 0 &&
           unsent_bytes(client) >= output_limit(client) &&
           !buffers_are_full(client->buffers);
}

/* ---- Eviction ---- */

void client_evict(struct client *client)
{
    log_line(
        client->buffers->self,
        "closed the connection of a client at %s, port %u: it is not reading "
        "its replies or not finishing a command, and the node's %d MiB of "
        "client buffers are full; send fewer commands per pipeline",
        client->guest.host, client->port, TOTAL_BYTES_MAX >> 20);
    client->buffers->counts->clients_evicted++;
    client->buffers->drop(client);
}

/* Returns the memory that is held because the client is slow. This excludes
 * input that is merely waiting for the node to process it. */
static size_t backlog_bytes(const struct client *client)
{
    return client->writing.size > 0 || client->upload.state == UPLOAD_EXPIRED
               ? buffered_bytes(client)
               : unsent_bytes(client);
}

/* Growing buffers leave holes in the heap, which stay resident. Releasing them
 * is slow, so we do it only if memory is scarce. */
static void release_free_memory(struct client_buffers *buffers)
{
    buffers->added_since_trim += buffers->added;
    if (buffers->total + buffers->added < TOTAL_BYTES_MAX / 2 ||
        buffers->added_since_trim < UNSENT_MAX)
        return;
    buffers->added_since_trim = 0;
    malloc_trim(0);
}

struct client *client_buffers_measure(struct client_buffers *buffers,
                                      struct client *list)
{
    struct client *client, *largest = list;
    size_t backlog = 0;

    release_free_memory(buffers);
    buffers->total = buffers->added = 0;
    DL_FOREACH(list, client)
    {
        backlog += backlog_bytes(client);
        buffers->total += buffered_bytes(client);
        if (backlog_bytes(client) > backlog_bytes(largest))
            largest = client;
    }
    return buffers->total > TOTAL_BYTES_MAX && backlog > BACKLOG_TOLERATED
               ? largest
               : NULL;
}

void client_buffers_check_stalls(struct client_buffers *buffers,
                                 struct client *list)
{
    struct client *client, *largest = NULL;

    DL_FOREACH(list, client)
    {
        const size_t unwritten =
            uv_stream_get_write_queue_size((uv_stream_t *)&client->tcp);

        if (unwritten > 0 && unwritten == client->unwritten)
            client->stalled_ticks++;
        else
            client->stalled_ticks = 0;
        client->unwritten = unwritten;
        if (client->stalled_ticks > 0 &&
            (largest == NULL ||
             buffered_bytes(client) > buffered_bytes(largest)))
            largest = client;
    }
    if (buffers_are_full(buffers) && largest != NULL &&
        largest->stalled_ticks >= STALLED_TICKS_MAX)
        client_evict(largest);
}

/* ---- Writing ---- */

static void on_written(uv_write_t *write, int status)
{
    struct client *client = (struct client *)write->handle;

    buffer_reuse(&client->writing);
    client->unwritten = 0;
    client->stalled_ticks = 0;
    if (status != 0)
        client->buffers->drop(client);
}

static bool is_idle(const struct client *client)
{
    return client->writing.size == 0 && client->queue.size == 0;
}

void client_flush(struct client *client)
{
    bool ok;

    do {
        ok = pipeline_drain(&client->pipeline, &client->queue,
                            output_limit(client));
        if (ok && client->writing.size == 0 && client->queue.size > 0)
            ok = write_out(&client->queue, &client->writing,
                           (uv_stream_t *)&client->tcp, &client->write,
                           on_written) == 0;
    } while (ok && is_idle(client) && pipeline_ready(&client->pipeline));
    if (client->queue.size == 0)
        buffer_reuse(&client->queue);
    if (!ok || (is_idle(client) && client->quitting &&
                client->pipeline.responses == NULL))
        client->buffers->drop(client);
}
