/* dynamo_node.c: the program "dynamo", the node of lab 4: a coordinator, and around it what
 * keeps the store writable while nodes fail, and repairs it afterwards: detector, sloppy
 * quorums, hints, anti-entropy, gossip. This file is given. It hands events to those parts,
 * and does nothing of their work. replica_hooks.c answers the coordinator's questions;
 * rebalance.c follows changes of the membership, and previous_rings.c and transition_reads.c
 * see to it that keys are found meanwhile. */
#include "node_common.h"

#include "dynamo/err.h"
#include "dynamo/program.h"
#include "dynamo/timers.h"

#include <stdlib.h>
#include <string.h>

/* In multiples of retry_ms. */
enum { PATIENCE = 2, PROBE = 1, PROBE_MOST = 20 };

enum { MOVE_MS = 1 }; /* the pause between two steps of failure_move_some */

int failure_note_error(struct env *env, const char *function, int rv)
{
    if (rv != DYN_OK)
        env_note(env, "%s fails", function);
    return rv;
}

/* An administrator has a node join or leave. */
static int change_membership(struct node *node, struct env *env,
                             const struct request *said)
{
    const struct view *const view = gossip_view(node->gossip);
    bool known = false;
    int rv;

    for (size_t i = 0; i < node->member_count; i++)
        known = known || node->members[i] == said->node;
    if (!known)
        return DYN_EINVAL;
    if (said->kind == REQUEST_JOIN)
        rv = gossip_join(node->gossip, env, said->node, said->weight);
    else if (view_members(view, NULL, 0) <= node->n)
        rv = DYN_ERANGE;
    else
        rv = gossip_leave(node->gossip, env, said->node);
    if (rv == DYN_OK)
        failure_hear(node, env);
    return rv;
}

/* ---- Timers: only while there is something to do ---- */

static void arm(struct node *node, struct env *env)
{
    const uint64_t now_ms = env_now_ms(env);
    uint64_t at_ms;

    if (node->probe == 0 && detector_next(node->detector, &at_ms) == DYN_OK)
        node->probe =
            env_timer(env, at_ms > now_ms ? at_ms - now_ms : 0, TIMER_PROBE, 0);
    if (node->look == 0 && node->handoff != NULL && handoff_any(env))
        node->look = env_timer(env, node->handoff_ms, TIMER_HANDOFF, 0);
    if (node->sync == 0 && node->antientropy != NULL)
        node->sync = env_timer(env, node->sync_ms, TIMER_SYNC, 0);
    if (node->ask == 0 && node->gossip != NULL)
        node->ask = env_timer(env, node->gossip_ms, TIMER_GOSSIP, 0);
    if (node->move == MOVE_NOTHING && node->strays && !failure_waits(node))
        failure_begin_move(node);
    if (node->step == 0 && node->gossip != NULL && node->move != MOVE_NOTHING)
        node->step = env_timer(env, MOVE_MS, TIMER_MOVE, 0);
    if (node->read == 0 && node->readings != NULL)
        node->read = env_timer(env, node->retry_ms, TIMER_READ, 0);
}

static void probe(struct node *node, struct env *env)
{
    size_t count = 0;

    if (detector_due(node->detector, env_now_ms(env), node->list,
                     node->member_count, &count) != DYN_OK)
        return;
    for (size_t i = 0; i < count; i++)
        env_send(env, node->list[i], &(struct message){.kind = MESSAGE_PING});
}

/* ---- The program ---- */

static void node_close(struct node *node)
{
    if (node == NULL)
        return;
    failure_close_readings(node);
    failure_close_former(node);
    antientropy_close(node->antientropy);
    gossip_close(node->gossip);
    if (node->store != NULL)
        dvv_program.close(node->store);
    handoff_close(node->handoff);
    detector_close(node->detector);
    ring_close(node->ring);
    free(node->list);
    free(node->suspected);
    free(node->owners);
    free(node->members);
    free(node);
}

