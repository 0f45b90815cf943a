// counters_public_test.cc: public tests of clocks, sets and carts whose
// counters have grown too large for a narrow integer type. They use the twins
// of the files that precede this one in unit_public.cc.
#include "lab3-vclock/harm_fixture.h"

namespace judge
{
namespace
{

// For each of these bit counts n, some integer or floating-point type can
// represent 2^n - 1 exactly, but not 2^n + 1.
constexpr int kCounterBits[] = {8, 16, 31, 32, 53};

// ---- Part A ----

// Catches counters that are truncated by a narrow variable, and comparisons
// that use subtraction.
GRADED_TEST(Clock, HandlesLargeCounters,
            "Counters keep growing, and clocks are compared and merged by "
            "their exact counters, however many writes a key has had.")
{
    for (const int bits : kCounterBits) {
        const uint64_t limit = uint64_t{1} << bits;
        Clock model = {{1, {limit - 1, 5}}, {2, {1, 5}}};
        StudentClock clock(t, model);

        for (const uint64_t counter : {limit, limit + 1}) {
            t.ExpectCode(DYN_OK, clock.Increment(/*node=*/1, /*time_ms=*/5),
                         "vclock_increment");
            model[1].counter = counter;
            ExpectSameClock(t, clock, model, "the clock");
        }
        ExpectCounter(t, clock, /*node=*/1, /*expected=*/limit + 1);
        for (const uint64_t lower : {uint64_t{1}, limit - 1, limit}) {
            const Clock older = {{1, {lower, 9}}, {2, {1, 5}}};
            StudentClock other(t, older);

            ExpectOrder(t, other.Compare(clock), older, model);
            ExpectOrder(t, clock.Compare(other), model, older);
            t.ExpectCode(DYN_OK, clock.Merge(other), "vclock_merge");
            t.ExpectCode(DYN_OK, other.Merge(clock), "vclock_merge");
            ExpectSameClock(t, clock, model, "the newer clock is unchanged");
            ExpectSameClock(t, other, model, "the merged clock");
        }
    }
}

// ---- Part B ----

// Catches a put whose counter wraps around. The new version then looks older
// than the versions that it should supersede.
GRADED_TEST(SiblingsPut, HandlesLargeCounters,
            "A put gets the coordinator's next counter, and supersedes the "
            "versions that it has read, however many writes a key has had.")
{
    for (const int bits : kCounterBits) {
        const uint64_t limit = uint64_t{1} << bits;
        const Clock first = {{1, {1, 5}}}, read = {{1, {limit - 1, 5}}};
        SetTwin twin(t), stale(t);

        stale.Add(first, "first");
        twin.Add(read, "old");
        twin.Put(read, /*node=*/1, /*time_ms=*/6, "a");
        // This put's counter must come from the set.
        twin.Put(first, /*node=*/1, /*time_ms=*/7, "b");
        // The context of this put does not include 'b'.
        twin.Put(first, /*node=*/2, /*time_ms=*/8, "c");
        ExpectSameVersions(t, twin.set, twin.model, "'b' and 'c'");
        stale.Merge(twin);
        ExpectSameVersions(t, stale.set, stale.model,
                           "'b' and 'c', which supersede 'first'");
        ExpectSameClock(t, stale.set.Context(), stale.model.Context(),
                        "the context of the set");
        // This put's counter must come from its context.
        stale.Put({{1, {limit + 2, 8}}, {2, {1, 8}}}, /*node=*/1,
                  /*time_ms=*/9, "d");
        ExpectSameVersions(t, stale.set, stale.model, "only 'd'");
    }
}

// ---- Part E ----

// Catches dots that are compared by their lower bits, or packed into one
// integer with too few bits for the counter.
GRADED_TEST(Dotted, HandlesLargeCounters,
            "Puts and merges keep exactly the versions that have not been "
            "superseded, however many writes a key has had.")
{
    for (const int bits : kCounterBits) {
        const uint64_t limit = uint64_t{1} << bits;
        DottedTwin twin(t), stale(t), other(t);

        stale.Put({}, /*node=*/2, /*time_ms=*/5, "first");
        other.Put({}, /*node=*/3, /*time_ms=*/5, "unread");
        twin.Merge(other);
        twin.Put({{2, {limit - 2, 5}}}, /*node=*/2, /*time_ms=*/6, "a");
        twin.Put({}, /*node=*/2, /*time_ms=*/7, "b");
        twin.Put({{2, {1, 5}}}, /*node=*/2, /*time_ms=*/8, "c");
        ExpectSameVersions(t, twin.set, twin.model,
                           "'a', 'b', 'c' and 'unread'");
        other.Merge(twin);
        twin.Merge(stale);
        stale.Merge(twin);
        ExpectSameVersions(t, twin.set, twin.model,
                           "the same versions, because 'first' is superseded");
        ExpectSameVersions(t, stale.set, stale.model,
                           "the same versions, because 'first' is superseded");
        twin.Put({{2, {limit, 7}}}, /*node=*/1, /*time_ms=*/9, "d");
        other.Merge(twin);
        ExpectSameVersions(t, other.set, other.model, "'c', 'd' and 'unread'");
    }
}

// ---- Part F ----

// Catches counts that are stored in a narrow or signed variable.
GRADED_TEST(CartMerge, HandlesLargeCounts,
            "An item that is in several carts gets the largest count, however "
            "large the counts are.")
{
    for (const int bits : {8, 16, 31}) {
        const uint64_t limit = uint64_t{1} << bits;
        const Cart a = {{"cup", 1}, {"ink", limit - 1}, {"pen", limit + 2}},
                   b = {{"cup", limit + 1}, {"ink", limit}, {"pen", 1}};
        StudentCart cart(t, a);
        std::optional<StudentCart> reconciled;

        t.ExpectCode(DYN_OK, cart.Merge(StudentCart(t, b)), "cart_merge");
        ExpectSameCart(t, cart, MergedCarts(a, b),
                       Show(a) + ", merged with " + Show(b));
        t.ExpectCode(
            DYN_OK,
            StudentCart::Reconcile(t, {BytesOf(b), BytesOf(a)}, &reconciled),
            "cart_reconcile");
        ExpectSameCart(t, *reconciled, MergedCarts(a, b),
                       "the merge of both values");
    }
}

} // namespace
} // namespace judge
