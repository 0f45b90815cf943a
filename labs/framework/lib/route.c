/* route.c: tracks one operation's targets and their aliases. */
#include "route.h"

#include <assert.h>
#include <stdlib.h>

struct route *route_open(const struct surroundings *around,
                         const struct pending *op, const struct target *peers,
                         size_t n)
{
    struct route *route = malloc(sizeof *route);

    if (route == NULL)
        return NULL;
    *route = (struct route){.around = around, .number = op->number, .n = n};
    route->contacts = calloc(n, sizeof *route->contacts);
    if (route->contacts == NULL ||
        slice_assign(&route->key, op->key) != DYN_OK) {
        route_close(route);
        return NULL;
    }
    for (size_t i = 0; i < n; i++)
        route->contacts[route->count++] =
            (struct contact){.target = peers[i], .is_current = true};
    return route;
}

void route_close(struct route *route)
{
    slice_free(&route->key);
    slice_free(&route->set);
    free(route->contacts);
    free(route);
}

struct contact *route_contact(struct route *route, node_id node)
{
    for (size_t i = 0; i < route->count; i++)
        if (route->contacts[i].target.node == node)
            return &route->contacts[i];
    return NULL;
}

static struct contact *add_contact(struct route *route)
{
    struct contact *grown =
        realloc(route->contacts, (route->count + 1) * sizeof *grown);

    if (grown == NULL)
        return NULL;
    route->contacts = grown;
    grown[route->count] = (struct contact){0};
    return &grown[route->count++];
}

void route_retarget(struct route *route, const struct target *targets)
{
    assert(route->count >= route->n); /* the peers are never removed */
    for (size_t i = 0; i < route->count; i++)
        route->contacts[i].is_current = false;
    for (size_t i = 0; i < route->n; i++) {
        struct contact *contact = route_contact(route, targets[i].node);

        if (contact == NULL)
            contact = add_contact(route);
        if (contact == NULL)
            continue;
        /* Until it replies, a node may be assigned to another owner. */
        if (!contact->has_alias)
            contact->target = targets[i];
        contact->is_current = true;
    }
}

/* ---- Aliases ---- */

static struct contact *bound_to(struct route *route, node_id peer)
{
    for (size_t i = 0; i < route->count; i++)
        if (route->contacts[i].has_alias && route->contacts[i].alias == peer)
            return &route->contacts[i];
    return NULL;
}

/* Returns whether a contact is a peer that no node has been bound to. */
static bool is_free_peer(struct route *route, const struct contact *contact)
{
    return contact < route->contacts + route->n &&
           bound_to(route, contact->target.node) == NULL;
}

/* Prefers the contact itself, and then a peer that is no longer a target. */
static struct contact *choose_peer(struct route *route, struct contact *contact)
{
    struct contact *found = NULL;

    if (is_free_peer(route, contact))
        return contact;
    for (size_t i = 0; i < route->n; i++)
        if (is_free_peer(route, &route->contacts[i]) &&
            (found == NULL || found->is_current))
            found = &route->contacts[i];
    return found;
}

bool route_bind(struct route *route, struct contact *contact)
{
    const struct contact *peer;

    assert(contact >= route->contacts);
    assert(contact < route->contacts + route->count);
    if (contact->has_alias)
        return true;
    peer = choose_peer(route, contact);
    if (peer == NULL)
        return false;
    /* Two nodes with the same alias would count as one vote. */
    assert(bound_to(route, peer->target.node) == NULL);
    contact->alias = peer->target.node;
    contact->has_alias = true;
    return true;
}

/* ---- Sending ---- */

/* A request to a fallback node names the intended owner (section 4.6). */
static void send_to(struct route *route, struct env *env,
                    const struct contact *contact, struct message message)
{
    const struct target to = contact->target;

    assert(contact->is_current || contact->has_alias);
    if (message.kind == MESSAGE_FORWARD)
        message.disk = contact->disk;
    if (to.owner != to.node) {
        message.owner = to.owner;
        if (message.kind == MESSAGE_MERGE)
            message.kind = MESSAGE_HINT;
        else if (message.kind == MESSAGE_FORWARD)
            message.kind = MESSAGE_STAND_IN;
    }
    if (route->around->asked != NULL)
        route->around->asked(route->around->of, env, to.node);
    env_send(env, to.node, &message);
}

void route_send(struct route *route, struct env *env, node_id peer,
                const struct message *request)
{
    struct contact *contact = bound_to(route, peer);

    if (contact == NULL) {
        contact = route_contact(route, peer);
        if (contact == NULL || !contact->is_current)
            return;
        /* Every retry of a "forward" must reach the same node. */
        if (request->kind == MESSAGE_FORWARD)
            (void)route_bind(route, contact);
    }
    send_to(route, env, contact, *request);
}

void route_send_to_others(struct route *route, struct env *env)
{
    const struct message request = {.kind = route->request,
                                    .operation = route->number,
                                    .key = route->key,
                                    .versions = route->set};

    assert(request.kind == MESSAGE_ASK_VERSIONS ||
           (request.kind == MESSAGE_MERGE && route->is_put));
    for (size_t i = 0; i < route->count; i++) {
        const struct contact *contact = &route->contacts[i];

        if (contact->is_current && !contact->has_alias &&
            !is_free_peer(route, contact))
            send_to(route, env, contact, request);
    }
}
