/* network.h: pipelined connections to the nodes, using the Redis protocol.
 *
 * Students' machines have no Redis client library, so this module implements
 * the small subset that the experiments need. Each written value contains a
 * sequence number, and each reply is reduced to the highest sequence number
 * that it contains. This works both for GET and for the encoded versions that
 * DYN.HELD returns, regardless of which program the nodes run. */
#ifndef LAB5_MEASURE_NETWORK_H
#define LAB5_MEASURE_NETWORK_H

#include "measure.h"

enum measure_command { COMMAND_GET, COMMAND_HELD, COMMAND_SET };

struct measure_request {
    uint64_t id; /* returned with the reply */
    enum measure_command command;
    uint32_t key;
    uint64_t sequence; /* written into the value by COMMAND_SET */
};

struct measure_reply {
    uint64_t id;
    size_t target;
    uint32_t connection;
    uint64_t sequence; /* highest sequence number in the reply, or 0 if none */
    uint64_t at_us;
};

struct measure_network;

/* Connects to all targets. Targets are numbered from 0: first the nodes, then
 * the load balancer if there is one. The caller must call
 * measure_disconnect. */
struct measure_network *measure_connect(const struct measure_options *options);
void measure_disconnect(struct measure_network *network);

/* Sends a request to a target. `connection` is taken modulo the number of
 * connections per target. */
void measure_send(struct measure_network *network, size_t target,
                  uint64_t connection, struct measure_request request);

/* Waits for the next reply. Returns false if none arrives by `deadline_us`.
 * Exits if the store replies with an error or stops replying. */
bool measure_receive(struct measure_network *network, uint64_t deadline_us,
                     struct measure_reply *reply);

/* Returns the number of requests whose replies have not been received yet. */
size_t measure_in_flight(const struct measure_network *network);

#endif
