/* trace.h: records this node's events in the format of
 * labs/framework/trace/schema.md.
 *
 * Timestamps come from the monotonic clock, which all nodes on a machine share.
 * The fields `i` and `op` are omitted, because events and operations are
 * numbered when the nodes' traces are merged. Until then, `call` identifies an
 * operation as "PORT.N", the client's port and the command's sequence number.
 * Messages are identified as "SENDER.NUMBER". */
#ifndef RUNTIME_TRACE_H
#define RUNTIME_TRACE_H

#include "dynamo/message.h"
#include "runtime/clients.h"
#include "runtime/options.h"

struct trace;

/* Opens the trace file. Sets *trace to NULL if tracing is disabled; all other
 * functions accept NULL and do nothing. On failure, sets *why to an error
 * message. */
int trace_open(struct trace **trace, const struct node_options *options,
               const char **why);
void trace_close(struct trace *trace);

void trace_opened(struct trace *trace, int code);
/* `bytes` is the encoded message. */
void trace_send(struct trace *trace, node_id to, uint64_t number,
                struct slice bytes);
void trace_receive(struct trace *trace, node_id from, uint64_t number);
void trace_lose(struct trace *trace, node_id sender, uint64_t number,
                const char *why);
void trace_timer(struct trace *trace, timer_id timer, uint64_t after_ms,
                 int kind, uint64_t arg);
void trace_fire(struct trace *trace, timer_id timer, int kind, uint64_t arg);
void trace_cancel(struct trace *trace, timer_id timer);
void trace_put(struct trace *trace, struct slice key,
               const struct slice *value); /* NULL for a delete */
void trace_sync(struct trace *trace);
void trace_note(struct trace *trace, struct slice text);
void trace_request(struct trace *trace, const struct call *call, request_id id,
                   const struct request *request);
void trace_reply(struct trace *trace, const struct call *call, request_id id,
                 const struct reply *reply);

/* Writes the buffered events to the file. On failure, disables tracing, sets
 * errno and returns false. */
bool trace_flush(struct trace *trace);

#endif
