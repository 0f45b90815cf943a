/* client.c: an implementation that keeps the members and their state in one
 * array, and the gets in progress in a growable array. */
#include "dynamo/client.h"

#include "dynamo/err.h"

#include <stdlib.h>
#include <string.h>

struct member {
    node_id name;
    uint64_t
        /* number of the first poll after it went missing, or 0 if not
         * missing */
        missed;
};

struct get {
    uint64_t number;
    uint32_t partition, asked, answered;
    node_id
        nodes[CLIENT_REPLICAS_MAX]; /* replicas that have replied come first */
};

struct client {
    struct client_config config;
    node_id *seeds;
    /* number of polls sent; due time of the next poll */
    uint64_t questions, due_us;
    uint64_t last_us;
    bool told;               /* whether the last poll has been answered */
    struct client_view view; /* its arrays are NULL until a view is received */
    struct member *members;
    int64_t *quick; /* preferred node of each partition, or -1 */
    struct get *gets;
    size_t get_count, get_room;
    uint64_t next_get;
};

int client_open(struct client **client, const struct client_config *config)
{
    struct client *made;

    if (client == NULL || config == NULL || config->seeds == NULL ||
        config->seed_count - 1 >= CLIENT_NODES_MAX ||
        config->r - 1 >= CLIENT_REPLICAS_MAX ||
        config->poll_us - 1 >= CLIENT_US_MAX ||
        config->wait_us - 1 >= config->poll_us)
        return DYN_EINVAL;
    made = calloc(1, sizeof *made);
    if (made == NULL)
        return DYN_ENOMEM;
    made->config = *config;
    made->seeds = malloc(config->seed_count * sizeof *made->seeds);
    if (made->seeds == NULL) {
        free(made);
        return DYN_ENOMEM;
    }
    memcpy(made->seeds, config->seeds,
           config->seed_count * sizeof *made->seeds);
    *client = made;
    return DYN_OK;
}

void client_close(struct client *client)
{
    if (client == NULL)
        return;
    free(client->seeds);
    free((void *)(uintptr_t)client->view.replicas);
    free(client->members);
    free(client->quick);
    free(client->gets);
    free(client);
}

static struct member *member(const struct client *client, node_id name)
{
    for (size_t i = 0; i < client->view.count; i++)
        if (client->members[i].name == name)
            return &client->members[i];
    return NULL;
}

int client_next(const struct client *client, uint64_t *at_us)
{
    if (client == NULL || at_us == NULL)
        return DYN_EINVAL;
    *at_us = client->due_us;
    for (size_t i = 0; i < client->view.count && client->told; i++)
        if (client->members[i].missed == client->questions + 1)
            *at_us = 0;
    return DYN_OK;
}

int client_ask(struct client *client, uint64_t now_us, uint64_t random,
               node_id *node)
{
    size_t there = 0, all;
    uint64_t at_us;

    if (client == NULL || node == NULL)
        return DYN_EINVAL;
    (void)client_next(client, &at_us);
    if (at_us > now_us)
        return DYN_ENOENT;
    for (size_t i = 0; i < client->view.count; i++)
        there += client->members[i].missed == 0;
    all =
        client->view.count > 0 ? client->view.count : client->config.seed_count;
    random %= there > 0 ? there : all;
    if (client->view.count == 0)
        *node = client->seeds[random];
    for (size_t i = 0; i < client->view.count; i++)
        if ((there == 0 || client->members[i].missed == 0) && random-- == 0) {
            *node = client->members[i].name;
            break;
        }
    client->questions++;
    client->told = false;
    client->last_us = now_us;
    client->due_us = now_us + client->config.wait_us;
    return DYN_OK;
}

/* Installs a newer view and frees the old view. */
static int replace(struct client *client, const struct client_view *view)
{
    const size_t places = (size_t)view->n * view->partitions;
    node_id *const replicas = malloc(places * sizeof *replicas);
    struct member *const members = calloc(view->count, sizeof *members);
    int64_t *quick = client->quick;

    if (quick == NULL)
        quick = malloc(view->partitions * sizeof *quick);
    if (replicas == NULL || members == NULL || quick == NULL) {
        free(replicas);
        free(members);
        if (quick != client->quick)
            free(quick);
        return DYN_ENOMEM;
    }
    memcpy(replicas, view->replicas, places * sizeof *replicas);
    for (size_t i = 0; i < view->count; i++)
        members[i].name = view->nodes[i];
    for (uint32_t i = 0; client->quick == NULL && i < view->partitions; i++)
        quick[i] = -1;
    free((void *)(uintptr_t)client->view.replicas);
    free(client->members);
    client->view = *view;
    client->view.nodes = NULL;
    client->view.replicas = replicas;
    client->members = members;
    client->quick = quick;
    return DYN_OK;
}

