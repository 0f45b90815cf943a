/* shop_wire.h: how a shop (dynamo/shop.h) runs as a node program in a host.
 *
 * The simulator and the host run on the same machine, so structs are passed as
 * raw bytes. The simulator validates everything that it receives.
 *
 *   event or action   representation
 *   the settings      open stores a struct shop_settings under any key
 *   the view          a "view" message with a struct shop_wire_view; the first
 *                     one triggers shop_open, whose result is the reply to
 *                     request SHOP_WIRE_OPEN
 *   a request         a put request whose value is a struct shop_request
 *   a reply           a reply, with one encoded cart for each key of a page
 *   a call            a "sync" message to the node, with the tag as its
 *                     operation and the encoded request as its payload
 *   a direct read     consecutive "versions?" messages with one key and tag
 *   a result          a "sync" message from the node, whose payload is a struct
 *                     shop_wire_call followed by the encoded reply */
#ifndef WIRE_SHOP_WIRE_H
#define WIRE_SHOP_WIRE_H

#include "dynamo/shop.h"

#define SHOP_WIRE_PROGRAM "shop"

enum {
    /* Reserved request IDs. The second reports an error from cart_encode. */
    SHOP_WIRE_OPEN = 0,
    SHOP_WIRE_CART_ERROR = 1,
    SHOP_WIRE_FIRST_REQUEST = 2,
};

/* The contents of a struct client_view. */
struct shop_wire_view {
    uint32_t stamp, count, n;
    node_id nodes[SHOP_NODES];
    node_id replicas[SHOP_PARTITIONS * SHOP_NODES];
};

struct shop_wire_call {
    uint64_t sent_ms;
    char key[SHOP_NAME_MAX];
    uint64_t is_put;
};

#endif
