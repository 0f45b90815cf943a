/* hedged.c: hedged reads (hedge.h, lab 5 part D).
 *
 * A read goes to R replicas, and to one more if they are slow to reply. The
 * remaining replicas are queried a little later for read repair, usually after
 * the client has received its reply. */
#include "layer.h"

#include "dynamo/err.h"
#include "dynamo/hedge.h"

#include <stdlib.h>
#include <string.h>

enum { LATER_MS = 10 };

/* The thresholds are low so that the tests exercise many hedged requests. */
static const struct hedge_config aggressive = {
    .per_million = 500000, .first_us = 2000, .budget = 1000};

/* One read that a coordinator sends to its replicas. */
struct reading {
    struct reading *next;
    enum message_kind kind;
    uint64_t operation;
    uint8_t key[KEY_SIZE_MAX];
    size_t key_size;
    bool starting; /* true until the handler that started the read returns */
    uint32_t sent;
    node_id first; /* the last remote node that was queried without delay */
    node_id later[HEDGE_REPLICAS_MAX]; /* replicas not yet queried */
    size_t later_count;
    bool hedged;
    uint64_t read; /* the ID assigned by hedge_begin */
};

static node_id self;
static uint32_t needed;
static struct hedge *hedge;
static struct reading *readings; /* all reads, newest first */
static timer_id timer;
static uint64_t timer_us;

void layer_close(void)
{
    for (struct reading *next; readings != NULL; readings = next) {
        next = readings->next;
        free(readings);
    }
    hedge_close(hedge);
}

void layer_open(const struct program *, const struct config *config,
                struct env *)
{
    layer_check(hedge_open(&hedge, &aggressive));
    self = config->self;
    needed = config->r;
    readings = NULL;
    timer = 0;
}

static bool is_read_request(const struct message *message)
{
    const bool is_background = message->operation >> 63 != 0;

    return (message->kind == MESSAGE_ASK_VERSION ||
            message->kind == MESSAGE_READ ||
            message->kind == MESSAGE_ASK_VERSIONS) &&
           !is_background;
}

static struct reading *find(enum message_kind kind, uint64_t operation)
{
    struct reading *reading = readings;

    while (reading != NULL &&
           (reading->kind != kind || reading->operation != operation))
        reading = reading->next;
    return reading;
}

static struct reading *begin(const struct message *message)
{
    struct reading *reading = layer_alloc(sizeof *reading);

    reading->kind = message->kind;
    reading->operation = message->operation;
    memcpy(reading->key, message->key.data, message->key.size);
    reading->key_size = message->key.size;
    reading->starting = true;
    reading->first = self;
    reading->next = readings;
    readings = reading;
    return reading;
}

/* Removes `node` from the list of replicas to query later. */
static void remove_deferred(struct reading *reading, node_id node)
{
    size_t kept = 0;

    for (size_t i = 0; i < reading->later_count; i++)
        if (reading->later[i] != node)
            reading->later[kept++] = reading->later[i];
    reading->later_count = kept;
}

void layer_send(struct env *env, node_id to, const struct message *message)
{
    struct reading *reading;

    if (is_read_request(message)) {
        reading = find(message->kind, message->operation);
        if (reading == NULL)
            reading = begin(message);
        if (reading->starting && reading->sent >= needed && to != self) {
            reading->later[reading->later_count++] = to;
            return;
        }
        reading->sent++;
        if (to != self)
            reading->first = to;
        remove_deferred(reading, to);
    }
    env_send(env, to, message);
}

bool layer_takes_message(struct env *env, node_id from,
                         const struct message *message)
{
    const enum message_kind request_kind =
        message->kind == MESSAGE_VERSION    ? MESSAGE_ASK_VERSION
        : message->kind == MESSAGE_VALUE    ? MESSAGE_READ
        : message->kind == MESSAGE_VERSIONS ? MESSAGE_ASK_VERSIONS
                                            : 0;
    const struct reading *reading =
        request_kind != 0 ? find(request_kind, message->operation) : NULL;

    if (reading != NULL && reading->hedged)
        (void)hedge_answered(hedge, reading->read, from, layer_now_us(env));
    return false;
}

static void query(struct env *env, const struct reading *reading, node_id node)
{
    env_send(env, node,
             &(struct message){.kind = reading->kind,
                               .operation = reading->operation,
                               .key = {reading->key, reading->key_size}});
}

static void send_due_hedges(struct env *env)
{
    uint64_t read;
    uint32_t node;

    while (hedge_due(hedge, layer_now_us(env), &read, &node) == DYN_OK) {
        struct reading *reading = readings;

        while (!reading->hedged || reading->read != read)
            reading = reading->next;
        remove_deferred(reading, node);
        env_note(env, "hedged: also querying n%u", (unsigned)node);
        query(env, reading, node);
    }
}

static void query_remaining(struct env *env, uint64_t operation)
{
    for (struct reading *reading = readings; reading != NULL;
         reading = reading->next)
        if (reading->operation == operation)
            while (reading->later_count > 0)
                query(env, reading, reading->later[--reading->later_count]);
}

bool layer_takes_timer(struct env *env, int kind, uint64_t arg)
{
    if (kind == TIMER_LAYER_LATER)
        query_remaining(env, arg);
    if (kind != TIMER_LAYER)
        return kind == TIMER_LAYER_LATER;
    timer = 0;
    send_due_hedges(env);
    return true;
}

void layer_settle(struct env *env)
{
    uint64_t at_us;

    for (struct reading *reading = readings;
         reading != NULL && reading->starting; reading = reading->next) {
        const uint32_t nodes[2] = {reading->first, reading->later[0]};

        reading->starting = false;
        if (reading->later_count > 0)
            env_timer(env, LATER_MS, TIMER_LAYER_LATER, reading->operation);
        if (reading->later_count > 0 && reading->first != self) {
            layer_check(hedge_begin(hedge, layer_now_us(env), nodes, 2,
                                    &reading->read));
            reading->hedged = true;
        }
    }
    if (hedge_next(hedge, &at_us) != DYN_OK ||
        (timer != 0 && timer_us <= at_us))
        return;
    env_cancel(env, timer);
    timer_us = at_us;
    timer =
        env_timer(env,
                  at_us > layer_now_us(env)
                      ? (at_us - layer_now_us(env) + US_IN_MS - 1) / US_IN_MS
                      : 0,
                  TIMER_LAYER, 0);
}
