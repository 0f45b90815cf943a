/* client.c: client-driven coordination (section 6.4).
 *
 * The interface is specified in dynamo/client.h. */
#include "dynamo/client.h"

#include "client_state.h"

#include "dynamo/err.h"

#include <assert.h>

int client_learn(struct client *client, const struct client_view *view)
{
    if (client == NULL || !client_is_valid_view(client, view))
        return DYN_EINVAL;
    if (client->view == NULL || view->stamp > client->view->stamp) {
        const int rv = client_replace_view(client, view);

        if (rv != DYN_OK)
            return rv;
    }
    client->replied = true;
    return DYN_OK;
}

int client_answered(struct client *client, uint64_t get, node_id node,
                    bool *over)
{
    struct client_request *found;
    size_t i = 0;

    if (client == NULL || over == NULL)
        return DYN_EINVAL;
    found = client_find_get(client, get);
    if (found == NULL)
        return DYN_ENOENT;
    while (i < found->count && found->replicas[i].node != node)
        i++;
    if (i == found->count || found->replicas[i].answered)
        return DYN_ENOENT;
    assert(found->replies < client->config->r); /* r replies complete a get */
    found->replicas[i].answered = true;
    if (found->replies++ == 0) {
        client->fastest[found->partition].node = node;
        client->fastest[found->partition].known = true;
    }
    client_mark_present(client, node);
    *over = found->replies == client->config->r;
    if (*over)
        client_end_get(client, found);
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
    while (first < client->view->n &&
           !client_is_present(client, replicas[first]))
        first++;
    *node = replicas[first == client->view->n ? 0 : first];
    /* Prefer the replica that replied fastest to the last read (section 5). */
    for (uint32_t i = 0; i < client->view->n; i++)
        if (client->fastest[partition].known &&
            replicas[i] == client->fastest[partition].node &&
            client_is_present(client, replicas[i]))
            *node = replicas[i];
    return DYN_OK;
}