int client_learn(struct client *client, const struct client_view *view)
{
    const bool first = client != NULL && client->view.count == 0;
    int rv = DYN_OK;

    if (client == NULL || view == NULL || view->nodes == NULL ||
        view->replicas == NULL || view->n < client->config.r ||
        view->n > CLIENT_REPLICAS_MAX || view->count < view->n ||
        view->count > CLIENT_NODES_MAX ||
        view->partitions - 1 >= CLIENT_PARTITIONS_MAX ||
        (!first && view->partitions != client->view.partitions))
        return DYN_EINVAL;
    if (first || client->view.stamp < view->stamp)
        rv = replace(client, view);
    if (rv == DYN_OK && client->questions > 0) {
        client->told = true;
        client->due_us = client->last_us + client->config.poll_us;
    }
    return rv;
}

int client_missing(struct client *client, node_id node)
{
    struct member *found;

    if (client == NULL)
        return DYN_EINVAL;
    found = member(client, node);
    if (found == NULL)
        return DYN_ENOENT;
    if (found->missed != 0)
        return DYN_EEXIST;
    found->missed = client->questions + 1;
    return DYN_OK;
}

int client_get(struct client *client, uint32_t partition, uint64_t *get,
               node_id *nodes, size_t *count)
{
    struct get *made;
    size_t bytes;

    if (client == NULL || get == NULL || nodes == NULL || count == NULL)
        return DYN_EINVAL;
    if (client->view.count == 0)
        return DYN_EUNAVAILABLE;
    if (partition >= client->view.partitions)
        return DYN_EINVAL;
    if (client->get_count == client->get_room) {
        made = realloc(client->gets,
                       (client->get_room + 16) * sizeof *client->gets);
        if (made == NULL)
            return DYN_ENOMEM;
        client->gets = made;
        client->get_room += 16;
    }
    made = &client->gets[client->get_count++];
    *made = (struct get){.number = client->next_get++,
                         .partition = partition,
                         .asked = client->view.n};
    bytes = client->view.n * sizeof *nodes;
    memcpy(made->nodes,
           client->view.replicas + (size_t)partition * client->view.n, bytes);
    memcpy(nodes, made->nodes, bytes);
    *get = made->number;
    *count = made->asked;
    return DYN_OK;
}

static struct get *under_way(struct client *client, uint64_t number)
{
    for (size_t i = 0; i < client->get_count; i++)
        if (client->gets[i].number == number)
            return &client->gets[i];
    return NULL;
}

int client_give_up(struct client *client, uint64_t get)
{
    struct get *found;

    if (client == NULL)
        return DYN_EINVAL;
    found = under_way(client, get);
    if (found == NULL)
        return DYN_ENOENT;
    *found = client->gets[--client->get_count];
    return DYN_OK;
}

int client_answered(struct client *client, uint64_t get, node_id node,
                    bool *over)
{
    struct member *found;
    struct get *of;
    uint32_t i;

    if (client == NULL || over == NULL)
        return DYN_EINVAL;
    of = under_way(client, get);
    if (of == NULL)
        return DYN_ENOENT;
    for (i = of->answered; i < of->asked && of->nodes[i] != node;)
        i++;
    if (i == of->asked)
        return DYN_ENOENT;
    of->nodes[i] = of->nodes[of->answered];
    of->nodes[of->answered] = node;
    if (of->answered++ == 0)
        client->quick[of->partition] = node;
    found = member(client, node);
    if (found != NULL)
        found->missed = 0;
    *over = of->answered >= client->config.r;
    return *over ? client_give_up(client, get) : DYN_OK;
}

int client_coordinator(const struct client *client, uint32_t partition,
                       node_id *node)
{
    const node_id *replicas;
    int64_t chosen = -1;

    if (client == NULL || node == NULL)
        return DYN_EINVAL;
    if (client->view.count == 0)
        return DYN_EUNAVAILABLE;
    if (partition >= client->view.partitions)
        return DYN_EINVAL;
    replicas = client->view.replicas + (size_t)partition * client->view.n;
    for (uint32_t i = 0; i < client->view.n; i++)
        if (member(client, replicas[i])->missed == 0 &&
            (chosen < 0 || replicas[i] == client->quick[partition]))
            chosen = replicas[i];
    *node = chosen < 0 ? replicas[0] : (node_id)chosen;
    return DYN_OK;
}
