#define _GNU_SOURCE
#include "load/count_response.h"

#include <string.h>

enum { NS_IN_US = 1000 };

static void check_value(struct tally *tally, const struct writer *writer,
                        const struct flight *flight, struct slice value)
{
    char why[VALUE_WHY_MAX], key[KEY_TEXT_MAX];

    switch (value_check(writer, flight->op.key, value, why)) {
    case VALUE_OURS:
        break;
    case VALUE_OLD:
        tally->old += flight->counted;
        break;
    case VALUE_WRONG:
        /* Report wrong values even during the warm-up. */
        operations_key(&writer->operations, flight->op.key, key);
        tally_wrong(tally, key, why);
        break;
    }
}

/* Returns an error message if the response has the wrong type for the request,
 * or NULL otherwise. */
static const char *mismatch(const struct flight *flight,
                            const struct server_response *response)
{
    bool is_put = flight->op.kind == OP_PUT;

    if (is_put && response->kind != RESPONSE_STATUS)
        return "expected OK in response to SET";
    if (!is_put && response->kind != RESPONSE_VALUE &&
        response->kind != RESPONSE_NIL)
        return "expected a string or nil in response to GET";
    return NULL;
}

void count_response(struct tally *tally, const struct writer *writer,
                    const struct flight *flight,
                    const struct server_response *response, uint64_t now_ns)
{
    const char *wrong = mismatch(flight, response);

    if (response->kind == RESPONSE_VALUE && wrong == NULL)
        check_value(tally, writer, flight, response->bytes);
    if (!flight->counted)
        return;
    if (response->kind == RESPONSE_ERROR) {
        tally_error(tally, NULL, (const char *)response->bytes.data,
                    response->bytes.size);
    } else if (wrong != NULL) {
        tally_error(tally, "unexpected", wrong, strlen(wrong));
    } else {
        tally->misses += response->kind == RESPONSE_NIL;
        tally_success(tally, flight->op.kind,
                      (now_ns - flight->due_ns) / NS_IN_US,
                      (now_ns - flight->sent_ns) / NS_IN_US);
    }
}
