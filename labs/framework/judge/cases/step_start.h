// step_start.h: marks the steps of a random test, so that they can be deleted
// one at a time (shrink.h).
#pragma once

#include <cstddef>
#include <cstdint>

namespace judge
{

// The first choice that a test makes after it has run student code.
struct StepStart {
    size_t index; // in the list of choices
    uint64_t bound;
};

} // namespace judge
