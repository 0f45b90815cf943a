#include "lab3-vclock/harm_fixture.h"

#include <algorithm>

namespace judge
{

Harm HarmOfValues(const std::multiset<std::string> &seen,
                  const std::multiset<std::string> &expected)
{
    return seen == expected ? Harm::None : Harm::Unsafe;
}

Harm HarmOfClock(const Clock &seen, const Clock &expected)
{
    return OrderOf(seen, expected) == VCLOCK_EQUAL ? Harm::None : Harm::Unsafe;
}

void ExpectOrder(Trial &t, int seen, const Clock &a, const Clock &b)
{
    const int expected = OrderOf(a, b);

    // A false conflict keeps a superseded version, and a false order discards a
    // current one. Either of two equal versions may be discarded.
    if (seen == VCLOCK_CONCURRENT ||
        (seen >= VCLOCK_EQUAL && seen <= VCLOCK_AFTER &&
         expected != VCLOCK_EQUAL))
        t.Guards(Harm::Unsafe);
    t.Expect(seen == expected,
             Format("{} for {} and {}", ShowOrder(expected), Show(a), Show(b)),
             ShowOrder(seen));
    t.Guards(Harm::None);
}

void ExpectWaiting(Trial &t, World *world, int op, const std::string &rule)
{
    const Operation &operation = OperationOf(*world, op);

    if (Succeeded(operation))
        t.Guards(Harm::Unsafe);
    ExpectPending(world, op, rule);
}

void ExpectSameClock(Trial &t, const StudentClock &seen, const Clock &expected,
                     const std::string &what)
{
    const Clock all = seen.All();

    t.Guards(HarmOfClock(all, expected));
    ExpectClock(t, seen, all, expected, what);
    t.Guards(Harm::None);
}

void ExpectSameVersions(Trial &t, const StudentSiblings &seen,
                        const SiblingsModel &expected, const std::string &what)
{
    const std::vector<ClockedVersion> all = seen.All();
    std::multiset<std::string> values, expected_values;
    Clock context;

    for (const ClockedVersion &version : all) {
        values.insert(version.value);
        context = Merged(context, version.clock);
    }
    for (const auto &[bytes, version] : expected.Versions())
        expected_values.insert(version.value);
    t.Guards(values != expected_values
                 ? HarmOfValues(values, expected_values)
                 : HarmOfClock(context, expected.Context()));
    ExpectVersions(t, all, expected, what);
    t.Guards(Harm::None);
}

void ExpectSameVersions(Trial &t, const StudentDvv &seen,
                        const DvvModel &expected, const std::string &what)
{
    const std::map<Dot, std::string> all = seen.All();

    t.Guards(Harm::Unsafe);
    ExpectVersions(t, all, expected, what);
    t.Guards(Harm::None);
    ExpectSameClock(t, seen.Context(), expected.Context(),
                    what + " (checking the set's clock)");
}

void ExpectSameSet(Trial &t, const std::string &seen,
                   const std::string &expected, const std::string &what)
{
    if (seen != expected)
        t.Guards(HarmOfValues(ValuesOf(seen), ValuesOf(expected)));
    ExpectSet(t, seen, expected, what);
}

void ExpectSameCart(Trial &t, const StudentCart &seen, const Cart &expected,
                    const std::string &what)
{
    const Cart all = seen.All();

    // The cart lacks units that a client has added.
    if (MergedCarts(all, expected) != all)
        t.Guards(Harm::Unsafe);
    ExpectCart(t, all, expected, what);
}

} // namespace judge
