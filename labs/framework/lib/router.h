/* router.h: runs a protocol from lab 3 in lab 4's node, by translating the
 * messages that it sends and receives as dynamo/surroundings.h specifies.
 *
 * The router decides nothing itself. Its targets come from the student's
 * sloppy.c, and its hints go to the student's handoff.c. */
#ifndef LIB_ROUTER_H
#define LIB_ROUTER_H

#include "pending_table.h"
#include "version_store.h"

struct router;

/* Creates a router, or returns NULL. The arguments must outlive it. */
struct router *router_open(const struct config *config,
                           struct pending_table *pending,
                           struct version_store *store);
void router_close(struct router *router);

/* Until this is called, messages are checked but not translated. */
void router_enable(struct router *router);

/* Call one of these before each of the protocol's handlers. The second
 * translates a message and its sender, or returns false to drop it. The
 * message must remain valid until router_end_event. */
void router_begin_request(struct router *router, struct env *env,
                          const struct request *request);
bool router_begin_message(struct router *router, struct env *env, node_id *from,
                          struct message *message);
void router_begin_timer(struct router *router, struct env *env,
                        uint64_t operation);

/* Call this after each router_begin function, whether or not a handler ran. */
void router_end_event(struct router *router, struct env *env);

/* Handles TIMER_ROUTER, which the protocol does not see. */
void router_on_timer(struct router *router, struct env *env,
                     uint64_t operation);

#endif
