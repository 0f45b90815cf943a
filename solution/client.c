/* client.c: client-driven coordination (section 6.4).
 *
 * The interface is specified in dynamo/client.h. */
/* Package edition 3. Keep this line. */
#include "dynamo/client.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

/* @provided C */

/* Whether a member has been reported missing and, if so, whether the client has
 * polled for a new view since then. */
enum presence { PRESENT, MISSING, MISSING_AND_POLLED };

/* A get in progress. */
struct get {
    uint64_t number;
    uint32_t partition;
    size_t answers, count;
    struct get *next;
    struct {
        node_id node;
        bool answered;
    } replicas[]; /* `count` entries */
};

/* The client's copy of the membership view. */
struct view {
    uint64_t stamp;
    size_t count;
    uint32_t partitions, n;
    node_id *nodes;          /* `count` members */
    enum presence *presence; /* one entry per member */
    node_id *replicas;       /* partitions * n entries */
};

struct client {
    uint32_t r;
    uint64_t poll_us, wait_us;
    node_id *seeds;
    size_t seed_count;
    /* `polled` is set once the client has polled for a view, and `replied` is
     * set once the latest poll has been answered. */
    bool polled, replied;
    uint64_t polled_us;
    struct view *view; /* NULL until the first view arrives */
    node_id *quick;    /* each partition's fastest recent replica */
    bool *quick_known; /* which entries of `quick` are valid */
    uint64_t next;     /* number of the next get */
    struct get *gets;  /* list of gets in progress */
};

/* @starter
struct client {
    struct client_config config; // config.seeds is borrowed, so copy it
    // Add fields for the view, the missing nodes and the gets in progress.
};

@end */

int client_open(struct client **client, const struct client_config *config)
{
    /* @provided */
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
    created->seeds = calloc(config->seed_count, sizeof *created->seeds);
    if (created->seeds == NULL) {
        free(created);
        return DYN_ENOMEM;
    }
    memcpy(created->seeds, config->seeds,
           config->seed_count * sizeof *created->seeds);
    created->seed_count = config->seed_count;
    created->r = config->r;
    created->poll_us = config->poll_us;
    created->wait_us = config->wait_us;
    *client = created;
    return DYN_OK;
    /* @starter
    (void)client;
    (void)config;
    return DYN_ETODO;
    @end */
}

/* @provided */

static void free_view(struct view *view)
{
    if (view == NULL)
        return;
    free(view->nodes);
    free(view->presence);
    free(view->replicas);
    free(view);
}

static void *copy_of(const void *from, size_t size)
{
    void *const copy = malloc(size);

    if (copy != NULL)
        memcpy(copy, from, size);
    return copy;
}

/* Copies a view and marks all its members as present. Returns NULL if out of
 * memory. */
static inline struct view *copy_view(const struct client_view *view)
{
    const size_t entries = (size_t)view->partitions * view->n;
    struct view *const created = calloc(1, sizeof *created);

    if (created == NULL)
        return NULL;
    created->stamp = view->stamp;
    created->count = view->count;
    created->partitions = view->partitions;
    created->n = view->n;
    created->nodes = copy_of(view->nodes, view->count * sizeof *created->nodes);
    created->presence = calloc(view->count, sizeof *created->presence);
    created->replicas =
        copy_of(view->replicas, entries * sizeof *created->replicas);
    if (created->nodes == NULL || created->presence == NULL ||
        created->replicas == NULL) {
        free_view(created);
        return NULL;
    }
    return created;
}

/* Allocates the arrays that track each partition's fastest replica, unless they
 * already exist. The arrays are kept when the view is replaced. */
static inline int make_quick(struct client *client, uint32_t partitions)
{
    node_id *quick;
    bool *known;

    if (client->quick != NULL)
        return DYN_OK;
    quick = calloc(partitions, sizeof *quick);
    known = calloc(partitions, sizeof *known);
    if (quick == NULL || known == NULL) {
        free(quick);
        free(known);
        return DYN_ENOMEM;
    }
    client->quick = quick;
    client->quick_known = known;
    return DYN_OK;
}

/* Returns the list link that points to the get with the given number, or NULL
 * if no such get is in progress. */
