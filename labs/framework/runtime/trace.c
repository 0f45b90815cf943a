#define _GNU_SOURCE
#include "runtime/trace.h"

#include "dynamo/err.h"
#include "runtime/buffer.h"
#include "wire/wire.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { SHOWN_MAX = 60, RAW_MAX = 1024, NS_IN_US = 1000 };

struct trace {
    int fd; /* -1 after a write error */
    node_id node;
    size_t written, limit; /* in bytes; a limit of 0 means unlimited */
    struct buffer text;    /* output not yet written to the file */
};

/* ---- Values ---- */

static void put_uint(struct trace *trace, const char *name, uint64_t number)
{
    buffer_print(&trace->text, ",\"%s\":%" PRIu64, name, number);
}

static void put_int(struct trace *trace, const char *name, int64_t number)
{
    buffer_print(&trace->text, ",\"%s\":%" PRId64, name, number);
}

/* Escapes backslashes and unprintable bytes as \xNN. Quotation marks are
 * escaped as in JSON. */
static void put_escaped(struct trace *trace, struct slice bytes)
{
    struct buffer *text = &trace->text;

    for (size_t i = 0; i < bytes.size; i++) {
        uint8_t byte = bytes.data[i];

        if (byte < ' ' || byte > '~' || byte == '\\')
            buffer_print(text, "\\\\x%02x", byte);
        else if (byte == '"')
            buffer_add_text(text, "\\\"");
        else
            buffer_add(text, &byte, 1);
    }
}

static void put_string(struct trace *trace, struct slice bytes)
{
    struct slice shown = {bytes.data,
                          bytes.size < SHOWN_MAX ? bytes.size : SHOWN_MAX};

    buffer_add_text(&trace->text, "\"");
    put_escaped(trace, shown);
    if (shown.size < bytes.size)
        buffer_print(&trace->text, "...(%zu bytes)", bytes.size);
    buffer_add_text(&trace->text, "\"");
}

static void put_bytes(struct trace *trace, const char *name, struct slice bytes)
{
    buffer_print(&trace->text, ",\"%s\":", name);
    put_string(trace, bytes);
}

/* Writes `bytes` in hexadecimal, unless there are more than RAW_MAX. The trace
 * merger decodes this field, so that versions are displayed as in a simulated
 * run. */
static void put_raw(struct trace *trace, const char *name, struct slice bytes)
{
    if (bytes.size > RAW_MAX)
        return;
    buffer_print(&trace->text, ",\"%s\":\"", name);
    buffer_add_hex(&trace->text, bytes);
    buffer_add_text(&trace->text, "\"");
}

static void put_set(struct trace *trace, const char *name, struct slice bytes)
{
    put_bytes(trace, name, bytes);
}

static void put_version(struct trace *trace, const char *name,
                        struct version version)
{
    buffer_print(&trace->text, ",\"%s\":\"%" PRIu64 ".%" PRIu32 "\"", name,
                 version.counter, version.writer);
}

static void put_node(struct trace *trace, const char *name, node_id node)
{
    buffer_print(&trace->text, ",\"%s\":%" PRIu32, name, node);
}

static void put_message_number(struct trace *trace, node_id sender,
                               uint64_t number)
{
    buffer_print(&trace->text, ",\"m\":\"%" PRIu32 ".%" PRIu64 "\"", sender,
                 number);
}

static void put_call(struct trace *trace, const struct call *call)
{
    buffer_print(&trace->text, ",\"call\":\"%u.%" PRIu64 "\"", call->port,
                 call->number);
}

static void put_fields(struct trace *trace, const struct message *message)
{
    uint64_t sent = message_fields(message) & ~(uint64_t)LAB_NUMBER_FIELDS;
    char numbers[MESSAGE_NUMBERS_SIZE];

    if (message_numbers(message, numbers))
        buffer_print(&trace->text, ",\"numbers\":\"%s\"", numbers);
#define MESSAGE_FIELD(number, type, name, text)                                \
    if (sent >> (number) & 1)                                                  \
        put_##type(trace, #name, message->name);
#include "dynamo/message.def"
}

/* ---- Events ---- */

static bool begin(struct trace *trace, const char *event)
{
    if (trace == NULL || trace->fd < 0 ||
        (trace->limit > 0 && trace->written + trace->text.size >= trace->limit))
        return false;
    buffer_print(&trace->text, "{\"e\":\"%s\",\"t\":%" PRIu64 ",\"n\":%" PRIu32,
                 event, uv_hrtime() / NS_IN_US, trace->node);
    return true;
}

static void end(struct trace *trace)
{
    buffer_add_text(&trace->text, "}\n");
}

void trace_opened(struct trace *trace, int code)
{
    if (!begin(trace, "open"))
        return;
    put_int(trace, "code", code);
    end(trace);
}

void trace_send(struct trace *trace, node_id to, uint64_t number,
                struct slice bytes)
{
    struct message message;

    if (!begin(trace, "send"))
        return;
    put_uint(trace, "to", to);
    put_message_number(trace, trace->node, number);
    if (message_decode(&message, bytes) == DYN_OK) {
        const char *label = message_label(message.kind);

        put_bytes(trace, "kind",
                  (struct slice){(const uint8_t *)label, strlen(label)});
        put_fields(trace, &message);
    } else {
        buffer_add_text(&trace->text, ",\"kind\":\"?\"");
    }
    put_raw(trace, "raw", bytes);
    end(trace);
}

