#include "dynamo/race.h"

#include "dynamo/err.h"

#include <stdlib.h>

struct race {
    uint64_t asks;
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

int race_begin(struct race *race, uint64_t, uint64_t, const uint32_t *, size_t)
{
    race->asks = 0;
    return DYN_OK;
}

int race_ask(struct race *race, uint64_t, uint64_t *get, uint32_t *node)
{
    static const uint32_t wild[] = {UINT32_MAX, 9, 1u << 31, 1000000};

    if (race->asks == 4)
        return DYN_ENOENT;
    *get = race->asks % 2 == 0 ? 0 : UINT64_MAX - race->asks;
    *node = wild[race->asks++];
    return DYN_OK;
}

int race_next(const struct race *, uint64_t *at_us)
{
    *at_us = 0;
    return DYN_OK;
}

int race_answered(struct race *, uint64_t, uint64_t, uint32_t)
{
    return DYN_OK;
}
