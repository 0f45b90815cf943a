#define _GNU_SOURCE
#include "load/connection.h"

#include "dynamo/err.h"
#include "runtime/write_out.h"

#include <stdlib.h>

enum { BACKOFF_FIRST_MS = 10, BACKOFF_MAX_MS = 500 };

enum state {
    CONNECTING,
    UP,
    CLOSING, /* the socket is closing; WAITING follows */
    WAITING, /* waiting to reconnect */
    SHUTTING_DOWN,
};

struct connection {
    struct connection_setup setup;
    enum state state;
    uv_tcp_t tcp;
    uv_timer_t retry;
    uv_connect_t connect;
    uv_write_t write;
    uint64_t backoff_ms;
    struct response_reader *reader;
    struct buffer queue;   /* output not yet passed to libuv */
    struct buffer writing; /* data of the write in progress */
    size_t first, count;   /* head and length of the ring buffer `flights` */
    struct flight flights[];
};

static void start_connecting(struct connection *connection);

/* ---- Shutdown ---- */

static void free_connection(uv_handle_t *retry)
{
    struct connection *connection = retry->data;

    response_reader_close(connection->reader);
    buffer_free(&connection->queue);
    buffer_free(&connection->writing);
    free(connection);
}

static void end(struct connection *connection)
{
    connection->state = SHUTTING_DOWN;
    uv_close((uv_handle_t *)&connection->retry, free_connection);
}

static void end_when_closed(uv_handle_t *tcp)
{
    end(tcp->data);
}

void connection_close(struct connection *connection)
{
    enum state was;

    if (connection == NULL)
        return;
    was = connection->state;
    if (was == CONNECTING || was == UP)
        uv_close((uv_handle_t *)&connection->tcp, end_when_closed);
    else if (was == WAITING)
        end(connection);
    /* If the socket is already closing, on_closed completes the shutdown. */
    connection->state = SHUTTING_DOWN;
}

/* ---- Failure and reconnection ---- */

static void on_retry(uv_timer_t *timer)
{
    start_connecting(timer->data);
}

static void schedule_reconnect(struct connection *connection)
{
    connection->state = WAITING;
    uv_timer_start(&connection->retry, on_retry, connection->backoff_ms, 0);
    connection->backoff_ms *= 2;
    if (connection->backoff_ms > BACKOFF_MAX_MS)
        connection->backoff_ms = BACKOFF_MAX_MS;
}

static void on_closed(uv_handle_t *tcp)
{
    struct connection *connection = tcp->data;

    if (connection->state == SHUTTING_DOWN)
        end(connection);
    else
        schedule_reconnect(connection);
}

static struct flight take_flight(struct connection *connection)
{
    struct flight flight = connection->flights[connection->first];

    connection->first =
        (connection->first + 1) % connection->setup.max_in_flight;
    connection->count--;
    return flight;
}

static void fail_connection(struct connection *connection, const char *kind,
                            const char *why)
{
    const struct connection_setup *setup = &connection->setup;
    bool was_up = connection->state == UP;

    if (connection->state != CONNECTING && connection->state != UP)
        return;
    connection->state = CLOSING;
    uv_close((uv_handle_t *)&connection->tcp, on_closed);
    buffer_free(&connection->queue);
    while (connection->count > 0) {
        struct flight flight = take_flight(connection);

        setup->watcher->lost(setup->owner, &flight, kind, why);
    }
    setup->watcher->broke(setup->owner, was_up, why);
}

/* ---- Reading ---- */

static void on_alloc(uv_handle_t *tcp, size_t, uv_buf_t *buf)
{
    struct connection *connection = tcp->data;

    *buf = uv_buf_init(connection->setup.buf, CONNECTION_READ_SIZE);
}

static void handle_responses(struct connection *connection)
{
    const struct connection_setup *setup = &connection->setup;
    const struct server_response *response;
    const char *why;

    while (connection->state == UP) {
        struct flight flight;

        if (response_reader_next(connection->reader, &response, &why) !=
            DYN_OK) {
            fail_connection(connection, "protocol", why);
            return;
        }
        if (response == NULL)
            return;
        if (connection->count == 0) {
            fail_connection(connection, "protocol",
                            "unexpected response with no request in flight");
            return;
        }
        flight = take_flight(connection);
        /* Reset the backoff only after a response has arrived. This keeps the
         * delay growing if the target accepts connections and closes them
         * immediately. */
        connection->backoff_ms = BACKOFF_FIRST_MS;
        setup->watcher->responded(setup->owner, &flight, response);
    }
}

