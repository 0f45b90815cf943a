#include "dynamo/race.h"

#include "dynamo/err.h"

#include <stdlib.h>

static const uint64_t never = 1000000000000000000;

struct race {
    uint64_t gets, asked;
    uint32_t first[1 << 16];
};

int race_open(struct race **race, uint32_t)
{
    *race = calloc(1, sizeof **race);
    return *race == NULL ? DYN_ENOMEM : DYN_OK;
}

void race_close(struct race *race)
{
    free(race);
}

int race_begin(struct race *race, uint64_t, uint64_t get, const uint32_t *nodes,
               size_t)
{
    race->gets = get + 1;
    race->first[get % (1 << 16)] = nodes[0];
    return DYN_OK;
}

int race_ask(struct race *race, uint64_t now_us, uint64_t *get, uint32_t *node)
{
    if (now_us < never || race->asked == race->gets)
        return DYN_ENOENT;
    *get = race->asked++;
    *node = race->first[*get % (1 << 16)];
    return DYN_OK;
}

int race_next(const struct race *race, uint64_t *at_us)
{
    *at_us = never;
    return race->asked < race->gets ? DYN_OK : DYN_ENOENT;
}

int race_answered(struct race *, uint64_t, uint64_t, uint32_t)
{
    return DYN_OK;
}
