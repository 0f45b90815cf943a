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
 * - A client sends faster than it reads. See client.c.
 * - The node's budget is exhausted. Connections queue up, and take turns.
 * - A client closes its sending side. Its complete commands still run, and the
 *   connection is closed after the last response.
 * - The connection fails. Its requests keep running, but their replies are
 *   discarded.
 * - The program never replies. Later responses on that connection stay queued,
 *   because there is no timeout at this level.
 * - Memory runs out. The command fails, or the connection is closed.
 * - More clients connect than connection_limits.h allows. The excess clients
 *   get an error and are disconnected.
 * - A client does not send the node's password. Its commands are rejected, and
 *   it is disconnected after GUEST_BYTES_MAX bytes or by guests.h. */
#define _GNU_SOURCE
#include "runtime/clients.h"

#include "dynamo/err.h"
#include "runtime/client.h"
#include "runtime/keepalive.h"
#include "runtime/listener.h"
#include "runtime/log.h"
#include "runtime/redis_local.h"
#include "runtime/redis_reply.h"
#include "runtime/redis_session.h"
#include "runtime/replica_audit.h"
#include "runtime/sets.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uthash.h>
#include <utlist.h>

enum {
    NS_IN_US = 1000,
    READ_SIZE = 64 << 10,
    GUEST_BYTES_MAX = 2048, /* input before a successful AUTH */
    IN_FLIGHT_MAX = 128,    /* maximum commands in flight per connection */
    /* Maximum commands per connection that are waiting for the program's reply.
     * Each can hold one copy of its value per replica. */
    REQUESTS_MAX = 32,
    PUT_WEIGHT = 3, /* the cost of writing a byte, relative to reading it */
};

#define TOO_MANY_CLIENTS                                                       \
    "ERR too many clients; close some connections and try again"
#define OTHER_USER                                                             \
    "-DENIED this cluster belongs to another user of this machine; start "     \
    "your own on other ports\r\n"

struct clients {
    struct listener *listener;
    struct clients_setup setup;
    request_id next_id;
    uint64_t connections; /* total accepted, for CLIENT ID */
    /* The response slots of in-flight requests, keyed by request ID. */
    struct pending_response *pending;
    struct sets sets;
    struct client *list;
    size_t count;
    struct client *waiting; /* the queue for the budget, oldest first */
    struct uploads uploads;
    struct guests guests;
    struct client_buffers buffers;
    struct log_limit wrong_passwords, refusals;
    char read_buf[READ_SIZE]; /* shared by all connections */
};

static void process_commands(struct client *client, size_t quantum);
static void set_reading(struct client *client);

/* ---- The budget ---- */

static uint64_t now_ms(const struct clients *clients)
{
    return uv_now(clients->setup.loop);
}

static bool has_budget(const struct clients *clients)
{
    return budget_available(clients->setup.budget);
}

static bool must_wait(const struct clients *clients,
                      const struct command *command, bool has_turn)
{
    if (has_budget(clients) && (has_turn || clients->waiting == NULL))
        return false;
    return redis_is_get_or_put(command);
}

static void use_budget(struct clients *clients, uint64_t id,
                       size_t command_size)
{
    budget_acquire(clients->setup.budget, id, now_ms(clients));
    budget_observe(clients->setup.budget, PUT_WEIGHT * command_size,
                   now_ms(clients));
}

static void start_waiting(struct client *client)
{
    struct clients *clients = client->clients;

    client->waiting = true;
    DL_APPEND2(clients->waiting, client, waiting_prev, waiting_next);
    clients->setup.counts->clients_waiting++;
}

static void stop_waiting(struct clients *clients, struct client *client)
{
    client->waiting = false;
    DL_DELETE2(clients->waiting, client, waiting_prev, waiting_next);
    clients->setup.counts->clients_waiting--;
}

/* ---- Connections ---- */

static void free_client(uv_handle_t *handle)
{
    struct client *client = (struct client *)handle;

    assert(client->pipeline.responses == NULL);
    command_reader_close(client->reader);
    command_free(client->blocked);
    buffer_free(&client->queue);
    buffer_free(&client->writing);
    free(client);
}

/* Removes and returns the response that is waiting for the reply to request
 * `id`. Returns NULL if there is none. */
static struct pending_response *remove_pending(struct clients *clients,
                                               request_id id)
{
    struct pending_response *response;

    HASH_FIND(hh, clients->pending, &id, sizeof id, response);
    if (response != NULL)
        HASH_DEL(clients->pending, response);
    return response;
}

static bool is_open(const struct client *client)
{
    return !uv_is_closing((const uv_handle_t *)&client->tcp);
}

