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

enum { OPERATION_BITS = 62, POLL_US = 10000000, WAIT_US = 1000000 };

/* Each key has its own client, whose view contains only that key's
 * partition. */
struct key_client {
    struct key_client *next;
    struct slice key;
    struct client *client;
};

struct answer {
    node_id node;
    bool replied;
    struct slice set; /* the replica's last known version set */
};

struct pending_get {
    struct pending_get *next;
    uint64_t operation, get;
    request_id request;
    struct key_client *owner;
    struct answer answers[CLIENT_REPLICAS_MAX];
    size_t count;
    struct dvv *set; /* the merge of all replies */
    bool answered;
};

static bool supported; /* whether the program and configuration are supported */
static struct ring *ring;
static struct config setup;
static node_id seeds[CLIENT_NODES_MAX];
static struct key_client *clients;
static struct pending_get *pending_gets;
static uint64_t operations;

void layer_close(void)
{
    struct pending_get *pending_get;
    struct key_client *key_client;

    while ((pending_get = pending_gets) != NULL) {
        pending_gets = pending_get->next;
        for (size_t i = 0; i < pending_get->count; i++)
            free((void *)(uintptr_t)pending_get->answers[i].set.data);
        dvv_close(pending_get->set);
        free(pending_get);
    }
    while ((key_client = clients) != NULL) {
        clients = key_client->next;
        client_close(key_client->client);
        free((void *)(uintptr_t)key_client->key.data);
        free(key_client);
    }
    ring_close(ring);
    ring = NULL;
}

void layer_open(const struct program *program, const struct config *config,
                struct env *env)
{
    ring = NULL;
    clients = NULL;
    pending_gets = NULL;
    supported = strcmp(program->name, "vclock") != 0 &&
                config->gossip_ms == 0 &&
                config->member_count <= CLIENT_NODES_MAX &&
                config->n <= CLIENT_REPLICAS_MAX &&
                ring_open(&ring, &config->ring) == DYN_OK;
    for (size_t i = 0; supported && i < config->member_count; i++) {
        seeds[i] = config->members[i];
        supported = ring_join(ring, seeds[i], 1) == DYN_OK;
    }
    setup = *config;
    /* Start at a random operation number so that replies to requests sent
     * before a restart are ignored. */
    operations = (UINT64_C(1) << OPERATION_BITS) +
                 env_random(env, UINT64_C(1) << (OPERATION_BITS - 1));
}

static struct slice copy(struct slice bytes)
{
    uint8_t *data = layer_alloc(bytes.size + 1);

    if (bytes.size > 0)
        memcpy(data, bytes.data, bytes.size);
    return (struct slice){data, bytes.size};
}

static bool equal(struct slice a, struct slice b)
{
    return a.size == b.size &&
           (a.size == 0 || memcmp(a.data, b.data, a.size) == 0);
}

/* ---- Clients ---- */

static struct key_client *client_of(struct slice key)
{
    struct key_client *key_client = clients;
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

    while (key_client != NULL && !equal(key_client->key, key))
        key_client = key_client->next;
    if (key_client != NULL)
        return key_client;
    key_client = layer_alloc(sizeof *key_client);
    key_client->key = copy(key);
    layer_check(
        ring_preference_list(ring, ring_position(key), setup.n, owners));
    layer_check(client_open(&key_client->client, &config));
    layer_check(client_learn(key_client->client, &view));
    key_client->next = clients;
    clients = key_client;
    return key_client;
}

/* ---- Gets ---- */

bool layer_takes_request(struct env *env, request_id request,
                         const struct request *details)
{
    node_id nodes[CLIENT_REPLICAS_MAX];
    struct pending_get *pending_get;

    if (!supported || details->kind != REQUEST_GET || details->key.size < 1 ||
        details->key.size > KEY_SIZE_MAX)
        return false;
    pending_get = layer_alloc(sizeof *pending_get);
    layer_check(dvv_open(&pending_get->set));
    pending_get->operation = operations++;
    pending_get->request = request;
    pending_get->owner = client_of(details->key);
    layer_check(client_get(pending_get->owner->client, 0, &pending_get->get,
                           nodes, &pending_get->count));
    for (size_t i = 0; i < pending_get->count; i++) {
        pending_get->answers[i].node = nodes[i];
        env_send(env, nodes[i],
                 &(struct message){.kind = MESSAGE_ASK_VERSIONS,
                                   .operation = pending_get->operation,
                                   .key = details->key});
    }
    pending_get->next = pending_gets;
    pending_gets = pending_get;
    env_timer(env, setup.retry_ms, TIMER_LAYER, pending_get->operation);
    env_timer(env, setup.give_up_ms, TIMER_LAYER_LATER, pending_get->operation);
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

    layer_check(dvv_context(set, &clock));
    (void)vclock_encode(clock, NULL, 0, &size);
    bytes = layer_alloc(4 + key.size + size + sizeof digest);
    bytes_write(bytes, 4, key.size);
    memcpy(bytes + 4, key.data, key.size);
    layer_check(vclock_encode(clock, bytes + 4 + key.size, size, &size));
    vclock_close(clock);
    digest = md5((struct slice){bytes, 4 + key.size + size});
    memmove(bytes, bytes + 4 + key.size, size);
    memcpy(bytes + size, digest.byte, sizeof digest);
    return (struct slice){bytes, size + sizeof digest};
}

