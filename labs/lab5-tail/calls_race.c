/* calls_race.c: host call handlers for race.h. */
#include "dynamo/race.h"
#include "handles.h"

#include <stdlib.h>

THINGS(static, race)

/* race_open(race, nodes) -> [code, created] */
static void call_race_open(struct reader *in, struct writer *out)
{
    struct place place = read_place(in);
    struct race *made = NULL;
    int code = race_open(&made, (uint32_t)read_uint(in));

    answer_race(out, place, code, made);
}

enum {
    RACE_TIME_PASSES,
    RACE_GET_BEGINS,
    RACE_NODE_ANSWERS,
    /* The limit on requests per event. It exceeds the total number of replicas
     * over all gets of a run, so the judge treats reaching it as an infinite
     * loop. */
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
    uint64_t what = read_uint(in), now_us = read_uint(in), get = read_uint(in),
             at_us = 0;
    size_t count;
    uint32_t *nodes = read_words(in, &count);
    static struct {
        uint64_t get;
        uint32_t node;
    } asked[RACE_ASKED_MAX];
    uint32_t asks = 0;
    int code = DYN_OK, asks_code = DYN_OK;

    if (what == RACE_GET_BEGINS)
        code = race_begin(race, now_us, get, nodes, count);
    else if (what == RACE_NODE_ANSWERS)
        code = race_answered(race, now_us, get, nodes[0]);
    free(nodes);
    while (code == DYN_OK && asks < RACE_ASKED_MAX) {
        /* Invalid defaults, in case race_ask does not write its outputs. */
        asked[asks].get = UINT64_MAX;
        asked[asks].node = UINT32_MAX;
        asks_code = race_ask(race, now_us, &asked[asks].get, &asked[asks].node);
        if (asks_code != DYN_OK)
            break;
        asks++;
    }
    write_array(out, 5);
    write_int(out, code);
    write_array(out, 2 * asks);
    for (uint32_t i = 0; i < asks; i++) {
        write_uint(out, asked[i].get);
        write_uint(out, asked[i].node);
    }
    write_int(out, asks_code);
    write_int(out, code == DYN_OK ? race_next(race, &at_us) : code);
    write_uint(out, at_us);
}

const struct call race_calls[] = {
    {"race_open", 2, call_race_open},
    {"race_close", 1, call_race_close},
    {"race_tell", 5, call_race_tell},
    {NULL, 0, NULL},
};
