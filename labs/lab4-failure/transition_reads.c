/* transition_reads.c: what a node answers of keys that are on their way.
 *
 * When nodes join and leave, a key has owners to whom nobody has handed it yet. If they
 * answered "versions?" by what they hold, R of them could say that there is no such key. So a
 * node answers at once only if it is an owner of the key by every ring that may be in use
 * (previous_rings.c). Else it first reads the key itself: from R owners by each of the rings
 * by which it is none, the oldest first, as keys move from the older to the newer. */
#include "node_common.h"

#include "dynamo/err.h"
#include "dynamo/surroundings.h"

#include <stdlib.h>
#include <string.h>

/* The numbers of a node's own questions begin with this byte; those of clients' operations
 * are below 2^63, and of all others what is held is told at once. */
enum { OWN_QUESTION = 0xff, NUMBER_BITS = 56, COUNT_BITS = 16 };

struct asked {
    node_id node;
    bool answered;
};

/* A key that this node reads before it goes on with what it was asked. */
struct reading {
    struct reading *next;
    bool of_client;
    request_id request; /* a client's */
    node_id from;       /* or a node's, and its operation */
    uint64_t operation;
    uint64_t end_ms;
    struct slice key;
    size_t ring;         /* failure_next_ring */
    uint64_t number;     /* of the questions that are open */
    struct asked *asked; /* n */
    struct slice set;    /* the answers, merged; of the rules' memory */
};

static void free_set(struct slice set)
{
    STUDENT_FREE((uint8_t *)(uintptr_t)set.data);
}

static void end_reading(struct node *node, struct reading *reading)
{
    struct reading **at = &node->readings;

    while (*at != reading)
        at = &(*at)->next;
    *at = reading->next;
    free((uint8_t *)(uintptr_t)reading->key.data);
    free_set(reading->set);
    free(reading->asked);
    free(reading);
}

void failure_close_readings(struct node *node)
{
    while (node->readings != NULL)
        end_reading(node, node->readings);
}

/* ---- Asking ---- */

static struct message question(uint64_t operation, struct slice key)
{
    return (struct message){
        .operation = operation, .key = key, .kind = MESSAGE_ASK_VERSIONS};
}

static void ask(struct node *node, struct env *env,
                const struct reading *reading)
{
    const struct message asked = question(reading->number, reading->key);
    const uint64_t now_ms = env_now_ms(env);

    for (uint32_t i = 0; i < node->n; i++) {
        const node_id who = reading->asked[i].node;

        if (reading->asked[i].answered ||
            detector_suspects(node->detector, who, now_ms))
            continue;
        (void)detector_asked(node->detector, who, now_ms);
        env_send(env, who, &asked);
    }
}

/* Whether R owners have answered, or all that this node does not suspect. */
static bool is_enough(const struct node *node, struct env *env,
                      const struct reading *reading)
{
    const uint64_t now_ms = env_now_ms(env);
    uint32_t answered = 0, open = 0;

    for (uint32_t i = 0; i < node->n; i++)
        if (reading->asked[i].answered)
            answered++;
        else if (!detector_suspects(node->detector, reading->asked[i].node,
                                    now_ms))
            open++;
    return answered >= node->r || open == 0;
}

/* Never the same twice, also after a crash. */
static uint64_t new_number(struct node *node, struct env *env)
{
    const uint64_t number = env_now_ms(env) << COUNT_BITS |
                            (node->reading_count++ & ((1U << COUNT_BITS) - 1));

    return (uint64_t)OWN_QUESTION << NUMBER_BITS |
           (number & (((uint64_t)1 << NUMBER_BITS) - 1));
}

/* The key has been read: what was asked is answered as if all of it were held here. */
static void go_on(struct node *node, struct env *env, struct reading *reading)
{
    const struct message asked = question(reading->operation, reading->key);
    struct slice held;
    int rv = DYN_OK;

    if (!reading->of_client) {
        node->lent_key = reading->key;
        node->lent = reading->set;
        dvv_program.on_message(node->store, env, reading->from, &asked);
        node->lent_key = node->lent = (struct slice){NULL, 0};
        return;
    }
    /* The coordinator may look into its own store now or later. */
    if (reading->set.size > 0)
        rv = coordinator_merge(node->store, env, reading->key, reading->set,
                               &held);
    if (rv == DYN_ENOMEM)
        env_reply(env, reading->request, &(struct reply){.code = rv});
    else
        dvv_program.on_request(
            node->store, env, reading->request,
            &(struct request){.kind = REQUEST_GET, .key = reading->key});
}

/* Whether these are the owners that have been asked last. */
static bool were_asked(const struct node *node, const struct reading *reading)
{
    for (uint32_t i = 0; i < node->n; i++)
        if (reading->asked[i].node != node->list[i])
            return false;
    return reading->number != 0;
}

