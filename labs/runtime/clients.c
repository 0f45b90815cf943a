/* clients.c: serves Redis clients.
 *
 * Normal path: bytes from a connection are parsed into commands, and each
 * command gets a response slot in the connection's pipeline. Commands such as
 * PING are handled immediately. The others are submitted to the node's program
 * as requests; a SET that needs a context goes through sets.c first.
 * clients_reply fills in the response, and clients_flush sends completed
 * responses in command order after the store has been synced.
 *
 * Failure modes:
 * - A command is unknown or has invalid arguments. The client gets an error,
 *   and the connection stays open.
 * - The input violates the protocol. The client gets the outstanding responses
 *   and then an error, and the connection is closed.
 * - A client sends faster than it reads. We stop reading from the connection
 *   until its backlog is below the limits defined below.
 * - A client disconnects. Its requests keep running, but their replies are
 *   discarded.
 * - The program never replies. Later responses on that connection stay queued,
 *   because there is no timeout at this level.
 * - Memory runs out. The command fails, or the connection is closed.
 * - More than CLIENTS_MAX clients connect. The excess clients get an error and
 *   are disconnected. */
#define _GNU_SOURCE
#include "runtime/clients.h"

#include "dynamo/err.h"
#include "runtime/listener.h"
#include "runtime/pipeline.h"
#include "runtime/redis_reply.h"
#include "runtime/sets.h"
#include "runtime/write_out.h"

#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uthash.h>
#include <utlist.h>

enum {
    NS_IN_US = 1000,
    READ_SIZE = 64 << 10,
    CLIENTS_MAX = 1024,
    UNDER_WAY_MAX = 128,       /* commands per connection */
    UNSENT_MAX = 4 << 20,      /* unsent bytes at which reading pauses */
    HELD_MAX = 64 << 20,       /* bytes queued behind earlier responses */
    WRITING_KEPT_MAX = 1 << 20 /* largest write buffer kept for reuse */
};

struct client {
    uv_tcp_t tcp; /* must be first: the handle is cast to the client */
    uv_write_t write;
    struct clients *clients;
    uint16_t port;
    struct redis_session session;
    struct command_reader *reader;
    /* A command that is waiting for an earlier command on the same key, or
     * NULL. */
    struct command *held;
    struct pipeline pipeline;
    uint64_t commands;
    /* output not yet written; write in progress */
    struct buffer queue, writing;
    bool reading;  /* uv_read_start is in effect */
    bool hungry;   /* the reader may hold another command */
    bool quitting; /* close once all output is written */
    struct client *prev, *next;
};

struct clients {
    struct listener *listener;
    struct clients_setup setup;
    request_id next_id;
    uint64_t connections; /* total accepted, for CLIENT ID */
    /* responses that await a reply, by request ID */
    struct pending_answer *asked;
    struct sets sets;
    struct client *list;
    size_t count;
    char room[READ_SIZE]; /* shared by all connections */
};

static void take_commands(struct client *client);

/* ---- Connections ---- */

static void free_client(uv_handle_t *handle)
{
    struct client *client = (struct client *)handle;

    command_reader_close(client->reader);
    command_free(client->held);
    buffer_free(&client->queue);
    buffer_free(&client->writing);
    free(client);
}

/* Removes and returns the response that is waiting for the reply to request
 * `id`. Returns NULL if there is none. */
static struct pending_answer *take_asked(struct clients *clients, request_id id)
{
    struct pending_answer *answer;

    HASH_FIND(hh, clients->asked, &id, sizeof id, answer);
    if (answer != NULL)
        HASH_DEL(clients->asked, answer);
    return answer;
}

static bool is_open(const struct client *client)
{
    return !uv_is_closing((const uv_handle_t *)&client->tcp);
}

static void drop(struct client *client)
{
    struct clients *clients = client->clients;
    struct pending_answer *answer = client->pipeline.answers;

    if (!is_open(client))
        return;
    for (; answer != NULL; answer = answer->next) {
        take_asked(clients, answer->id);
        sets_forget(answer);
    }
    pipeline_close(&client->pipeline);
    DL_DELETE(clients->list, client);
    clients->count--;
    clients->setup.counts->clients_connected--;
    uv_close((uv_handle_t *)&client->tcp, free_client);
}

/* ---- Commands ---- */

