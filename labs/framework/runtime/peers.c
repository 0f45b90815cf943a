/* peers.c: sends messages to other nodes.
 *
 * Normal path: the parent supplies a peer's address, and we connect and queue
 * the greeting. The peer's state goes from PEER_DOWN through PEER_CONNECTING to
 * PEER_UP. peers_send appends a frame to the peer's queue, and peers_flush
 * writes the queue after the store has been synced. Replies arrive on a
 * separate connection (see inbox.c).
 *
 * A standalone node takes the address from the cluster file, and stays in
 * PEER_CONNECTING until the handshake is complete. For a host name, it tries
 * each address in turn, and then resolves the name again.
 *
 * Failure modes:
 * - Connecting, reading or writing fails, or the peer sends data. We close the
 *   connection, discard the queue, and reconnect with exponential backoff.
 * - The peer of a standalone node is silent for PEER_TIMEOUT_MS, or fails the
 *   handshake. We log the reason, and reconnect in the same way.
 * - The peer is down, or reads so slowly that its queue is full. New messages
 *   are dropped and counted.
 * - A large message repeats a recent one. It is dropped (see retry_filter.h).
 * - The peer's address changes. We discard the queue and reconnect immediately.
 *
 * Lost messages are never retransmitted here. Retries are up to the program. */
#define _GNU_SOURCE
#include "runtime/peers.h"

#include "dynamo/err.h"
#include "runtime/address.h"
#include "runtime/buffer.h"
#include "runtime/frame.h"
#include "runtime/handshake.h"
#include "runtime/keepalive.h"
#include "runtime/log.h"
#include "runtime/retry_filter.h"
#include "runtime/write_out.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum {
    QUEUE_MAX = 16 << 20, /* bytes per peer; exceeds the largest frame */
    BACKOFF_FIRST_MS = 5,
    BACKOFF_MAX_MS = 320,
    LOOKUP_BACKOFF_MAX_MS = 1280, /* limits the load on the name server */
    ONE_WAY_MS = 3000,            /* time for a peer to connect back */
    STABLE_MS = 1000,             /* uptime after which the backoff is reset */
    /* Startup timeouts for the connection and the handshake. A peer that misses
     * either one is considered down. */
    START_CONNECT_MS = 300,
    START_HANDSHAKE_MS = 1500,
};

enum peer_state {
    PEER_DOWN, /* resolving, without an address, or waiting to reconnect */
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
    struct handshake handshake;
    bool is_established;
    uint64_t positions_sent; /* positions.changes when they were last sent */
    char input[256]; /* read buffer; peers send only during the handshake */
};

struct peer {
    struct peers *peers;
    node_id id;
    union address address;
    const struct cluster_node *node; /* NULL unless this node is standalone */
    bool has_host_name;
    uv_getaddrinfo_t *lookup; /* the lookup in progress, or NULL */
    /* The result of the last lookup, and its first untried entry. */
    struct addrinfo *addresses, *next_address;
    bool has_failed; /* an attempt has failed at all of the peer's addresses */
    bool outage_logged, one_way_logged;
    /* When the peer was last connected to this node. */
    uint64_t inbound_seen_ms;
    struct log_limit refusals;
    enum peer_state state;
    struct connection *connection; /* NULL in PEER_DOWN */
    struct buffer queue;           /* complete frames, in order */
    uv_timer_t timer; /* for the next attempt, or the timeout of this one */
    uint64_t backoff_ms, up_since_ms;
};

struct peers {
    uv_loop_t *loop;
    const char *cluster;
    node_id self;
    struct node_folder *folder; /* NULL unless this node is standalone */
    struct counts *counts;
    uint64_t connections; /* established so far */
    size_t count, open_timers;
    struct peer list[]; /* all members except this node */
};

static void start_attempt(struct peer *peer);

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
    if (peer->node != NULL)
        peer->peers->folder->links[peer->id].outbound = 0;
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
    start_attempt(timer->data);
}

