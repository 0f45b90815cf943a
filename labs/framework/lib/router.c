/* router.c: adds sloppy quorums (section 4.6) to an unmodified coordinator from
 * lab 3.
 *
 * The coordinator assumes N fixed peers, but lab 4's targets change whenever an
 * owner is suspected. The router hides this by wrapping each of the
 * coordinator's handlers. It intercepts env_send, so that a "merge" for a
 * fallback node is sent as a "hint", and it translates incoming messages back.
 * It also sets store->owner, which tells versions_store whether to write this
 * node's own set or a hint.
 *
 * The state is one in-memory route per operation (route.h), which lists every
 * node that has been a target. The route of a successful put outlives its
 * operation by up to retry_ms, to report the owners that missed the put.
 *
 * A target that is added later replies under an alias: the ID of a peer that
 * has not replied. That peer then needs an alias too. The invariant is that
 * aliases are one-to-one and never change, so R and W count distinct nodes.
 * Simply crediting each reply to the owner that its sender replaces would count
 * a node twice if it became the fallback for a second owner during the
 * operation. */
#include "router.h"

#include "../env/send_filter.h"
#include "../env/stubs.h"
#include "route.h"

#include <assert.h>
#include <stdlib.h>

/* A placeholder sender ID for requests that the router redirects to this node.
 * It cannot collide with lab 4's node IDs, which are much lower. */
#define LOOPBACK_SENDER (UINT32_MAX - 1)

struct router {
    const struct config *config;
    struct pending_table *pending;
    struct version_store *store;
    bool is_enabled;
    struct route *routes;
    struct target *targets; /* the result of find_targets */
    node_id *nodes;         /* scratch space for N node IDs */

    /* The current event. */
    bool is_put;                /* it is a put, from a client or a node */
    enum message_kind received; /* before translation; 0 if not a message */
    struct route *route;        /* of the operation that it concerns, or NULL */
    const struct message *forward; /* the put that a node sent, or NULL */
    node_id forwarder;
};

/* ---- Targets ---- */

static int find_targets(struct router *router, struct env *env,
                        struct slice key)
{
    const struct surroundings *around = &router->store->around;
    int rv;

    if (around->targets != NULL)
        return around->targets(around->of, env, key, router->targets);
    rv = pending_table_replicas(router->pending, key, router->nodes);
    (void)env_check_stub(env, "ring_preference_list", rv);
    for (size_t i = 0; i < router->config->n; i++)
        router->targets[i] =
            (struct target){router->nodes[i], router->nodes[i]};
    return rv;
}

/* Returns this node's entry in router->targets, or NULL. */
static struct target *own_target(struct router *router)
{
    for (size_t i = 0; i < router->config->n; i++)
        if (router->targets[i].node == router->config->self)
            return &router->targets[i];
    return NULL;
}

/* Directs this event's writes to the owner that this node is a target for.
 * Returns false if the node is not one of the key's targets. */
static bool represent_owner(struct router *router, struct env *env,
                            struct slice key)
{
    if (find_targets(router, env, key) != DYN_OK || own_target(router) == NULL)
        return false;
    router->store->owner = own_target(router)->owner;
    return true;
}

/* Returns the disk number as it appears in messages. */
static uint64_t own_disk(const struct router *router)
{
    return router->config->disk > 1 ? router->config->disk : 0;
}

/* ---- Routes ---- */

static struct route **link_to(struct router *router, uint64_t number)
{
    struct route **link = &router->routes;

    while (*link != NULL && (*link)->number != number)
        link = &(*link)->next;
    return link;
}

static void restart_timer(struct router *router, struct env *env,
                          struct route *route)
{
    env_cancel(env, route->timer);
    route->timer =
        env_timer(env, router->config->retry_ms, TIMER_ROUTER, route->number);
}

/* Makes `route`, which may be NULL, the subject of the current event. */
static void enter(struct router *router, struct route *route)
{
    const struct contact *self =
        route == NULL ? NULL : route_contact(route, router->config->self);

    router->route = route;
    if (self != NULL)
        router->store->owner = self->target.owner;
}

static void retarget(struct router *router, struct env *env,
                     struct route *route)
{
    if (find_targets(router, env, route->key) == DYN_OK)
        route_retarget(route, router->targets);
}

