#define _GNU_SOURCE
#include "runtime/inbox.h"

#include "dynamo/err.h"
#include "runtime/buffer.h"
#include "runtime/listener.h"

#include <assert.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <utlist.h>

enum {
    /* libuv reads a connection up to 32 times per event loop iteration, so this
     * also limits how long a burst from one peer can delay everything else. */
    READ_SIZE = 8 << 10,
    /* Limit on incoming connections. Each peer needs one, but a few stale
     * connections may linger after reconnects. */
    SENDERS_MAX = 128,
    LOG_INTERVAL_MS = 10000,
};

struct sender {
    uv_tcp_t tcp; /* must be first: the handle is cast to the sender */
    struct inbox *inbox;
    bool greeted;
    node_id id;
    struct buffer bytes;
    struct sender *prev, *next;
};

struct inbox {
    struct listener *listener;
    struct inbox_setup setup;
    struct sender *senders; /* oldest first */
    size_t count;
    uint64_t next_log_ms; /* earliest time to log another refused peer */
};

static void free_sender(uv_handle_t *handle)
{
    struct sender *sender = (struct sender *)handle;

    buffer_free(&sender->bytes);
    free(sender);
}

static void drop(struct sender *sender)
{
    struct inbox *inbox = sender->inbox;

    assert(inbox->count > 0);
    assert(!uv_is_closing((uv_handle_t *)&sender->tcp));
    DL_DELETE(inbox->senders, sender);
    inbox->count--;
    uv_close((uv_handle_t *)&sender->tcp, free_sender);
}

static bool is_other_member(const struct inbox_setup *setup, node_id id)
{
    for (size_t i = 0; i < setup->member_count; i++)
        if (setup->members[i] == id)
            return id != setup->self;
    return false;
}

/* Returns true if the sender meant to connect to this node of this cluster. A
 * refused peer keeps reconnecting, so the error message is rate-limited. */
static bool check_address(struct inbox *inbox, const struct greeting *greeting)
{
    const struct inbox_setup *setup = &inbox->setup;

    if (greeting->receiver == setup->self &&
        strcmp(greeting->cluster, setup->cluster) == 0)
        return true;
    setup->counts->peers_refused++;
    if (uv_now(setup->loop) < inbox->next_log_ms)
        return false;
    inbox->next_log_ms = uv_now(setup->loop) + LOG_INTERVAL_MS;
    fprintf(stderr,
            "dynamo-node %u: refused a peer: node %u of cluster %s tried to "
            "reach node %u, but this is node %u of cluster %s; correct that "
            "peer's addresses or its --cluster\n",
            setup->self, greeting->sender, greeting->cluster,
            greeting->receiver, setup->self, setup->cluster);
    return false;
}

/* Processes the greeting and all complete frames at the start of `bytes`.
 * Stores the number of bytes consumed in *used. */
static int consume(struct sender *sender, struct slice bytes, size_t *used)
{
    const struct inbox_setup *setup = &sender->inbox->setup;
    struct frame frame;
    size_t size;
    int rv;

    *used = 0;
    if (!sender->greeted) {
        struct greeting greeting = {.receiver = setup->self};

        rv = greeting_read(bytes, &greeting, &size);
        if (rv != DYN_OK || size == 0)
            return rv;
        if (!check_address(sender->inbox, &greeting) ||
            !is_other_member(setup, greeting.sender))
            return DYN_ECORRUPT;
        sender->id = greeting.sender;
        sender->greeted = true;
        *used = size;
    }
    for (;;) {
        struct slice rest = {bytes.data + *used, bytes.size - *used};

        rv = frame_read(rest, &frame, &size);
        if (rv != DYN_OK || size == 0)
            return rv;
        *used += size;
        rv = setup->received(setup->owner, sender->id, &frame);
        if (rv != DYN_OK)
            return rv;
    }
}

/* Grows the buffer as data arrives, rather than trusting the length in a
 * frame's header. */
static void on_alloc(uv_handle_t *handle, size_t wanted, uv_buf_t *buf)
{
    struct sender *sender = (struct sender *)handle;
    uint8_t *bytes = buffer_reserve(&sender->bytes, READ_SIZE);

    (void)wanted;
    *buf = uv_buf_init((char *)bytes, bytes != NULL ? READ_SIZE : 0);
}

static void on_read(uv_stream_t *stream, ssize_t size, const uv_buf_t *buf)
{
    struct sender *sender = (struct sender *)stream;
    size_t used;

    (void)buf;
    if (size == 0)
        return;
    if (size < 0) {
        drop(sender);
        return;
    }
    sender->bytes.size += (size_t)size;
    if (consume(sender, (struct slice){sender->bytes.data, sender->bytes.size},
                &used) != DYN_OK) {
        sender->inbox->setup.counts->frames_malformed++;
        drop(sender);
        return;
    }
    buffer_consume(&sender->bytes, used);
}

/* At the connection limit, closes the oldest connection that has not sent a
 * greeting, so that idle connections cannot lock out peers. If all have sent
 * one, closes the oldest connection. */
static void evict_if_full(struct inbox *inbox)
{
    struct sender *sender;

    if (inbox->count < SENDERS_MAX)
        return;
    DL_FOREACH(inbox->senders, sender)
    {
        if (!sender->greeted) {
            drop(sender);
            return;
        }
    }
    drop(inbox->senders);
}

static void on_connection(void *owner, int socket)
{
    struct inbox *inbox = owner;
    struct sender *sender = calloc(1, sizeof *sender);

    if (sender == NULL) {
        close(socket);
        return;
    }
    evict_if_full(inbox);
    assert(inbox->count < SENDERS_MAX);
    sender->inbox = inbox;
    uv_tcp_init(inbox->setup.loop, &sender->tcp);
    DL_APPEND(inbox->senders, sender);
    inbox->count++;
    if (uv_tcp_open(&sender->tcp, socket) != 0) {
        close(socket);
        drop(sender);
    } else if (uv_read_start((uv_stream_t *)&sender->tcp, on_alloc, on_read) !=
               0) {
        drop(sender);
    }
}

static void free_inbox(void *owner)
{
    free(owner);
}

int inbox_open(struct inbox **inbox, const struct inbox_setup *setup,
               uint16_t *port)
{
    struct inbox *created = calloc(1, sizeof *created);
    const struct listener_setup listener = {.loop = setup->loop,
                                            .connected = on_connection,
                                            .closed = free_inbox,
                                            .owner = created};
    int rv;

    if (created == NULL)
        return UV_ENOMEM;
    created->setup = *setup;
    rv = listener_open(&created->listener, &listener, port);
    if (rv != 0) {
        free(created);
        return rv;
    }
    *inbox = created;
    return 0;
}

void inbox_close(struct inbox *inbox)
{
    struct sender *sender, *next;

    if (inbox == NULL)
        return;
    DL_FOREACH_SAFE(inbox->senders, sender, next)
    drop(sender);
    listener_close(inbox->listener);
}
