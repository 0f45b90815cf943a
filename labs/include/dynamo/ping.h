/* ping.h: lab 2's warm-up, in which two nodes ping each other.
 *
 * A node replies to every "ping" with a "pong" that echoes its `operation`.
 *
 * When a client's request arrives, the node pings its peer, and retries every
 * retry_ms. It replies DYN_OK once it receives a pong for that request, or
 * DYN_EUNAVAILABLE after give_up_ms. */
#ifndef DYNAMO_PING_H
#define DYNAMO_PING_H

#include "dynamo/program.h"

extern const struct program ping_program;

#endif