/* Chooses the peers of a new operation, and creates its route. */
static int place(void *arg, struct env *env, struct pending *op)
{
    struct router *router = arg;
    const size_t n = router->config->n;
    const node_id self = router->config->self;
    const bool stands_in = router->received == MESSAGE_STAND_IN;
    struct route *route;
    int rv = find_targets(router, env, op->key);

    assert(router->is_enabled);
    if (rv != DYN_OK)
        return rv;
    /* A node that stands in must be a peer, even if it is not one of its own
     * targets. The route contacts the target that it displaces. */
    if (stands_in) {
        if (own_target(router) == NULL)
            router->targets[n - 1].node = self;
        own_target(router)->owner = router->store->owner;
    }
    route = route_open(&router->store->around, op, router->targets, n);
    if (route == NULL)
        return DYN_ENOMEM;
    for (size_t i = 0; i < n; i++)
        op->replicas[i] = router->targets[i].node;
    if (own_target(router) != NULL)
        (void)route_bind(route, route_contact(route, self));
    if (stands_in)
        retarget(router, env, route);
    route->is_put = router->is_put;
    route->next = router->routes;
    router->routes = route;
    restart_timer(router, env, route);
    /* A hint must keep its original owner, even if the handler that receives it
     * opens an operation. */
    if (router->received == MESSAGE_HINT)
        router->route = route;
    else
        enter(router, route);
    return DYN_OK;
}

/* ---- Owners that miss a put ---- */

static size_t count_copies(const struct route *route)
{
    size_t copies = 0;

    for (size_t i = 0; i < route->count; i++)
        copies += route->contacts[i].has_stored;
    return copies;
}

/* Returns whether some node has stored the put on behalf of `owner`. */
static bool is_held_for(const struct route *route, node_id owner)
{
    for (size_t i = 0; i < route->count; i++)
        if (route->contacts[i].has_stored &&
            route->contacts[i].target.owner == owner)
            return true;
    return false;
}

/* This can be false even after all nodes have replied, because two of them may
 * be fallbacks for the same owner. */
static bool is_held_for_all(struct router *router, struct env *env,
                            const struct route *route)
{
    if (count_copies(route) < route->count ||
        find_targets(router, env, route->key) != DYN_OK)
        return false;
    for (size_t i = 0; i < route->n; i++)
        if (!is_held_for(route, router->targets[i].owner))
            return false;
    return true;
}

static void report_missed(struct router *router, struct env *env,
                          const struct route *route)
{
    const struct surroundings *around = route->around;

    assert(route->is_put && route->is_lingering);
    if (around->missed == NULL ||
        find_targets(router, env, route->key) != DYN_OK)
        return;
    for (size_t i = 0; i < route->n; i++)
        if (!is_held_for(route, router->targets[i].owner))
            (void)around->missed(around->of, env, router->targets[i].owner,
                                 route->key, route->set);
}

static void linger(struct router *router, struct env *env, struct route *route)
{
    route->request = 0;
    route->is_lingering = true;
    restart_timer(router, env, route);
}

/* A protocol may share replies between operations. If it completes a put while
 * handling a reply, treat the put as successful, even if the router has counted
 * fewer than W acknowledgements for it. */
static void linger_closed_puts(struct router *router, struct env *env)
{
    const struct pending *op = NULL;

    while ((op = pending_table_next_closed(router->pending, op)) != NULL) {
        struct route *route = *link_to(router, op->number);

        if (route != NULL && route->request == MESSAGE_MERGE)
            linger(router, env, route);
    }
}

/* A put with W copies lingers for retry_ms, to see which owners miss it. Frees
 * a route that neither lingers nor has an open operation. */
static void settle(struct router *router, struct env *env, struct route *route)
{
    assert(route->is_put || route->request != MESSAGE_MERGE);
    if (route->request == MESSAGE_MERGE &&
        count_copies(route) >= router->config->w)
        linger(router, env, route);
    if (route->is_lingering && is_held_for_all(router, env, route))
        route->is_lingering = false;
    if (route->is_lingering ||
        pending_table_get(router->pending, route->number) != NULL)
        return;
    env_cancel(env, route->timer);
    assert(*link_to(router, route->number) == route); /* numbers are unique */
    *link_to(router, route->number) = route->next;
    route_close(route);
}

/* ---- Outgoing messages ---- */

/* Saves the request, so that it can be sent to targets that are added later. */
static int record_request(struct router *router, struct route *route,
                          const struct message *request)
{
    struct contact *self = route_contact(route, router->config->self);

    if (request->kind == MESSAGE_FORWARD) {
        route->request = 0;
    } else if (route->set.size > 0) {
        return DYN_OK; /* a retry of a put */
    } else if (request->kind == MESSAGE_ASK_VERSIONS) {
        route->request = MESSAGE_ASK_VERSIONS;
    } else if (route->is_put && self != NULL) {
        assert(request->kind == MESSAGE_MERGE);
        if (slice_assign(&route->set, request->versions) != DYN_OK)
            return DYN_ENOMEM;
        route->request = MESSAGE_MERGE;
        self->has_stored = true; /* a put is stored before it is sent */
    }
    return DYN_OK;
}

