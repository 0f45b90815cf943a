/* exact_copies.c: see exact_copies.h. */
#include "exact_copies.h"
#include "calls.h"

#include <stdlib.h>
#include <string.h>

static void *copy(struct exact_copies *copies, const void *data, size_t size)
{
    void *block = alloc_marked(size);

    if (copies->count == EXACT_COPIES_MAX)
        host_fail("a message has more fields than EXACT_COPIES_MAX allows");
    copies->blocks[copies->count++] = block;
    if (size > 0)
        memcpy(block, data, size);
    return block;
}

void exact_copies_free(struct exact_copies *copies)
{
    while (copies->count > 0)
        free(copies->blocks[--copies->count]);
}

/* ---- One function per field type in message.def ---- */

static void copy_uint(struct exact_copies *, const uint64_t *)
{
}

static void copy_int(struct exact_copies *, const int *)
{
}

static void copy_version(struct exact_copies *, const struct version *)
{
}

static void copy_node(struct exact_copies *, const node_id *)
{
}

/* A field that this kind of message does not use stays NULL. An empty field
 * gets a zero-length block. */
static void copy_bytes(struct exact_copies *copies, struct slice *value)
{
    if (value->data != NULL)
        value->data = copy(copies, value->data, value->size);
}

static void copy_set(struct exact_copies *copies, struct slice *value)
{
    copy_bytes(copies, value);
}

/* ---- Handler arguments ---- */

const struct message *copy_message(struct exact_copies *copies,
                                   struct message message)
{
#define MESSAGE_FIELD(number, type, name, text)                                \
    copy_##type(copies, &message.name);
#include "dynamo/message.def"
    return copy(copies, &message, sizeof message);
}

const struct request *copy_request(struct exact_copies *copies,
                                   struct request request)
{
    copy_bytes(copies, &request.key);
    copy_bytes(copies, &request.value);
    copy_bytes(copies, &request.context);
    return copy(copies, &request, sizeof request);
}

const struct config *copy_config(struct exact_copies *copies,
                                 struct config config)
{
    config.members = copy(copies, config.members,
                          config.member_count * sizeof *config.members);
    return copy(copies, &config, sizeof config);
}
