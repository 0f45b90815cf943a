// memory_public_test.cc: public tests of clocks, sets and carts when an
// allocation fails.
#include "judge/api/contract_checks.h"
#include "lab3-vclock/harm_fixture.h"

namespace judge
{
namespace
{

GRADED_TEST(Clock, HandlesAllocationFailure,
            "A call that runs out of memory returns DYN_ENOMEM, changes "
            "nothing, and leaks nothing.")
{
    const Clock a = {{1, {1, 5}}, {9, {2, 5}}},
                b = {{2, {1, 5}}, {3, {1, 5}}, {4, {1, 5}}, {5, {1, 5}},
                     {6, {1, 5}}, {7, {1, 5}}, {9, {3, 6}}};
    StudentClock clock(t, a);
    const StudentClock from(t, b);
    std::optional<StudentClock> back;
    const auto same = [&] {
        ExpectClock(t, clock, a, "the clock is unchanged");
    };

    ExpectHandlesAllocationFailures(
        t, "vclock_decode",
        [&] { return StudentClock::Decode(t, BytesOf(b), &back); }, [] {});
    ExpectSameClock(t, *back, b, "the decoded clock");
    ExpectHandlesAllocationFailures(
        t, "vclock_copy", [&] { return from.Copy(&back); }, [] {});
    ExpectSameClock(t, *back, b, "the copy");
    ExpectHandlesAllocationFailures(
        t, "vclock_merge", [&] { return clock.Merge(from); }, same);
    ExpectSameClock(t, clock, Merged(a, b), "the merged clock");
    // Add enough entries to force a reallocation, whatever the initial capacity
    // is.
    Clock grown = Merged(a, b);
    for (node_id node = 100; node < 170; node++) {
        ExpectHandlesAllocationFailures(
            t, node % 2 == 0 ? "vclock_increment" : "vclock_raise",
            [&] {
                return node % 2 == 0
                           ? clock.Increment(node, /*time_ms=*/1)
                           : clock.Raise(node, /*counter=*/1, /*time_ms=*/1);
            },
            [&] { ExpectClock(t, clock, grown, "the clock is unchanged"); });
        grown[node] = {1, 1};
    }
    ExpectSameClock(t, clock, grown, "the clock");
    t.ExpectCode(DYN_OK, back->Merge(clock), "vclock_merge");
    ExpectSameClock(t, *back, grown, "the copy, merged with the clock");
}

GRADED_TEST(Siblings, HandlesAllocationFailure,
            "A call that runs out of memory returns DYN_ENOMEM, changes "
            "nothing, and leaks nothing.")
{
    const Clock below = {{1, {1, 5}}}, concurrent = {{2, {1, 5}}},
                above = {{1, {2, 6}}}, third = {{3, {1, 5}}};
    StudentSiblings set(t), from(t);
    SiblingsModel model, other;
    const StudentClock a(t, below), b(t, concurrent), c(t, above), d(t, third);
    std::optional<StudentSiblings> back;
    const auto same = [&] {
        ExpectVersions(t, set, model, "the set is unchanged");
    };
    const auto made = [&] {
        ExpectSameVersions(t, set, model, "the set after the call");
    };

    ExpectHandlesAllocationFailures(
        t, "siblings_add", [&] { return set.Add(a, "a"); }, same);
    model.Add(below, "a");
    ExpectHandlesAllocationFailures(
        t, "siblings_add", [&] { return set.Add(b, "b"); }, same);
    model.Add(concurrent, "b");
    t.ExpectCode(DYN_OK, from.Add(c, "c"), "siblings_add");
    t.ExpectCode(DYN_OK, from.Add(d, "d"), "siblings_add");
    other.Add(above, "c");
    other.Add(third, "d");
    ExpectHandlesAllocationFailures(
        t, "siblings_merge", [&] { return set.Merge(from); }, same);
    model.Merge(other);
    made();
    ExpectHandlesAllocationFailures(
        t, "siblings_put",
        [&] { return set.Put(a, /*node=*/1, /*time_ms=*/9, "e", /*most=*/0); },
        same);
    model.Put(below, /*node=*/1, /*time_ms=*/9, "e", /*most=*/0);
    made();
    ExpectHandlesAllocationFailures(
        t, "siblings_decode",
        [&] { return StudentSiblings::Decode(t, model.Bytes(), &back); },
        [] {});
    ExpectSameVersions(t, *back, model, "the decoded set");
    std::optional<StudentClock> context;
    ExpectHandlesAllocationFailures(
        t, "siblings_context", [&] { return set.Context(&context); }, same);
    ExpectSameClock(t, *context, model.Context(), "the context");
    // Supersede all versions with an addition. Then add a version with a put
    // that truncates its clock.
    t.ExpectCode(DYN_OK, context->Increment(/*node=*/4, /*time_ms=*/10),
                 "vclock_increment");
    const Clock all = context->All();
    ExpectHandlesAllocationFailures(
        t, "siblings_add", [&] { return set.Add(*context, "f"); }, same);
    model.Add(all, "f");
    made();
    const size_t most = CanTruncate(t) ? 3 : 0;
    ExpectHandlesAllocationFailures(
        t, "siblings_put",
        [&] {
            return set.Put(*context, /*node=*/5, /*time_ms=*/11, "g", most);
        },
        same);
    model.Put(all, /*node=*/5, /*time_ms=*/11, "g", most);
    made();
    t.ExpectCode(DYN_OK, back->Merge(set), "siblings_merge");
    ExpectSameVersions(t, *back, model, "the decoded set, merged with the set");
}

GRADED_TEST(Dotted, HandlesAllocationFailure,
            "A call that runs out of memory returns DYN_ENOMEM, changes "
            "nothing, and leaks nothing.")
{
    StudentDvv set(t), from(t);
    DvvModel model, other;
    const StudentClock empty(t), first(t, {{1, {1, 5}}});
    std::optional<StudentDvv> back;
    const auto same = [&] {
        ExpectVersions(t, set, model, "the set is unchanged");
    };
    const auto made = [&] {
        ExpectSameVersions(t, set, model, "the set after the call");
    };

    ExpectHandlesAllocationFailures(
        t, "dvv_put",
        [&] { return set.Put(empty, /*node=*/1, /*time_ms=*/5, "a"); }, same);
    model.Put({}, /*node=*/1, /*time_ms=*/5, "a");
    made();
    ExpectHandlesAllocationFailures(
        t, "dvv_put",
        [&] { return set.Put(first, /*node=*/1, /*time_ms=*/6, "b"); }, same);
    model.Put({{1, {1, 5}}}, /*node=*/1, /*time_ms=*/6, "b");
    made();
    t.ExpectCode(DYN_OK, from.Put(empty, /*node=*/2, /*time_ms=*/5, "c"),
                 "dvv_put");
    t.ExpectCode(DYN_OK, from.Put(empty, /*node=*/2, /*time_ms=*/6, "d"),
                 "dvv_put");
    other.Put({}, /*node=*/2, /*time_ms=*/5, "c");
    other.Put({}, /*node=*/2, /*time_ms=*/6, "d");
    ExpectHandlesAllocationFailures(
        t, "dvv_merge", [&] { return set.Merge(from); }, same);
    model.Merge(other);
    made();
    ExpectHandlesAllocationFailures(
        t, "dvv_decode",
        [&] { return StudentDvv::Decode(t, model.Bytes(), &back); }, [] {});
    ExpectSameVersions(t, *back, model, "the decoded set");
    std::optional<StudentClock> context;
    ExpectHandlesAllocationFailures(
        t, "dvv_context", [&] { return set.Context(&context); }, same);
    ExpectSameClock(t, *context, model.Context(), "the context");
    ExpectHandlesAllocationFailures(
        t, "dvv_put",
        [&] { return set.Put(*context, /*node=*/3, /*time_ms=*/7, "e"); },
        same);
    model.Put(model.Context(), /*node=*/3, /*time_ms=*/7, "e");
    made();
    t.ExpectCode(DYN_OK, back->Merge(set), "dvv_merge");
    ExpectSameVersions(t, *back, model, "the decoded set, merged with the set");
}

GRADED_TEST(Cart, HandlesAllocationFailure,
            "A call that runs out of memory returns DYN_ENOMEM, changes "
            "nothing, and leaks nothing.")
{
    StudentCart cart(t), from(t);
    Cart model, other;
    std::optional<StudentCart> back;
    const auto same = [&] {
        ExpectCart(t, cart.All(), model, "the cart is unchanged");
    };

    for (int i = 0; i < 20; i++) {
        const std::string item = Format("item{}", i);

        ExpectHandlesAllocationFailures(
            t, "cart_add", [&] { return cart.Add(item, 1); }, same);
        model[item] = 1;
        t.ExpectCode(DYN_OK, from.Add("other" + item, 2), "cart_add");
        other["other" + item] = 2;
    }
    ExpectHandlesAllocationFailures(
        t, "cart_merge", [&] { return cart.Merge(from); }, same);
    model = MergedCarts(model, other);
    ExpectSameCart(t, cart, model, "the merged cart");
    ExpectHandlesAllocationFailures(
        t, "cart_decode",
        [&] { return StudentCart::Decode(t, BytesOf(other), &back); }, [] {});
    ExpectSameCart(t, *back, other, "the decoded cart");
    ExpectHandlesAllocationFailures(
        t, "cart_reconcile",
        [&] {
            return StudentCart::Reconcile(
                t, {BytesOf(other), "", "pen=1 quill=2"}, &back);
        },
        [] {});
    ExpectSameCart(t, *back, MergedCarts(other, {{"pen", 1}, {"quill", 2}}),
                   "the reconciled cart");
    ExpectHandlesAllocationFailures(
        t, "cart_remove", [&] { return cart.Remove("item0"); }, same);
    model.erase("item0");
    t.ExpectCode(DYN_OK, cart.Merge(*back), "cart_merge");
    ExpectSameCart(t, cart, MergedCarts(model, back->All()), "the merged cart");
}

} // namespace
} // namespace judge
