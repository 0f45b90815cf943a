#define _GNU_SOURCE
#include "runtime/inbox.h"

#include "dynamo/err.h"
#include "runtime/buffer.h"
#include "runtime/guests.h"
#include "runtime/handshake.h"
#include "runtime/keepalive.h"
#include "runtime/listener.h"
#include "runtime/log.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <utlist.h>

enum {
    /* libuv reads a connection up to 32 times per event loop iteration, so this
     * also limits how long a burst from one peer can delay everything else. */
    READ_SIZE = 8 << 10,
};

enum sender_state { SENDER_GREETING, SENDER_HANDSHAKE, SENDER_ACCEPTED };

struct sender {
    uv_tcp_t tcp; /* must be first: the handle is cast to the sender */
    struct inbox *inbox;
    enum sender_state state;
    struct guest guest;
    struct handshake handshake;
    node_id id;
    struct buffer bytes;
    struct sender *prev, *next;
};

struct inbox {
    struct listener *listener;
    struct inbox_setup setup;
    struct sender *senders; /* oldest first */
    size_t count;
    struct guests guests; /* the senders that are not accepted yet */
    struct log_limit refusals;
};

static void free_sender(uv_handle_t *handle)
{
    struct sender *sender = (struct sender *)handle;

    buffer_free(&sender->bytes);
    free(sender);
}

static void drop(void *connection)
{
    struct sender *sender = connection;
    struct inbox *inbox = sender->inbox;

    assert(inbox->count > 0);
    assert(!uv_is_closing((uv_handle_t *)&sender->tcp));
    guests_remove(&inbox->guests, &sender->guest);
    if (inbox->setup.folder != NULL && sender->state == SENDER_ACCEPTED)
        inbox->setup.folder->links[sender->id].inbound--;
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
    if (log_is_due(&inbox->refusals, uv_now(setup->loop)))
        log_line(setup->self,
                 "refused a peer: node %u of cluster %s tried to reach node "
                 "%u, but this is node %u of cluster %s; correct that peer's "
                 "addresses or its --cluster",
                 greeting->sender, greeting->cluster, greeting->receiver,
                 setup->self, setup->cluster);
    return false;
}

static int refuse(const struct sender *sender, const char *why)
{
    struct inbox *inbox = sender->inbox;

    inbox->setup.counts->peers_refused++;
    if (log_is_due(&inbox->refusals, uv_now(inbox->setup.loop)))
        log_line(inbox->setup.self, "refused a peer at %s: %s",
                 sender->guest.host, why);
    return DYN_ECORRUPT;
}

/* At the limit, the oldest accepted connection is closed. */
static void accept_sender(struct sender *sender)
{
    struct inbox *inbox = sender->inbox;

    if (inbox->count - inbox->guests.count == inbox->setup.limits->senders) {
        struct sender *oldest = inbox->senders;

        while (oldest->state != SENDER_ACCEPTED)
            oldest = oldest->next;
        drop(oldest);
    }
    guests_remove(&inbox->guests, &sender->guest);
    sender->state = SENDER_ACCEPTED;
    if (inbox->setup.folder != NULL)
        inbox->setup.folder->links[sender->id].inbound++;
}

static int read_greeting(struct sender *sender, struct slice bytes,
                         size_t *used)
{
    const struct inbox_setup *setup = &sender->inbox->setup;
    struct greeting greeting = {.receiver = setup->self};
    const int rv = greeting_read(bytes, &greeting, used);

    if (rv != DYN_OK || *used == 0)
        return rv;
    sender->id = greeting.sender;
    if (greeting.handshake) {
        if (setup->folder == NULL)
            return refuse(sender,
                          "it uses a cluster file, but this node does not");
        if (!handshake_start(&sender->handshake, setup->folder,
                             (uv_stream_t *)&sender->tcp, HANDSHAKE_RECEIVER,
                             &greeting))
            return refuse(sender, sender->handshake.why);
        sender->state = SENDER_HANDSHAKE;
        return DYN_OK;
    }
    if (setup->folder != NULL && setup->folder->options->file.secret.size > 0)
        return refuse(sender, "it has no secret; start it with the same "
                              "cluster file and secret file as this node");
    if (!check_address(sender->inbox, &greeting) ||
        !is_other_member(setup, greeting.sender))
        return DYN_ECORRUPT;
    accept_sender(sender);
    return DYN_OK;
}

static int read_handshake(struct sender *sender, struct slice bytes)
{
    const enum handshake_result result =
        handshake_feed(&sender->handshake, bytes);

    if (result == HANDSHAKE_FAILED)
        return refuse(sender, sender->handshake.why);
    if (result == HANDSHAKE_DONE) {
        keepalive_start(&sender->tcp, PEER_TIMEOUT_MS);
        accept_sender(sender);
    }
    return DYN_OK;
}

/* Processes the greeting, the handshake and all complete frames at the start of
 * `bytes`. Stores the number of bytes consumed in *used. */
static int consume(struct sender *sender, struct slice bytes, size_t *used)
{
    const struct inbox_setup *setup = &sender->inbox->setup;
    struct frame frame;
    size_t size;
    int rv = DYN_OK;

    *used = 0;
    if (sender->state == SENDER_GREETING)
        rv = read_greeting(sender, bytes, used);
    if (sender->state == SENDER_HANDSHAKE) {
        rv = read_handshake(
            sender, (struct slice){bytes.data + *used, bytes.size - *used});
        *used = bytes.size;
    }
    if (sender->state != SENDER_ACCEPTED)
        return rv;
    for (;;) {
        struct slice rest = {bytes.data + *used, bytes.size - *used};

        rv = frame_read(rest, &frame, &size);
        if (rv != DYN_OK || size == 0)
            return rv;
        *used += size;
        rv = sender->handshake.uses_positions && frame.number == FRAME_POSITIONS
                 ? node_folder_merge_positions(setup->folder, sender->id,
                                               frame.message)
                 : setup->received(setup->owner, sender->id, &frame);
        if (rv != DYN_OK)
            return rv;
    }
}

/* Grows the buffer as data arrives, rather than trusting the length in a
 * frame's header. */
static void on_alloc(uv_handle_t *handle, size_t, uv_buf_t *buf)
{
    struct sender *sender = (struct sender *)handle;
    uint8_t *bytes = buffer_reserve(&sender->bytes, READ_SIZE);

    *buf = uv_buf_init((char *)bytes, bytes != NULL ? READ_SIZE : 0);
}

static void on_read(uv_stream_t *stream, ssize_t size, const uv_buf_t *)
{
    struct sender *sender = (struct sender *)stream;
    size_t used;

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

void inbox_expire(struct inbox *inbox)
{
    /* In a test, a fault may delay the greeting for any length of time. */
    if (inbox->setup.folder != NULL)
        guests_expire(&inbox->guests, uv_now(inbox->setup.loop));
}

static void on_connection(void *owner, int socket)
{
    struct inbox *inbox = owner;
    struct sender *sender = calloc(1, sizeof *sender);

    if (sender == NULL) {
        close(socket);
        return;
    }
    address_of_remote(socket, sender->guest.host);
    guests_add(&inbox->guests, &sender->guest, sender,
               uv_now(inbox->setup.loop));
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
                                            .host = setup->host,
                                            .is_private = setup->is_private,
                                            .self = setup->self,
                                            .connected = on_connection,
                                            .closed = free_inbox,
                                            .owner = created};
    int rv;

    if (created == NULL)
        return UV_ENOMEM;
    created->setup = *setup;
    guests_init(&created->guests, setup->self, "peer",
                setup->limits->peer_guests, drop);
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
