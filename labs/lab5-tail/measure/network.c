/* network.c: a minimal pipelining Redis client. */
#define _GNU_SOURCE
#include "network.h"

#include <arpa/inet.h>
#include <inttypes.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum {
    PIPELINE_MAX = 256, /* requests in flight on one connection */
    INPUT_SIZE = 16384,
    VALUE_SIZE = 100,
    POLL_MAX_US = 100000,
    SILENCE_MAX_US = 10 * US_PER_S,
};

/* A value consists of this marker followed by a zero-padded sequence number. */
static const char marker[] = "sequence=";
enum { MARKER_SIZE = sizeof marker - 1 };

static const char timeout_reply[] = "-UNAVAILABLE";

struct connection {
    uint64_t ids[PIPELINE_MAX]; /* a ring buffer of the requests in flight */
    size_t first, count;
    char input[INPUT_SIZE + 1]; /* NUL-terminated, for strtol */
    size_t size;
};

struct measure_network {
    struct connection *connections;
    struct pollfd *sockets;
    size_t count, per_target, in_flight;
    /* The time at which the last reply arrived or a request was sent on an idle
     * network, whichever is later. */
    uint64_t active_us;
};

[[noreturn]] static void store_failed(const char *text)
{
    measure_fail(EXIT_STORE, "The store", text);
}

static int connect_to(uint16_t port)
{
    const struct sockaddr_in address = {.sin_family = AF_INET,
                                        .sin_port = htons(port),
                                        .sin_addr.s_addr =
                                            htonl(INADDR_LOOPBACK)};
    const int fd = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;

    if (fd < 0 ||
        connect(fd, (const struct sockaddr *)&address, sizeof address) != 0)
        store_failed("does not accept connections");
    setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
    return fd;
}

struct measure_network *measure_connect(const struct measure_options *options)
{
    struct measure_network *network = measure_allocate(1, sizeof *network);
    const size_t targets = options->nodes + (options->balancer != 0 ? 1 : 0);

    network->per_target = options->connections;
    network->count = targets * options->connections;
    network->connections =
        measure_allocate(network->count, sizeof *network->connections);
    network->sockets =
        measure_allocate(network->count, sizeof *network->sockets);
    for (size_t i = 0; i < network->count; i++) {
        const size_t target = i / network->per_target;

        network->sockets[i].events = POLLIN;
        network->sockets[i].fd =
            connect_to(target < options->nodes ? options->ports[target]
                                               : options->balancer);
    }
    return network;
}

void measure_disconnect(struct measure_network *network)
{
    for (size_t i = 0; i < network->count; i++)
        close(network->sockets[i].fd);
    free(network->sockets);
    free(network->connections);
    free(network);
}

size_t measure_in_flight(const struct measure_network *network)
{
    return network->in_flight;
}

/* ---- Requests ---- */

void measure_send(struct measure_network *network, size_t target,
                  uint64_t connection, struct measure_request request)
{
    const size_t index =
        target * network->per_target + connection % network->per_target;
    struct connection *to = &network->connections[index];
    char line[VALUE_SIZE + 64];
    /* Requests use Redis's inline command format. */
    const int size =
        request.command == COMMAND_SET
            ? snprintf(line, sizeof line,
                       "SET key%" PRIu32 " %s%0*" PRIu64 ".\r\n", request.key,
                       marker, VALUE_SIZE - MARKER_SIZE - 1, request.sequence)
            : snprintf(line, sizeof line, "%s key%" PRIu32 "\r\n",
                       request.command == COMMAND_GET ? "DYN.GET" : "DYN.HELD",
                       request.key);

    if (to->count == PIPELINE_MAX)
        measure_fail(EXIT_OVERLOAD, "The store",
                     "cannot keep up with the requests");
    if (send(network->sockets[index].fd, line, (size_t)size, MSG_NOSIGNAL) !=
        size)
        store_failed("closed a connection");
    to->ids[(to->first + to->count++) % PIPELINE_MAX] = request.id;
    if (network->in_flight++ == 0)
        network->active_us = measure_now_us();
}

