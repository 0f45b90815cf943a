/* client_copies.h: deep copies of the structs that client.c only borrows.
 *
 * A copy and its arrays are a single allocation, which the caller releases with
 * free(). Both functions return NULL if out of memory. */
#ifndef CLIENT_COPIES_H
#define CLIENT_COPIES_H

#include "dynamo/client.h"

struct client_config *client_copy_config(const struct client_config *config);

struct client_view *client_copy_view(const struct client_view *view);

#endif
