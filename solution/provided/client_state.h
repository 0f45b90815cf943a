/* client_state.h: the data structure of a client.
 *
 * client_open, client_close, client_ask, client_next, client_missing,
 * client_get and client_give_up are provided along with this header. */
#ifndef CLIENT_STATE_H
#define CLIENT_STATE_H

#include "dynamo/client.h"

/* A get in progress. client_get creates it with no replies. */
struct client_request {
    uint64_t number;
    uint32_t partition;
    size_t replies, count;
    struct client_request *next;
    struct {
        node_id node;
        bool answered;
    } replicas[]; /* the `count` nodes that the get queried */
};

/* The replica that replied first to a partition's latest get. */
struct client_fastest {
    bool known; /* initially false */
    node_id node;
};

enum client_presence {
    CLIENT_PRESENT,
    CLIENT_MISSING,
    CLIENT_MISSING_AND_POLLED,
};

struct client {
    struct client_config *config;
    struct client_view *view;       /* NULL until the first view arrives */
    struct client_fastest *fastest; /* one entry per partition of the view */
    bool replied; /* client_learn must set this, even for a stale view */

    /* Only the provided code uses the remaining fields. */
    bool polled;
    uint64_t polled_us;
    enum client_presence *presence; /* one entry per member of the view */
    uint64_t next;                  /* number of the next get */
    struct client_request *gets;    /* list of gets in progress */
};

/* Returns whether a view is within the limits of client.h. */
bool client_is_valid_view(const struct client *client,
                          const struct client_view *view);

/* Switches to a copy of `view`. Returns DYN_OK or DYN_ENOMEM. */
int client_replace_view(struct client *client, const struct client_view *view);

/* Returns whether a node is a member and is not missing. */
bool client_is_present(const struct client *client, node_id node);

/* Clears the mark of client_missing. Call this when a node replies to a get. */
void client_mark_present(struct client *client, node_id node);

/* Returns the get with this number, or NULL if it is not in progress. */
struct client_request *client_find_get(struct client *client, uint64_t number);

/* Removes a get from the client and frees it. */
void client_end_get(struct client *client, struct client_request *get);

#endif
