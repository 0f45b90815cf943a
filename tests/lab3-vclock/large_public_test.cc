// large_public_test.cc: public tests of clocks, sets and carts with hundreds of
// elements.
#include "judge/api/contract_checks.h"
#include "lab3-vclock/harm_fixture.h"

namespace judge
{
namespace
{

GRADED_TEST(Clock, HandlesManyEntries,
            "A clock may have any number of entries.")
{
    StudentClock even(t), odd(t);
    Clock both;

    for (node_id node = 0; node < 600; node++) {
        StudentClock &clock = node % 2 == 0 ? even : odd;

        both[node * 7000001u] = {node + 1, node};
        t.ExpectCode(DYN_OK, clock.Raise(node * 7000001u, node + 1, node),
                     "vclock_raise");
    }
    const Clock odd_entries = odd.All(), even_entries = even.All();
    ExpectOrder(t, even.Compare(odd), even_entries, odd_entries);
    t.ExpectCode(DYN_OK, even.Merge(odd), "vclock_merge");
    ExpectSameClock(t, even, both, "the merged clock");
    ExpectBytes(t, even.Bytes(), BytesOf(both),
                "the encoding of the merged clock");
    std::optional<StudentClock> back;
    t.ExpectCode(DYN_OK, StudentClock::Decode(t, BytesOf(both), &back),
                 "vclock_decode of a valid encoding");
    ExpectSameClock(t, *back, both, "the decoded clock");
    // Compare two clocks that differ only in their last entry.
    const node_id last = both.rbegin()->first;
    t.ExpectCode(DYN_OK,
                 back->Raise(last, both[last].counter + 1, /*time_ms=*/7),
                 "vclock_raise");
    const Clock raised = back->All();
    ExpectOrder(t, even.Compare(*back), both, raised);
}

GRADED_TEST(Siblings, HandlesManyVersions,
            "A set may have any number of siblings.")
{
    StudentSiblings set(t);
    SiblingsModel model;
    Clock all;

    for (node_id node = 1; node <= 300; node++) {
        const Clock clock = {{node, {1, node}}};
        const StudentClock made(t, clock);

        all[node] = {1, node};
        model.Add(clock, "v");
        t.ExpectCode(DYN_OK, set.Add(made, "v"), "siblings_add");
    }
    ExpectSameVersions(t, set, model, "300 siblings");
    ExpectBytes(t, set.Bytes(), model.Bytes(), "the encoding of the set");
    std::optional<StudentSiblings> back;
    t.ExpectCode(DYN_OK, StudentSiblings::Decode(t, model.Bytes(), &back),
                 "siblings_decode of a valid encoding");
    StudentSiblings merged(t);
    t.ExpectCode(DYN_OK, merged.Merge(*back), "siblings_merge");
    ExpectSameVersions(t, merged, model,
                       "the decoded set, merged into an empty set");
    // A clock may have more than ten entries if truncation is disabled or the
    // truncation limit is above ten.
    for (const size_t most : {0, 12}) {
        const StudentClock context(t, Truncated(all, /*most=*/11));
        SiblingsModel expected;
        StudentSiblings put(t);

        expected.Put(Truncated(all, /*most=*/11), /*node=*/400, /*time_ms=*/500,
                     "w", most);
        t.ExpectCode(DYN_OK,
                     put.Put(context, /*node=*/400, /*time_ms=*/500, "w", most),
                     "siblings_put");
        ExpectSameVersions(t, put, expected,
                           "a version whose clock has 12 entries");
    }
    ExpectSameClock(t, set.Context(), all, "the context of the set");
    // One put supersedes every third version.
    Clock read;
    for (node_id node = 3; node <= 300; node += 3)
        read[node] = all[node];
    t.ExpectCode(DYN_OK,
                 set.Put(StudentClock(t, read), /*node=*/299, /*time_ms=*/500,
                         "w", /*most=*/0),
                 "siblings_put");
    model.Put(read, /*node=*/299, /*time_ms=*/500, "w", /*most=*/0);
    t.ExpectCode(DYN_OK, merged.Merge(set), "siblings_merge");
    ExpectSameVersions(t, merged, model, "the set after a put and a merge");
}

GRADED_TEST(Dotted, HandlesManyVersions,
            "A set may have any number of versions.")
{
    StudentDvv set(t);
    DvvModel model;
    const StudentClock empty(t);

    for (uint64_t i = 0; i < 140; i++) {
        const node_id node = static_cast<node_id>(i % 3 + 1);

        model.Put({}, node, i, "v");
        t.ExpectCode(DYN_OK, set.Put(empty, node, i, "v"), "dvv_put");
    }
    ExpectSameVersions(t, set, model, "140 versions");
    ExpectBytes(t, set.Bytes(), model.Bytes(), "the encoding of the set");
    std::optional<StudentDvv> back;
    t.ExpectCode(DYN_OK, StudentDvv::Decode(t, model.Bytes(), &back),
                 "dvv_decode of a valid encoding");
    StudentDvv merged(t);
    t.ExpectCode(DYN_OK, merged.Merge(*back), "dvv_merge");
    ExpectSameVersions(t, merged, model,
                       "the decoded set, merged into an empty set");
    // One put supersedes some versions of two nodes.
    const Clock read = {{1, {40, 0}}, {3, {33, 0}}};
    t.ExpectCode(
        DYN_OK,
        set.Put(StudentClock(t, read), /*node=*/2, /*time_ms=*/500, "w"),
        "dvv_put");
    model.Put(read, /*node=*/2, /*time_ms=*/500, "w");
    t.ExpectCode(DYN_OK, merged.Merge(set), "dvv_merge");
    ExpectSameVersions(t, merged, model, "the set after a put and a merge");
}

GRADED_TEST(Cart, HandlesManyItems,
            "A cart may have any number of items and siblings.")
{
    StudentCart even(t), odd(t);
    Cart both;
    std::optional<StudentCart> back;

    // Add items of varying lengths in scrambled order.
    for (uint64_t i = 0; i < 400; i++) {
        const std::string item = std::to_string(i * 7919 % 400) +
                                 std::string(i % (CART_ITEM_MAX - 3), 'x');

        both[item] = i + 1;
        t.ExpectCode(DYN_OK, (i % 2 == 0 ? even : odd).Add(item, i + 1),
                     "cart_add");
    }
    t.ExpectCode(DYN_OK, even.Merge(odd), "cart_merge");
    ExpectSameCart(t, even, both, "the merged cart");
    t.Expect(even.Bytes() == BytesOf(both), "the encoding specified in cart.h",
             "a different encoding");
    t.ExpectCode(DYN_OK, StudentCart::Decode(t, BytesOf(both), &back),
                 "cart_decode of a valid encoding");
    ExpectSameCart(t, *back, both, "the decoded cart");
    std::vector<std::string> siblings;
    Cart merged;
    for (uint64_t i = 0; i < 40; i++) {
        siblings.push_back(ValueName(i) + "=1");
        merged[ValueName(i)] = 1;
    }
    t.ExpectCode(DYN_OK, StudentCart::Reconcile(t, siblings, &back),
                 "cart_reconcile");
    ExpectSameCart(t, *back, merged, "the merge of 40 siblings");
}

} // namespace
} // namespace judge
