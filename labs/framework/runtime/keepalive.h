/* keepalive.h: detects connections whose other end has silently disappeared,
 * as it does in a partition or a power failure. */
#ifndef RUNTIME_KEEPALIVE_H
#define RUNTIME_KEEPALIVE_H

#include <uv.h>

enum { PEER_TIMEOUT_MS = 5000, CLIENT_TIMEOUT_MS = 120000 };

/* Makes the connection fail once the remote machine has acknowledged nothing
 * for `timeout_ms`, whether the connection is idle or has data in flight. */
void keepalive_start(uv_tcp_t *tcp, int timeout_ms);

/* Returns true if the connection has failed or was closed by the remote end.
 * libuv reports this only for a connection that is being read. */
bool keepalive_is_closed(const uv_tcp_t *tcp);

#endif
