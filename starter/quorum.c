/* quorum.c: vote counting and the guarantees that follow from quorum sizes.
 * This is part A.
 *
 * The interface is specified in dynamo/quorum.h. */
#include "dynamo/quorum.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>

struct quorum {
    size_t needed;
    // Add fields for the voters and their votes.
};

/* ---- Voting ---- */

int quorum_open(struct quorum **quorum, const node_id *voters, size_t count,
                size_t needed)
{
    (void)quorum;
    (void)voters;
    (void)count;
    (void)needed;
    return DYN_ETODO;
}

void quorum_close(struct quorum *quorum)
{
    (void)quorum;
}

int quorum_vote(struct quorum *quorum, node_id voter, bool yes)
{
    (void)quorum;
    (void)voter;
    (void)yes;
    return DYN_ETODO;
}

int quorum_decision(const struct quorum *quorum)
{
    (void)quorum;
    return DYN_ETODO;
}

size_t quorum_count(const struct quorum *quorum, bool yes)
{
    (void)quorum;
    (void)yes;
    return 0;
}

size_t quorum_silent(const struct quorum *quorum, node_id *nodes,
                     size_t capacity)
{
    (void)quorum;
    (void)nodes;
    (void)capacity;
    return 0;
}

/* ---- Quorum sizes ---- */

int quorum_facts(const struct quorum_sizes *sizes, struct quorum_facts *facts)
{
    (void)sizes;
    (void)facts;
    return DYN_ETODO;
}
