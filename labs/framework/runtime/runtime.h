/* runtime.h: runs one real node. It calls the program's handlers and executes
 * their effects using TCP, the monotonic clock and a store.
 *
 * The runtime uses group commit. Each event loop iteration runs the handlers
 * for all pending events, syncs the store once, and only then sends the
 * messages and replies. No peer or client can observe a write that a crash
 * could undo, and a busy node needs few syncs. */
#ifndef RUNTIME_RUNTIME_H
#define RUNTIME_RUNTIME_H

#include "runtime/node_folder.h"
#include "runtime/options.h"

#include <uv.h>

struct runtime;

/* Opens the store and the program, starts listening, and reports the ports to
 * the parent. `options` must stay valid until runtime_close. Pass NULL for
 * `program` if --program is unknown. On failure, prints a message to stderr and
 * returns an error code.
 * `folder` is NULL unless the node is standalone. The runtime empties
 * `new_files` before anything depends on them. */
int runtime_open(struct runtime **runtime, const struct node_options *options,
                 struct node_folder *folder, struct new_files *new_files,
                 const struct program *program, uv_loop_t *loop);

/* Shuts down cleanly: syncs the store, then closes the program and all
 * connections. The caller must keep running the loop until all handles are
 * closed. If the store cannot be saved, logs why and returns DYN_EIO. */
int runtime_close(struct runtime *runtime);

#endif
