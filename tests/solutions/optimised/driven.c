/* driven.c: client-driven coordination of gets (client.h, lab 5 part C). The
 * client runs inside the node that received the request. It queries all
 * replicas of the key, merges the first R replies, and sends the result to any
 * stale replica. If too few replicas reply in time, it falls back to
 * coordination by the node. Only programs that use dotted version vectors are
 * supported. */
#include "layer.h"

#include "dynamo/bytes.h"
#include "dynamo/client.h"
#include "dynamo/dvv.h"
#include "dynamo/err.h"
#include "dynamo/hash.h"
#include "dynamo/ring.h"

#include <stdlib.h>
#include <string.h>

enum { NUMBERS_BITS = 62, POLL_US = 10000000, WAIT_US = 1000000 };

/* Each key has its own client, whose view contains only that key's
 * partition. */
struct known {
    struct known *next;
    struct slice key;
    struct client *client;
};

struct answer {
    node_id node;
    bool here;
    struct slice set; /* the replica's last known version set */
};

struct reading {
    struct reading *next;
    uint64_t operation, get;
    request_id request;
    struct known *of;
    struct answer answers[CLIENT_REPLICAS_MAX];
    size_t count;
    struct dvv *set; /* the merge of all replies */
    bool answered;
};

static bool works; /* whether the program and configuration are supported */
static struct ring *ring;
static struct config setup;
static node_id seeds[CLIENT_NODES_MAX];
static struct known *clients;
static struct reading *readings;
static uint64_t operations;

void layer_close(void)
{
    struct reading *reading;
    struct known *known;

    while ((reading = readings) != NULL) {
        readings = reading->next;
        for (size_t i = 0; i < reading->count; i++)
            free((void *)(uintptr_t)reading->answers[i].set.data);
        dvv_close(reading->set);
        free(reading);
    }
    while ((known = clients) != NULL) {
        clients = known->next;
        client_close(known->client);
        free((void *)(uintptr_t)known->key.data);
        free(known);
    }
    ring_close(ring);
    ring = NULL;
}

void layer_open(const struct program *program, const struct config *config,
                struct env *env)
{
    works = strcmp(program->name, "vclock") != 0 && config->gossip_ms == 0 &&
            config->member_count <= CLIENT_NODES_MAX &&
            config->n <= CLIENT_REPLICAS_MAX &&
            ring_open(&ring, &config->ring) == DYN_OK;
    for (size_t i = 0; works && i < config->member_count; i++) {
        seeds[i] = config->members[i];
        works = ring_join(ring, seeds[i], 1) == DYN_OK;
    }
    setup = *config;
    /* Start at a random operation number so that replies to requests sent
     * before a restart are ignored. */
    operations = (UINT64_C(1) << NUMBERS_BITS) +
                 env_random(env, UINT64_C(1) << (NUMBERS_BITS - 1));
}

static struct slice copy(struct slice bytes)
{
    uint8_t *made = layer_room(bytes.size + 1);

    if (bytes.size > 0)
        memcpy(made, bytes.data, bytes.size);
    return (struct slice){made, bytes.size};
}

