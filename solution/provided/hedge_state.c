/* hedge_state.c: creates and frees a hedge object, and stores its reads in
 * progress. */
#include "hedge_state.h"

#include "dynamo/err.h"

#include <stdlib.h>

int hedge_open(struct hedge **hedge, const struct hedge_config *config)
{
    struct hedge *created;
    int rv;

    if (hedge == NULL || config == NULL || config->per_million > 1000000 ||
        config->first_us > HEDGE_US_MAX || config->budget > 1000)
        return DYN_EINVAL;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    created->config = *config;
    rv = histogram_open(&created->latency);
    if (rv == DYN_OK)
        rv = histogram_open(&created->first);
    if (rv != DYN_OK) {
        hedge_close(created);
        return rv;
    }
    *hedge = created;
    return DYN_OK;
}

void hedge_close(struct hedge *hedge)
{
    struct hedge_read *next;

    if (hedge == NULL)
        return;
    for (; hedge->reads != NULL; hedge->reads = next) {
        next = hedge->reads->next;
        free(hedge->reads);
    }
    histogram_close(hedge->first);
    histogram_close(hedge->latency);
    free(hedge);
}

/* ---- Reads ---- */

struct hedge_read *hedge_add_read(struct hedge *hedge, uint64_t now_us,
                                  const uint32_t *replicas, size_t count)
{
    struct hedge_read *const created = calloc(1, sizeof *created);

    if (created == NULL)
        return NULL;
    created->number = hedge->next++;
    created->start_us = now_us;
    created->first =
        (struct hedge_attempt){.replica = replicas[0], .sent = true};
    created->has_second = count > 1;
    if (created->has_second)
        created->second.replica = replicas[1];
    created->next = hedge->reads;
    hedge->reads = created;
    return created;
}

struct hedge_read *hedge_find_read(struct hedge *hedge, uint64_t number)
{
    struct hedge_read *read = hedge->reads;

    while (read != NULL && read->number != number)
        read = read->next;
    return read;
}

void hedge_end_read(struct hedge *hedge, struct hedge_read *read)
{
    struct hedge_read **at = &hedge->reads;

    while (*at != read)
        at = &(*at)->next;
    *at = read->next;
    free(read);
}

/* ---- Statistics ---- */

int hedge_coordinator(const struct hedge *hedge, uint32_t *replica)
{
    if (hedge == NULL || replica == NULL)
        return DYN_EINVAL;
    if (!hedge->has_coordinator)
        return DYN_ENOENT;
    *replica = hedge->coordinator;
    return DYN_OK;
}

const struct histogram *hedge_latency(const struct hedge *hedge)
{
    return hedge == NULL ? NULL : hedge->latency;
}

const struct histogram *hedge_first(const struct hedge *hedge)
{
    return hedge == NULL ? NULL : hedge->first;
}