static inline struct get **find(struct client *client, uint64_t number)
{
    for (struct get **at = &client->gets; *at != NULL; at = &(*at)->next)
        if ((*at)->number == number)
            return at;
    return NULL;
}

static inline void end_get(struct get **at)
{
    struct get *const get = *at;

    *at = get->next;
    free(get);
}

/* @starter
@end */

void client_close(struct client *client)
{
    /* @provided */
    struct get *next;

    if (client == NULL)
        return;
    for (; client->gets != NULL; client->gets = next) {
        next = client->gets->next;
        free(client->gets);
    }
    free_view(client->view);
    free(client->quick);
    free(client->quick_known);
    free(client->seeds);
    free(client);
    /* @starter
    (void)client;
    @end */
}

/* ---- Membership polling ---- */

/* @solution */

/* Returns a pointer to a member's presence state, or NULL if the node is not in
 * the view. */
static enum presence *presence_of(const struct client *client, node_id node)
{
    const struct view *const view = client->view;

    for (size_t i = 0; view != NULL && i < view->count; i++)
        if (view->nodes[i] == node)
            return &view->presence[i];
    return NULL;
}

static bool is_present(const struct client *client, node_id node)
{
    const enum presence *const presence = presence_of(client, node);

    return presence != NULL && *presence == PRESENT;
}

/* Returns true if a member has gone missing since the last poll. */
static bool has_newly_missing(const struct view *view)
{
    for (size_t i = 0; view != NULL && i < view->count; i++)
        if (view->presence[i] == MISSING)
            return true;
    return false;
}

static uint64_t next_poll_us(const struct client *client)
{
    if (!client->polled)
        return 0;
    if (!client->replied)
        return client->polled_us + client->wait_us;
    /* Poll periodically, and immediately if the view looks stale
     * (section 6.4). */
    return has_newly_missing(client->view)
               ? 0
               : client->polled_us + client->poll_us;
}

/* Uses `random` to pick one of the members that are present, or any member if
 * all are missing. */
static node_id choose_member(const struct view *view, uint64_t random)
{
    size_t present = 0;

    assert(view->count > 0);
    for (size_t i = 0; i < view->count; i++)
        present += view->presence[i] == PRESENT;
    /* A view has at least r members, so the divisor is never 0.
     * NOLINTNEXTLINE(clang-analyzer-core.DivideZero) */
    random %= present > 0 ? present : view->count;
    for (size_t i = 0;; i++)
        if ((present == 0 || view->presence[i] == PRESENT) && random-- == 0)
            return view->nodes[i];
}

/* @starter
@end */

int client_ask(struct client *client, uint64_t now_us, uint64_t random,
               node_id *node)
{
    /* @solution */
    struct view *view;

    if (client == NULL || node == NULL)
        return DYN_EINVAL;
    if (now_us < next_poll_us(client))
        return DYN_ENOENT;
    view = client->view;
    *node = view == NULL ? client->seeds[random % client->seed_count]
                         : choose_member(view, random);
    client->polled = true;
    client->replied = false;
    client->polled_us = now_us;
    for (size_t i = 0; view != NULL && i < view->count; i++)
        if (view->presence[i] == MISSING)
            view->presence[i] = MISSING_AND_POLLED;
    return DYN_OK;
    /* @starter
    (void)client;
    (void)now_us;
    (void)random;
    (void)node;
    return DYN_ETODO;
    @end */
}

int client_next(const struct client *client, uint64_t *at_us)
{
    /* @solution */
    if (client == NULL || at_us == NULL)
        return DYN_EINVAL;
    *at_us = next_poll_us(client);
    return DYN_OK;
    /* @starter
    (void)client;
    (void)at_us;
    return DYN_ETODO;
    @end */
}