static void drop(void *connection)
{
    struct client *client = connection;
    struct clients *clients = client->clients;
    struct pending_response *response = client->pipeline.responses;

    if (!is_open(client))
        return;
    for (; response != NULL; response = response->next) {
        remove_pending(clients, response->id);
        sets_detach(response);
    }
    pipeline_close(&client->pipeline);
    guests_remove(&clients->guests, &client->guest);
    if (client->waiting)
        stop_waiting(clients, client);
    upload_end(&clients->uploads, &client->upload, now_ms(clients));
    assert(clients->count > 0);
    assert(clients->count == clients->setup.counts->clients_connected);
    DL_DELETE(clients->list, client);
    clients->count--;
    clients->setup.counts->clients_connected--;
    uv_close((uv_handle_t *)&client->tcp, free_client);
}

static bool is_guest(const struct client *client)
{
    return client->guest.connection != NULL;
}

static void log_refusal(struct clients *clients, const char *host)
{
    const size_t limit = clients->setup.limits->clients;

    clients->setup.counts->clients_refused++;
    if (log_is_due(&clients->refusals, now_ms(clients)))
        log_line(clients->setup.info->node,
                 "refused a client at %s: %zu clients are already connected%s",
                 host, limit,
                 limit < CLIENTS_MAX ? "; to allow more, raise the limit on "
                                       "open files (ulimit -n)"
                                     : "");
}

static bool has_client_slot(const struct clients *clients)
{
    return clients->count - clients->guests.count <
           clients->setup.limits->clients;
}

/* Turns a guest into a client or back, after AUTH, HELLO or RESET. */
static void change_role(struct client *client)
{
    struct clients *clients = client->clients;

    client->guest_bytes = 0;
    if (!is_guest(client)) {
        guests_add(&clients->guests, &client->guest, client, now_ms(clients));
    } else if (has_client_slot(clients)) {
        guests_remove(&clients->guests, &client->guest);
    } else {
        log_refusal(clients, client->guest.host);
        resp_error(&client->queue, TOO_MANY_CLIENTS);
        client->quitting = true;
    }
}

static void update_authentication(struct client *client)
{
    struct clients *clients = client->clients;
    const struct node_info *info = clients->setup.info;

    if (client->session.wrong_password) {
        client->session.wrong_password = false;
        clients->setup.counts->passwords_refused++;
        if (log_is_due(&clients->wrong_passwords, now_ms(clients)))
            log_line(info->node, "refused a client at %s: wrong password",
                     client->guest.host);
    }
    if (is_open(client) &&
        is_guest(client) != session_needs_auth(&client->session, info))
        change_role(client);
}

/* ---- Commands ---- */

/* Returns true if the connection can start another command now. */
static bool can_start_command(const struct client *client)
{
    const struct pipeline *const pipeline = &client->pipeline;

    return !client->quitting && !client->waiting &&
           !*client->clients->setup.is_paused &&
           pipeline->in_flight < IN_FLIGHT_MAX &&
           pipeline->in_flight - pipeline->done_count < REQUESTS_MAX &&
           !client_output_is_full(client) &&
           (client->blocked == NULL ||
            !pipeline_blocks(pipeline, client->blocked)) &&
           (client->query == 0 ||
            audit_query_is_done(client->clients->setup.info->audit,
                                client->query));
}

/* Returns true if the command is an INFO that must first wait until the peers
 * have confirmed the result of the audit. */
static bool begin_query(struct client *client, const struct command *command)
{
    const struct node_info *const info = client->clients->setup.info;

    if (client->query != 0) /* the query is done */
        client->query = 0;
    else if (!is_guest(client) && redis_reads_audit(command, info))
        client->query = audit_begin_query(info->audit);
    return client->query != 0;
}

static struct pending_response *new_response(struct client *client,
                                             size_t command_size)
{
    struct pending_response *response =
        pipeline_add(&client->pipeline, command_size);

    if (response == NULL)
        return NULL;
    assert(client->pipeline.in_flight <= IN_FLIGHT_MAX);
    response->call.port = client->port;
    response->call.number = ++client->commands;
    return response;
}

/* Submits a request to the program. The response is registered first, because
 * the program may reply before the callback returns. */
