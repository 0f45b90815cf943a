// edition_rules.h: the judge's rules that differ between editions.
//
// Every rule applies to the current edition. A class that was handed an earlier
// one lacks some rules, so that it keeps its test cases and scores. This is the
// only file of the judge that knows edition numbers.
#pragma once

#include "judge/support/lab_file.h"

namespace judge
{

// The value of each rule is the first edition that has it.
enum class EditionRule : uint64_t {
    // Sales days include disk failures, and limit slow or incorrect pages.
    LostDisks = 5,
    // The shop's goal applies to the average of several days.
    AveragedDays = 6,
    // The shop's backing store delivers hints to their owners round-robin.
    FairHandoff = 6,
    // The shop's scripts also cover second copies, caches and retried changes.
    ExtendedShopScripts = 6,
    // Tests check that data was stored, even if the monitors are off.
    DurabilityChecks = 6,
    // Nodes must still make progress after hundreds of retries or rounds.
    LongRuns = 6,
    // The grader deducts points for a mistake in the part that contains it.
    CarryForward = 7,
    // In lab 1, only the tests about a boundary use inputs on that boundary.
    IsolatedBoundaries = 7,
    // In lab 2, the basic tests of a put do not require a durable counter.
    PutsBeforeRecovery = 7,
    // In lab 2, the first test of a get includes a value with a zero byte.
    BinaryFirstGet = 8,
    // In lab 4, a test of joins first checks that clients' gets complete.
    GetsBeforeJoins = 8,
};

inline bool HasRule(EditionRule rule)
{
    return TheLab().edition >= static_cast<uint64_t>(rule);
}

} // namespace judge
