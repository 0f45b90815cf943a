// cart_model.h: a simple reference model of cart.h, and simulated clients that
// share a cart.
#pragma once

#include "lab3-vclock/store_fixture.h"
#include "lab3-vclock/student_cart.h"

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

// A workload in which several clients share one cart. In each round, a client
// gets the cart and merges the siblings with the student's cart.c. It adds a
// unique item, sometimes removes an existing item, and puts the result with the
// context from its get.
struct CartClients {
    int clients = 3;
    uint64_t rounds = 3;   // maximum per client
    uint64_t pause_ms = 8; // exclusive upper bound on a client's think time
};

// Runs the workload on dvv_program. Checks that no version is lost, and that
// every item that was added and never removed is still in the cart.
void ExpectNoItemIsLost(Trial &t, const Setup &setup,
                        const CartClients &clients);

} // namespace judge
