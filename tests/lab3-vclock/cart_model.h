// cart_model.h: a simple reference model of cart.h, and simulated clients that
// share a cart.
#pragma once

#include "lab3-vclock/store_fixture.h"
#include "lab3-vclock/student_cart.h"
#include "simulator/generator.h"

#include <string>
#include <vector>

namespace judge
{

Cart MergedCarts(const Cart &a, const Cart &b);
std::string BytesOf(const Cart &cart);
// Decodes a cart. Returns nullopt if the input is not a valid encoding.
std::optional<Cart> CartOf(const std::string &bytes);

// Generates a random cart. Names and counts come from small sets, so that two
// carts often have items in common. Counts reach 2^31 only if `extreme` is set.
Cart ChooseCart(Trial &t, bool extreme = false);

void ExpectCart(Trial &t, const Cart &seen, const Cart &expected,
                const std::string &what);

// Returns the cart that each write in a history produces. Fails the test if the
// history is invalid.
std::vector<Cart> CartsOf(Trial &t, const cart_history &history);

// Runs a random case on dvv_program, in which several clients share one cart.
// For each put, a client gets the cart and merges the siblings with the
// student's cart.c. It adds a unique item, and sometimes removes another.
// Checks that no version is lost, and that every item that was added and never
// removed is still in the cart.
void ExpectNoItemIsLost(Trial &t, const Faults &faults);

} // namespace judge