/* ---- Replies ---- */

/* Returns the size of the first buffered reply, or 0 if it is incomplete. */
static size_t reply_size(const struct connection *from)
{
    size_t size = 0;

    for (long elements = 1; elements > 0; elements--) {
        const char *line = from->input + size;
        const char *end = memchr(line, '\n', from->size - size);
        long number;

        if (end == NULL)
            return 0;
        number = strtol(line + 1, NULL, 10);
        size += (size_t)(end - line) + 1;
        if (line[0] == '*' && number > 0)
            elements += number;
        if (line[0] == '$' && number >= 0)
            size += (size_t)number + 2;
        if (size > from->size)
            return 0;
    }
    return size;
}

static uint64_t highest_sequence(const char *at, const char *end)
{
    uint64_t highest = 0;

    while ((at = memmem(at, (size_t)(end - at), marker, MARKER_SIZE)) != NULL) {
        uint64_t sequence;

        at += MARKER_SIZE;
        sequence = strtoull(at, NULL, 10);
        highest = sequence > highest ? sequence : highest;
    }
    return highest;
}

static bool take_reply(struct measure_network *network, size_t index,
                       struct measure_reply *reply)
{
    struct connection *from = &network->connections[index];
    const size_t size = from->count > 0 ? reply_size(from) : 0;

    if (size == 0)
        return false;
    if (from->input[0] == '-') {
        const bool timed_out =
            strncmp(from->input, timeout_reply, sizeof timeout_reply - 1) == 0;

        from->input[strcspn(from->input, "\r\n")] = '\0';
        measure_fail(timed_out ? EXIT_OVERLOAD : EXIT_STORE,
                     "The store replied", from->input + 1);
    }
    network->active_us = measure_now_us();
    *reply = (struct measure_reply){
        .id = from->ids[from->first],
        .target = index / network->per_target,
        .connection = (uint32_t)(index % network->per_target),
        .sequence = highest_sequence(from->input, from->input + size),
        .at_us = network->active_us};
    from->first = (from->first + 1) % PIPELINE_MAX;
    from->count--;
    from->size -= size;
    memmove(from->input, from->input + size, from->size + 1);
    network->in_flight--;
    return true;
}

static void read_input(struct connection *from, int fd)
{
    ssize_t size;

    if (from->size == INPUT_SIZE)
        store_failed("sent a reply that is too large");
    size = recv(fd, from->input + from->size, INPUT_SIZE - from->size, 0);
    if (size <= 0)
        store_failed("closed a connection");
    from->size += (size_t)size;
    from->input[from->size] = '\0';
}

static void await_input(struct measure_network *network, uint64_t deadline_us)
{
    const uint64_t now_us = measure_now_us();
    const uint64_t wait_us = deadline_us > now_us ? deadline_us - now_us : 0;
    const struct timespec timeout = {
        .tv_nsec =
            1000 * (long)(wait_us < POLL_MAX_US ? wait_us : POLL_MAX_US)};

    if (ppoll(network->sockets, network->count, &timeout, NULL) > 0) {
        for (size_t i = 0; i < network->count; i++)
            if (network->sockets[i].revents != 0)
                read_input(&network->connections[i], network->sockets[i].fd);
    } else if (network->in_flight > 0 &&
               now_us - network->active_us > SILENCE_MAX_US) {
        store_failed("stopped replying");
    }
}

bool measure_receive(struct measure_network *network, uint64_t deadline_us,
                     struct measure_reply *reply)
{
    for (bool polled = false;; polled = true) {
        for (size_t i = 0; i < network->count; i++)
            if (take_reply(network, i, reply))
                return true;
        if (polled && measure_now_us() >= deadline_us)
            return false;
        await_input(network, deadline_us);
    }
}
