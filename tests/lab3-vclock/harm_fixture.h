// harm_fixture.h: comparisons with the models that also declare the harm that a
// difference would do in a store. Only public tests may use them.
#pragma once

#include "lab3-vclock/cart_model.h"

#include <set>
#include <string>

namespace judge
{

// A missing value can lose a write. An extra value lets a get return a value
// that was superseded.
Harm HarmOfValues(const std::multiset<std::string> &seen,
                  const std::multiset<std::string> &expected);
// A counter that is too high makes a put supersede versions that its client has
// not read. A counter that is too low makes it keep versions that it has read.
Harm HarmOfClock(const Clock &seen, const Clock &expected);

// Checks the result of vclock_compare(a, b), which is `seen`.
void ExpectOrder(Trial &t, int seen, const Clock &a, const Clock &b);

// Like ExpectPending, for an operation that does not have a quorum yet.
void ExpectWaiting(Trial &t, World *world, int op, const std::string &rule);

// These are like ExpectClock, ExpectVersions, ExpectSet and ExpectCart.
void ExpectSameClock(Trial &t, const StudentClock &seen, const Clock &expected,
                     const std::string &what);
void ExpectSameVersions(Trial &t, const StudentSiblings &seen,
                        const SiblingsModel &expected, const std::string &what);
void ExpectSameVersions(Trial &t, const StudentDvv &seen,
                        const DvvModel &expected, const std::string &what);
void ExpectSameSet(Trial &t, const std::string &seen,
                   const std::string &expected, const std::string &what);
void ExpectSameCart(Trial &t, const StudentCart &seen, const Cart &expected,
                    const std::string &what);

} // namespace judge
