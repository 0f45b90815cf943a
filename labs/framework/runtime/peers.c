/* peers.c: sends messages to other nodes.
 *
 * Normal path: the parent supplies a peer's address, and we connect and queue
 * the greeting. The peer's state goes from PEER_DOWN through PEER_CONNECTING to
 * PEER_UP. peers_send appends a frame to the peer's queue, and peers_flush
 * writes the queue after the store has been synced. Replies arrive on a
 * separate connection (see inbox.c).
 *
 * Failure modes:
 * - Connecting, reading or writing fails, or the peer sends data. We close the
 *   connection, discard the queue, and reconnect with exponential backoff.
 * - The peer is down, or reads so slowly that its queue is full. New messages
 *   are dropped and counted.
 * - A large message repeats a recent one. It is dropped (see retry_filter.h).
 * - The peer's address changes. We discard the queue and reconnect immediately.
 *
 * Lost messages are never retransmitted here. Retries are up to the program. */
#define _GNU_SOURCE
#include "runtime/peers.h"

#include "dynamo/err.h"
#include "runtime/buffer.h"
#include "runtime/frame.h"
#include "runtime/retry_filter.h"
#include "runtime/write_out.h"

#include <assert.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    QUEUE_MAX = 16 << 20, /* bytes per peer; exceeds the largest frame */
    BACKOFF_FIRST_MS = 5,
    BACKOFF_MAX_MS = 320,
    STABLE_MS = 1000, /* uptime after which the backoff is reset */
};

enum peer_state {
    PEER_DOWN,       /* no address yet, or waiting to reconnect */
    PEER_CONNECTING, /* messages are queued until the connection is up */
    PEER_UP,
};

/* Allocated separately from the peer, because it must stay valid until libuv
 * has closed its handle. */
struct connection {
    uv_tcp_t tcp; /* must be first: the handle is cast to the connection */
    uv_connect_t connect;
    uv_write_t write;
    struct buffer writing; /* data of the write in progress */
    struct peer *peer;     /* NULL once the connection has been dropped */
    struct retry_filter retries;
    char ignored[256]; /* read buffer; peers never send on this connection */
};

struct peer {
    struct peers *peers;
    node_id id;
    struct sockaddr_in address;
    enum peer_state state;
    struct connection *connection; /* NULL in PEER_DOWN */
    struct buffer queue;           /* complete frames, in order */
    uv_timer_t retry;
    uint64_t backoff_ms, up_since_ms;
};

struct peers {
    uv_loop_t *loop;
    const char *cluster;
    node_id self;
    struct counts *counts;
    size_t count, open_timers;
    struct peer list[]; /* all members except this node */
};

static void connect_to(struct peer *peer);

/* ---- Connections ---- */

static void free_connection(uv_handle_t *handle)
{
    struct connection *connection = (struct connection *)handle;

    buffer_free(&connection->writing);
    free(connection);
}

static void drop_connection(struct peer *peer)
{
    struct connection *connection = peer->connection;

    assert(peer->state != PEER_UP || peer->peers->counts->peers_up > 0);
    assert(connection == NULL || connection->peer == peer);
    if (peer->state == PEER_UP)
        peer->peers->counts->peers_up--;
    peer->state = PEER_DOWN;
    peer->connection = NULL;
    /* Discard queued messages. The network is allowed to lose them, and they
     * would be stale after a reconnect. */
    buffer_free(&peer->queue);
    if (connection != NULL) {
        connection->peer = NULL;
        uv_close((uv_handle_t *)&connection->tcp, free_connection);
    }
}

static void retry(uv_timer_t *timer)
{
    connect_to(timer->data);
}

/* Drops a connection that has failed, and schedules a reconnect with
 * exponential backoff. */
static void reconnect_later(struct peer *peer)
{
    if (peer->state == PEER_UP &&
        uv_now(peer->peers->loop) - peer->up_since_ms >= STABLE_MS)
        peer->backoff_ms = BACKOFF_FIRST_MS;
    drop_connection(peer);
    uv_timer_start(&peer->retry, retry, peer->backoff_ms, 0);
    if (peer->backoff_ms < BACKOFF_MAX_MS)
        peer->backoff_ms *= 2;
}

static void on_alloc(uv_handle_t *handle, size_t wanted, uv_buf_t *buf)
{
    struct connection *connection = (struct connection *)handle;

    (void)wanted;
    *buf = uv_buf_init(connection->ignored, sizeof connection->ignored);
}

/* Peers never send on this connection. We read only to detect promptly that it
 * has been closed. */
static void on_read(uv_stream_t *stream, ssize_t size, const uv_buf_t *buf)
{
    struct peer *peer = ((struct connection *)stream)->peer;

    (void)buf;
    if (size == 0 || peer == NULL)
        return;
    if (size > 0)
        peer->peers->counts->frames_malformed++;
    reconnect_later(peer);
}

static void on_connect(uv_connect_t *request, int status)
{
    struct connection *connection = (struct connection *)request->handle;
    struct peer *peer = connection->peer;

    if (peer == NULL)
        return;
    assert(peer->state == PEER_CONNECTING && peer->connection == connection);
    if (status != 0) {
        reconnect_later(peer);
        return;
    }
    peer->state = PEER_UP;
    peer->up_since_ms = uv_now(peer->peers->loop);
    peer->peers->counts->peers_up++;
    uv_tcp_nodelay(&connection->tcp, 1);
    if (!uv_is_writable((uv_stream_t *)&connection->tcp) ||
        uv_read_start((uv_stream_t *)&connection->tcp, on_alloc, on_read) != 0)
        reconnect_later(peer);
}