/* Returns true if the connection can start another command now. */
static bool has_room(const struct client *client)
{
    return !client->quitting && client->pipeline.under_way < UNDER_WAY_MAX &&
           client->pipeline.held < HELD_MAX &&
           client->queue.size + client->writing.size < UNSENT_MAX &&
           (client->held == NULL ||
            !pipeline_delays(&client->pipeline, client->held));
}

static struct pending_answer *new_answer(struct client *client)
{
    struct pending_answer *answer = pipeline_add(&client->pipeline);

    if (answer == NULL)
        return NULL;
    answer->call.port = client->port;
    answer->call.number = ++client->commands;
    return answer;
}

/* Submits a request to the program. The response is registered first, because
 * the program may reply before the callback returns. */
static void ask(struct clients *clients, struct pending_answer *answer,
                const struct request *request)
{
    struct call call = answer->call;

    answer->kind = request->kind;
    answer->asked_us = uv_hrtime() / NS_IN_US;
    answer->id = ++clients->next_id;
    HASH_ADD(hh, clients->asked, id, sizeof answer->id, answer);
    clients->setup.counts->requests++;
    if (answer->form == ANSWER_HELD || answer->form == ANSWER_STATUS)
        clients->setup.asked_as_peer(
            clients->setup.owner,
            &(struct message){.kind = answer->form == ANSWER_HELD
                                          ? MESSAGE_ASK_VERSIONS
                                          : MESSAGE_ASK_STATUS,
                              .operation = answer->id,
                              .key = request->key});
    else
        clients->setup.asked(clients->setup.owner, answer->id, request, &call);
}

/* Submits the next request, a get or a put, of every SET that is ready. */
static void ask_for_sets(struct clients *clients)
{
    struct set *set;

    while ((set = sets_ask(&clients->sets, clients->next_id + 1)) != NULL) {
        const struct call call = set->call;
        const struct slice key = {set->key.data, set->key.size};
        struct request request = {.kind = REQUEST_GET, .key = key};

        if (set->has_context)
            request = (struct request){
                .kind = REQUEST_PUT,
                .key = key,
                .value = {set->value.data, set->value.size},
                .context = {set->context.data, set->context.size}};
        clients->next_id++;
        clients->setup.counts->requests++;
        clients->setup.asked(clients->setup.owner, set->id, &request, &call);
    }
}

/* Saves the command's key so that conflicting commands can be delayed, and
 * queues a deferred SET in sets.c. Returns false if out of memory. */
static bool keep(struct clients *clients, struct pending_answer *answer,
                 const struct command *command)
{
    const struct slice *words = command->words;

    if (command->count < 2)
        return true;
    return buffer_add(&answer->key, words[1].data, words[1].size) &&
           (answer->form != ANSWER_LATER ||
            sets_add(&clients->sets, answer, words[2]));
}

static void run(struct client *client, const struct command *command)
{
    struct buffer room = {0};
    struct request request;
    struct pending_answer *answer;

    answer = new_answer(client);
    if (answer == NULL) {
        drop(client);
        return;
    }
    answer->resp3 = client->session.resp3;
    switch (redis_command(command, client->clients->setup.about,
                          &client->session, &answer->bytes, &room, &request,
                          &answer->form)) {
    case REDIS_ASK:
        if (!keep(client->clients, answer, command)) {
            resp_error(&answer->bytes, "ERR there is no memory");
            pipeline_finish(answer);
        } else if (answer->form != ANSWER_LATER) {
            ask(client->clients, answer, &request);
        }
        break;
    case REDIS_QUIT:
        client->quitting = true;
        pipeline_finish(answer);
        break;
    case REDIS_ANSWERED:
        pipeline_finish(answer);
        break;
    }
    buffer_free(&room);
}

/* Handles a protocol error. Queues an error after the outstanding responses,
 * and closes the connection once they are all sent. */
static void refuse(struct client *client, const char *why)
{
    struct pending_answer *answer = new_answer(client);

    client->clients->setup.counts->commands_malformed++;
    if (answer == NULL) {
        drop(client);
        return;
    }
    buffer_print(&answer->bytes, "-ERR %s\r\n", why);
    pipeline_finish(answer);
    client->quitting = true;
}

/* ---- Reading ---- */

