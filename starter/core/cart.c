/* cart.c: shopping carts, an example of semantic reconciliation (section 4.4).
 * This is part F.
 *
 * The interface is specified in dynamo/cart.h.
 * The provided code is described in labs/provided/cart_storage.h. */
#include "dynamo/cart.h"

#include "cart_storage.h"
#include "dynamo/err.h"

#include <stdlib.h>

int cart_merge(struct cart *into, const struct cart *from)
{
    (void)into;
    (void)from;
    return DYN_ETODO;
}

int cart_reconcile(struct cart **cart, const struct slice *values, size_t count)
{
    (void)cart;
    (void)values;
    (void)count;
    return DYN_ETODO;
}

int cart_resurfacing(struct cart_history *history)
{
    (void)history;
    return DYN_ETODO;
}
