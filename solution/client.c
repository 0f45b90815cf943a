/* client.c: client-driven coordination (section 6.4).
 *
 * The interface is specified in dynamo/client.h. */
#include "dynamo/client.h"

#include "client_copies.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>

/* Whether a member has been reported missing and, if so, whether the client has
 * polled for a new view since then. */
enum presence { PRESENT, MISSING, MISSING_AND_POLLED };

/* A get in progress. */
struct get {
    uint64_t number;
    uint32_t partition;
    size_t replies, count;
    struct get *next;
    struct {
        node_id node;
        bool answered;
    } replicas[]; /* `count` entries */
};

/* The replica that replied first to a partition's latest get. */
struct fastest {
    bool known;
    node_id node;
};

struct client {
    struct client_config *config;
    /* `polled` is set once the client has polled for a view, and `replied` is
     * set once the latest poll has been answered. */
    bool polled, replied;
    uint64_t polled_us;
    struct client_view *view; /* NULL until the first view arrives */
    enum presence *presence;  /* one entry per member of the view */
    struct fastest *fastest;  /* one entry per partition */
    uint64_t next;            /* number of the next get */
    struct get *gets;         /* list of gets in progress */
};

int client_open(struct client **client, const struct client_config *config)
{
    struct client *created;

    if (client == NULL || config == NULL || config->seeds == NULL ||
        config->seed_count < 1 || config->seed_count > CLIENT_NODES_MAX ||
        config->r < 1 || config->r > CLIENT_REPLICAS_MAX ||
        config->poll_us < 1 || config->poll_us > CLIENT_US_MAX ||
        config->wait_us < 1 || config->wait_us > config->poll_us)
        return DYN_EINVAL;
    created = calloc(1, sizeof *created);
    if (created == NULL)
        return DYN_ENOMEM;
    created->config = client_copy_config(config);
    if (created->config == NULL) {
        free(created);
        return DYN_ENOMEM;
    }
    *client = created;
    return DYN_OK;
}

void client_close(struct client *client)
{
    struct get *next;

    if (client == NULL)
        return;
    for (; client->gets != NULL; client->gets = next) {
        next = client->gets->next;
        free(client->gets);
    }
    free(client->view);
    free(client->presence);
    free(client->fastest);
    free(client->config);
    free(client);
}

/* ---- Membership polling ---- */

/* Returns a pointer to a member's presence state, or NULL if the node is not in
 * the view. */
static enum presence *presence_of(const struct client *client, node_id node)
{
    const struct client_view *const view = client->view;

    for (size_t i = 0; view != NULL && i < view->count; i++)
        if (view->nodes[i] == node)
            return &client->presence[i];
    return NULL;
}

static bool is_present(const struct client *client, node_id node)
{
    const enum presence *const presence = presence_of(client, node);

    return presence != NULL && *presence == PRESENT;
}

/* Returns true if a member has gone missing since the last poll. */
static bool has_newly_missing(const struct client *client)
{
    const struct client_view *const view = client->view;

    for (size_t i = 0; view != NULL && i < view->count; i++)
        if (client->presence[i] == MISSING)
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
        present += client->presence[i] == PRESENT;
    /* A view has at least r members, so the divisor is never 0.
     * NOLINTNEXTLINE(clang-analyzer-core.DivideZero) */
    random %= present > 0 ? present : view->count;
    for (size_t i = 0;; i++)
        if ((present == 0 || client->presence[i] == PRESENT) && random-- == 0)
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
        if (client->presence[i] == MISSING)
            client->presence[i] = MISSING_AND_POLLED;
    return DYN_OK;
}

int client_next(const struct client *client, uint64_t *at_us)
{
    if (client == NULL || at_us == NULL)
        return DYN_EINVAL;
    *at_us = next_poll_us(client);
    return DYN_OK;
}

/* Allocates `fastest` for the first view. Later views reuse it, because the
 * number of partitions never changes. Returns false if out of memory. */
static bool ensure_fastest(struct client *client, uint32_t partitions)
{
    if (client->fastest == NULL)
        client->fastest = calloc(partitions, sizeof *client->fastest);
    return client->fastest != NULL;
}

/* Switches to a copy of `view`, with all of its members present. */
static int replace_view(struct client *client, const struct client_view *view)
{
    struct client_view *const created = client_copy_view(view);
    enum presence *const presence = calloc(view->count, sizeof *presence);

    if (created == NULL || presence == NULL ||
        !ensure_fastest(client, view->partitions)) {
        free(created);
        free(presence);
        return DYN_ENOMEM;
    }
    free(client->presence);
    client->presence = presence;
    free(client->view);
    client->view = created;
    return DYN_OK;
}

