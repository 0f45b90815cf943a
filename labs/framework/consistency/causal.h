// causal.h: detects lost, invented, duplicated and obsolete values in a store
// whose gets return siblings and a context. The checker never inspects vector
// clocks. It derives causality from the values that each client had read.
#pragma once

#include "consistency/history.h"

#include <set>
#include <string>

namespace judge
{

struct CausalRules {
    // A get invoked at or after this position must see every put that was
    // acknowledged before the get was invoked.
    // - Use 0 if this applies to all gets (R + W > N with strict quorums).
    // - Use the position at which the replicas have converged if it applies
    //   only to the final reads.
    // - Use kNever to disable the check for lost writes.
    uint64_t sees_all_from = 0;
    // Whether several puts of a key may write the same value. For such a key,
    // the checker reports only values that no put can explain, and puts that no
    // returned value can have replaced.
    bool allows_repeats = false;
};

// A put carries the context of an earlier get. The put descends from the values
// that this get returned and, transitively, from their ancestors. It replaces
// exactly those values, whether or not it was acknowledged. Every successful
// get must satisfy these rules:
// - Each value was written by a put that was invoked before the get returned.
// - No value appears twice ("doubled write"), even if its put was
//   retransmitted.
// - No returned value replaces another returned value ("kept too long").
// - If the get must see all earlier puts (see CausalRules), it returns each
//   such put's value or a descendant. A violation is a "lost write", or a
//   "stale read" if a later get does see the put.
//
// Equivalently, the get returns the maximal elements of some set of puts that
// includes every put that the get must see.
//
// The verdict is Undecided if sees_all_from is neither 0 nor kNever, and there
// is an acknowledged put that no successful get was required to see.
//
// Puts are identified by their values. Throws InfraError if two puts of a key
// have the same value although the rules forbid it, or if a put's context does
// not come from a successful get of the same key that returned before the put
// was invoked.
Finding NothingIsLost(const History &history, const CausalRules &rules);

// Returns the value of `put` and the values of all puts that descend from it.
std::set<std::string> DescendantValues(const History &history,
                                       const Operation &put);

} // namespace judge