/* Drops a connection that has failed, and schedules a reconnect with
 * exponential backoff. */
static void reconnect_later(struct peer *peer)
{
    if (peer->state == PEER_UP &&
        uv_now(peer->peers->loop) - peer->up_since_ms >= STABLE_MS)
        peer->backoff_ms = BACKOFF_FIRST_MS;
    drop_connection(peer);
    if (peer->next_address != NULL) {
        uv_timer_start(&peer->timer, retry, BACKOFF_FIRST_MS, 0);
        return;
    }
    peer->has_failed = true;
    uv_timer_start(&peer->timer, retry, peer->backoff_ms, 0);
    if (peer->backoff_ms <
        (peer->has_host_name ? LOOKUP_BACKOFF_MAX_MS : BACKOFF_MAX_MS))
        peer->backoff_ms *= 2;
}

/* Handles a libuv error. A standalone node logs it once per outage. */
static void fail(struct peer *peer, int error)
{
    const struct cluster_node *node = peer->node;

    if (node != NULL && !peer->outage_logged && peer->next_address == NULL) {
        log_line(peer->peers->self, "%s %s (%s, port %u): %s; retrying",
                 peer->state == PEER_UP ? "lost the connection to"
                                        : "cannot reach",
                 node->name, node->host, node->peer_port,
                 error == UV_EOF ? "closed by the peer" : uv_strerror(error));
        peer->outage_logged = true;
    }
    reconnect_later(peer);
}

static void fail_handshake(struct peer *peer)
{
    if (log_is_due(&peer->refusals, uv_now(peer->peers->loop)))
        log_line(peer->peers->self, "cannot connect to %s (%s, port %u): %s",
                 peer->node->name, peer->node->host, peer->node->peer_port,
                 peer->connection->handshake.why);
    reconnect_later(peer);
}

static void on_timeout(uv_timer_t *timer)
{
    fail(timer->data, UV_ETIMEDOUT);
}

static void mark_up(struct peer *peer)
{
    uv_timer_stop(&peer->timer);
    peer->state = PEER_UP;
    peer->up_since_ms = uv_now(peer->peers->loop);
    peer->peers->counts->peers_up++;
    peer->next_address = NULL;
    peer->outage_logged = false;
    if (peer->node == NULL)
        return;
    peer->peers->folder->links[peer->id].outbound = ++peer->peers->connections;
    log_line(peer->peers->self, "connected to %s", peer->node->name);
}

static void on_alloc(uv_handle_t *handle, size_t, uv_buf_t *buf)
{
    struct connection *connection = (struct connection *)handle;

    *buf = uv_buf_init(connection->input, sizeof connection->input);
}

/* After the handshake, we read only to detect promptly that the connection has
 * been closed. */
static void on_read(uv_stream_t *stream, ssize_t size, const uv_buf_t *buf)
{
    struct connection *connection = (struct connection *)stream;
    struct peer *peer = connection->peer;

    if (size == 0 || peer == NULL)
        return;
    if (size < 0) {
        fail(peer, (int)size);
    } else if (peer->state == PEER_UP) {
        peer->peers->counts->frames_malformed++;
        fail(peer, UV_EPROTO);
    } else {
        const struct slice bytes = {(uint8_t *)buf->base, (size_t)size};
        const enum handshake_result result =
            handshake_feed(&connection->handshake, bytes);

        if (result == HANDSHAKE_DONE)
            mark_up(peer);
        else if (result == HANDSHAKE_FAILED)
            fail_handshake(peer);
    }
}

static struct greeting greeting_for(const struct peer *peer)
{
    struct greeting greeting = {.sender = peer->peers->self,
                                .receiver = peer->id,
                                .handshake = peer->node != NULL};

    snprintf(greeting.cluster, sizeof greeting.cluster, "%s",
             peer->peers->cluster);
    return greeting;
}

