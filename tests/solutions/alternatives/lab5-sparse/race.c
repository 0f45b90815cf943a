/* race.c: an implementation that keeps the gets in progress in an array and
 * does not use hedge.c. The hedged request is sent after a fixed delay, and its
 * target is chosen at that time. */
#include "dynamo/race.h"

#include "dynamo/err.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

enum { SECOND_AFTER_US = 6000, SECONDS_AT_FIRST = 10, GETS_A_SECOND = 12 };

struct get {
    uint64_t number, begun_us;
    /* nodes that have been queried come first */
    uint32_t nodes[RACE_REPLICAS_MAX];
    size_t count, asked, answers;
};

struct race {
    struct get *gets; /* oldest first */
    size_t count, room;
    uint64_t begun, seconds;
    uint32_t busy[RACE_NODES_MAX];
};

int race_open(struct race **race, uint32_t nodes)
{
    (void)nodes;
    *race = calloc(1, sizeof **race);
    return *race == NULL ? DYN_ENOMEM : DYN_OK;
}

void race_close(struct race *race)
{
    if (race != NULL)
        free(race->gets);
    free(race);
}

int race_begin(struct race *race, uint64_t now_us, uint64_t get,
               const uint32_t *nodes, size_t count)
{
    struct get *made;

    if (race->count == race->room) {
        const size_t room = 2 * race->room + 8;
        struct get *gets = realloc(race->gets, room * sizeof *gets);

        if (gets == NULL)
            return DYN_ENOMEM;
        race->gets = gets;
        race->room = room;
    }
    made = &race->gets[race->count++];
    *made = (struct get){.number = get, .begun_us = now_us, .count = count};
    memcpy(made->nodes, nodes, count * sizeof *nodes);
    race->begun++;
    return DYN_OK;
}

static bool may_ask_second(const struct race *race, const struct get *get)
{
    return get->asked == 1 && get->answers == 0 && get->count > 1 &&
           race->seconds < SECONDS_AT_FIRST + race->begun / GETS_A_SECOND;
}

static uint32_t ask_least_busy(struct race *race, struct get *get)
{
    size_t least = get->asked;
    uint32_t node;

    for (size_t i = get->asked; i < get->count; i++)
        if (race->busy[get->nodes[i]] < race->busy[get->nodes[least]])
            least = i;
    node = get->nodes[least];
    get->nodes[least] = get->nodes[get->asked];
    get->nodes[get->asked++] = node;
    race->busy[node]++;
    return node;
}

int race_ask(struct race *race, uint64_t now_us, uint64_t *get, uint32_t *node)
{
    for (size_t i = race->count; i-- > 0;) {
        struct get *at = &race->gets[i];
        const bool second = may_ask_second(race, at) &&
                            at->begun_us + SECOND_AFTER_US <= now_us;

        if (at->asked > 0 && !second)
            continue;
        race->seconds += second;
        *get = at->number;
        *node = ask_least_busy(race, at);
        return DYN_OK;
    }
    return DYN_ENOENT;
}

int race_next(const struct race *race, uint64_t *at_us)
{
    for (size_t i = 0; i < race->count; i++)
        if (may_ask_second(race, &race->gets[i])) {
            *at_us = race->gets[i].begun_us + SECOND_AFTER_US;
            return DYN_OK;
        }
    return DYN_ENOENT;
}

int race_answered(struct race *race, uint64_t now_us, uint64_t get,
                  uint32_t node)
{
    size_t at = 0;

    (void)now_us;
    while (race->gets[at].number != get)
        at++;
    race->busy[node]--;
    if (++race->gets[at].answers == race->gets[at].asked)
        memmove(&race->gets[at], &race->gets[at + 1],
                (--race->count - at) * sizeof *race->gets);
    return DYN_OK;
}