static void send_request(struct router *router, struct env *env, node_id peer,
                         const struct message *request)
{
    struct route *route = *link_to(router, request->operation);

    /* Read repair needs no reply, so it may use any operation number. */
    if (route == NULL && request->kind == MESSAGE_MERGE)
        route = router->route;
    if (route == NULL)
        env_send(env, peer, request);
    else if (record_request(router, route, request) == DYN_OK)
        route_send(route, env, peer, request);
}

static void translate_send(void *arg, struct env *env, node_id to,
                           const struct message *message)
{
    struct router *router = arg;
    struct message reply = *message;

    if (to == LOOPBACK_SENDER)
        to = router->config->self;
    if (message->kind == MESSAGE_ASK_VERSIONS ||
        message->kind == MESSAGE_MERGE || message->kind == MESSAGE_FORWARD) {
        send_request(router, env, to, message);
        return;
    }
    if (reply.kind == MESSAGE_VERSIONS)
        reply.disk = own_disk(router);
    if (reply.kind == MESSAGE_MERGED && router->received == MESSAGE_HINT) {
        reply.kind = MESSAGE_HINTED;
        reply.owner = router->store->owner;
    }
    env_send(env, to, &reply);
}

/* In lab 3, drops any message that lab 4 would be unable to translate, and logs
 * a note, which appears in the reports of failing tests. */
static void check_send(void *arg, struct env *env, node_id to,
                       const struct message *message)
{
    struct router *router = arg;

    if (message->kind == MESSAGE_FORWARD &&
        pending_table_get(router->pending, message->operation) == NULL)
        env_note(env, "not sent: use the number of an open operation, which "
                      "lab 4 needs to route the request");
    else if (message->kind == MESSAGE_VERSIONS && message->versions.size > 0 &&
             own_set_get(env, message->key).size == 0)
        env_note(env, "not sent: store sets with versions_store, so that lab 4 "
                      "can find them");
    else
        env_send(env, to, message);
}

/* ---- Incoming messages ---- */

/* A protocol may reply to its own request with a function call, which bypasses
 * accept_reply. That works only if this node is one of the operation's peers.
 * If it became a target later, its reply needs an alias, so the request must
 * appear to come from another node. */
static bool accept_from_self(struct router *router, node_id *from,
                             const struct message *message)
{
    struct route *route = *link_to(router, message->operation);
    const struct contact *contact =
        route == NULL ? NULL : route_contact(route, *from);
    const enum message_kind kind = message->kind;
    const bool is_forward = kind == MESSAGE_FORWARD || kind == MESSAGE_STAND_IN;

    if (!is_forward && kind != MESSAGE_ASK_VERSIONS && kind != MESSAGE_MERGE &&
        kind != MESSAGE_HINT)
        return true;
    if (contact == NULL || contact >= route->contacts + route->n)
        *from = LOOPBACK_SENDER;
    else if (kind == MESSAGE_ASK_VERSIONS)
        enter(router, route); /* the reply may trigger read repair */
    /* Forwarded puts are deduplicated by sender. Once the route is gone, we
     * cannot tell which sender ID was used, so drop the message. */
    return !is_forward || route != NULL;
}

static bool accept_put(struct router *router, struct env *env, node_id from,
                       struct message *put)
{
    assert(put->kind == MESSAGE_FORWARD || put->kind == MESSAGE_STAND_IN);
    /* A put that was addressed to an earlier disk may have been executed. In
     * lab 3, messages carry no disk numbers. A node's message to itself cannot
     * outlive its disk. */
    if (router->is_enabled && from != router->config->self &&
        put->disk != own_disk(router)) {
        env_send(env, from,
                 &(struct message){.kind = MESSAGE_FORWARDED,
                                   .operation = put->operation,
                                   .key = put->key,
                                   .code = DYN_EUNAVAILABLE});
        return false;
    }
    if (put->kind == MESSAGE_STAND_IN)
        router->store->owner = put->owner;
    else if (!represent_owner(router, env, put->key))
        return false;
    router->is_put = true;
    put->kind = MESSAGE_FORWARD;
    return true;
}

static bool accept_reply(struct router *router, node_id *from,
                         struct message *reply)
{
    struct route *route = *link_to(router, reply->operation);
    struct contact *contact;

    if (route == NULL || !slice_equal(route->key, reply->key))
        return false;
    contact = route_contact(route, *from);
    if (contact == NULL)
        return false;
    enter(router, route);
    /* The node may have become the fallback for another owner since the hint
     * was sent. */
    if (reply->kind == MESSAGE_HINTED && !contact->has_alias)
        contact->target.owner = reply->owner;
    if (reply->kind == MESSAGE_HINTED)
        reply->kind = MESSAGE_MERGED;
    if (reply->kind == MESSAGE_MERGED)
        contact->has_stored = true;
    if (reply->kind == MESSAGE_VERSIONS && !contact->has_read) {
        contact->has_read = true;
        contact->disk = reply->disk;
    }
    if (!route_bind(route, contact))
        return false;
    /* The protocol sees only the peers that its operation began with. */
    assert(route_contact(route, contact->alias) < route->contacts + route->n);
    /* Decision point: the coordinator counts this reply as the alias's vote. */
    *from = contact->alias;
    return true;
}