static void start_handshake(struct peer *peer)
{
    struct connection *connection = peer->connection;
    const struct greeting greeting = greeting_for(peer);

    keepalive_start(&connection->tcp, PEER_TIMEOUT_MS);
    if (!handshake_start(&connection->handshake, peer->peers->folder,
                         (uv_stream_t *)&connection->tcp, HANDSHAKE_SENDER,
                         &greeting))
        fail_handshake(peer);
}

static void on_connect(uv_connect_t *request, int status)
{
    struct connection *connection = (struct connection *)request->handle;
    struct peer *peer = connection->peer;

    if (peer == NULL)
        return;
    assert(peer->state == PEER_CONNECTING && peer->connection == connection);
    if (status == 0)
        status = uv_is_writable(request->handle)
                     ? uv_read_start(request->handle, on_alloc, on_read)
                     : UV_ENOTCONN;
    if (status != 0) {
        fail(peer, status);
        return;
    }
    connection->is_established = true;
    uv_tcp_nodelay(&connection->tcp, 1);
    if (peer->node != NULL)
        start_handshake(peer);
    else
        mark_up(peer);
}

static bool queue_greeting(struct peer *peer)
{
    const struct greeting greeting = greeting_for(peer);
    uint8_t bytes[GREETING_SIZE_MAX];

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
    if (peer->node != NULL)
        rv = uv_timer_start(&peer->timer, on_timeout, PEER_TIMEOUT_MS, 0);
    else
        rv = queue_greeting(peer) ? 0 : UV_ENOMEM;
    if (rv == 0)
        rv = uv_tcp_connect(&connection->connect, &connection->tcp,
                            &peer->address.any, on_connect);
    if (rv != 0)
        fail(peer, rv);
}

/* ---- Host names ---- */

static void on_resolved(uv_getaddrinfo_t *lookup, int status,
                        struct addrinfo *addresses)
{
    struct peer *peer = lookup->data; /* NULL after peers_close */

    free(lookup);
    if (peer == NULL) {
        uv_freeaddrinfo(addresses);
        return;
    }
    peer->lookup = NULL;
    /* If the name server is down, the previous addresses may still work. */
    if (status == 0) {
        uv_freeaddrinfo(peer->addresses);
        peer->addresses = addresses;
    }
    peer->next_address = peer->addresses;
    if (peer->next_address != NULL)
        start_attempt(peer);
    else
        fail(peer, status);
}

/* The lookup runs in libuv's thread pool, so it does not block the loop. */
static void resolve(struct peer *peer)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM,
                                   .ai_flags = AI_NUMERICSERV};
    uv_getaddrinfo_t *lookup = malloc(sizeof *lookup);
    char port[sizeof "65535"];
    int rv = UV_ENOMEM;

    snprintf(port, sizeof port, "%u", peer->node->peer_port);
    if (lookup != NULL) {
        lookup->data = peer;
        rv = uv_getaddrinfo(peer->peers->loop, lookup, on_resolved,
                            peer->node->host, port, &hints);
    }
    if (rv == 0) {
        peer->lookup = lookup;
    } else {
        free(lookup);
        fail(peer, rv);
    }
}

static void start_attempt(struct peer *peer)
{
    const struct addrinfo *next = peer->next_address;

    if (!peer->has_host_name) {
        connect_to(peer);
    } else if (next == NULL) {
        resolve(peer);
    } else {
        assert(next->ai_addrlen <= sizeof peer->address);
        memcpy(&peer->address, next->ai_addr, next->ai_addrlen);
        peer->next_address = next->ai_next;
        connect_to(peer);
    }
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
        uv_timer_init(loop, &peer->timer);
        peer->timer.data = peer;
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
    peer->address.v4 = *address;
    peer->backoff_ms = BACKOFF_FIRST_MS;
    uv_timer_stop(&peer->timer);
    drop_connection(peer);
    connect_to(peer);
    return DYN_OK;
}

void peers_connect_all(struct peers *peers, struct node_folder *folder)
{
    peers->folder = folder;
    for (size_t i = 0; i < peers->count; i++) {
        struct peer *peer = &peers->list[i];

        peer->node = &folder->options->file.nodes[peer->id - 1];
        peer->has_host_name = !address_parse(&peer->address, peer->node->host,
                                             peer->node->peer_port);
        start_attempt(peer);
    }
}

