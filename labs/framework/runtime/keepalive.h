/* keepalive.h: detects connections whose other end has silently disappeared,
 * as it does in a partition or a power failure. */
#ifndef RUNTIME_KEEPALIVE_H
#define RUNTIME_KEEPALIVE_H

#include <uv.h>

enum { PEER_TIMEOUT_MS = 5000, CLIENT_TIMEOUT_MS = 120000 };

/* Makes the connection fail once the remote machine has acknowledged nothing
 * for `timeout_ms`, whether the connection is idle or has data in flight. */
void keepalive_start(uv_tcp_t *tcp, int timeout_ms);

/* Returns true if the connection was reset or has timed out. libuv reports this
 * only for a connection that is being read or written. */
bool keepalive_has_failed(const uv_tcp_t *tcp);

#endif