/* Asks the owners by the next ring; if there is none, the reading ends. */
static void read_on(struct node *node, struct env *env, struct reading *reading)
{
    int rv;

    while ((rv = failure_next_ring(node, reading->key, &reading->ring)) ==
           DYN_OK) {
        if (were_asked(node, reading)) {
            reading->ring++;
            continue;
        }
        for (uint32_t i = 0; i < node->n; i++)
            reading->asked[i] = (struct asked){.node = node->list[i]};
        reading->number = new_number(node, env);
        ask(node, env, reading);
        if (!is_enough(node, env, reading))
            return;
        reading->ring++;
    }
    if (rv == DYN_ENOENT)
        go_on(node, env, reading);
    else if (reading->of_client)
        env_reply(env, reading->request, &(struct reply){.code = rv});
    end_reading(node, reading);
}

/* ---- What is asked ---- */

/* False: the node can answer at once. */
static bool begin(struct node *node, struct env *env, struct reading *reading,
                  struct slice key)
{
    struct reading *made;
    uint8_t *bytes;
    size_t ring = 0;

    if (failure_next_ring(node, key, &ring) == DYN_ENOENT)
        return false;
    made = malloc(sizeof *made);
    bytes = malloc(key.size + 1);
    reading->asked = calloc(node->n, sizeof *reading->asked);
    if (made == NULL || bytes == NULL || reading->asked == NULL) {
        free(made);
        free(bytes);
        free(reading->asked);
        if (reading->of_client)
            env_reply(env, reading->request,
                      &(struct reply){.code = DYN_ENOMEM});
        return true; /* a node asks again */
    }
    memcpy(bytes, key.data, key.size);
    *made = *reading;
    made->key = (struct slice){bytes, key.size};
    made->end_ms = env_now_ms(env) + node->give_up_ms;
    made->next = node->readings;
    node->readings = made;
    read_on(node, env, made);
    return true;
}

bool failure_read_first(struct node *node, struct env *env, request_id request,
                        const struct request *asked)
{
    /* Who is no owner asks those that are, and holds nothing that counts. */
    if (node->former == NULL || asked->kind != REQUEST_GET ||
        asked->key.size == 0 || asked->key.size > KEY_SIZE_MAX ||
        !failure_owns(node, node->self, asked->key))
        return false;
    return begin(node, env,
                 &(struct reading){.of_client = true, .request = request},
                 asked->key);
}

static bool take_question(struct node *node, struct env *env, node_id from,
                          const struct message *message)
{
    if (from == node->self || message->operation >> 63 != 0)
        return false;
    for (const struct reading *reading = node->readings; reading != NULL;
         reading = reading->next)
        if (!reading->of_client && reading->from == from &&
            reading->operation == message->operation)
            return true;
    return begin(
        node, env,
        &(struct reading){.from = from, .operation = message->operation},
        message->key);
}

static bool take_answer(struct node *node, struct env *env, node_id from,
                        const struct message *message)
{
    struct reading *reading = node->readings;
    struct slice merged;

    while (reading != NULL && reading->number != message->operation)
        reading = reading->next;
    if (reading == NULL)
        return false;
    for (uint32_t i = 0; i < node->n; i++)
        if (reading->asked[i].node == from && !reading->asked[i].answered &&
            coordinator_rules(node->store)
                    ->merge(reading->set, message->versions, &merged) ==
                DYN_OK) {
            free_set(reading->set);
            reading->set = merged;
            reading->asked[i].answered = true;
        }
    if (is_enough(node, env, reading)) {
        reading->ring++;
        read_on(node, env, reading);
    }
    return true;
}

bool failure_take_versions(struct node *node, struct env *env, node_id from,
                           const struct message *message)
{
    if (node->former == NULL)
        return false;
    if (message->kind == MESSAGE_ASK_VERSIONS)
        return take_question(node, env, from, message);
    return message->kind == MESSAGE_VERSIONS &&
           take_answer(node, env, from, message);
}

void failure_read_again(struct node *node, struct env *env)
{
    struct reading *reading = node->readings, *next;

    for (; reading != NULL; reading = next) {
        next = reading->next;
        if (env_now_ms(env) >= reading->end_ms) {
            if (reading->of_client)
                env_reply(env, reading->request,
                          &(struct reply){.code = DYN_EUNAVAILABLE});
            end_reading(node, reading);
        } else if (is_enough(node, env, reading)) {
            reading->ring++;
            read_on(node, env, reading);
        } else {
            ask(node, env, reading);
        }
    }
}

void failure_read_anew(struct node *node, struct env *env)
{
    struct reading *reading = node->readings, *next;

    for (; reading != NULL; reading = next) {
        next = reading->next;
        reading->ring = 0;
        reading->number = 0;
        read_on(node, env, reading);
    }
}