int client_learn(struct client *client, const struct client_view *view)
{
    /* @solution */
    struct view *created;

    if (client == NULL || view == NULL || view->nodes == NULL ||
        view->replicas == NULL || view->count < client->r ||
        view->count > CLIENT_NODES_MAX || view->partitions < 1 ||
        view->partitions > CLIENT_PARTITIONS_MAX || view->n < client->r ||
        view->n > view->count || view->n > CLIENT_REPLICAS_MAX ||
        (client->view != NULL && client->view->partitions != view->partitions))
        return DYN_EINVAL;
    if (client->view == NULL || view->stamp > client->view->stamp) {
        created = copy_view(view);
        if (created == NULL || make_quick(client, view->partitions) != DYN_OK) {
            free_view(created);
            return DYN_ENOMEM;
        }
        free_view(client->view);
        client->view = created;
    }
    client->replied = true;
    return DYN_OK;
    /* @starter
    (void)client;
    (void)view;
    return DYN_ETODO;
    @end */
}

int client_missing(struct client *client, node_id node)
{
    /* @solution */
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
    /* @starter
    (void)client;
    (void)node;
    return DYN_ETODO;
    @end */
}

/* ---- Requests ---- */

int client_get(struct client *client, uint32_t partition, uint64_t *get,
               node_id *nodes, size_t *count)
{
    /* @solution */
    const struct view *view;
    struct get *created;

    if (client == NULL || get == NULL || nodes == NULL || count == NULL)
        return DYN_EINVAL;
    view = client->view;
    if (view == NULL)
        return DYN_EUNAVAILABLE;
    if (partition >= view->partitions)
        return DYN_EINVAL;
    assert(view->n >= client->r && view->n <= CLIENT_REPLICAS_MAX);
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
    /* @starter
    (void)client;
    (void)partition;
    (void)get;
    (void)nodes;
    (void)count;
    return DYN_ETODO;
    @end */
}

int client_answered(struct client *client, uint64_t get, node_id node,
                    bool *over)
{
    /* @solution */
    struct get **at;
    enum presence *presence;
    size_t i = 0;

    if (client == NULL || over == NULL)
        return DYN_EINVAL;
    at = find(client, get);
    if (at == NULL)
        return DYN_ENOENT;
    while (i < (*at)->count && (*at)->replicas[i].node != node)
        i++;
    if (i == (*at)->count || (*at)->replicas[i].answered)
        return DYN_ENOENT;
    assert((*at)->answers < client->r); /* r replies complete a get */
    (*at)->replicas[i].answered = true;
    if ((*at)->answers++ == 0) {
        client->quick[(*at)->partition] = node;
        client->quick_known[(*at)->partition] = true;
    }
    presence = presence_of(client, node);
    if (presence != NULL)
        *presence = PRESENT;
    *over = (*at)->answers == client->r;
    if (*over)
        end_get(at);
    return DYN_OK;
    /* @starter
    (void)client;
    (void)get;
    (void)node;
    (void)over;
    return DYN_ETODO;
    @end */
}

int client_give_up(struct client *client, uint64_t get)
{
    /* @solution */
    struct get **at;

    if (client == NULL)
        return DYN_EINVAL;
    at = find(client, get);
    if (at == NULL)
        return DYN_ENOENT;
    end_get(at);
    return DYN_OK;
    /* @starter
    (void)client;
    (void)get;
    return DYN_ETODO;
    @end */
}

int client_coordinator(const struct client *client, uint32_t partition,
                       node_id *node)
{
    /* @solution */
    const node_id *replicas;
    uint32_t first = 0;

    if (client == NULL || node == NULL)
        return DYN_EINVAL;
    if (client->view == NULL)
        return DYN_EUNAVAILABLE;
    if (partition >= client->view->partitions)
        return DYN_EINVAL;
    assert(client->quick != NULL && client->quick_known != NULL);
    replicas = client->view->replicas + (size_t)partition * client->view->n;
    while (first < client->view->n && !is_present(client, replicas[first]))
        first++;
    *node = replicas[first == client->view->n ? 0 : first];
    /* Prefer the replica that replied fastest to the last read (section 5). */
    for (uint32_t i = 0; i < client->view->n; i++)
        if (client->quick_known[partition] &&
            replicas[i] == client->quick[partition] &&
            is_present(client, replicas[i]))
            *node = replicas[i];
    return DYN_OK;
    /* @starter
    (void)client;
    (void)partition;
    (void)node;
    return DYN_ETODO;
    @end */
}
