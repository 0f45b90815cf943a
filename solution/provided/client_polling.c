/* client_polling.c: tracks which members are missing, and decides when to poll
 * which node for its view (section 6.4). */
#include "client_state.h"

#include "dynamo/err.h"

#include <assert.h>

/* Returns a pointer to a member's presence state, or NULL if the node is not in
 * the view. */
static enum client_presence *presence_of(const struct client *client,
                                         node_id node)
{
    const struct client_view *const view = client->view;

    for (size_t i = 0; view != NULL && i < view->count; i++)
        if (view->nodes[i] == node)
            return &client->presence[i];
    return NULL;
}

bool client_is_present(const struct client *client, node_id node)
{
    const enum client_presence *const presence = presence_of(client, node);

    return presence != NULL && *presence == CLIENT_PRESENT;
}

void client_mark_present(struct client *client, node_id node)
{
    enum client_presence *const presence = presence_of(client, node);

    if (presence != NULL)
        *presence = CLIENT_PRESENT;
}

int client_missing(struct client *client, node_id node)
{
    enum client_presence *presence;

    if (client == NULL)
        return DYN_EINVAL;
    presence = presence_of(client, node);
    if (presence == NULL)
        return DYN_ENOENT;
    if (*presence != CLIENT_PRESENT)
        return DYN_EEXIST;
    *presence = CLIENT_MISSING;
    return DYN_OK;
}

/* Returns true if a member has gone missing since the last poll. */
static bool has_newly_missing(const struct client *client)
{
    const struct client_view *const view = client->view;

    for (size_t i = 0; view != NULL && i < view->count; i++)
        if (client->presence[i] == CLIENT_MISSING)
            return true;
    return false;
}

static uint64_t next_poll_us(const struct client *client)
{
    if (!client->polled)
        return 0;
    if (!client->replied)
        return client->polled_us + client->config->wait_us;
    /* Poll periodically, and immediately if the view looks stale
     * (section 6.4). */
    return has_newly_missing(client)
               ? 0
               : client->polled_us + client->config->poll_us;
}

/* Uses `random` to pick one of the members that are present, or any member if
 * all are missing. */
static node_id choose_member(const struct client *client, uint64_t random)
{
    const struct client_view *const view = client->view;
    size_t present = 0;

    assert(view->count > 0);
    for (size_t i = 0; i < view->count; i++)
        present += client->presence[i] == CLIENT_PRESENT;
    /* A view has at least r members, so the divisor is never 0.
     * NOLINTNEXTLINE(clang-analyzer-core.DivideZero) */
    random %= present > 0 ? present : view->count;
    for (size_t i = 0;; i++)
        if ((present == 0 || client->presence[i] == CLIENT_PRESENT) &&
            random-- == 0)
            return view->nodes[i];
}

int client_ask(struct client *client, uint64_t now_us, uint64_t random,
               node_id *node)
{
    struct client_view *view;

    if (client == NULL || node == NULL)
        return DYN_EINVAL;
    if (now_us < next_poll_us(client))
        return DYN_ENOENT;
    view = client->view;
    *node = view == NULL
                ? client->config->seeds[random % client->config->seed_count]
                : choose_member(client, random);
    client->polled = true;
    client->replied = false;
    client->polled_us = now_us;
    for (size_t i = 0; view != NULL && i < view->count; i++)
        if (client->presence[i] == CLIENT_MISSING)
            client->presence[i] = CLIENT_MISSING_AND_POLLED;
    return DYN_OK;
}

int client_next(const struct client *client, uint64_t *at_us)
{
    if (client == NULL || at_us == NULL)
        return DYN_EINVAL;
    *at_us = next_poll_us(client);
    return DYN_OK;
}
