// edition_rules.h: the judge's rules that differ between editions.
//
// Test cases and limits stay fixed once an edition is released. Rules are
// looked up by name, so that tests need no edition numbers.
#pragma once

#include "judge/support/lab_file.h"

namespace judge
{

// The value of each rule is the first edition that has it.
enum class EditionRule : uint64_t {
    // The grader charges a mistake only where it was made.
    CarryForward = 7,
    // In lab 1, only the tests about a boundary use inputs on that boundary.
    IsolatedBoundaries = 7,
    // In lab 2, the basic tests of a put do not require a durable counter.
    PutsBeforeRecovery = 7,
};

inline bool HasRule(EditionRule rule)
{
    return TheLab().edition >= static_cast<uint64_t>(rule);
}

} // namespace judge