static bool equal(struct slice a, struct slice b)
{
    return a.size == b.size &&
           (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

/* ---- Clients ---- */

static struct known *client_of(struct slice key)
{
    struct known *known = clients;
    node_id owners[CLIENT_REPLICAS_MAX];
    const struct client_config config = {.seeds = seeds,
                                         .seed_count = setup.member_count,
                                         .r = setup.r,
                                         .poll_us = POLL_US,
                                         .wait_us = WAIT_US};
    const struct client_view view = {.nodes = seeds,
                                     .count = setup.member_count,
                                     .partitions = 1,
                                     .n = setup.n,
                                     .replicas = owners};

    while (known != NULL && !equal(known->key, key))
        known = known->next;
    if (known != NULL)
        return known;
    known = layer_room(sizeof *known);
    known->key = copy(key);
    layer_need(ring_preference_list(ring, ring_position(key), setup.n, owners));
    layer_need(client_open(&known->client, &config));
    layer_need(client_learn(known->client, &view));
    known->next = clients;
    clients = known;
    return known;
}

/* ---- Gets ---- */

bool layer_takes_request(struct env *env, request_id request,
                         const struct request *asked)
{
    node_id nodes[CLIENT_REPLICAS_MAX];
    struct reading *reading;

    if (!works || asked->kind != REQUEST_GET || asked->key.size < 1 ||
        asked->key.size > KEY_SIZE_MAX)
        return false;
    reading = layer_room(sizeof *reading);
    layer_need(dvv_open(&reading->set));
    reading->operation = operations++;
    reading->request = request;
    reading->of = client_of(asked->key);
    layer_need(client_get(reading->of->client, 0, &reading->get, nodes,
                          &reading->count));
    for (size_t i = 0; i < reading->count; i++) {
        reading->answers[i].node = nodes[i];
        env_send(env, nodes[i],
                 &(struct message){.kind = MESSAGE_ASK_VERSIONS,
                                   .operation = reading->operation,
                                   .key = asked->key});
    }
    reading->next = readings;
    readings = reading;
    env_timer(env, setup.retry_ms, TIMER_LAYER, reading->operation);
    env_timer(env, setup.give_up_ms, TIMER_LAYER_LATER, reading->operation);
    return true;
}

/* Builds a context in the format specified by coordinator.h. The caller frees
 * it. */
static struct slice context_of(struct slice key, const struct dvv *set)
{
    struct vclock *clock;
    struct digest digest;
    uint8_t *bytes;
    size_t size;

    layer_need(dvv_context(set, &clock));
    (void)vclock_encode(clock, NULL, 0, &size);
    bytes = layer_room(4 + key.size + size + sizeof digest);
    bytes_write(bytes, 4, key.size);
    memcpy(bytes + 4, key.data, key.size);
    layer_need(vclock_encode(clock, bytes + 4 + key.size, size, &size));
    vclock_close(clock);
    digest = md5((struct slice){bytes, 4 + key.size + size});
    memmove(bytes, bytes + 4 + key.size, size);
    memcpy(bytes + size, digest.byte, sizeof digest);
    return (struct slice){bytes, size + sizeof digest};
}

static void answer(struct env *env, struct reading *reading)
{
    struct slice values[REPLY_VALUES_MAX];
    struct reply reply = {.values = values, .count = dvv_count(reading->set)};
    struct dot dot;

    reading->answered = true;
    if (reply.count > REPLY_VALUES_MAX) {
        env_reply(env, reading->request, &(struct reply){.code = DYN_ERANGE});
        return;
    }
    for (size_t i = 0; i < reply.count; i++)
        layer_need(dvv_at(reading->set, i, &dot, &values[i]));
    reply.context = context_of(reading->of->key, reading->set);
    env_reply(env, reading->request, &reply);
    free((void *)(uintptr_t)reply.context.data);
}

/* Performs read repair on the replicas that have replied. */
static void repair(struct env *env, struct reading *reading)
{
    struct slice merged;
    uint8_t *bytes;
    size_t size;
    bool any = false;

    for (size_t i = 0; i < reading->count; i++)
        any = any || reading->answers[i].set.size > 0;
    if (!any)
        return; /* the key was never stored */
    (void)dvv_encode(reading->set, NULL, 0, &size);
    bytes = layer_room(size);
    layer_need(dvv_encode(reading->set, bytes, size, &size));
    merged = (struct slice){bytes, size};
    for (size_t i = 0; i < reading->count; i++) {
        struct answer *told = &reading->answers[i];

        if (!told->here || equal(told->set, merged))
            continue;
        free((void *)(uintptr_t)told->set.data);
        told->set = copy(merged);
        env_send(env, told->node,
                 &(struct message){.kind = MESSAGE_MERGE,
                                   .operation = reading->operation,
                                   .key = reading->of->key,
                                   .versions = merged});
    }
    free(bytes);
}

/* Merges a replica's reply into the result. Returns false if the reply is a
 * duplicate, unsolicited or malformed. */
static bool take_set(struct reading *reading, node_id from, struct slice bytes)
{
    struct dvv *set = NULL;
    size_t i = 0;

    while (i < reading->count && reading->answers[i].node != from)
        i++;
    if (i == reading->count || reading->answers[i].here ||
        (bytes.size > 0 && dvv_decode(&set, bytes.data, bytes.size) != DYN_OK))
        return false;
    if (set != NULL)
        layer_need(dvv_merge(reading->set, set));
    dvv_close(set);
    reading->answers[i].here = true;
    reading->answers[i].set = copy(bytes);
    return true;
}

bool layer_takes_message(struct env *env, node_id from,
                         const struct message *message)
{
    struct reading *reading = readings;
    bool over = false;

    if (message->operation >> NUMBERS_BITS != 1)
        return false;
    if (message->kind == MESSAGE_MERGED)
        return true;
    if (message->kind != MESSAGE_VERSIONS)
        return false;
    while (reading != NULL && reading->operation != message->operation)
        reading = reading->next;
    if (reading == NULL || !take_set(reading, from, message->versions))
        return true;
    /* The client rejects replies to a finished or abandoned get, but read
     * repair still uses them. */
    (void)client_answered(reading->of->client, reading->get, from, &over);
    if (over)
        answer(env, reading);
    if (reading->answered)
        repair(env, reading);
    return true;
}

/* Forwards the program's reply, unless this layer has already replied to the
 * request. */
void layer_reply(struct env *env, request_id request, const struct reply *reply)
{
    struct reading *reading = readings;

    while (reading != NULL && reading->request != request)
        reading = reading->next;
    if (reading != NULL && reading->answered)
        return;
    if (reading != NULL)
        reading->answered = true;
    env_reply(env, request, reply);
}

bool layer_takes_timer(struct env *env, int kind, uint64_t arg)
{
    struct reading *reading = readings;

    if (kind != TIMER_LAYER && kind != TIMER_LAYER_LATER)
        return false;
    while (reading->operation != arg)
        reading = reading->next;
    if (reading->answered)
        return true;
    if (kind == TIMER_LAYER_LATER) {
        layer_reply(env, reading->request,
                    &(struct reply){.code = DYN_EUNAVAILABLE});
        return true;
    }
    layer_need(client_give_up(reading->of->client, reading->get));
    for (size_t i = 0; i < reading->count; i++)
        if (!reading->answers[i].here)
            (void)client_missing(reading->of->client, reading->answers[i].node);
    env_note(env, "driven: the node coordinates this get after all");
    layer_pass_on(
        env, reading->request,
        &(struct request){.kind = REQUEST_GET, .key = reading->of->key});
    return true;
}
