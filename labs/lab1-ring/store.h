/* store.h: a small key-value store without replication, built on your ring. You
 * do not need to change it. Run it with `make cluster`. */
#ifndef LAB1_STORE_H
#define LAB1_STORE_H

#include "dynamo/program.h"

/* Stores each key only on the node that ring_lookup returns. Any node accepts a
 * request and forwards it to that owner. If the owner does not reply within
 * give_up_ms, the client gets DYN_EUNAVAILABLE. */
extern const struct program ring_program;

#endif