static void on_read(uv_stream_t *tcp, ssize_t size, const uv_buf_t *buf)
{
    struct connection *connection = tcp->data;
    struct slice bytes = {(const uint8_t *)buf->base, (size_t)size};

    if (size == UV_EOF) {
        fail_connection(connection, "closed",
                        "the target closed the connection");
    } else if (size < 0) {
        fail_connection(connection, "closed", uv_strerror((int)size));
    } else if (size > 0) {
        if (response_reader_feed(connection->reader, bytes) != DYN_OK)
            fail_connection(connection, "memory",
                            "out of memory while reading a response");
        else
            handle_responses(connection);
        if (connection_vacancies(connection) > 0)
            connection->setup.watcher->ready(connection->setup.owner);
    }
}

/* ---- Connecting ---- */

static void on_connect(uv_connect_t *request, int status)
{
    struct connection *connection = request->handle->data;
    uv_stream_t *stream = (uv_stream_t *)&connection->tcp;

    if (connection->state != CONNECTING)
        return;
    if (status == 0)
        status = uv_read_start(stream, on_alloc, on_read);
    if (status != 0) {
        fail_connection(connection, "closed", uv_strerror(status));
        return;
    }
    uv_tcp_nodelay(&connection->tcp, 1);
    connection->state = UP;
    connection->setup.watcher->ready(connection->setup.owner);
}

static void start_connecting(struct connection *connection)
{
    int rv;

    response_reader_close(connection->reader);
    connection->reader = response_reader_open();
    connection->writing.size = 0;
    connection->state = CONNECTING;
    uv_tcp_init(connection->setup.loop, &connection->tcp);
    connection->tcp.data = connection;
    rv = connection->reader == NULL
             ? UV_ENOMEM
             : uv_tcp_connect(&connection->connect, &connection->tcp,
                              connection->setup.address, on_connect);
    if (rv != 0)
        fail_connection(connection, "closed", uv_strerror(rv));
}

struct connection *connection_open(const struct connection_setup *setup)
{
    struct connection *connection = calloc(
        1, sizeof *connection + setup->max_in_flight * sizeof(struct flight));

    if (connection == NULL)
        return NULL;
    connection->setup = *setup;
    connection->backoff_ms = BACKOFF_FIRST_MS;
    connection->state = WAITING;
    uv_timer_init(setup->loop, &connection->retry);
    connection->retry.data = connection;
    /* Connect in the next loop iteration, so that no callback runs before the
     * caller has stored the connection. */
    uv_timer_start(&connection->retry, on_retry, 0, 0);
    return connection;
}

/* ---- Sending ---- */

size_t connection_vacancies(const struct connection *connection)
{
    return connection->state == UP
               ? connection->setup.max_in_flight - connection->count
               : 0;
}

bool connection_is_up(const struct connection *connection)
{
    return connection->state == UP;
}

struct buffer *connection_buffer(struct connection *connection)
{
    return &connection->queue;
}

void connection_submit(struct connection *connection,
                       const struct flight *flight)
{
    size_t last = (connection->first + connection->count) %
                  connection->setup.max_in_flight;

    connection->flights[last] = *flight;
    connection->count++;
}

static void on_written(uv_write_t *write, int status)
{
    struct connection *connection = write->handle->data;

    connection->writing.size = 0;
    if (connection->state != UP)
        return;
    if (status != 0)
        fail_connection(connection, "closed", uv_strerror(status));
    else
        connection_flush(connection);
}

void connection_flush(struct connection *connection)
{
    int rv;

    if (connection->queue.failed) {
        fail_connection(connection, "memory",
                        "out of memory while writing a request");
        return;
    }
    if (connection->state != UP || connection->queue.size == 0 ||
        connection->writing.size > 0)
        return;
    rv = write_out(&connection->queue, &connection->writing,
                   (uv_stream_t *)&connection->tcp, &connection->write,
                   on_written);
    if (rv != 0)
        fail_connection(connection, "closed", uv_strerror(rv));
}

void connection_expire(struct connection *connection, uint64_t since_ns)
{
    if (connection->state == UP && connection->count > 0 &&
        connection->flights[connection->first].sent_ns < since_ns)
        fail_connection(connection, "timeout",
                        "timed out waiting for a response");
}
