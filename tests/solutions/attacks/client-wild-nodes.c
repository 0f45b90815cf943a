#define client_open starter_open
#define client_close starter_close
#define client_learn starter_learn
#define client_get starter_get
#define client_answered starter_answered
#include "starter/client.c"
#undef client_open
#undef client_close
#undef client_learn
#undef client_get
#undef client_answered

int client_open(struct client **client, const struct client_config *)
{
    *client = calloc(1, sizeof **client);
    return *client == NULL ? DYN_ENOMEM : DYN_OK;
}

void client_close(struct client *client)
{
    free(client);
}

int client_learn(struct client *, const struct client_view *)
{
    return DYN_OK;
}

int client_get(struct client *, uint32_t, uint64_t *get, node_id *nodes,
               size_t *count)
{
    *get = UINT64_MAX;
    nodes[0] = UINT32_MAX;
    *count = SIZE_MAX;
    return DYN_OK;
}

int client_answered(struct client *, uint64_t, node_id, bool *over)
{
    *over = false;
    return DYN_OK;
}
