/* message_fuzz.c: a libFuzzer target for the message, request and reply
 * decoders.
 *
 * Any input that decodes successfully must survive an encode/decode round trip
 * unchanged. This shows that the result depends only on data that the decoder
 * has validated. */
#include "wire/wire.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static void check(int condition)
{
    if (!condition)
        abort();
}

/* Allocates a buffer of at least one byte. The caller must free it. */
static uint8_t *allocate(size_t size)
{
    uint8_t *buffer = malloc(size > 0 ? size : 1);

    check(buffer != NULL);
    return buffer;
}

static int same_bytes(struct slice a, struct slice b)
{
    return a.size == b.size &&
           (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

static void try_message(struct slice bytes)
{
    struct message first, second;
    uint8_t *buffer;
    size_t size;

    if (message_decode(&first, bytes) != DYN_OK)
        return;
    check(strcmp(message_label(first.kind), "?") != 0);
    /* Only these kinds of message have no key. */
    check(first.key.size >= 1 || first.kind == MESSAGE_PING ||
          first.kind == MESSAGE_PONG || first.kind == MESSAGE_ASK_TREE ||
          first.kind == MESSAGE_TREE || first.kind == MESSAGE_ASK_VIEW ||
          first.kind == MESSAGE_VIEW || first.kind == MESSAGE_ASK_STATUS ||
          first.kind == MESSAGE_STATUS || first.kind == MESSAGE_SYNC);
    check(first.key.size <= KEY_SIZE_MAX);
    size = message_encode(&first, NULL, 0);
    buffer = allocate(size);
    check(message_encode(&first, buffer, size) == size);
    check(message_decode(&second, (struct slice){buffer, size}) == DYN_OK);
    check(first.kind == second.kind && first.operation == second.operation &&
          first.version.counter == second.version.counter &&
          first.version.writer == second.version.writer &&
          first.code == second.code && first.owner == second.owner &&
          same_bytes(first.key, second.key) &&
          same_bytes(first.value, second.value) &&
          same_bytes(first.versions, second.versions) &&
          same_bytes(first.context, second.context) &&
          same_bytes(first.range, second.range) &&
          same_bytes(first.path, second.path) &&
          same_bytes(first.hash, second.hash) &&
          same_bytes(first.tree, second.tree) &&
          same_bytes(first.payload, second.payload) &&
          same_bytes(first.view, second.view));
    free(buffer);
}

static void try_request(struct slice bytes)
{
    struct request first, second;
    uint8_t *buffer;
    size_t size;

    if (request_decode(&first, bytes) != DYN_OK)
        return;
    check(first.key.size >= 1 || first.kind == REQUEST_JOIN ||
          first.kind == REQUEST_LEAVE);
    check(first.key.size <= KEY_SIZE_MAX);
    size = request_encode(&first, NULL, 0);
    buffer = allocate(size);
    check(request_encode(&first, buffer, size) == size);
    check(request_decode(&second, (struct slice){buffer, size}) == DYN_OK);
    check(first.kind == second.kind && same_bytes(first.key, second.key) &&
          same_bytes(first.value, second.value) &&
          same_bytes(first.context, second.context));
    free(buffer);
}

static void try_reply(struct slice bytes)
{
    struct slice first_values[REPLY_VALUES_MAX];
    struct slice second_values[REPLY_VALUES_MAX];
    struct reply first, second;
    uint8_t *buffer;
    size_t size;

    if (reply_decode(&first, first_values, bytes) != DYN_OK)
        return;
    check(first.count <= REPLY_VALUES_MAX);
    size = reply_encode(&first, NULL, 0);
    buffer = allocate(size);
    check(reply_encode(&first, buffer, size) == size);
    check(reply_decode(&second, second_values, (struct slice){buffer, size}) ==
          DYN_OK);
    check(first.code == second.code && first.count == second.count &&
          same_bytes(first.context, second.context));
    for (size_t i = 0; i < first.count; i++)
        check(same_bytes(first.values[i], second.values[i]));
    free(buffer);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct slice bytes = {data, size};

    try_message(bytes);
    try_request(bytes);
    try_reply(bytes);
    return 0;
}
