/* client_state.c: creates and frees a client, and stores its view and its gets
 * in progress. */
#include "client_state.h"

#include "client_copies.h"

#include "dynamo/err.h"

#include <assert.h>
#include <stdlib.h>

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
    struct client_request *next;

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

/* ---- The view ---- */

bool client_is_valid_view(const struct client *client,
                          const struct client_view *view)
{
    return view != NULL && view->nodes != NULL && view->replicas != NULL &&
           view->count <= CLIENT_NODES_MAX && view->partitions >= 1 &&
           view->partitions <= CLIENT_PARTITIONS_MAX &&
           view->n >= client->config->r && view->n <= view->count &&
           view->n <= CLIENT_REPLICAS_MAX &&
           (client->view == NULL ||
            client->view->partitions == view->partitions);
}

/* Allocates `fastest` for the first view. Later views reuse it, because the
 * number of partitions never changes. Returns false if out of memory. */
static bool ensure_fastest(struct client *client, uint32_t partitions)
{
    if (client->fastest == NULL)
        client->fastest = calloc(partitions, sizeof *client->fastest);
    return client->fastest != NULL;
}

/* All members of the new view start out as present. */
int client_replace_view(struct client *client, const struct client_view *view)
{
    struct client_view *const created = client_copy_view(view);
    enum client_presence *const presence =
        calloc(view->count, sizeof *presence);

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

/* ---- Gets in progress ---- */

struct client_request *client_find_get(struct client *client, uint64_t number)
{
    struct client_request *get = client->gets;

    while (get != NULL && get->number != number)
        get = get->next;
    return get;
}

void client_end_get(struct client *client, struct client_request *get)
{
    struct client_request **at = &client->gets;

    while (*at != get)
        at = &(*at)->next;
    *at = get->next;
    free(get);
}

int client_get(struct client *client, uint32_t partition, uint64_t *get,
               node_id *nodes, size_t *count)
{
    const struct client_view *view;
    struct client_request *created;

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

int client_give_up(struct client *client, uint64_t get)
{
    struct client_request *found;

    if (client == NULL)
        return DYN_EINVAL;
    found = client_find_get(client, get);
    if (found == NULL)
        return DYN_ENOENT;
    client_end_get(client, found);
    return DYN_OK;
}
