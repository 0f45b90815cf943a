// order_search.h: searches for a linearization of one register's operations.
//
// The algorithm is that of Wing and Gong (1993): repeatedly choose the next
// operation from those that no pending operation precedes, and backtrack on
// failure. Lowe's cache (2017) avoids revisiting the same set of linearized
// operations. Four pruning rules speed up the search without affecting its
// result:
// - A get that returns the register's current value can be linearized
//   immediately. The search therefore branches only on puts, and the cache need
//   not record the register's value.
// - If no pending get returns a put's value, that put can be placed directly
//   before another put.
// - A put with an unknown outcome only matters directly before a get that reads
//   it.
// - The register's value cannot be overwritten while a pending get returns it
//   and no pending put writes it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <vector>

namespace judge
{

struct RegisterOperation {
    bool is_put;
    int value; // non-negative; 0 is the initial, never-written state
    uint64_t invoked;
    // UINT64_MAX marks a put with an unknown outcome, which may take effect at
    // any time after its invocation, or never. Gets must have returned.
    uint64_t returned;
};

struct OrderSearch {
    enum class Status { Found, None, StepLimit };

    Status status = Status::StepLimit;
    uint64_t steps = 0; // the number of steps used
};

// Searches for a linearization of `operations`, which must be sorted by
// `invoked`. Stops after `max_steps` steps. Time and memory use are
// proportional to the number of steps.
OrderSearch FindOrder(const std::vector<RegisterOperation> &operations,
                      uint64_t max_steps);

} // namespace judge
