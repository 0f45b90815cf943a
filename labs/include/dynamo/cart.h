/* cart.h: a shopping cart built on get and put, as an example of semantic
 * reconciliation (section 4.4). You implement these functions in cart.c
 * (lab 3).
 *
 * The caller must close every cart that a function creates. */
#ifndef DYNAMO_CART_H
#define DYNAMO_CART_H

#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

/* ---- A cart ----
 *
 * A cart holds any number of items, each with a count of 1 .. UINT32_MAX. An
 * item's name is 1 .. CART_ITEM_MAX bytes long, and each byte is in '!' .. '~'
 * but is not '='. */

struct cart; /* defined in your file, or in a provided header */

enum { CART_ITEM_MAX = 64 }; /* in bytes */

/* Creates an empty cart. */
[[nodiscard]] int cart_open(struct cart **cart);

/* Frees the cart. NULL is allowed. */
void cart_close(struct cart *cart);

/* Adds `count` units of an item to the cart. `count` is at least 1. */
[[nodiscard]] int cart_add(struct cart *cart, struct slice item,
                           uint32_t count);

/* Removes all units of an item from the cart.
 * DYN_ENOENT (optional): the item is not in the cart. */
[[nodiscard]] int cart_remove(struct cart *cart, struct slice item);

/* Returns the number of distinct items. */
size_t cart_count(const struct cart *cart);

/* Finds the name and count of the item at `index`, counting from 0. The order
 * is up to you. *item is borrowed until the cart is modified.
 * DYN_ENOENT: `index` is not less than the number of items. */
[[nodiscard]] int cart_at(const struct cart *cart, size_t index,
                          struct slice *item, uint32_t *count);

/* ---- Reconciliation ---- */

/* Merges another cart into this cart. The result contains the items of both
 * carts, and an item that is in both gets the larger count. */
[[nodiscard]] int cart_merge(struct cart *into, const struct cart *from);

/* Creates a cart by merging the encoded carts that a get has returned. With no
 * values, the result is an empty cart. */
[[nodiscard]] int cart_reconcile(struct cart **cart, const struct slice *values,
                                 size_t count);

/* ---- Encoding ----
 *
 * A cart is encoded as text, such as "book=2 pen=1". Each item consists of its
 * name, '=' and its count in decimal without leading zeros. Items are separated
 * by one space, and are sorted by name in memcmp order, with a prefix sorting
 * first. An empty cart is encoded as zero bytes, whose pointer may be NULL. */

/* Serialises the cart, with the same conventions as vclock_encode. */
[[nodiscard]] int cart_encode(const struct cart *cart, uint8_t *bytes,
                              size_t capacity, size_t *length);

/* Creates a cart from the output of cart_encode. */
[[nodiscard]] int cart_decode(struct cart **cart, const uint8_t *bytes,
                              size_t length);

/* ---- Resurfacing items ---- */

enum cart_change { CART_ADDS = 1, CART_REMOVES = 2 };

/* The i-th write in a history, counting from 0. A client merges the carts that
 * it has read, either adds one unit of an item or removes the item, and puts
 * the result. */
struct cart_write {
    /* Bit k is set if this write has read the cart of write k, where k < i. */
    uint32_t read;
    /* An enum cart_change value. An item can be removed only if it is in the
     * cart. */
    uint32_t change;
    uint32_t item; /* an ID of your choice, 0 .. 255 */
};

enum { CART_WRITES_MAX = 32 };

struct cart_history {
    struct cart_write writes[CART_WRITES_MAX];
    size_t count;
    size_t removal; /* index of a write that removes an item */
};

/* Builds a history in which a deleted item resurfaces. The write at index
 * `removal` removes an item, and descends from every write that adds the item.
 * (A write descends from another if it has read that write's cart or the cart
 * of a descendant.) No version is lost: a client that reads afterwards gets the
 * carts of all writes that have no descendant, and merges them. The merged cart
 * must contain the removed item. */
[[nodiscard]] int cart_resurfacing(struct cart_history *history);

/* ---- Robustness (full track only) ----
 *
 * The rules at the end of vclock.h apply, including to item names and counts.
 * cart_reconcile fails if it cannot decode one of the values. */

#endif