int client_learn(struct client *client, const struct client_view *view)
{
    if (client == NULL || view == NULL || view->nodes == NULL ||
        view->replicas == NULL || view->count < client->config->r ||
        view->count > CLIENT_NODES_MAX || view->partitions < 1 ||
        view->partitions > CLIENT_PARTITIONS_MAX ||
        view->n < client->config->r || view->n > view->count ||
        view->n > CLIENT_REPLICAS_MAX ||
        (client->view != NULL && client->view->partitions != view->partitions))
        return DYN_EINVAL;
    if (client->view == NULL || view->stamp > client->view->stamp) {
        const int rv = replace_view(client, view);

        if (rv != DYN_OK)
            return rv;
    }
    client->replied = true;
    return DYN_OK;
}

int client_missing(struct client *client, node_id node)
{
    enum presence *presence;

    if (client == NULL)
        return DYN_EINVAL;
    presence = presence_of(client, node);
    if (presence == NULL)
        return DYN_ENOENT;
    if (*presence != PRESENT)
        return DYN_EEXIST;
    *presence = MISSING;
    return DYN_OK;
}

/* ---- Requests ---- */

/* Returns the list link that points to the get with the given number, or NULL
 * if no such get is in progress. */
static struct get **find_get(struct client *client, uint64_t number)
{
    for (struct get **at = &client->gets; *at != NULL; at = &(*at)->next)
        if ((*at)->number == number)
            return at;
    return NULL;
}

static void end_get(struct get **at)
{
    struct get *const get = *at;

    *at = get->next;
    free(get);
}

int client_get(struct client *client, uint32_t partition, uint64_t *get,
               node_id *nodes, size_t *count)
{
    const struct client_view *view;
    struct get *created;

    if (client == NULL || get == NULL || nodes == NULL || count == NULL)
        return DYN_EINVAL;
    view = client->view;
    if (view == NULL)
        return DYN_EUNAVAILABLE;
    if (partition >= view->partitions)
        return DYN_EINVAL;
    assert(view->n >= client->config->r && view->n <= CLIENT_REPLICAS_MAX);
    created =
        calloc(1, sizeof *created + view->n * sizeof created->replicas[0]);
    if (created == NULL)
        return DYN_ENOMEM;
    created->number = client->next++;
    created->partition = partition;
    created->count = view->n;
    for (uint32_t i = 0; i < view->n; i++) {
        nodes[i] = view->replicas[(size_t)partition * view->n + i];
        created->replicas[i].node = nodes[i];
    }
    created->next = client->gets;
    client->gets = created;
    *get = created->number;
    *count = created->count;
    return DYN_OK;
}

int client_answered(struct client *client, uint64_t get, node_id node,
                    bool *over)
{
    struct get **at;
    enum presence *presence;
    size_t i = 0;

    if (client == NULL || over == NULL)
        return DYN_EINVAL;
    at = find_get(client, get);
    if (at == NULL)
        return DYN_ENOENT;
    while (i < (*at)->count && (*at)->replicas[i].node != node)
        i++;
    if (i == (*at)->count || (*at)->replicas[i].answered)
        return DYN_ENOENT;
    assert((*at)->replies < client->config->r); /* r replies complete a get */
    (*at)->replicas[i].answered = true;
    if ((*at)->replies++ == 0) {
        client->fastest[(*at)->partition].node = node;
        client->fastest[(*at)->partition].known = true;
    }
    presence = presence_of(client, node);
    if (presence != NULL)
        *presence = PRESENT;
    *over = (*at)->replies == client->config->r;
    if (*over)
        end_get(at);
    return DYN_OK;
}

int client_give_up(struct client *client, uint64_t get)
{
    struct get **at;

    if (client == NULL)
        return DYN_EINVAL;
    at = find_get(client, get);
    if (at == NULL)
        return DYN_ENOENT;
    end_get(at);
    return DYN_OK;
}

int client_coordinator(const struct client *client, uint32_t partition,
                       node_id *node)
{
    const node_id *replicas;
    uint32_t first = 0;

    if (client == NULL || node == NULL)
        return DYN_EINVAL;
    if (client->view == NULL)
        return DYN_EUNAVAILABLE;
    if (partition >= client->view->partitions)
        return DYN_EINVAL;
    assert(client->fastest != NULL);
    replicas = client->view->replicas + (size_t)partition * client->view->n;
    while (first < client->view->n && !is_present(client, replicas[first]))
        first++;
    *node = replicas[first == client->view->n ? 0 : first];
    /* Prefer the replica that replied fastest to the last read (section 5). */
    for (uint32_t i = 0; i < client->view->n; i++)
        if (client->fastest[partition].known &&
            replicas[i] == client->fastest[partition].node &&
            is_present(client, replicas[i]))
            *node = replicas[i];
    return DYN_OK;
}