void trace_receive(struct trace *trace, node_id from, uint64_t number)
{
    if (!begin(trace, "recv"))
        return;
    put_uint(trace, "from", from);
    put_message_number(trace, from, number);
    end(trace);
}

void trace_lose(struct trace *trace, node_id sender, uint64_t number,
                const char *why)
{
    if (!begin(trace, "lose"))
        return;
    put_message_number(trace, sender, number);
    buffer_print(&trace->text, ",\"why\":\"%s\"", why);
    end(trace);
}

void trace_timer(struct trace *trace, timer_id timer, uint64_t after_ms,
                 int kind, uint64_t arg)
{
    if (!begin(trace, "timer"))
        return;
    put_uint(trace, "timer", timer);
    put_uint(trace, "after_ms", after_ms);
    put_int(trace, "kind", kind);
    put_uint(trace, "arg", arg);
    end(trace);
}

void trace_fire(struct trace *trace, timer_id timer, int kind, uint64_t arg)
{
    if (!begin(trace, "fire"))
        return;
    put_uint(trace, "timer", timer);
    put_int(trace, "kind", kind);
    put_uint(trace, "arg", arg);
    end(trace);
}

void trace_cancel(struct trace *trace, timer_id timer)
{
    if (!begin(trace, "cancel"))
        return;
    put_uint(trace, "timer", timer);
    end(trace);
}

void trace_put(struct trace *trace, struct slice key, const struct slice *value)
{
    if (!begin(trace, value != NULL ? "put" : "delete"))
        return;
    put_bytes(trace, "key", key);
    if (value != NULL) {
        put_bytes(trace, "value", *value);
        put_raw(trace, "raw_key", key);
        put_raw(trace, "raw", *value);
    }
    end(trace);
}

void trace_sync(struct trace *trace)
{
    if (begin(trace, "sync"))
        end(trace);
}

void trace_note(struct trace *trace, struct slice text)
{
    if (!begin(trace, "note"))
        return;
    buffer_add_text(&trace->text, ",\"text\":\"");
    put_escaped(trace, text);
    buffer_add_text(&trace->text, "\"");
    end(trace);
}

void trace_request(struct trace *trace, const struct call *call, request_id id,
                   const struct request *request)
{
    if (!begin(trace, "request"))
        return;
    put_call(trace, call);
    put_uint(trace, "request", id);
    if (request->kind == REQUEST_GET || request->kind == REQUEST_PUT)
        put_bytes(trace, "key", request->key);
    else
        put_node(trace, request->kind == REQUEST_JOIN ? "joins" : "leaves",
                 request->node);
    if (request->kind == REQUEST_PUT)
        put_bytes(trace, "value", request->value);
    end(trace);
}

void trace_reply(struct trace *trace, const struct call *call, request_id id,
                 const struct reply *reply)
{
    if (!begin(trace, "reply"))
        return;
    put_call(trace, call);
    put_uint(trace, "request", id);
    put_int(trace, "code", reply->code);
    buffer_add_text(&trace->text, ",\"values\":[");
    for (size_t i = 0; i < reply->count; i++) {
        if (i > 0)
            buffer_add_text(&trace->text, ",");
        put_string(trace, reply->values[i]);
    }
    buffer_add_text(&trace->text, "]");
    end(trace);
}

/* ---- The file ---- */

static void write_header(struct trace *trace,
                         const struct node_options *options)
{
    const struct config *config = &options->config;
    struct buffer *text = &trace->text;

    buffer_add_text(text, "{\"trace\":1,\"world\":\"real\"");
    buffer_print(text, ",\"program\":\"%s\",\"nodes\":[", options->program);
    for (size_t i = 0; i < config->member_count; i++)
        buffer_print(text, "%s%" PRIu32, i > 0 ? "," : "", config->members[i]);
    buffer_add_text(text, "]");
#define CONFIG_VALUE(name, min, max, default_value, text)                      \
    put_uint(trace, #name, config->name);
#define CONFIG_VALUE_LAB4(name, min, max, default_value, text)
#include "dynamo/config.def"
    put_uint(trace, "node", config->self);
    end(trace);
}

int trace_open(struct trace **trace, const struct node_options *options,
               const char **why)
{
    struct trace *created;

    *trace = NULL;
    if (options->trace == NULL)
        return DYN_OK;
    created = calloc(1, sizeof *created);
    if (created == NULL) {
        *why = "out of memory";
        return DYN_ENOMEM;
    }
    created->node = options->config.self;
    created->limit = options->trace_bytes;
    created->fd =
        open(options->trace, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
    if (created->fd < 0) {
        *why = strerror(errno);
        free(created);
        return DYN_EIO;
    }
    write_header(created, options);
    *trace = created;
    return DYN_OK;
}

bool trace_flush(struct trace *trace)
{
    size_t done = 0;
    int error = 0;

    if (trace == NULL || trace->fd < 0 || trace->text.size == 0)
        return true;
    while (error == 0 && done < trace->text.size) {
        ssize_t written =
            write(trace->fd, trace->text.data + done, trace->text.size - done);

        if (written >= 0)
            done += (size_t)written;
        else if (errno != EINTR)
            error = errno;
    }
    if (trace->text.failed)
        error = ENOMEM;
    trace->written += done;
    buffer_consume(&trace->text, trace->text.size);
    if (error == 0)
        return true;
    close(trace->fd);
    trace->fd = -1;
    errno = error;
    return false;
}

void trace_close(struct trace *trace)
{
    if (trace == NULL)
        return;
    trace_flush(trace);
    if (trace->fd >= 0)
        close(trace->fd);
    buffer_free(&trace->text);
    free(trace);
}
