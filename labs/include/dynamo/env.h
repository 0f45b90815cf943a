/* env.h: a node's interface to the network, clients, timers and storage.
 *
 * A node performs no I/O itself. Its handlers (program.h) call the functions
 * below, which only *record* effects. After the handler returns, the runtime
 * executes the effects in the order in which they were recorded. The node may
 * crash between any two effects, in which case the remaining effects never
 * happen. Every function copies its arguments before it returns. */
#ifndef DYNAMO_ENV_H
#define DYNAMO_ENV_H

#include "dynamo/message.h"
#include "dynamo/node.h"
#include "dynamo/slice.h"

#include <stdint.h>

struct env;

typedef uint64_t request_id; /* assigned by the runtime; never reused */
typedef uint64_t timer_id;   /* never 0; not reused while the node is running */

/* Returns the time on this node's clock, in milliseconds. The clock never goes
 * backwards while the node is running, and does not advance during a handler.
 * It may go backwards across a restart, and differ from other clocks. */
uint64_t env_now_ms(const struct env *env);

/* Returns a random number in [0, bound), or 0 if `bound` is 0. The sequence is
 * different after every restart. */
uint64_t env_random(struct env *env, uint64_t bound);

/* Sends a message to a node. The message may be lost, delayed, duplicated or
 * reordered. A message that a node sends to itself is delivered exactly once,
 * after the handler returns. */
void env_send(struct env *env, node_id to, const struct message *message);

/* Replies to a client. Only the first reply to a request has any effect. */
void env_reply(struct env *env, request_id request, const struct reply *reply);

/* Sets a one-shot timer. The runtime calls on_timer once, `after_ms` from now
 * or later, with `kind` and `arg`. */
timer_id env_timer(struct env *env, uint64_t after_ms, int kind, uint64_t arg);

/* Cancels a timer. Does nothing if the timer has already fired or been
 * cancelled, or if `timer` is 0. */
void env_cancel(struct env *env, timer_id timer);

/* ---- Durable local storage ----
 *
 * Each node has a local key-value store that survives crashes. Keys are 1 to
 * STORE_KEY_MAX bytes long and are sorted in memcmp order, with a prefix
 * sorting before any longer key. A put is visible to env_get immediately, and
 * becomes durable before any later message or reply leaves this node. A crash
 * may lose the puts and deletes made since the last send or reply. If one of
 * them is lost, all later ones are lost too. Each put or delete is atomic.
 *
 * If the disk fills up or fails, the node terminates as if it had crashed, and
 * keeps the data that was already durable. */

enum { STORE_KEY_MAX = 511, STORE_VALUE_MAX = 4 << 20 }; /* in bytes */

/* Looks up the value of `key`. The value is borrowed until the handler returns
 * or modifies this key.
 * DYN_ENOENT: the key does not exist; *value is left unchanged. */
[[nodiscard]] int env_get(struct env *env, struct slice key,
                          struct slice *value);

/* Stores a value under a key, replacing any previous value.
 * DYN_EINVAL: the size of the key or the value is out of range.
 * After any other error (DYN_EIO, DYN_ENOMEM, DYN_ERANGE), the node terminates
 * when this handler returns. */
[[nodiscard]] int env_put(struct env *env, struct slice key,
                          struct slice value);

/* Deletes a key. Returns DYN_OK even if the key does not exist.
 * DYN_EINVAL: as for env_put. */
[[nodiscard]] int env_delete(struct env *env, struct slice key);

/* Finds the first key greater than `after`, and its value. If `after` is empty,
 * finds the first key in the store. The key and value are borrowed until the
 * handler returns or modifies the store.
 * DYN_ENOENT: there is no such key; the outputs are left unchanged. */
[[nodiscard]] int env_next(struct env *env, struct slice after,
                           struct slice *key, struct slice *value);

/* Writes a printf-style log line to the trace, truncated to 500 bytes. At most
 * 100 lines per handler are kept. Notes never affect a test's result. */
void env_note(struct env *env, const char *format, ...)
    __attribute__((format(printf, 2, 3)));

/* Used by provided code to log that a function has returned an error. If open
 * then returns DYN_ETODO, the tests report that function as not written yet.
 * `file` is the name of the function's source file, or "" if it is unknown. */
void env_note_failure(struct env *env, const char *function, const char *file);

#endif
