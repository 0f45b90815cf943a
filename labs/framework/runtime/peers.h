/* peers.h: a node's outgoing connections to the other nodes.
 *
 * There is one connection per peer, which is re-established when it breaks.
 * Sending never blocks, and queues are bounded. A message that cannot be sent
 * is dropped and counted, because programs must tolerate message loss. */
#ifndef RUNTIME_PEERS_H
#define RUNTIME_PEERS_H

#include "dynamo/node.h"
#include "dynamo/slice.h"
#include "runtime/counts.h"
#include "runtime/node_folder.h"

#include <netinet/in.h>
#include <stddef.h>
#include <stdint.h>
#include <uv.h>

struct peers;

/* Creates the peer table from `members`, which includes `self` and is copied.
 * `cluster` and `counts` must stay valid until the loop has finished. Returns
 * NULL if out of memory. */
struct peers *peers_open(uv_loop_t *loop, const char *cluster, node_id self,
                         const node_id *members, size_t count,
                         struct counts *counts);

/* Sets a peer's address and connects to it. Returns DYN_ENOENT for an unknown
 * peer. */
int peers_address(struct peers *peers, node_id peer,
                  const struct sockaddr_in *address);

/* Connects a standalone node to the other nodes of its cluster file. `folder`
 * must stay valid until the loop has finished. */
void peers_connect_all(struct peers *peers, struct node_folder *folder);

/* Returns true once every peer of a standalone node has completed a handshake
 * or counts as down. `waited_ms` is the time since peers_connect_all. */
bool peers_have_responded(const struct peers *peers, uint64_t waited_ms);

/* Logs the peers that a standalone node can reach, but that cannot reach it.
 * Call this periodically. */
void peers_check_inbound(struct peers *peers);

/* Returns true if a large message might not fit into the peer's queue. */
bool peers_is_congested(struct peers *peers, node_id id);

enum send_result {
    SEND_QUEUED,
    SEND_DROPPED,   /* the peer is down, or its queue is full */
    SEND_DUPLICATE, /* dropped by retry_filter.h */
};

/* Queues a copy of a message for the next peers_flush. */
enum send_result peers_send(struct peers *peers, node_id to, uint64_t number,
                            struct slice message);

/* Starts writing the queued messages on every connection that is ready. The
 * store must be synced. */
void peers_flush(struct peers *peers);

/* Closes all connections. The caller must keep running the loop until the
 * handles are closed. */
void peers_close(struct peers *peers);

#endif