bool peers_have_responded(const struct peers *peers, uint64_t waited_ms)
{
    for (size_t i = 0; i < peers->count; i++) {
        const struct peer *const peer = &peers->list[i];
        const bool is_reached =
            peer->connection != NULL && peer->connection->is_established;

        if (peer->state == PEER_UP ||
            peers->folder->links[peer->id].inbound > 0)
            continue;
        if (is_reached ? waited_ms < START_HANDSHAKE_MS
                       : !peer->has_failed && waited_ms < START_CONNECT_MS)
            return false;
    }
    return true;
}

void peers_check_inbound(struct peers *peers)
{
    const struct cluster_node *const self =
        &peers->folder->options->file.nodes[peers->self - 1];
    const uint64_t now_ms = uv_now(peers->loop);

    peers->counts->peers_one_way = 0;
    for (size_t i = 0; i < peers->count; i++) {
        struct peer *peer = &peers->list[i];

        if (peer->state != PEER_UP ||
            peers->folder->links[peer->id].inbound > 0 ||
            peer->inbound_seen_ms == 0) {
            peer->inbound_seen_ms = now_ms;
            peer->one_way_logged = false;
        }
        if (now_ms - peer->inbound_seen_ms < ONE_WAY_MS)
            continue;
        peers->counts->peers_one_way++;
        if (!peer->one_way_logged)
            log_line(peers->self,
                     "%s has not connected back, so its replies cannot arrive; "
                     "check that it can reach this node at %s, and that TCP "
                     "port %u is open or forwarded",
                     peer->node->name, self->host, self->peer_port);
        peer->one_way_logged = true;
    }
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
        fail(connection->peer, status);
}

/* Inserts the positions in front of the queued messages, if they have changed.
 * Returns false if out of memory. */
static bool prepend_positions(struct peer *peer)
{
    const struct positions *const positions =
        &peer->peers->folder->positions.positions;
    const size_t size = positions->node_count * sizeof(struct sync_position);
    struct buffer *const queue = &peer->queue;

    if (peer->connection->positions_sent == positions->changes)
        return true;
    if (buffer_reserve(queue, FRAME_HEADER_SIZE + size) == NULL)
        return false;
    memmove(queue->data + FRAME_HEADER_SIZE + size, queue->data, queue->size);
    frame_write_header(queue->data, FRAME_POSITIONS, size);
    positions_list(positions,
                   (struct sync_position *)(queue->data + FRAME_HEADER_SIZE));
    queue->size += FRAME_HEADER_SIZE + size;
    peer->connection->positions_sent = positions->changes;
    return true;
}

/* Writes the peer's queue, unless a write is already in progress. */
static void flush(struct peer *peer)
{
    struct connection *connection = peer->connection;
    int rv;

    assert((peer->state == PEER_DOWN) == (connection == NULL));
    assert(peer->queue.size <= QUEUE_MAX);
    if (peer->state != PEER_UP || peer->queue.size == 0 ||
        connection->writing.size > 0)
        return;
    if (peer->node != NULL)
        new_files_keep(peer->peers->folder->new_files);
    if (connection->handshake.uses_positions && !prepend_positions(peer)) {
        fail(peer, UV_ENOMEM);
        return;
    }
    rv = write_out(&peer->queue, &connection->writing,
                   (uv_stream_t *)&connection->tcp, &connection->write,
                   on_written);
    if (rv != 0)
        fail(peer, rv);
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
        struct peer *peer = &peers->list[i];

        drop_connection(peer);
        if (peer->lookup != NULL)
            peer->lookup->data = NULL;
        uv_freeaddrinfo(peer->addresses);
        uv_close((uv_handle_t *)&peer->timer, timer_closed);
    }
    if (peers->open_timers == 0)
        free(peers);
}
