/* layer.h: inserts a lab 5 optimisation between a node's program and its
 * environment.
 *
 * The programs of labs 2 to 4 are used unmodified. test_optimised.py redirects
 * their calls to env_send, env_reply, env_get and env_put to the functions
 * declared here, and layer.c calls the optimisation before each of their
 * handlers. An optimisation can therefore delay requests, buffer writes, defer
 * background work or reply to a client itself. It defines only the hooks that
 * it needs, and the others default to passing everything through.
 *
 * A process runs one node at a time, so an optimisation can keep its state in
 * static variables. layer_open must reset them, because the previous node may
 * have crashed without a call to layer_close. */
#ifndef OPTIMISED_LAYER_H
#define OPTIMISED_LAYER_H

#include "dynamo/env.h"
#include "dynamo/program.h"

#include <stdbool.h>
#include <stddef.h>

/* These timer kinds are reserved for the optimisation. */
enum { TIMER_LAYER = 5000, TIMER_LAYER_LATER, US_IN_MS = 1000 };

/* ---- Called by layer.c ---- */

/* Called before the node is opened. */
void layer_open(const struct program *program, const struct config *config,
                struct env *env);

/* Each of these hooks returns true if the optimisation has consumed the event,
 * in which case the program's handler is not called. */
bool layer_takes_request(struct env *env, request_id request,
                         const struct request *details);
bool layer_takes_message(struct env *env, node_id from,
                         const struct message *message);
bool layer_takes_timer(struct env *env, int kind, uint64_t arg);

/* Called after each handler returns. */
void layer_settle(struct env *env);

/* Called after the node is closed. Must free all of the optimisation's
 * memory. */
void layer_close(void);

/* ---- Called by the program instead of the env_ functions ---- */

void layer_send(struct env *env, node_id to, const struct message *message);
void layer_reply(struct env *env, request_id request,
                 const struct reply *reply);
int layer_get(struct env *env, struct slice key, struct slice *value);
int layer_put(struct env *env, struct slice key, struct slice value);

/* ---- Called by the optimisation ---- */

/* Passes an intercepted request on to the program. */
void layer_pass_on(struct env *env, request_id request,
                   const struct request *details);

/* Returns the node's clock in microseconds, the unit used in lab 5. */
uint64_t layer_now_us(const struct env *env);

/* Allocates zeroed memory, which the caller frees. Aborts if allocation
 * fails. */
void *layer_alloc(size_t size);

/* Aborts unless `code` is DYN_OK. Layers use the reference solution of lab 5,
 * so errors are unexpected. */
void layer_check(int code);

#endif
