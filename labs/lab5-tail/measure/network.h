/* network.h: pipelined connections to the nodes, in the Redis protocol.
 *
 * Students' machines have no Redis client library, so this implements the little that the
 * experiments need. Each value that is written carries a sequence number, and a reply is
 * reduced to the highest number in it. That works for GET, and for the encoded versions
 * that DYN.HELD returns, whichever program the nodes run. */
#ifndef LAB5_MEASURE_NETWORK_H
#define LAB5_MEASURE_NETWORK_H

#include "measure.h"

enum measure_command { COMMAND_GET, COMMAND_HELD, COMMAND_SET };

struct measure_request {
    uint64_t id; /* returned with the reply */
    enum measure_command command;
    uint32_t key;
    uint64_t sequence; /* of the value, for COMMAND_SET */
};

struct measure_reply {
    uint64_t id;
    size_t target;
    uint32_t connection;
    uint64_t sequence; /* the highest in the reply; 0 if it has no value */
    uint64_t at_us;
};

struct measure_network;

/* Connects to the targets: the nodes, numbered from 0, and then the load balancer if
 * there is one. The caller disconnects. */
struct measure_network *measure_connect(const struct measure_options *options);
void measure_disconnect(struct measure_network *network);

/* Sends a request on connection number `connection`, modulo their count. */
void measure_send(struct measure_network *network, size_t target,
                  uint64_t connection, struct measure_request request);

/* Returns true with the next reply, or false at `deadline_us`. Fails if the store replies
 * with an error, or stops replying. */
bool measure_receive(struct measure_network *network, uint64_t deadline_us,
                     struct measure_reply *reply);

/* The number of requests whose replies have not been returned yet. */
size_t measure_in_flight(const struct measure_network *network);

#endif
