/* message.h: messages between nodes, and client requests and replies.
 *
 * A single struct represents every kind of message, and message.def lists the
 * fields that each kind uses. Slices in a received message are valid until the
 * handler returns. Slices in an outgoing message are copied. A message that
 * violates the size limits below is dropped and never reaches a handler. */
#ifndef DYNAMO_MESSAGE_H
#define DYNAMO_MESSAGE_H

#include "dynamo/node.h"
#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

enum {
    KEY_SIZE_MAX = 256,       /* in bytes; a client's key cannot be empty */
    VALUE_SIZE_MAX = 1 << 20, /* in bytes; a value or context may be empty */
};

/* The version of a register. Versions are ordered by counter and then by
 * writer, the node that coordinated the write. A key that has never been
 * written has version {0, 0}. Writes use counters from 1 up. */
struct version {
    uint64_t counter;
    node_id writer;
};

enum message_kind {
#define MESSAGE_KIND(number, name, label, fields, text) name = number,
#include "dynamo/message.def"
    /* The numbers that are reserved for a lab's own messages. */
    /* clang-format off */
    MESSAGE_100 = 100, MESSAGE_101, MESSAGE_102, MESSAGE_103, MESSAGE_104,
    MESSAGE_105, MESSAGE_106, MESSAGE_107, MESSAGE_108, MESSAGE_109,
    MESSAGE_110, MESSAGE_111, MESSAGE_112, MESSAGE_113, MESSAGE_114,
    MESSAGE_115, MESSAGE_116, MESSAGE_117, MESSAGE_118, MESSAGE_119
    /* clang-format on */
};

/* Declares a kind of message in the messages.h of a lab's folder, which the
 * judge also reads. `label` and `fields` are as in message.def. */
#define LAB_MESSAGE(number, label, fields) MESSAGE_##number
/* Names one of the fields number1 to number8, in the same file. */
#define LAB_NUMBER(index, name) number##index

struct message {
    enum message_kind kind;
    uint64_t operation;
    struct slice key;
    struct version version;
    struct slice value;
    struct slice versions; /* at most STORE_VALUE_MAX bytes (env.h) */
    struct slice context;
    int code;
    /* Used from lab 4 on: */
    node_id owner;
    struct slice range, path, hash, tree, view;
    uint64_t disk;
    struct slice payload; /* at most STORE_VALUE_MAX bytes */
    /* Reserved for a lab's own messages: */
    uint64_t number1, number2, number3, number4, number5, number6, number7,
        number8;
};

/* The kinds of request. Clients send gets and puts. From lab 4 on,
 * administrators also send joins and leaves, which add a node to the cluster or
 * remove it. Nodes of earlier labs never receive a join or a leave. */
enum request_kind {
    REQUEST_GET = 1,
    REQUEST_PUT = 2,
    REQUEST_JOIN = 3,
    REQUEST_LEAVE = 4,
};

struct request {
    enum request_kind kind;
    struct slice key;
    struct slice value; /* put only */
    /* put only, from lab 3 on: the context returned by the preceding get */
    struct slice context;
    node_id node;    /* join and leave only, which do not use `key` */
    uint32_t weight; /* join only */
};

/* The reply to get(key) -> (context, values) or to put(key, context, value)
 * (section 4.1). */
struct reply {
    int code; /* DYN_OK, or the reason why the request failed */
    /* The values that a get found, as an array of `count` slices. The array is
     * empty for a put, and for a key that has never been written. In lab 2 it
     * holds at most one value. From lab 3 on it holds all concurrent values. */
    const struct slice *values;
    size_t count;         /* at most REPLY_VALUES_MAX if DYN_OK */
    struct slice context; /* used from lab 3 on */
};

enum { REPLY_VALUES_MAX = 1024 };

#endif
