/* cart.c: shopping carts, an example of semantic reconciliation (section 4.4).
 *
 * The interface is specified in dynamo/cart.h. */
#include "dynamo/cart.h"

#include "cart_storage.h"
#include "dynamo/err.h"

int cart_merge(struct cart *into, const struct cart *from)
{
    int rv;

    if (into == NULL || from == NULL)
        return DYN_EINVAL;
    /* Allocate first, so that `into` is unchanged if memory runs out. */
    rv = cart_reserve(into, cart_count(into) + cart_count(from));
    for (size_t i = 0; rv == DYN_OK && i < cart_count(from); i++) {
        struct slice item;
        uint32_t ours, theirs;

        (void)cart_at(from, i, &item, &theirs);
        ours = cart_quantity(into, item);
        /* Keep the larger count. The sum would include the units from a common
         * ancestor twice. */
        if (ours < theirs)
            rv = cart_add(into, item, theirs - ours);
    }
    return rv;
}

int cart_reconcile(struct cart **cart, const struct slice *values, size_t count)
{
    struct cart *created, *decoded;
    int rv;

    if (cart == NULL || (values == NULL && count > 0))
        return DYN_EINVAL;
    rv = cart_open(&created);
    if (rv != DYN_OK)
        return rv;
    for (size_t i = 0; rv == DYN_OK && i < count; i++) {
        rv = cart_decode(&decoded, values[i].data, values[i].size);
        if (rv != DYN_OK)
            break;
        rv = cart_merge(created, decoded);
        cart_close(decoded);
    }
    if (rv == DYN_OK)
        *cart = created;
    else
        cart_close(created);
    return rv;
}

int cart_resurfacing(struct cart_history *history)
{
    if (history == NULL)
        return DYN_EINVAL;
    /* Two clients read a cart that contains item 0. One removes the item, while
     * the other adds item 1 to its own copy. Merging the two carts brings item
     * 0 back (section 4.4). */
    *history = (struct cart_history){
        .writes = {{0, CART_ADDS, 0}, {1, CART_REMOVES, 0}, {1, CART_ADDS, 1}},
        .count = 3,
        .removal = 1,
    };
    return DYN_OK;
}