/* ---- Events ---- */

static void begin_event(struct router *router, struct env *env)
{
    assert(router->is_enabled || router->routes == NULL);
    router->is_put = false;
    router->received = 0;
    router->route = NULL;
    router->forward = NULL;
    router->store->owner = router->config->self;
    /* Decision point: env_send is intercepted until router_end_event. */
    env_filter_sends(env, router->is_enabled ? translate_send : check_send,
                     router);
}

void router_begin_request(struct router *router, struct env *env,
                          const struct request *request)
{
    begin_event(router, env);
    router->is_put = request->kind == REQUEST_PUT;
    /* A protocol may store the put before it opens an operation. */
    if (router->is_enabled && router->is_put)
        (void)represent_owner(router, env, request->key);
}

bool router_begin_message(struct router *router, struct env *env, node_id *from,
                          struct message *message)
{
    begin_event(router, env);
    router->received = message->kind;
    if (router->is_enabled && *from == router->config->self &&
        !accept_from_self(router, from, message))
        return false;
    switch (message->kind) {
    case MESSAGE_HINT:
        router->store->owner = message->owner;
        message->kind = MESSAGE_MERGE;
        return true;
    case MESSAGE_FORWARD:
    case MESSAGE_STAND_IN:
        router->forward = message;
        router->forwarder = *from;
        return accept_put(router, env, *from, message);
    case MESSAGE_VERSIONS:
    case MESSAGE_MERGED:
    case MESSAGE_HINTED:
    case MESSAGE_FORWARDED:
        return !router->is_enabled || accept_reply(router, from, message);
    default:
        return true;
    }
}

void router_begin_timer(struct router *router, struct env *env,
                        uint64_t operation)
{
    begin_event(router, env);
    enter(router, *link_to(router, operation));
    if (router->route != NULL && router->route->request != 0)
        retarget(router, env, router->route);
}

void router_end_event(struct router *router, struct env *env)
{
    struct route *route = router->route;

    /* The put may have been dropped, and its sender would only time out. */
    if (router->forward != NULL && env_reached_stub(env))
        env_send(env, router->forwarder,
                 &(struct message){.kind = MESSAGE_FORWARDED,
                                   .operation = router->forward->operation,
                                   .key = router->forward->key,
                                   .code = DYN_ETODO});
    env_filter_sends(env, NULL, NULL);
    if (route == NULL)
        return;
    if (router->received == MESSAGE_VERSIONS ||
        router->received == MESSAGE_MERGED ||
        router->received == MESSAGE_HINTED)
        linger_closed_puts(router, env);
    if (router->received == MESSAGE_STAND_IN && route->request != 0)
        route_send_to_others(route, env);
    settle(router, env, route);
}

static bool needs_replies(const struct router *router,
                          const struct route *route)
{
    size_t reads = 0;

    for (size_t i = 0; i < route->count; i++)
        reads += route->contacts[i].has_read;
    return route->request != 0 && (route->is_put || reads < router->config->r);
}

void router_on_timer(struct router *router, struct env *env, uint64_t operation)
{
    struct route *route = *link_to(router, operation);

    if (route == NULL)
        return;
    if (route->is_lingering) {
        report_missed(router, env, route);
        route->is_lingering = false;
    } else if (needs_replies(router, route)) {
        retarget(router, env, route);
        route_send_to_others(route, env);
    }
    if (pending_table_get(router->pending, operation) != NULL)
        restart_timer(router, env, route);
    settle(router, env, route);
}

/* ---- Opening and closing ---- */

struct router *router_open(const struct config *config,
                           struct pending_table *pending,
                           struct version_store *store)
{
    struct router *router = malloc(sizeof *router);

    if (router == NULL)
        return NULL;
    *router =
        (struct router){.config = config, .pending = pending, .store = store};
    router->targets = calloc(config->n, sizeof *router->targets);
    router->nodes = calloc(config->n, sizeof *router->nodes);
    if (router->targets == NULL || router->nodes == NULL) {
        router_close(router);
        return NULL;
    }
    return router;
}

void router_enable(struct router *router)
{
    router->is_enabled = true;
    pending_table_set_placement(router->pending,
                                (struct pending_placement){place, router});
}

void router_close(struct router *router)
{
    if (router == NULL)
        return;
    while (router->routes != NULL) {
        struct route *route = router->routes;

        router->routes = route->next;
        route_close(route);
    }
    free(router->targets);
    free(router->nodes);
    free(router);
}
