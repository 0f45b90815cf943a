// similar_public_test.cc: public tests of clocks, sets and carts that are easy
// to mistake for each other, because they have equal values or differ only at
// their end. They use the twins of the files that precede this one in
// unit_public.cc.
#include "lab3-vclock/harm_fixture.h"
#include "simulator/colliding_keys.h"

namespace judge
{
namespace
{

// Node IDs that collide in any small table whose size is a power of two or a
// power of ten.
constexpr node_id kCollidingIds[] = {1, 1 + (1 << 16), 1 + 1000000,
                                     1 + (1u << 31)};

// Returns a clock in which nodes 1 to `entries` each have a counter of 1.
Clock LongClock(node_id entries)
{
    Clock clock;

    for (node_id node = 1; node <= entries; node++)
        clock[node] = {1, 5};
    return clock;
}

// ---- Part A ----

// Checks the order of two clocks, and then merges the second into the first.
void ExpectComparedAndMerged(Trial &t, StudentClock *x, const Clock &a,
                             const StudentClock &y, const Clock &b)
{
    ExpectOrder(t, x->Compare(y), a, b);
    ExpectOrder(t, y.Compare(*x), b, a);
    t.ExpectCode(DYN_OK, x->Merge(y), "vclock_merge");
    if (x->All() != Merged(a, b)) // the full check needs a call for each entry
        ExpectSameClock(t, *x, Merged(a, b), "the merged clock");
}

// Catches comparisons that stop early, and tables or bit masks that are indexed
// by node ID.
GRADED_TEST(Clock, DistinguishesSimilarClocks,
            "Every entry counts when clocks are compared or merged, even in "
            "long clocks that differ only in their last entries.")
{
    constexpr node_id kEntries = 260;
    const Clock common = LongClock(kEntries);
    const StudentClock base(t, common);
    // Each pair gives the entry to increment in `x` and the entry to increment
    // in `y`.
    const std::pair<node_id, node_id> changes[] = {
        {kEntries - 1, kEntries}, {1, kEntries}, {kEntries + 1, kEntries + 2}};

    for (const auto &[first, second] : changes) {
        StudentClock x = base.Copy(), y = base.Copy();
        Clock a = common, b = common;

        t.ExpectCode(DYN_OK, x.Increment(first, /*time_ms=*/5),
                     "vclock_increment");
        t.ExpectCode(DYN_OK, y.Increment(second, /*time_ms=*/5),
                     "vclock_increment");
        a[first] = {CounterOf(common, first) + 1, 5};
        b[second] = {CounterOf(common, second) + 1, 5};
        ExpectOrder(t, base.Compare(y), common, b);
        ExpectComparedAndMerged(t, &x, a, y, b);
    }
    StudentClock all(t);
    Clock seen;
    for (const node_id node : kCollidingIds) {
        const Clock one = {{node, {1, 5}}};

        ExpectComparedAndMerged(t, &all, seen, StudentClock(t, one), one);
        seen = Merged(seen, one);
    }
}

// ---- Part D ----

// Catches a search for the oldest entry that covers only a part of the clock.
GRADED_TEST(Truncation, HandlesManyEntries,
            "Truncation removes the oldest entries, wherever they are in a "
            "long clock.")
{
    constexpr node_id kEntries = 260;
    Clock clock = LongClock(kEntries);

    clock[kEntries].time_ms = 4;
    clock[kEntries - 1].time_ms = 6;
    StudentClock made(t, clock);
    for (const size_t most : {kEntries - 1, 1u})
        clock = ExpectTruncates(t, &made, clock, most);
}

// ---- Part B ----

// Catches a set that identifies versions by their values.
GRADED_TEST(Siblings, DistinguishesVersionsWithEqualValues,
            "Versions with equal values are different versions if their clocks "
            "differ. Putting a value again creates a new version.")
{
    SetTwin twin(t), replica(t);
    const auto replicate = [&](const std::string &what) {
        ExpectSameVersions(t, twin.set, twin.model, what);
        replica.Merge(twin);
        ExpectSameVersions(t, replica.set, replica.model,
                           what + ", after a merge");
        ExpectSameClock(t, replica.set.Context(), replica.model.Context(),
                        "the context of the merged set");
    };

    twin.Put({}, /*node=*/1, /*time_ms=*/5, "a");
    replicate("the first version");
    twin.Put(twin.model.Context(), /*node=*/1, /*time_ms=*/5, "a");
    replicate("a second version with the same value");
    twin.Put(twin.model.Context(), /*node=*/2, /*time_ms=*/5, "a");
    replicate("a third version with the same value");
    twin.Put({}, /*node=*/3, /*time_ms=*/5, "a");
    replicate("two siblings with the same value");
    twin.Put(twin.model.Context(), /*node=*/1, /*time_ms=*/5, "a");
    replicate("one version that supersedes both siblings");
}

// Makes *twin hold the versions of `model`.
template <class Twin, class Model>
void Load(Twin *twin, const Model &model)
{
    using Set = decltype(twin->set);
    std::optional<Set> decoded;

    twin->t.ExpectCode(DYN_OK, Set::Decode(twin->t, model.Bytes(), &decoded),
                       "decoding a valid encoding");
    twin->set = *decoded;
    twin->model = model;
}

// Checks a large set by comparing its encoding, which needs only one call. If
// the encodings differ, falls back to comparing the individual versions.
template <class Twin>
void ExpectLargeSet(const Twin &twin, const std::string &what)
{
    if (twin.set.Bytes() != twin.model.Bytes())
        ExpectSameVersions(twin.t, twin.set, twin.model, what);
}

// Catches a merge that treats two sets or two clocks as equal because they have
// a common prefix, and loops that stop after the first few versions.
GRADED_TEST(Siblings, DistinguishesSimilarSets,
            "Every version and every clock entry counts, even in large sets "
            "that differ only at their end.")
{
    constexpr node_id kVersions = 130;
    SiblingsModel common;
    SetTwin twin(t), other(t), branches(t);

    for (node_id node = 1; node <= kVersions; node++)
        common.Add({{node, {1, 5}}}, "v");
    Load(&twin, common);
    Load(&other, common);
    // The put's counter must come from the last version.
    other.Put({}, kVersions, /*time_ms=*/5, "w");
    twin.Merge(other);
    twin.Add({{kVersions, {1, 5}}}, "v");
    ExpectLargeSet(twin, "the merge of two sets that differ only in their last "
                         "version");

    const Clock read = LongClock(/*entries=*/34);
    for (const node_id node : kCollidingIds) {
        SetTwin branch(t);

        branch.Put(read, 100 + node, /*time_ms=*/5, "v");
        branches.Merge(branch);
    }
    ExpectSameVersions(t, branches.set, branches.model,
                       "siblings whose clocks differ only in their last entry");
    ExpectSameClock(t, branches.set.Context(), branches.model.Context(),
                    "the context of the set");
}

// ---- Part E ----

// Catches a set that identifies versions by their values.
GRADED_TEST(Dotted, DistinguishesVersionsWithEqualValues,
            "Versions with equal values are different versions if their dots "
            "differ. Putting a value again creates a new version.")
{
    DottedTwin twin(t), replica(t), old(t);
    const auto replicate = [&](const std::string &what) {
        ExpectSameVersions(t, twin.set, twin.model, what);
        replica.Merge(twin);
        replica.Merge(old);
        ExpectSameVersions(t, replica.set, replica.model,
                           what + ", after a merge");
    };

    twin.Put({}, /*node=*/1, /*time_ms=*/5, "a");
    old.Merge(twin);
    replicate("the first version");
    const Clock read = twin.model.Context();
    twin.Put(read, /*node=*/1, /*time_ms=*/5, "a");
    replicate("a second version with the same value");
    twin.Put(read, /*node=*/1, /*time_ms=*/5, "a");
    replicate("two siblings with the same value and the same context");
    twin.Put(twin.model.Context(), /*node=*/2, /*time_ms=*/5, "a");
    replicate("one version that supersedes both siblings");
}

// Catches a merge that treats two sets as equal because they have a common
// prefix, and tables or bit masks that are indexed by position or by node ID.
GRADED_TEST(Dotted, DistinguishesSimilarSets,
            "Every version and every clock entry counts, even in large sets "
            "that differ only at their end.")
{
    constexpr node_id kVersions = 260;
    DvvModel common;
    DottedTwin twin(t), other(t), old(t), branches(t);

    for (node_id node = 1; node <= kVersions; node++)
        common.Put({}, node, /*time_ms=*/5, "v");
    for (DottedTwin *each : {&twin, &other, &old})
        Load(each, common);
    other.Put({{kVersions, {1, 5}}}, kVersions, /*time_ms=*/5, "w");
    twin.Merge(other);
    twin.Merge(old);
    ExpectLargeSet(twin, "the merge of sets that differ only in their last "
                         "version");

    for (const node_id node : kCollidingIds) {
        DottedTwin branch(t);

        branch.Put({}, node, /*time_ms=*/5, "v");
        branches.Merge(branch);
    }
    branches.Put({{kCollidingIds[0], {1, 5}}}, /*node=*/2, /*time_ms=*/5, "w");
    ExpectSameVersions(t, branches.set, branches.model,
                       "all versions except the one that 'w' has read");
}

// ---- Part F ----

// Catches code that skips a cart that looks like an earlier one, or that merges
// only the first values or items.
GRADED_TEST(CartReconcile, DistinguishesSimilarCarts,
            "Every item of every value counts, even if the values are large, "
            "repeat each other, or differ only at their end.")
{
    std::optional<StudentCart> cart;
    const auto reconcile = [&](const std::vector<Cart> &carts,
                               const std::string &what) {
        std::vector<std::string> values;
        Cart merged;

        for (const Cart &each : carts) {
            values.push_back(BytesOf(each));
            merged = MergedCarts(merged, each);
        }
        t.ExpectCode(DYN_OK, StudentCart::Reconcile(t, values, &cart),
                     "cart_reconcile");
        ExpectSameCart(t, *cart, merged, "the merge of " + what);
    };
    Cart common;

    // The names collide under common hash functions.
    for (const std::string &key : CollidingKeys(/*count=*/280))
        if (CartOf(key + "=1"))
            common[key] = 1;
    const auto with = [&](const std::string &item, uint64_t count) {
        return MergedCarts(common, {{item, count}});
    };
    reconcile({with("~a", 1), with("~a", 2), with("~b", 2)},
              "three large carts that differ only in their last item");
    reconcile({{{"ab", 1}, {"c", 2}}, {{"ab", 2}, {"c", 1}}, {{"ba", 1}}},
              "carts that have the same characters in different orders");

    std::vector<Cart> repeated(260, {{"book", 2}});
    repeated.push_back({{"book", 2}, {"pen", 1}});
    reconcile(repeated, "260 equal carts and one that has another item");
}

} // namespace
} // namespace judge