static void submit(struct clients *clients, struct pending_response *response,
                   const struct request *request)
{
    struct call call = response->call;

    assert(response->id != 0 && !response->done);
    response->kind = request->kind;
    response->submitted_us = uv_hrtime() / NS_IN_US;
    HASH_ADD(hh, clients->pending, id, sizeof response->id, response);
    clients->setup.counts->requests++;
    if (response->form == RESPONSE_HELD || response->form == RESPONSE_STATUS)
        clients->setup.on_message(
            clients->setup.owner,
            &(struct message){.kind = response->form == RESPONSE_HELD
                                          ? MESSAGE_ASK_VERSIONS
                                          : MESSAGE_ASK_STATUS,
                              .operation = response->id,
                              .key = request->key});
    else
        clients->setup.on_request(clients->setup.owner, response->id, request,
                                  &call);
}

/* Submits the next request, a get or a put, of every SET that is ready. */
static void submit_sets(struct clients *clients, bool gets_only)
{
    struct set *set;

    while ((set = sets_next(&clients->sets, clients->next_id + 1, gets_only)) !=
           NULL) {
        const struct call call = set->call;
        const struct request request = sets_request(set);

        clients->next_id++;
        assert(set->id == clients->next_id);
        clients->setup.counts->requests++;
        clients->setup.on_request(clients->setup.owner, set->id, &request,
                                  &call);
    }
}

/* Saves the command's key so that conflicting commands can be delayed, and
 * queues a deferred SET in sets.c. Returns false if out of memory. */
static bool track_key(struct clients *clients,
                      struct pending_response *response,
                      const struct command *command)
{
    const struct slice *words = command->words;

    if (command->count < 2)
        return true;
    return buffer_add(&response->key, words[1].data, words[1].size) &&
           (response->form != RESPONSE_DEFERRED ||
            sets_add(&clients->sets, response, words[2]));
}

static void start_request(struct clients *clients,
                          struct pending_response *response,
                          const struct command *command,
                          const struct request *request)
{
    if (!track_key(clients, response, command)) {
        resp_error(&response->bytes, "ERR out of memory");
        pipeline_finish(response);
    } else if (response->form != RESPONSE_DEFERRED) {
        response->id = ++clients->next_id;
        if (redis_is_get_or_put(command))
            use_budget(clients, response->id, response->command_size);
        submit(clients, response, request);
    } else if (response->set->budget_id == 0) {
        /* Coalesced SETs count as one request. */
        response->set->budget_id = ++clients->next_id;
        use_budget(clients, response->set->budget_id, response->command_size);
    }
}

static void run(struct client *client, const struct command *command)
{
    struct buffer scratch = {0};
    struct request request;
    struct pending_response *response;
    size_t size = 0;

    for (size_t i = 0; i < command->count; i++)
        size += command->words[i].size;
    upload_end(&client->clients->uploads, &client->upload,
               now_ms(client->clients));
    response = new_response(client, size);
    if (response == NULL) {
        drop(client);
        return;
    }
    response->resp3 = client->session.resp3;
    switch (redis_command(command, client->clients->setup.info,
                          &client->session, &response->bytes, &scratch,
                          &request, &response->form)) {
    case REDIS_REQUEST:
        start_request(client->clients, response, command, &request);
        break;
    case REDIS_QUIT:
        client->quitting = true;
        pipeline_finish(response);
        break;
    case REDIS_HANDLED:
        pipeline_finish(response);
        break;
    }
    client->buffers->added += response->bytes.capacity;
    buffer_free(&scratch);
    update_authentication(client);
}

/* Handles a protocol error. Queues an error after the outstanding responses,
 * and closes the connection once they are all sent. */
static void reject_malformed(struct client *client, const char *prefix,
                             const char *why)
{
    struct pending_response *response = new_response(client, 0);

    client->clients->setup.counts->commands_malformed++;
    if (response == NULL) {
        drop(client);
        return;
    }
    buffer_print(&response->bytes, "-%s %s\r\n", prefix, why);
    pipeline_finish(response);
    client->quitting = true;
}

/* ---- Reading ---- */

/* Reads are processed one at a time, so all clients can share one buffer. */
static void on_alloc(uv_handle_t *handle, size_t, uv_buf_t *buf)
{
    struct client *client = (struct client *)handle;

    *buf = uv_buf_init(client->clients->read_buf, READ_SIZE);
    if (is_guest(client) && !client->quitting)
        buf->len = GUEST_BYTES_MAX - client->guest_bytes;
}

static void on_read(uv_stream_t *stream, ssize_t size, const uv_buf_t *buf)
{
    struct client *client = (struct client *)stream;

    if (size == UV_EOF) {
        /* The client may be reading, or may have exited. If no response is
         * ever written, only a keepalive probe can tell the difference. */
        keepalive_start(&client->tcp, CLIENT_TIMEOUT_MS);
        client->input_ended = client->has_input = true;
        set_reading(client);
    } else if (size < 0) {
        drop(client);
    } else if (size > 0 && !client->quitting) {
        struct slice bytes = {(const uint8_t *)buf->base, (size_t)size};

        client->buffers->added += bytes.size;
        if (is_guest(client))
            client->guest_bytes += bytes.size;
        if (command_reader_feed(client->reader, bytes) != DYN_OK) {
            drop(client);
        } else {
            client->has_input = true;
            process_commands(client, 0);
        }
    }
}