/* Reads are processed one at a time, so all clients can share one buffer. */
static void give_room(uv_handle_t *handle, size_t wanted, uv_buf_t *room)
{
    struct clients *clients = ((struct client *)handle)->clients;

    (void)wanted;
    *room = uv_buf_init(clients->room, READ_SIZE);
}

static void on_read(uv_stream_t *stream, ssize_t size, const uv_buf_t *room)
{
    struct client *client = (struct client *)stream;

    if (size < 0) {
        drop(client);
    } else if (size > 0 && !client->quitting) {
        struct slice bytes = {(const uint8_t *)room->base, (size_t)size};

        if (command_reader_feed(client->reader, bytes) != DYN_OK) {
            drop(client);
        } else {
            client->hungry = true;
            take_commands(client);
        }
    }
}

/* Applies backpressure: reads from the socket only if the connection can start
 * another command and none is buffered. A connection that is quitting keeps
 * reading and discards the input. */
static void set_reading(struct client *client)
{
    bool wanted = (has_room(client) && !client->hungry) || client->quitting;

    if (wanted == client->reading)
        return;
    client->reading = wanted;
    if (!wanted)
        uv_read_stop((uv_stream_t *)&client->tcp);
    else if (uv_read_start((uv_stream_t *)&client->tcp, give_room, on_read) !=
             0)
        drop(client);
}

static void take_commands(struct client *client)
{
    struct command *command;
    const char *why;

    while (is_open(client) && client->hungry && has_room(client)) {
        command = client->held;
        client->held = NULL;
        if (command == NULL &&
            command_reader_next(client->reader, &command, &why) != DYN_OK) {
            client->hungry = false;
            refuse(client, why);
        } else if (command == NULL) {
            client->hungry = false;
        } else if (pipeline_delays(&client->pipeline, command)) {
            client->held = command;
        } else {
            run(client, command);
            command_reader_reuse(client->reader, command);
        }
    }
    if (is_open(client))
        set_reading(client);
}

void clients_take(struct clients *clients)
{
    struct client *client, *next;

    DL_FOREACH_SAFE(clients->list, client, next)
    {
        take_commands(client);
    }
    ask_for_sets(clients);
}

bool clients_wait(const struct clients *clients)
{
    const struct client *client;

    DL_FOREACH(clients->list, client)
    if (client->hungry && has_room(client))
        return true;
    return clients->sets.due != NULL;
}

/* ---- Responses ---- */

static void count(struct clients *clients, enum request_kind kind,
                  uint64_t asked_us, const struct reply *reply)
{
    struct counts *counts = clients->setup.counts;

    counts->replies++;
    if (kind == REQUEST_GET || kind == REQUEST_PUT)
        latency_add(kind == REQUEST_PUT ? clients->setup.puts
                                        : clients->setup.gets,
                    uv_hrtime() / NS_IN_US - asked_us);
    counts->timeouts += reply->code == DYN_EUNAVAILABLE;
    if (reply->code != DYN_OK || reply->count < 2)
        return;
    counts->gets_with_siblings++;
    if (counts->siblings_most < reply->count)
        counts->siblings_most = reply->count;
}

static void answer_with(struct pending_answer *answer,
                        const struct reply *reply)
{
    redis_reply(&answer->bytes, answer->form, answer->resp3, reply);
    if (answer->pipeline->held + answer->bytes.size > HELD_MAX) {
        buffer_free(&answer->bytes);
        resp_error(&answer->bytes,
                   "ERR the answers that wait on this connection are too "
                   "large together; send fewer commands at a time");
    }
    pipeline_finish(answer);
}

/* Handles the reply to either step of a SET: the get that fetches the context,
 * or the put. */
static void reply_to_set(struct clients *clients, struct set *set,
                         const struct reply *reply)
{
    const struct reply no_memory = {.code = DYN_ENOMEM};
    struct pending_answer *answer;

    if (!set->has_context && reply->code == DYN_OK) {
        if (sets_put(&clients->sets, set, reply->context))
            return;
        reply = &no_memory;
    }
    DL_FOREACH2(set->answers, answer, set_next)
    {
        answer->form = ANSWER_WRITTEN;
        answer_with(answer, reply);
    }
    sets_end(&clients->sets, set);
}

