/* calls_outage.c: host call handlers for outage.h. */
#include "dynamo/outage.h"
#include "handles.h"

#include <stdlib.h>
#include <string.h>

DEFINE_HANDLES(static, outage)
DEFINE_OPEN_CALL(outage)

enum {
    REQUESTS_MAX = OUTAGE_DEADLINE_MS / OUTAGE_TICK_MS, /* in progress */
    REQUEST_WORDS = 1 + 4 * OUTAGE_NODES,
};

/* The output of outage_send or outage_probe. */
struct chosen {
    node_id *nodes;
    size_t count;
};

/* Allocates an array of exactly the promised size, so that the sanitizer
 * catches overruns. The initial values are invalid. */
static struct chosen new_chosen(void)
{
    return (struct chosen){alloc_marked(OUTAGE_NODES * sizeof(node_id)),
                           SIZE_MAX};
}

/* Returns the number of nodes that the reply lists. */
static size_t listed(struct chosen chosen)
{
    return chosen.count <= OUTAGE_NODES ? chosen.count : 0;
}

/* Writes the count and then each node, and frees the array. */
static void answer_chosen(struct writer *out, struct chosen chosen)
{
    write_uint(out, chosen.count);
    for (size_t i = 0; i < listed(chosen); i++)
        write_uint(out, chosen.nodes[i]);
    free(chosen.nodes);
}

/* Reads a byte string of 32-bit words. The caller must free the result. */
static uint32_t *read_packed(struct reader *in, size_t *count)
{
    const struct slice bytes = read_bytes(in);

    *count = bytes.size / sizeof(uint32_t);
    return memcpy(alloc_marked(bytes.size), bytes.data, bytes.size);
}

/* Decodes begun_ms, followed by node, sends, sent_ms and replied for each entry
 * of the preference list. */
static struct outage_request request_from(const uint32_t *words)
{
    struct outage_request request = {.begun_ms = *words++};

    for (size_t i = 0; i < OUTAGE_NODES; i++, words += 4)
        request.list[i] =
            (struct outage_replica){words[0], words[1], words[2], words[3]};
    return request;
}

/* outage_tick(outage, now, [node, sent, ...], [request word, ...])
 *     -> [heard code, send code, probe code, count, node, ..., count, ...]
 *
 * Makes all calls of one tick, and stops at the first error. The two lists of
 * arguments are packed into byte strings. The reply lists the chosen nodes for
 * each request, and then those for the probes. */
static void call_outage_tick(struct reader *in, struct writer *out)
{
    struct outage *outage = read_outage(in);
    const uint64_t now_ms = read_uint(in);
    size_t reply_words, request_words, calls = 0, elements = 3;
    uint32_t *replies = read_packed(in, &reply_words);
    uint32_t *requests = read_packed(in, &request_words);
    struct chosen chosen[REQUESTS_MAX + 1];
    int heard = DYN_OK, send = DYN_OK, probe = DYN_OK;

    if (request_words > REQUESTS_MAX * REQUEST_WORDS)
        host_fail("malformed call: too many requests are in progress");
    for (size_t i = 0; i + 1 < reply_words && heard == DYN_OK; i += 2)
        heard = outage_heard(outage, now_ms, replies[i], replies[i + 1]);
    for (; calls < request_words / REQUEST_WORDS && heard == DYN_OK &&
           send == DYN_OK;
         calls++) {
        const struct outage_request request =
            request_from(&requests[calls * REQUEST_WORDS]);
        struct chosen each = new_chosen();

        send = outage_send(outage, now_ms, &request, each.nodes, &each.count);
        chosen[calls] = each;
    }
    if (heard == DYN_OK && send == DYN_OK) {
        struct chosen each = new_chosen();

        probe = outage_probe(outage, now_ms, each.nodes, &each.count);
        chosen[calls++] = each;
    }
    free(replies);
    free(requests);
    for (size_t i = 0; i < calls; i++)
        elements += 1 + listed(chosen[i]);
    write_array(out, (uint32_t)elements);
    write_int(out, heard);
    write_int(out, send);
    write_int(out, probe);
    for (size_t i = 0; i < calls; i++)
        answer_chosen(out, chosen[i]);
}

const struct call outage_calls[] = {
    {"outage_open", 1, call_outage_open},
    {"outage_close", 1, call_outage_close},
    {"outage_tick", 4, call_outage_tick},
    {NULL, 0, NULL},
};