/* Applies backpressure by reading from the socket only if the connection can
 * start another command and no command is already buffered. A connection that
 * is quitting keeps reading and discards the input. */
static void set_reading(struct client *client)
{
    const bool wanted = !client->input_ended &&
                        ((can_start_command(client) && !client->has_input &&
                          client->upload.state != UPLOAD_PAUSED) ||
                         client->quitting || client_needs_read_ahead(client));

    if (wanted == client->reading)
        return;
    client->reading = wanted;
    if (!wanted)
        uv_read_stop((uv_stream_t *)&client->tcp);
    else if (uv_read_start((uv_stream_t *)&client->tcp, on_alloc, on_read) != 0)
        drop(client);
}

/* Starts as many commands as possible. Up to `quantum` commands may start even
 * if other connections are waiting for the budget. */
static void process_commands(struct client *client, size_t quantum)
{
    struct clients *clients = client->clients;
    struct command *command;
    const char *why;
    size_t started = 0;

    while (is_open(client) && client->has_input && can_start_command(client)) {
        command = client->blocked;
        client->blocked = NULL;
        if (command == NULL &&
            command_reader_next(client->reader, &command, &why) != DYN_OK) {
            client->has_input = false;
            reject_malformed(client, "ERR", why);
        } else if (command == NULL) {
            client->has_input = false;
            if (client->input_ended)
                client->quitting = true;
            else if (client->guest_bytes == GUEST_BYTES_MAX)
                reject_malformed(client, NOAUTH_ERROR, "Send AUTH first.");
            else if (command_reader_buffered(client->reader) >= READ_SIZE / 2)
                upload_begin(&clients->uploads, &client->upload,
                             now_ms(clients));
        } else if (pipeline_blocks(&client->pipeline, command) ||
                   begin_query(client, command)) {
            client->blocked = command;
        } else if (!is_guest(client) &&
                   must_wait(clients, command, started < quantum)) {
            client->blocked = command;
            start_waiting(client);
        } else {
            started++;
            run(client, command);
            command_reader_reuse(client->reader, command);
        }
    }
    if (is_open(client))
        set_reading(client);
}

/* Serves waiting clients in round-robin order until the budget is exhausted. */
static void admit_waiting(struct clients *clients)
{
    while (clients->waiting != NULL && has_budget(clients)) {
        struct client *client = clients->waiting;

        stop_waiting(clients, client);
        process_commands(client, budget_quantum(clients->setup.budget));
    }
}

void clients_process(struct clients *clients, bool gets_only)
{
    struct client *client, *next;

    DL_FOREACH_SAFE(clients->list, client, next)
    {
        process_commands(client, 0);
    }
    admit_waiting(clients);
    submit_sets(clients, gets_only);
    if (clients->waiting == NULL)
        budget_trim(clients->setup.budget);
}

bool clients_have_work(const struct clients *clients)
{
    const struct client *client;

    DL_FOREACH(clients->list, client)
    if (client->has_input && can_start_command(client))
        return true;
    return clients->sets.ready != NULL ||
           (clients->waiting != NULL && has_budget(clients));
}

void clients_expire(struct clients *clients)
{
    struct client *client, *next;

    guests_expire(&clients->guests, now_ms(clients));
    client_buffers_check_stalls(&clients->buffers, clients->list);
    DL_FOREACH_SAFE(clients->list, client, next)
    {
        if (!client->waiting)
            upload_expire(&clients->uploads, &client->upload, now_ms(clients));
        if (!client->reading && keepalive_has_failed(&client->tcp))
            drop(client);
    }
}

/* ---- Responses ---- */

static void count(struct clients *clients, enum request_kind kind,
                  uint64_t submitted_us, const struct reply *reply)
{
    struct counts *counts = clients->setup.counts;

    counts->replies++;
    if (kind == REQUEST_GET || kind == REQUEST_PUT)
        latency_add(kind == REQUEST_PUT ? clients->setup.puts
                                        : clients->setup.gets,
                    uv_hrtime() / NS_IN_US - submitted_us);
    counts->timeouts += reply->code == DYN_EUNAVAILABLE;
    if (reply->code != DYN_OK || reply->count < 2)
        return;
    counts->gets_with_siblings++;
    if (counts->siblings_most < reply->count)
        counts->siblings_most = reply->count;
}

