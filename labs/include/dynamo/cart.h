/* cart.h: a shopping cart built on get and put, as an example of semantic
 * reconciliation (section 4.4). You implement these functions in cart.c (lab 3,
 * part F).
 *
 * The store returns all siblings of a key because it cannot interpret their
 * values, but the application can. A client merges the sibling carts, modifies
 * the result, and puts it with the context from its get. As a result, an added
 * item is never lost. Two anomalies remain: the count of an item may be too low
 * if two clients add it concurrently, and a deleted item can resurface.
 *
 * Ownership: the caller must close every cart that it opens or decodes. Pointer
 * arguments are borrowed only for the duration of the call, and do not point
 * into the cart that is being modified.
 *
 * Errors: see err.h. NULL pointers and DYN_ENOMEM are handled as in vclock.h. A
 * function that fails has no effect. */
#ifndef DYNAMO_CART_H
#define DYNAMO_CART_H

#include "dynamo/slice.h"

#include <stddef.h>
#include <stdint.h>

/* ---- A cart ----
 *
 * A cart holds items, each with a count of 1 .. UINT32_MAX. An item's name is
 * 1 .. CART_ITEM_MAX bytes long, and each byte is in '!' .. '~' but is not '='.
 * Functions reject any other name with DYN_EINVAL. */

struct cart; /* defined by your implementation */

enum { CART_ITEM_MAX = 64 }; /* in bytes */

/* Creates an empty cart and stores it in *cart. The caller must close it. */
int cart_open(struct cart **cart);

/* Frees the cart. NULL is allowed. */
void cart_close(struct cart *cart);

/* Adds `count` units of an item to the cart.
 * DYN_EINVAL: `count` is 0.
 * DYN_ERANGE: the item's count would exceed UINT32_MAX. */
int cart_add(struct cart *cart, struct slice item, uint32_t count);

/* Removes all units of an item from the cart.
 * DYN_EINVAL: the name is not a valid item name.
 * DYN_ENOENT: the item is not in the cart. */
int cart_remove(struct cart *cart, struct slice item);

/* Returns the number of distinct items. */
size_t cart_count(const struct cart *cart);

/* Finds the name and count of the item at `index`, counting from 0. Items are
 * sorted in ascending memcmp order, with a prefix sorting first. *item is
 * borrowed until the cart is modified.
 * DYN_ENOENT: `index` is not less than the number of items. */
int cart_at(const struct cart *cart, size_t index, struct slice *item,
            uint32_t *count);

/* ---- Reconciliation ---- */

/* Merges another cart into this cart. The result contains the items of both
 * carts, and an item that is in both gets the larger count. (Adding the counts
 * would double-count units inherited from a common ancestor. The drawback of
 * taking the larger count is that it can miss units that one side has added
 * since that ancestor.) Merging is order-independent and idempotent. The two
 * arguments may be the same cart. */
int cart_merge(struct cart *into, const struct cart *from);

/* Creates a cart by merging the values returned by a get. Each value is the
 * output of cart_encode. With no values, the result is an empty cart. The
 * result is stored in *cart, and the caller must close it. If cart_decode
 * rejects any value, this function returns the error for the first rejected
 * value. */
int cart_reconcile(struct cart **cart, const struct slice *values,
                   size_t count);

/* ---- Encoding ----
 *
 * A cart is encoded as text, such as "book=2 pen=1". Each item consists of its
 * name, '=' and its count in decimal without leading zeros. Items are separated
 * by one space and appear in the order of cart_at. An empty cart is encoded as
 * zero bytes. */

/* Serialises the cart. Sets *length to the length of the encoding in bytes,
 * even on DYN_ERANGE.
 * DYN_ERANGE: the length exceeds `capacity`; nothing is written to bytes[]. */
int cart_encode(const struct cart *cart, uint8_t *bytes, size_t capacity,
                size_t *length);

/* Creates a cart from the output of cart_encode and stores it in *cart. The
 * caller must close it. The input comes from a client and must be treated as
 * untrusted.
 * DYN_ECORRUPT: cart_encode could not have produced the input. */
int cart_decode(struct cart **cart, const uint8_t *bytes, size_t length);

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
    /* The item's ID, 0 .. 255. You may assign IDs freely, as long as an item
     * always has the same ID. */
    uint32_t item;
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
int cart_resurfacing(struct cart_history *history);

#endif
