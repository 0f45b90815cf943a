/* hedge.c: hedged reads, which query a second replica when the first is slow
 * (Dean and Barroso, 2013).
 *
 * The interface is specified in dynamo/hedge.h. */
#include "dynamo/hedge.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdbool.h>
#include <stdlib.h>

/* The amount of credit that one hedged request consumes. */
enum { SECOND_REQUEST_COST = 1000 };

/* The state of a read's request to one replica. */
struct attempt {
    uint32_t replica;
    bool sent, answered;
};

/* A read in progress. */
struct read {
    uint64_t number, start_us;
    uint64_t due_us; /* earliest time for the second request */
    struct attempt first, second;
    bool has_second;
    bool answered; /* true once either replica has replied */
    struct read *next;
};

struct hedge {
    struct hedge_config config;
    uint64_t next; /* number of the next read */
    uint32_t credit;
    struct read *reads; /* reads in progress, newest first */
    bool has_coordinator;
    uint32_t coordinator; /* valid only if has_coordinator is set */
    /* The results of hedge_latency and hedge_first. */
    struct histogram *latency, *first;
};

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
    struct read *next;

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

/* Returns the list link that points to the read with the given number, or NULL
 * if no such read is in progress. */
static struct read **find_read(struct hedge *hedge, uint64_t number)
{
    for (struct read **at = &hedge->reads; *at != NULL; at = &(*at)->next)
        if ((*at)->number == number)
            return at;
    return NULL;
}

static void end_read(struct read **at)
{
    struct read *read = *at;

    *at = read->next;
    free(read);
}

static int delay_of(const struct hedge *hedge, uint64_t *us)
{
    if (histogram_count(hedge->first) >= HEDGE_LEARNED)
        return histogram_percentile(hedge->first, hedge->config.per_million,
                                    us);
    *us = hedge->config.first_us;
    return DYN_OK;
}

/* Returns the read whose second request is due first, even if it is not due
 * yet. Returns NULL if no read is waiting to send a second request, or if there
 * is not enough credit. */
static struct read *next_to_hedge(const struct hedge *hedge)
{
    struct read *found = NULL;

    assert(hedge->credit <= HEDGE_CREDIT);
    if (hedge->credit < SECOND_REQUEST_COST)
        return NULL;
    for (struct read *read = hedge->reads; read != NULL; read = read->next)
        if (read->has_second && !read->second.sent && !read->answered &&
            (found == NULL || read->due_us <= found->due_us))
            /* ties go to the oldest read, which is listed last */
            found = read;
    return found;
}

int hedge_begin(struct hedge *hedge, uint64_t now_us, const uint32_t *replicas,
                size_t count, uint64_t *read)
{
    struct read *created;
    uint64_t delay_us;
    int rv;

    if (hedge == NULL || replicas == NULL || read == NULL || count < 1 ||
        count > HEDGE_REPLICAS_MAX || (count > 1 && replicas[0] == replicas[1]))
        return DYN_EINVAL;
    rv = delay_of(hedge, &delay_us);
    if (rv != DYN_OK)
        return rv;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    created->number = hedge->next++;
    created->start_us = now_us;
    created->due_us = now_us + delay_us;
    created->first = (struct attempt){.replica = replicas[0], .sent = true};
    created->has_second = count > 1;
    if (created->has_second)
        created->second.replica = replicas[1];
    created->next = hedge->reads;
    hedge->reads = created;
    hedge->credit += hedge->config.budget;
    if (hedge->credit > HEDGE_CREDIT)
        hedge->credit = HEDGE_CREDIT;
    *read = created->number;
    return DYN_OK;
}

int hedge_due(struct hedge *hedge, uint64_t now_us, uint64_t *read,
              uint32_t *replica)
{
    struct read *due;

    if (hedge == NULL || read == NULL || replica == NULL)
        return DYN_EINVAL;
    due = next_to_hedge(hedge);
    if (due == NULL || due->due_us > now_us)
        return DYN_ENOENT;
    assert(due->has_second && !due->second.sent);
    assert(hedge->credit >= SECOND_REQUEST_COST);
    due->second.sent = true;
    hedge->credit -= SECOND_REQUEST_COST;
    *read = due->number;
    *replica = due->second.replica;
    return DYN_OK;
}

int hedge_next(const struct hedge *hedge, uint64_t *at_us)
{
    const struct read *due;

    if (hedge == NULL || at_us == NULL)
        return DYN_EINVAL;
    due = next_to_hedge(hedge);
    if (due == NULL)
        return DYN_ENOENT;
    *at_us = due->due_us;
    return DYN_OK;
}

/* Records the time since the read started. This cannot fail, because the
 * histogram's request count never approaches 2^64. */
static void record_elapsed(struct histogram *histogram, const struct read *read,
                           uint64_t now_us)
{
    (void)histogram_record(histogram, now_us - read->start_us, 1);
}

static bool is_in_flight(const struct attempt *attempt)
{
    return attempt->sent && !attempt->answered;
}

int hedge_answered(struct hedge *hedge, uint64_t read, uint32_t replica,
                   uint64_t now_us)
{
    struct read **at, *found;
    struct attempt *attempt;

    if (hedge == NULL)
        return DYN_EINVAL;
    at = find_read(hedge, read);
    if (at == NULL)
        return DYN_ENOENT;
    found = *at;
    assert(found->answered ==
           (found->first.answered || found->second.answered));
    attempt = replica == found->first.replica ? &found->first : &found->second;
    if (attempt->replica != replica || !is_in_flight(attempt))
        return DYN_ENOENT;
    attempt->answered = true;
    if (attempt == &found->first)
        record_elapsed(hedge->first, found, now_us);
    if (!found->answered) {
        record_elapsed(hedge->latency, found, now_us);
        hedge->has_coordinator = true;
        hedge->coordinator = replica;
    }
    found->answered = true;
    if (!is_in_flight(&found->first) && !is_in_flight(&found->second))
        end_read(at);
    return DYN_OK;
}

int hedge_give_up(struct hedge *hedge, uint64_t read, uint64_t now_us)
{
    struct read **at;

    if (hedge == NULL)
        return DYN_EINVAL;
    at = find_read(hedge, read);
    if (at == NULL)
        return DYN_ENOENT;
    assert(is_in_flight(&(*at)->first) || is_in_flight(&(*at)->second));
    if (!(*at)->first.answered)
        record_elapsed(hedge->first, *at, now_us);
    if (!(*at)->answered)
        record_elapsed(hedge->latency, *at, now_us);
    end_read(at);
    return DYN_OK;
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
