/* route.h: maps the fixed peers of one operation to lab 4's changing targets.
 *
 * A protocol from lab 3 sees N peers that never change. In lab 4, the targets
 * can change while the operation runs. The route then contacts the new targets
 * itself, and presents each one's replies as those of a peer that has not
 * replied. A node keeps that alias, so R and W still count distinct nodes. */
#ifndef LIB_ROUTE_H
#define LIB_ROUTE_H

#include "dynamo/surroundings.h"
#include "lib/pending.h"

/* A node that is or was a target of the operation. */
struct contact {
    struct target target;
    bool is_current;
    bool has_alias;
    node_id alias; /* the peer that it appears as */
    bool has_read, has_stored;
    uint64_t disk; /* from its first "versions" */
};

struct route {
    struct route *next;
    const struct surroundings *around;
    uint64_t number;
    struct slice key;
    size_t n;
    struct contact *contacts; /* the first N are the operation's peers */
    size_t count;

    /* For router.c. */
    bool is_put;
    enum message_kind request; /* what new targets need, or 0 */
    struct slice set;          /* the set of a put's "merge" */
    bool is_lingering;         /* the put has succeeded */
    timer_id timer;
};

/* Creates the route of an operation with these peers, or returns NULL. */
struct route *route_open(const struct surroundings *around,
                         const struct pending *op, const struct target *peers,
                         size_t n);
void route_close(struct route *route);

/* Makes the N `targets` the current ones. If memory runs out, new targets are
 * omitted until the next call. */
void route_retarget(struct route *route, const struct target *targets);

/* Returns the contact for a node, or NULL if it was never a target. */
struct contact *route_contact(struct route *route, node_id node);

/* Assigns an unused peer ID as the contact's alias, or returns false. */
bool route_bind(struct route *route, struct contact *contact);

/* Sends the protocol's request for `peer` to the node behind that peer, if
 * there is one. */
void route_send(struct route *route, struct env *env, node_id peer,
                const struct message *request);

/* Sends route->request to the current targets that no peer leads to. */
void route_send_to_others(struct route *route, struct env *env);

#endif
