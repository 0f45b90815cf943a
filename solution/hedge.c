/* hedge.c: hedged reads, which query a second replica when the first is slow
 * (Dean and Barroso, 2013).
 *
 * The interface is specified in dynamo/hedge.h. */
#include "dynamo/hedge.h"

#include "hedge_state.h"

#include "dynamo/err.h"

#include <assert.h>

/* The amount of credit that one hedged request consumes. */
enum { SECOND_REQUEST_COST = 1000 };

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
static struct hedge_read *next_to_hedge(const struct hedge *hedge)
{
    struct hedge_read *found = NULL;

    assert(hedge->credit <= HEDGE_CREDIT);
    if (hedge->credit < SECOND_REQUEST_COST)
        return NULL;
    for (struct hedge_read *read = hedge->reads; read != NULL;
         read = read->next)
        if (read->has_second && !read->second.sent && !read->answered &&
            (found == NULL || read->due_us <= found->due_us))
            /* ties go to the oldest read, which is listed last */
            found = read;
    return found;
}

int hedge_begin(struct hedge *hedge, uint64_t now_us, const uint32_t *replicas,
                size_t count, uint64_t *read)
{
    struct hedge_read *created;
    uint64_t delay_us;
    int rv;

    if (hedge == NULL || replicas == NULL || read == NULL || count < 1 ||
        count > HEDGE_REPLICAS_MAX || (count > 1 && replicas[0] == replicas[1]))
        return DYN_EINVAL;
    rv = delay_of(hedge, &delay_us);
    if (rv != DYN_OK)
        return rv;
    created = hedge_add_read(hedge, now_us, replicas, count);
    if (created == NULL)
        return DYN_ENOMEM;
    created->due_us = now_us + delay_us;
    hedge->credit += hedge->config.budget;
    if (hedge->credit > HEDGE_CREDIT)
        hedge->credit = HEDGE_CREDIT;
    *read = created->number;
    return DYN_OK;
}

int hedge_due(struct hedge *hedge, uint64_t now_us, uint64_t *read,
              uint32_t *replica)
{
    struct hedge_read *due;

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
    const struct hedge_read *due;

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
static void record_elapsed(struct histogram *histogram,
                           const struct hedge_read *read, uint64_t now_us)
{
    (void)histogram_record(histogram, now_us - read->start_us, 1);
}

static bool is_in_flight(const struct hedge_attempt *attempt)
{
    return attempt->sent && !attempt->answered;
}

int hedge_answered(struct hedge *hedge, uint64_t read, uint32_t replica,
                   uint64_t now_us)
{
    struct hedge_read *found;
    struct hedge_attempt *attempt;

    if (hedge == NULL)
        return DYN_EINVAL;
    found = hedge_find_read(hedge, read);
    if (found == NULL)
        return DYN_ENOENT;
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
        hedge_end_read(hedge, found);
    return DYN_OK;
}

int hedge_give_up(struct hedge *hedge, uint64_t read, uint64_t now_us)
{
    struct hedge_read *found;

    if (hedge == NULL)
        return DYN_EINVAL;
    found = hedge_find_read(hedge, read);
    if (found == NULL)
        return DYN_ENOENT;
    assert(is_in_flight(&found->first) || is_in_flight(&found->second));
    if (!found->first.answered)
        record_elapsed(hedge->first, found, now_us);
    if (!found->answered)
        record_elapsed(hedge->latency, found, now_us);
    hedge_end_read(hedge, found);
    return DYN_OK;
}