bool clients_reply(struct clients *clients, request_id id,
                   const struct reply *reply, struct call *call)
{
    struct pending_answer *answer = take_asked(clients, id);
    struct set *set = answer == NULL ? sets_asked(&clients->sets, id) : NULL;

    if (answer != NULL) {
        *call = answer->call;
        count(clients, answer->kind, answer->asked_us, reply);
        answer_with(answer, reply);
    } else if (set != NULL) {
        *call = set->call;
        count(clients, set->has_context ? REQUEST_PUT : REQUEST_GET,
              set->asked_ns / NS_IN_US, reply);
        reply_to_set(clients, set, reply);
    }
    return answer != NULL || set != NULL;
}

static void on_written(uv_write_t *write, int status)
{
    struct client *client = (struct client *)write->handle;

    client->writing.size = 0;
    if (client->writing.capacity > WRITING_KEPT_MAX)
        buffer_free(&client->writing);
    if (status != 0)
        drop(client);
}

static bool is_idle(const struct client *client)
{
    return client->writing.size == 0 && client->queue.size == 0;
}

static void flush(struct client *client)
{
    bool whole;

    do {
        whole = pipeline_take(&client->pipeline, &client->queue, UNSENT_MAX);
        if (whole && client->writing.size == 0 && client->queue.size > 0)
            whole = write_out(&client->queue, &client->writing,
                              (uv_stream_t *)&client->tcp, &client->write,
                              on_written) == 0;
    } while (whole && is_idle(client) && pipeline_due(&client->pipeline));
    if (!whole || (is_idle(client) && client->quitting &&
                   client->pipeline.answers == NULL))
        drop(client);
}

void clients_flush(struct clients *clients)
{
    struct client *client, *next;

    DL_FOREACH_SAFE(clients->list, client, next)
    {
        flush(client);
        if (is_open(client))
            set_reading(client);
    }
}

/* ---- Accepting connections ---- */

static uint16_t port_of(const uv_tcp_t *tcp)
{
    struct sockaddr_in address = {0};
    int size = sizeof address;

    uv_tcp_getpeername(tcp, (struct sockaddr *)&address, &size);
    return ntohs(address.sin_port);
}

static void refuse_connection(struct client *client)
{
    buffer_add_text(&client->queue,
                    "-ERR too many clients; end some and try again\r\n");
    client->quitting = true;
}

static void on_connection(void *owner, int socket)
{
    struct clients *clients = owner;
    struct client *client = calloc(1, sizeof *client);

    if (client == NULL) {
        close(socket);
        return;
    }
    client->clients = clients;
    client->reader = command_reader_open();
    uv_tcp_init(clients->setup.loop, &client->tcp);
    DL_APPEND(clients->list, client);
    clients->count++;
    clients->setup.counts->clients_connected++;
    if (uv_tcp_open(&client->tcp, socket) != 0) {
        close(socket);
        drop(client);
        return;
    }
    if (client->reader == NULL) {
        drop(client);
        return;
    }
    uv_tcp_nodelay(&client->tcp, 1);
    client->port = port_of(&client->tcp);
    client->session.number = ++clients->connections;
    if (clients->count > CLIENTS_MAX)
        refuse_connection(client);
    set_reading(client);
}

static void free_clients(void *owner)
{
    struct clients *clients = owner;

    sets_close(&clients->sets);
    free(clients);
}

int clients_open(struct clients **clients, const struct clients_setup *setup,
                 uint16_t *port)
{
    struct clients *made = calloc(1, sizeof *made);
    const struct listener_setup listener = {.loop = setup->loop,
                                            .connected = on_connection,
                                            .closed = free_clients,
                                            .owner = made};
    int rv;

    if (made == NULL)
        return UV_ENOMEM;
    made->setup = *setup;
    sets_open(&made->sets);
    /* Start from the clock so that a restarted node does not reuse request IDs
     * that its program may have sent to other nodes. */
    made->next_id = uv_hrtime();
    rv = listener_open(&made->listener, &listener, port);
    if (rv != 0) {
        free_clients(made);
        return rv;
    }
    *clients = made;
    return 0;
}

void clients_close(struct clients *clients)
{
    struct client *client, *next;

    if (clients == NULL)
        return;
    DL_FOREACH_SAFE(clients->list, client, next)
    drop(client);
    listener_close(clients->listener);
}