static void answer(struct env *env, struct pending_get *pending_get)
{
    struct slice values[REPLY_VALUES_MAX];
    struct reply reply = {.values = values,
                          .count = dvv_count(pending_get->set)};
    struct dot dot;

    pending_get->answered = true;
    if (reply.count > REPLY_VALUES_MAX) {
        env_reply(env, pending_get->request,
                  &(struct reply){.code = DYN_ERANGE});
        return;
    }
    for (size_t i = 0; i < reply.count; i++)
        layer_check(dvv_at(pending_get->set, i, &dot, &values[i]));
    reply.context = context_of(pending_get->owner->key, pending_get->set);
    env_reply(env, pending_get->request, &reply);
    free((void *)(uintptr_t)reply.context.data);
}

/* Performs read repair on the replicas that have replied. */
static void repair(struct env *env, struct pending_get *pending_get)
{
    struct slice merged;
    uint8_t *bytes;
    size_t size;
    bool any = false;

    for (size_t i = 0; i < pending_get->count; i++)
        any = any || pending_get->answers[i].set.size > 0;
    if (!any)
        return; /* the key was never stored */
    (void)dvv_encode(pending_get->set, NULL, 0, &size);
    bytes = layer_alloc(size);
    layer_check(dvv_encode(pending_get->set, bytes, size, &size));
    merged = (struct slice){bytes, size};
    for (size_t i = 0; i < pending_get->count; i++) {
        struct answer *replica = &pending_get->answers[i];

        if (!replica->replied || equal(replica->set, merged))
            continue;
        free((void *)(uintptr_t)replica->set.data);
        replica->set = copy(merged);
        env_send(env, replica->node,
                 &(struct message){.kind = MESSAGE_MERGE,
                                   .operation = pending_get->operation,
                                   .key = pending_get->owner->key,
                                   .versions = merged});
    }
    free(bytes);
}

/* Merges a replica's reply into the result. Returns false if the reply is a
 * duplicate, unsolicited or malformed. */
static bool merge_reply(struct pending_get *pending_get, node_id from,
                        struct slice bytes)
{
    struct dvv *set = NULL;
    size_t i = 0;

    while (i < pending_get->count && pending_get->answers[i].node != from)
        i++;
    if (i == pending_get->count || pending_get->answers[i].replied ||
        (bytes.size > 0 && dvv_decode(&set, bytes.data, bytes.size) != DYN_OK))
        return false;
    if (set != NULL)
        layer_check(dvv_merge(pending_get->set, set));
    dvv_close(set);
    pending_get->answers[i].replied = true;
    pending_get->answers[i].set = copy(bytes);
    return true;
}

bool layer_takes_message(struct env *env, node_id from,
                         const struct message *message)
{
    struct pending_get *pending_get = pending_gets;
    bool complete = false;

    if (message->operation >> OPERATION_BITS != 1 ||
        message->kind != MESSAGE_VERSIONS)
        return false;
    while (pending_get != NULL && pending_get->operation != message->operation)
        pending_get = pending_get->next;
    if (pending_get == NULL ||
        !merge_reply(pending_get, from, message->versions))
        return true;
    /* The client rejects replies to a finished or abandoned get, but read
     * repair still uses them. */
    (void)client_answered(pending_get->owner->client, pending_get->get, from,
                          &complete);
    if (complete)
        answer(env, pending_get);
    if (pending_get->answered)
        repair(env, pending_get);
    return true;
}

/* Forwards the program's reply, unless this layer has already replied to the
 * request. */
void layer_reply(struct env *env, request_id request, const struct reply *reply)
{
    struct pending_get *pending_get = pending_gets;

    while (pending_get != NULL && pending_get->request != request)
        pending_get = pending_get->next;
    if (pending_get != NULL && pending_get->answered)
        return;
    if (pending_get != NULL)
        pending_get->answered = true;
    env_reply(env, request, reply);
}

bool layer_takes_timer(struct env *env, int kind, uint64_t arg)
{
    struct pending_get *pending_get = pending_gets;

    if (kind != TIMER_LAYER && kind != TIMER_LAYER_LATER)
        return false;
    while (pending_get->operation != arg)
        pending_get = pending_get->next;
    if (pending_get->answered)
        return true;
    if (kind == TIMER_LAYER_LATER) {
        layer_reply(env, pending_get->request,
                    &(struct reply){.code = DYN_EUNAVAILABLE});
        return true;
    }
    layer_check(client_give_up(pending_get->owner->client, pending_get->get));
    for (size_t i = 0; i < pending_get->count; i++)
        if (!pending_get->answers[i].replied)
            (void)client_missing(pending_get->owner->client,
                                 pending_get->answers[i].node);
    env_note(env, "driven: falling back to coordination by the node");
    layer_pass_on(
        env, pending_get->request,
        &(struct request){.kind = REQUEST_GET, .key = pending_get->owner->key});
    return true;
}
