#include "view_barrier.h"

#include "dynamo/bytes.h"
#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

enum {
    PINGS_PER_POLL = 32,
    HANDOFF_ROUNDS = 2, /* rounds of confirmations for the second barrier */
    /* A peer that has left the ring and does not reply is skipped after
     * SYNC_ROUNDS * (number of ring members) anti-entropy rounds. */
    SYNC_ROUNDS = 3,
};

int lab4_barrier_init(struct view_barrier *barrier, const struct config *config,
                      const struct placement *placement,
                      struct previous_rings *previous,
                      const struct rebalance *rebalance,
                      struct detector *detector)
{
    *barrier = (struct view_barrier){
        .config = config,
        .placement = placement,
        .previous = previous,
        .rebalance = rebalance,
        .detector = detector,
        .confirmed = calloc(config->member_count, sizeof(bool)),
        .nodes = lab4_alloc_node_list(config)};
    return barrier->confirmed == NULL || barrier->nodes == NULL ? DYN_ENOMEM
                                                                : DYN_OK;
}

void lab4_barrier_close(struct view_barrier *barrier)
{
    free(barrier->confirmed);
    free(barrier->nodes);
}

/* ---- Queries ----
 *
 * A query is a 64-bit number: 63 bits of the view's hash, followed by one bit
 * for the query's kind. The "ping" of a failure detector probe contains 0. */

enum query_kind {
    QUERY_VIEW_RECEIVED = 0, /* first barrier */
    QUERY_HANDOFF_DONE = 1,  /* second barrier */
};

static const uint64_t query_kind_mask = 1;

static uint64_t encode_query(uint64_t view_id, enum query_kind kind)
{
    return (view_id & ~query_kind_mask) | (uint64_t)kind;
}

static enum query_kind kind_of_query(uint64_t query)
{
    return (enum query_kind)(query & query_kind_mask);
}

static uint64_t view_id_of_query(uint64_t query)
{
    return query | query_kind_mask;
}

uint64_t lab4_barrier_view_id(const struct view *view)
{
    struct digest hash;

    if (view_hash(view, &hash) != DYN_OK)
        return 0;
    /* Setting the unused bit makes the ID nonzero. */
    return bytes_read(hash.byte, sizeof(uint64_t)) | query_kind_mask;
}

uint64_t lab4_barrier_reply(const struct view_barrier *barrier, struct env *env,
                            uint64_t view_id, node_id from, uint64_t query)
{
    const bool received = view_id_of_query(query) == view_id;
    const bool done = received && !barrier->previous->view_pending &&
                      lab4_rebalance_is_done_for(barrier->rebalance, env, from);

    if (kind_of_query(query) == QUERY_VIEW_RECEIVED)
        return received ? query : 0;
    return done ? query : 0;
}

/* ---- Collecting confirmations ---- */

bool lab4_barrier_on_pong(struct view_barrier *barrier, node_id from,
                          uint64_t query)
{
    bool all_confirmed = true;

    if (query == 0 || query != barrier->query)
        return false;
    for (size_t i = 0; i < barrier->config->member_count; i++) {
        if (barrier->config->members[i] == from)
            barrier->confirmed[i] = true;
        if (barrier->previous->is_peer[i] && !barrier->confirmed[i])
            all_confirmed = false;
    }
    return all_confirmed && barrier->previous->view_pending;
}

/* Returns true if a peer has left the ring, is suspected, and has not confirmed
 * in time. Such a peer may never come back. Other replicas have its data, and
 * anti-entropy has had time to copy that data to this node. */
static bool has_departed(struct view_barrier *barrier, node_id peer,
                         uint64_t now_ms)
{
    const struct config *const config = barrier->config;
    const size_t count = ring_members(barrier->placement->ring, barrier->nodes,
                                      config->member_count);

    for (size_t i = 0; i < count && i < config->member_count; i++)
        if (barrier->nodes[i] == peer)
            return false;
    return config->sync_ms > 0 &&
           detector_suspects(barrier->detector, peer, now_ms) &&
           now_ms - barrier->started_ms >
               (uint64_t)SYNC_ROUNDS * count * config->sync_ms;
}

/* Returns true if the barrier can be passed without the peer's confirmation. */
static bool can_skip(struct view_barrier *barrier, node_id peer,
                     uint64_t now_ms)
{
    if (kind_of_query(barrier->query) == QUERY_VIEW_RECEIVED)
        return detector_suspects(barrier->detector, peer, now_ms);
    return has_departed(barrier, peer, now_ms);
}

/* Sends the query to peers whose confirmation is still required, and returns
 * the number of pings sent. */
static size_t ping_unconfirmed(struct view_barrier *barrier, struct env *env)
{
    const struct config *const config = barrier->config;
    const struct message ping = {.kind = MESSAGE_PING,
                                 .operation = barrier->query};
    const uint64_t now_ms = env_now_ms(env);
    size_t sent = 0;

    for (size_t i = 0; i < config->member_count && sent < PINGS_PER_POLL; i++) {
        const node_id peer = config->members[i];

        if (!barrier->previous->is_peer[i] || barrier->confirmed[i] ||
            can_skip(barrier, peer, now_ms))
            continue;
        assert(peer != config->self);
        (void)detector_asked(barrier->detector, peer, now_ms);
        env_send(env, peer, &ping);
        sent++;
    }
    return sent;
}

static void clear_confirmations(struct view_barrier *barrier)
{
    memset(barrier->confirmed, 0, barrier->config->member_count * sizeof(bool));
}

bool lab4_barrier_poll(struct view_barrier *barrier, struct env *env,
                       uint64_t view_id)
{
    struct previous_rings *const previous = barrier->previous;
    const enum query_kind kind =
        previous->view_pending ? QUERY_VIEW_RECEIVED : QUERY_HANDOFF_DONE;
    const uint64_t query = encode_query(view_id, kind);

    /* The second barrier does not start until a read has had to consult a
     * previous ring. */
    if (!previous->view_pending && !previous->needed)
        return false;
    if (view_id == 0 || lab4_previous_rings_build(previous) != DYN_OK)
        return false;
    if (query != barrier->query) {
        barrier->query = query;
        barrier->started_ms = env_now_ms(env);
        barrier->rounds = 0;
        clear_confirmations(barrier);
    }
    if (ping_unconfirmed(barrier, env) > 0)
        return false;

    /* The round is complete. */
    clear_confirmations(barrier);
    if (kind == QUERY_VIEW_RECEIVED)
        return true;
    assert(barrier->rounds < HANDOFF_ROUNDS);
    if (++barrier->rounds == HANDOFF_ROUNDS) {
        lab4_previous_rings_discard(previous);
        barrier->query = 0;
    }
    return false;
}
