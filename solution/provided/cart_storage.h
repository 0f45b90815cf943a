/* cart_storage.h: the container that holds a cart's items.
 *
 * All functions of dynamo/cart.h except cart_merge, cart_reconcile and
 * cart_resurfacing are provided along with this header. `struct cart` is
 * opaque, so use those functions to list and modify the items. */
#ifndef CART_STORAGE_H
#define CART_STORAGE_H

#include "dynamo/cart.h"

#include <stddef.h>
#include <stdint.h>

/* Returns the number of units of an item, or 0 if it is not in the cart. */
uint32_t cart_quantity(const struct cart *cart, struct slice item);

/* Preallocates space for `capacity` distinct items, so that cart_add cannot run
 * out of memory up to that size. Calling this function is optional. It
 * invalidates the names that cart_at has returned.
 * DYN_ENOMEM: the allocation failed, and the cart is unchanged. */
int cart_reserve(struct cart *cart, size_t capacity);

#endif
