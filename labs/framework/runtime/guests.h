/* guests.h: limits the number and the lifetime of a port's unauthenticated
 * connections, which are called guests.
 *
 * A new connection is always accepted. At the limit, it replaces the oldest
 * guest of the host that has the most guests. A flood from one host therefore
 * displaces only that host's own connections. */
#ifndef RUNTIME_GUESTS_H
#define RUNTIME_GUESTS_H

#include "runtime/address.h"
#include "runtime/log.h"

#include <stddef.h>
#include <stdint.h>

struct guest {
    void *connection;            /* NULL unless the guest is in a list */
    char host[INET6_ADDRSTRLEN]; /* set by the caller before guests_add */
    size_t same_host;            /* the number of other guests from `host` */
    uint64_t deadline_ms;
    struct guest *prev, *next;
};

struct guests {
    struct guest *list; /* oldest first */
    size_t count, limit;
    node_id self;
    const char *port_name;
    struct log_limit evictions;
    void (*drop)(void *connection); /* must call guests_remove */
};

/* `self` and `port_name`, which is "client" or "peer", appear in the log. */
void guests_init(struct guests *guests, node_id self, const char *port_name,
                 size_t limit, void (*drop)(void *connection));

/* Adds a guest, and drops another one if the list is full. */
void guests_add(struct guests *guests, struct guest *guest, void *connection,
                uint64_t now_ms);

/* Removes a guest, if it is in the list. */
void guests_remove(struct guests *guests, struct guest *guest);

/* Drops the guests that have not authenticated within ten seconds. */
void guests_expire(struct guests *guests, uint64_t now_ms);

#endif