static bool queue_greeting(struct peer *peer)
{
    struct greeting greeting = {.sender = peer->peers->self,
                                .receiver = peer->id};
    uint8_t bytes[GREETING_SIZE_MAX];

    snprintf(greeting.cluster, sizeof greeting.cluster, "%s",
             peer->peers->cluster);
    return buffer_add(&peer->queue, bytes, greeting_write(bytes, &greeting));
}

static void connect_to(struct peer *peer)
{
    struct connection *connection = calloc(1, sizeof *connection);
    int rv;

    assert(peer->state == PEER_DOWN && peer->connection == NULL);
    assert(peer->queue.size == 0); /* the greeting must be sent first */
    peer->state = PEER_CONNECTING;
    if (connection == NULL) {
        reconnect_later(peer);
        return;
    }
    connection->peer = peer;
    uv_tcp_init(peer->peers->loop, &connection->tcp);
    peer->connection = connection;
    rv = queue_greeting(peer) ? 0 : UV_ENOMEM;
    if (rv == 0)
        rv =
            uv_tcp_connect(&connection->connect, &connection->tcp,
                           (const struct sockaddr *)&peer->address, on_connect);
    if (rv != 0)
        reconnect_later(peer);
}

/* ---- Peers ---- */

static struct peer *find(struct peers *peers, node_id id)
{
    for (size_t i = 0; i < peers->count; i++)
        if (peers->list[i].id == id)
            return &peers->list[i];
    return NULL;
}

struct peers *peers_open(uv_loop_t *loop, const char *cluster, node_id self,
                         const node_id *members, size_t count,
                         struct counts *counts)
{
    struct peers *peers =
        calloc(1, sizeof *peers + count * sizeof peers->list[0]);

    if (peers == NULL)
        return NULL;
    peers->loop = loop;
    peers->cluster = cluster;
    peers->self = self;
    peers->counts = counts;
    for (size_t i = 0; i < count; i++) {
        struct peer *peer = &peers->list[peers->count];

        if (members[i] == self)
            continue;
        peer->peers = peers;
        peer->id = members[i];
        peer->backoff_ms = BACKOFF_FIRST_MS;
        uv_timer_init(loop, &peer->retry);
        peer->retry.data = peer;
        peers->count++;
    }
    peers->open_timers = peers->count;
    return peers;
}

int peers_address(struct peers *peers, node_id id,
                  const struct sockaddr_in *address)
{
    struct peer *peer = find(peers, id);

    if (peer == NULL)
        return DYN_ENOENT;
    peer->address = *address;
    peer->backoff_ms = BACKOFF_FIRST_MS;
    uv_timer_stop(&peer->retry);
    drop_connection(peer);
    connect_to(peer);
    return DYN_OK;
}

bool peers_is_congested(struct peers *peers, node_id id)
{
    const struct peer *peer = find(peers, id);

    return peer != NULL && peer->queue.size > QUEUE_MAX - FRAME_MESSAGE_MAX;
}

enum send_result peers_send(struct peers *peers, node_id to, uint64_t number,
                            struct slice message)
{
    struct peer *peer = find(peers, to);
    uint8_t header[FRAME_HEADER_SIZE];
    uint8_t *buf = NULL;

    frame_write_header(header, number, message.size);
    if (peer != NULL && peer->state != PEER_DOWN &&
        message.size <= FRAME_MESSAGE_MAX &&
        peer->queue.size + sizeof header + message.size <= QUEUE_MAX)
        buf = buffer_reserve(&peer->queue, sizeof header + message.size);
    if (buf == NULL) {
        peers->counts->messages_dropped++;
        return SEND_DROPPED;
    }
    if (!retry_filter_admit(&peer->connection->retries, message,
                            uv_now(peers->loop))) {
        peers->counts->messages_shed++;
        return SEND_DUPLICATE;
    }
    memcpy(buf, header, sizeof header);
    if (message.size > 0)
        memcpy(buf + sizeof header, message.data, message.size);
    peer->queue.size += sizeof header + message.size;
    peers->counts->messages_sent++;
    return SEND_QUEUED;
}

static void on_written(uv_write_t *write, int status)
{
    struct connection *connection = (struct connection *)write->handle;

    connection->writing.size = 0;
    if (connection->writing.capacity > 1 << 20)
        buffer_free(&connection->writing);
    if (status != 0 && connection->peer != NULL)
        reconnect_later(connection->peer);
}

/* Writes the peer's queue, unless a write is already in progress. */
static void flush(struct peer *peer)
{
    struct connection *connection = peer->connection;

    assert((peer->state == PEER_DOWN) == (connection == NULL));
    assert(peer->queue.size <= QUEUE_MAX);
    if (peer->state != PEER_UP || peer->queue.size == 0 ||
        connection->writing.size > 0)
        return;
    if (write_out(&peer->queue, &connection->writing,
                  (uv_stream_t *)&connection->tcp, &connection->write,
                  on_written) != 0)
        reconnect_later(peer);
}

void peers_flush(struct peers *peers)
{
    for (size_t i = 0; i < peers->count; i++)
        flush(&peers->list[i]);
}

static void timer_closed(uv_handle_t *handle)
{
    struct peers *peers = ((struct peer *)handle->data)->peers;

    if (--peers->open_timers == 0)
        free(peers);
}

void peers_close(struct peers *peers)
{
    if (peers == NULL)
        return;
    for (size_t i = 0; i < peers->count; i++) {
        drop_connection(&peers->list[i]);
        uv_close((uv_handle_t *)&peers->list[i].retry, timer_closed);
    }
    if (peers->open_timers == 0)
        free(peers);
}
