// student_cart.h: test-side proxy for cart.h. The student's code runs in the
// host process.
#pragma once

#include "lab3-vclock/student_clock.h"

extern "C" {
#include "dynamo/cart.h"
}

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// The model of a cart maps each item to its count.
using Cart = std::map<std::string, uint64_t>;

// Formats a cart as "2 of 'book', 1 of 'pen'" or as "an empty cart".
std::string Show(const Cart &cart);

class StudentCart : public StudentObject
{
  public:
    // Calls cart_open and then cart_add for each item. All calls must succeed.
    explicit StudentCart(Trial &t, const Cart &cart = {});
    static int Decode(Trial &t, const std::string &bytes,
                      std::optional<StudentCart> *cart);
    static int Reconcile(Trial &t, const std::vector<std::string> &values,
                         std::optional<StudentCart> *cart);

    int Add(const std::string &item, uint64_t count);
    int Remove(const std::string &item);
    uint64_t Count() const;
    int At(uint64_t index, std::string *item, uint64_t *count) const;
    // Returns all items, and checks that they are in ascending order.
    Cart All() const;
    int Merge(const StudentCart &from);
    Encoded Encode(uint64_t capacity) const
    {
        return EncodeInto(capacity);
    }
    std::string Bytes() const; // fails the test if encoding fails

  private:
    StudentCart(Trial &t, Unopened) : StudentObject(t, "cart", "cart")
    {
    }
};

// Calls cart_resurfacing and returns its error code.
int StudentResurfacing(Trial &t, cart_history *history);

void ExpectCartNullsRefused(Trial &t);

} // namespace judge