/* Handles the reply to either step of a SET: the get that fetches the context,
 * or the put. */
static void reply_to_set(struct clients *clients, struct set *set,
                         const struct reply *reply)
{
    const struct reply no_memory = {.code = DYN_ENOMEM};
    struct pending_response *response;

    if (!set->has_context && reply->code == DYN_OK) {
        if (sets_put(&clients->sets, set, reply->context))
            return;
        reply = &no_memory;
    }
    DL_FOREACH2(set->responses, response, set_next)
    {
        response->form = RESPONSE_WRITTEN;
        pipeline_reply(response, reply);
    }
    budget_release(clients->setup.budget, set->budget_id,
                   reply->code == DYN_OK);
    sets_finish(&clients->sets, set);
}

bool clients_reply(struct clients *clients, request_id id,
                   const struct reply *reply, struct call *call)
{
    struct pending_response *response = remove_pending(clients, id);
    struct set *set = response == NULL ? sets_take(&clients->sets, id) : NULL;

    budget_release(clients->setup.budget, id, reply->code == DYN_OK);
    if (response != NULL) {
        *call = response->call;
        count(clients, response->kind, response->submitted_us, reply);
        pipeline_reply(response, reply);
        clients->buffers.added += response->bytes.capacity;
    } else if (set != NULL) {
        *call = set->call;
        count(clients, set->has_context ? REQUEST_PUT : REQUEST_GET,
              set->submitted_ns / NS_IN_US, reply);
        reply_to_set(clients, set, reply);
    }
    return response != NULL || set != NULL;
}

void clients_flush(struct clients *clients)
{
    struct client *client, *next;

    DL_FOREACH_SAFE(clients->list, client, next)
    client_flush(client);
    while ((client = client_buffers_measure(&clients->buffers,
                                            clients->list)) != NULL)
        client_evict(client);
    DL_FOREACH_SAFE(clients->list, client, next)
    set_reading(client);
}

/* ---- Accepting connections ---- */

/* Closes the socket at once, because there is no descriptor to spare for it. */
static void refuse_connection(struct clients *clients, int socket)
{
    static const char error[] = "-" TOO_MANY_CLIENTS "\r\n";
    char host[INET6_ADDRSTRLEN];

    address_of_remote(socket, host);
    log_refusal(clients, host);
    (void)send(socket, error, sizeof error - 1, MSG_NOSIGNAL);
    close(socket);
}

static void on_connection(void *owner, int socket)
{
    struct clients *clients = owner;
    const bool has_password = clients->setup.info->secret != NULL;
    struct client *client;

    if (!has_password && !has_client_slot(clients)) {
        refuse_connection(clients, socket);
        return;
    }
    client = calloc(1, sizeof *client);
    if (client == NULL) {
        close(socket);
        return;
    }
    client->clients = clients;
    client->buffers = &clients->buffers;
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
    client->port = address_of_remote(socket, client->guest.host);
    client->session.number = ++clients->connections;
    if (has_password) {
        keepalive_start(&client->tcp, CLIENT_TIMEOUT_MS);
        guests_add(&clients->guests, &client->guest, client, now_ms(clients));
    }
    set_reading(client);
}

static void free_clients(void *owner)
{
    struct clients *clients = owner;

    assert(clients->list == NULL && clients->count == 0);
    assert(clients->pending == NULL);
    sets_close(&clients->sets);
    free(clients);
}

int clients_open(struct clients **clients, const struct clients_setup *setup,
                 uint16_t *port)
{
    struct clients *created = calloc(1, sizeof *created);
    const struct listener_setup listener = {.loop = setup->loop,
                                            .host = setup->host,
                                            .is_private = setup->is_private,
                                            .refusal = OTHER_USER,
                                            .self = setup->info->node,
                                            .connected = on_connection,
                                            .closed = free_clients,
                                            .owner = created};
    int rv;

    if (created == NULL)
        return UV_ENOMEM;
    created->setup = *setup;
    created->buffers = (struct client_buffers){
        .self = setup->info->node, .counts = setup->counts, .drop = drop};
    sets_open(&created->sets);
    guests_init(&created->guests, setup->info->node, "client",
                setup->limits->client_guests, drop);
    /* Initialize the counter from the clock, so that a restarted node does not
     * reuse request IDs that its program may have sent to other nodes. */
    created->next_id = uv_hrtime();
    rv = listener_open(&created->listener, &listener, port);
    if (rv != 0) {
        free_clients(created);
        return rv;
    }
    *clients = created;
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
