// edition_rules.h: the judge's rules that differ between editions.
//
// A class keeps the cases and limits that it was handed. Code asks for a rule
// by name, so that only this table has edition numbers.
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
};

inline bool HasRule(EditionRule rule)
{
    return TheLab().edition >= static_cast<uint64_t>(rule);
}

} // namespace judge
