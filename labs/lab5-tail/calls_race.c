/* calls_race.c: host call handlers for race.h. */
#include "dynamo/race.h"
#include "handles.h"

#include <stdlib.h>

DEFINE_HANDLES(static, race)

/* race_open(race, nodes) -> [code, created] */
static void call_race_open(struct reader *in, struct writer *out)
{
    struct place place = read_destination(in);
    struct race *created = NULL;
    int code = race_open(&created, (uint32_t)read_uint(in));

    answer_race(out, place, code, created);
}

enum {
    RACE_TIME_PASSES,
    RACE_GET_BEGINS,
    RACE_NODE_ANSWERS,
    /* Maximum number of requests per event. It exceeds the total number of
     * requests that the gets of a run can send, so the judge reports an
     * infinite loop if the limit is reached. */
    RACE_ASKED_MAX = 24001,
};

/* race_tell(race, event, now, get, [node, ...])
 *     -> [event code, [get, node, ...], last race_ask code, race_next code, at]
 *
 * Reports an event to the race, calls race_ask until no more requests are due,
 * and then calls race_next. */
static void call_race_tell(struct reader *in, struct writer *out)
{
    struct race *race = read_race(in);
    uint64_t event = read_uint(in), now_us = read_uint(in), get = read_uint(in),
             at_us = 0;
    size_t count;
    uint32_t *nodes = read_words(in, &count);
    static struct {
        uint64_t get;
        uint32_t node;
    } requests[RACE_ASKED_MAX];
    uint32_t request_count = 0;
    int code = DYN_OK, ask_code = DYN_OK;

    if (event == RACE_GET_BEGINS)
        code = race_begin(race, now_us, get, nodes, count);
    else if (event == RACE_NODE_ANSWERS)
        code = race_answered(race, now_us, get, nodes[0]);
    free(nodes);
    while (code == DYN_OK && request_count < RACE_ASKED_MAX) {
        /* Invalid defaults, in case race_ask does not write its outputs. */
        requests[request_count].get = UINT64_MAX;
        requests[request_count].node = UINT32_MAX;
        ask_code = race_ask(race, now_us, &requests[request_count].get,
                            &requests[request_count].node);
        if (ask_code != DYN_OK)
            break;
        request_count++;
    }
    write_array(out, 5);
    write_int(out, code);
    write_array(out, 2 * request_count);
    for (uint32_t i = 0; i < request_count; i++) {
        write_uint(out, requests[i].get);
        write_uint(out, requests[i].node);
    }
    write_int(out, ask_code);
    write_int(out, code == DYN_OK ? race_next(race, &at_us) : code);
    write_uint(out, at_us);
}

const struct call race_calls[] = {
    {"race_open", 2, call_race_open},
    {"race_close", 1, call_race_close},
    {"race_tell", 5, call_race_tell},
    {NULL, 0, NULL},
};