/* DYN_ETODO while that is not written without which no "versions?" is answered, or all
 * nodes have one name: a test would see a store that loses what was put. */
static int try_handoff(const struct node *node, struct env *env)
{
    const struct slice key = {(const uint8_t *)"x", 1};
    struct slice set = {NULL, 0};
    const int rv = handoff_held(node->handoff, env, key, &node->self, 1, &set);

    STUDENT_FREE((void *)(uintptr_t)set.data);
    if (rv == DYN_ETODO)
        return failure_note_error(env, "handoff_held", rv);
    if (handoff_name(node->handoff) == 0 && node->self != 0)
        return failure_note_error(env, "handoff_name", DYN_ETODO);
    return DYN_OK;
}

/* A node that never looks at hints keeps none: when it stands in for another one, it holds
 * what it is given as its own. So a store can be sloppy, and can compare its replicas, before
 * hints are written. (A new disk needs a new name, which handoff.c gives.) */
static int open_handoff(struct node *node, const struct config *config,
                        struct env *env)
{
    const struct handoff_config hints = {.self = config->self,
                                         .disk = config->disk,
                                         .rules =
                                             coordinator_rules(node->store),
                                         .detector = node->detector};
    int rv;

    if (config->handoff_ms == UINT32_MAX && node->gossip == NULL &&
        config->disk == 1)
        return DYN_OK;
    rv = failure_note_error(env, "handoff_open",
                            handoff_open(&node->handoff, &hints, env));
    return rv == DYN_OK ? try_handoff(node, env) : rv;
}

static int open_parts(struct node *node, const struct config *config,
                      struct env *env)
{
    const struct detector_config patience = {PATIENCE * config->retry_ms,
                                             PROBE * config->retry_ms,
                                             PROBE_MOST * config->retry_ms};
    const struct gossip_config first = {.self = config->self,
                                        .seeds = node->members,
                                        .seed_count = node->first};
    int rv = DYN_OK;

    if (config->gossip_ms > 0)
        rv = failure_note_error(env, "gossip_open",
                                gossip_open(&node->gossip, &first, env));
    if (rv == DYN_OK && node->gossip != NULL)
        rv = failure_open_former(node);
    if (rv == DYN_OK)
        rv = failure_note_error(env, "detector_open",
                                detector_open(&node->detector, &patience));
    if (rv == DYN_OK)
        rv = open_handoff(node, config, env);
    return rv == DYN_OK ? failure_place(node, env) : rv;
}

/* What is copied of the configuration. */
static int copy_config(struct node *node, const struct config *config)
{
    const size_t count = config->member_count;

    node->self = config->self;
    node->n = config->n;
    node->r = config->r;
    node->retry_ms = config->retry_ms;
    node->give_up_ms = config->give_up_ms;
    node->sloppy = config->sloppy;
    node->handoff_ms = config->handoff_ms;
    node->sync_ms = config->sync_ms;
    node->gossip_ms = config->gossip_ms;
    node->places = config->ring;
    node->first =
        config->gossip_ms > 0 && config->first > 0 ? config->first : count;
    if (config->sloppy > 1 || config->handoff_ms == 0 ||
        config->retry_ms > DETECTOR_MS_MAX / PROBE_MOST ||
        node->first > count || node->first < config->n)
        return DYN_EINVAL;
    node->members = calloc(count, sizeof *node->members);
    node->owners = calloc(config->n, sizeof *node->owners);
    if (node->members == NULL || node->owners == NULL)
        return DYN_ENOMEM;
    memcpy(node->members, config->members, count * sizeof *node->members);
    node->member_count = count;
    return DYN_OK;
}

static int node_open(struct node **node, const struct config *config,
                     struct env *env)
{
    struct node *made = calloc(1, sizeof *made);
    int rv;

