/* counts.h: a node's counters, which the INFO command reports. */
#ifndef RUNTIME_COUNTS_H
#define RUNTIME_COUNTS_H

#include <stdint.h>

#define NODE_COUNTS(X)                                                         \
    X(requests, "requests received from clients")                              \
    X(replies, "replies to clients")                                           \
    X(gets_with_siblings, "gets that returned more than one version")          \
    X(siblings_most, "largest number of siblings that a get returned")         \
    X(repairs, "read repairs sent to stale replicas")                          \
    X(timeouts, "requests that failed with DYN_EUNAVAILABLE")                  \
    X(messages_sent, "messages queued for a peer")                             \
    X(messages_received, "messages passed to the program")                     \
    X(messages_dropped, "messages dropped: peer down or queue full")           \
    X(messages_shed, "large retries and reads dropped to limit the load")      \
    X(messages_unknown, "messages ignored because of an unknown kind")         \
    X(frames_malformed, "peer connections closed on protocol errors")          \
    X(peers_refused, "peer connections that were refused")                     \
    X(passwords_refused, "wrong passwords received from clients")              \
    X(clients_refused, "clients refused because too many were connected")      \
    X(commands_malformed, "client connections closed on protocol errors")      \
    X(clients_evicted, "clients disconnected for buffering too much data")     \
    X(syncs, "number of times the store was synced")                           \
    X(sync_us, "microseconds for which syncs blocked the event loop")          \
    X(turn_cpu_us_most, "longest CPU time of one event loop iteration")        \
    X(clients_waiting, "clients currently waiting for the node's budget")      \
    X(peers_up, "peers currently connected")                                   \
    X(peers_one_way, "connected peers that have not connected back")           \
    X(clients_connected, "clients currently connected")

struct counts {
#define NODE_COUNT(name, text) uint64_t name;
    NODE_COUNTS(NODE_COUNT)
#undef NODE_COUNT
};

#endif