    if (made == NULL)
        return DYN_ENOMEM;
    rv = copy_config(made, config);
    if (rv == DYN_OK)
        rv = failure_note_error(env, "coordinator_open",
                                dvv_program.open(&made->store, config, env));
    if (rv == DYN_OK)
        rv = open_parts(made, config, env);
    if (rv != DYN_OK) {
        node_close(made);
        return rv;
    }
    failure_surround(made);
    arm(made, env);
    *node = made;
    return DYN_OK;
}

static void on_request(struct node *node, struct env *env, request_id request,
                       const struct request *asked)
{
    if (asked->kind == REQUEST_JOIN || asked->kind == REQUEST_LEAVE)
        env_reply(
            env, request,
            &(struct reply){.code = node->gossip == NULL
                                        ? DYN_EUNKNOWN
                                        : change_membership(node, env, asked)});
    else if (!failure_read_first(node, env, request, asked))
        dvv_program.on_request(node->store, env, request, asked);
    arm(node, env);
}

/* Hands a message to the coordinator. A node that forwards a put to a former owner has not
 * heard of the change yet. The former owner coordinates the put all the same, in the place
 * of an owner. */
static void give_to_store(struct node *node, struct env *env, node_id from,
                          const struct message *message)
{
    struct message stand_in;

    if (node->gossip != NULL && message->kind == MESSAGE_FORWARD &&
        !failure_owns(node, node->self, message->key)) {
        stand_in = *message;
        stand_in.kind = MESSAGE_STAND_IN;
        stand_in.owner = node->list[0];
        message = &stand_in;
    }
    dvv_program.on_message(node->store, env, from, message);
}

static void on_message(struct node *node, struct env *env, node_id from,
                       const struct message *message)
{
    bool changed = false;

    if (message->kind == MESSAGE_ASK_STATUS) {
        failure_send_status(node, env, from, message->operation);
        return;
    }
    if (from != node->self)
        (void)detector_heard(node->detector, from, env_now_ms(env));
    if (message->kind == MESSAGE_PING)
        env_send(env, from,
                 &(struct message){.kind = MESSAGE_PONG,
                                   .operation = failure_answer_ping(
                                       node, env, from, message->operation)});
    else if (message->kind == MESSAGE_PONG)
        failure_take_pong(node, env, from, message->operation);
    else if (!failure_take_versions(node, env, from, message) &&
             (node->gossip == NULL ||
              !gossip_take(node->gossip, env, from, message, &changed)) &&
             (node->antientropy == NULL ||
              !antientropy_take(node->antientropy, env, from, message)) &&
             (node->handoff == NULL ||
              !handoff_take(node->handoff, env, from, message)))
        give_to_store(node, env, from, message);
    if (changed)
        failure_hear(node, env);
    arm(node, env);
}

static void on_timer(struct node *node, struct env *env, timer_id timer,
                     int kind, uint64_t arg)
{
    if (kind == TIMER_PROBE) {
        node->probe = 0;
        probe(node, env);
    } else if (kind == TIMER_HANDOFF) {
        node->look = 0;
        handoff_look(node->handoff, env);
    } else if (kind == TIMER_SYNC) {
        node->sync = 0;
        if (node->antientropy != NULL) /* there was no memory for it */
            antientropy_look(node->antientropy, env);
    } else if (kind == TIMER_GOSSIP) {
        node->ask = 0;
        if (node->stale)
            failure_hear(node, env);
        failure_settle(node, env);
        gossip_look(node->gossip, env);
    } else if (kind == TIMER_MOVE) {
        node->step = 0;
        failure_move_some(node, env);
    } else if (kind == TIMER_READ) {
        node->read = 0;
        failure_read_again(node, env);
    } else {
        dvv_program.on_timer(node->store, env, timer, kind, arg);
    }
    arm(node, env);
}

const struct program failure_program = {
    .name = "dynamo",
    .open = node_open,
    .on_request = on_request,
    .on_message = on_message,
    .on_timer = on_timer,
    .close = node_close,
};
