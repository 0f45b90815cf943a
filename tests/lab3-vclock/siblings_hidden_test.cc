// siblings_hidden_test.cc: hidden tests of siblings.h and dvv.h.
#include "harness/api/contract_checks.h"
#include "lab3-vclock/versions_model.h"

namespace judge
{
namespace
{

// ---- Part B ----

GRADED_PROPERTY(Siblings, AreRightAfterAnyHistory, 40,
                "After any sequence of puts, gets and merges on several "
                "replicas, each replica holds exactly the versions that "
                "siblings.h specifies.")
{
    std::vector<StudentSiblings> sets;
    std::vector<SiblingsModel> models(3);
    std::vector<Clock> contexts = {{}};
    const uint64_t steps = t.Choose(12),
                   most = CanTruncate(t) ? t.Choose(3) : 0;

    for (int i = 0; i < 3; i++)
        sets.emplace_back(t);
    for (uint64_t i = 0; i < steps; i++) {
        const size_t at = t.Choose(3), from = t.Choose(3);

        switch (t.Choose(3)) {
        case 0: {
            const Clock &context = contexts[t.Choose(contexts.size())];
            const node_id node = static_cast<node_id>(at + 1);
            const std::string value(1, static_cast<char>('a' + i));
            const StudentClock made(t, context);
            const int expected = models[at].Put(context, node, i, value, most);

            t.ExpectCode(expected, sets[at].Put(made, node, i, value, most),
                         "siblings_put");
            break;
        }
        case 1:
            contexts.push_back(models[at].Context());
            ExpectClock(t, sets[at].Context(), contexts.back(), "the context");
            break;
        default:
            models[at].Merge(models[from]);
            t.ExpectCode(DYN_OK, sets[at].Merge(sets[from]), "siblings_merge");
        }
        ExpectVersions(t, sets[at], models[at], sets[at].Name());
    }
    for (size_t i = 0; i < sets.size(); i++)
        ExpectBytes(t, sets[i].Bytes(), models[i].Bytes(),
                    "the encoding of the set");
}

GRADED_TEST(Siblings, HaveNoLimit, "A set may have any number of siblings.")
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
    ExpectVersions(t, set, model, "300 siblings");
    ExpectBytes(t, set.Bytes(), model.Bytes(), "the encoding of the set");
    std::optional<StudentSiblings> back;
    t.ExpectCode(DYN_OK, StudentSiblings::Decode(t, model.Bytes(), &back),
                 "siblings_decode of a valid encoding");
    StudentSiblings merged(t);
    t.ExpectCode(DYN_OK, merged.Merge(*back), "siblings_merge");
    ExpectVersions(t, merged, model,
                   "the decoded set, merged into an empty set");
    // A clock may have more than ten entries if truncation is disabled or the
    // truncation limit is above ten.
    for (const size_t most : {0, 12}) {
        const StudentClock context(t, Truncated(all, 11));
        SiblingsModel expected;
        StudentSiblings put(t);

        expected.Put(Truncated(all, 11), 400, 500, "w", most);
        t.ExpectCode(DYN_OK, put.Put(context, 400, 500, "w", most),
                     "siblings_put");
        ExpectVersions(t, put, expected,
                       "a version whose clock has 12 entries");
    }
    ExpectClock(t, set.Context(), all, "the context of the set");
}

GRADED_TEST(Siblings, SayWhenThereIsNoMemory,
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
        ExpectVersions(t, set, model, "the set after the call");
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
        t, "siblings_put", [&] { return set.Put(a, 1, 9, "e", 0); }, same);
    model.Put(below, 1, 9, "e", 0);
    made();
    ExpectHandlesAllocationFailures(
        t, "siblings_decode",
        [&] { return StudentSiblings::Decode(t, model.Bytes(), &back); },
        [] {});
    ExpectVersions(t, *back, model, "the decoded set");
}

GRADED_PROPERTY(SiblingsBytes, AreRefusedOrComeBackAsTheyWere, 60,
                "siblings_decode accepts only input that siblings_encode "
                "could have produced.")
{
    SiblingsModel model;
    std::optional<StudentSiblings> set;

    for (uint64_t adds = t.Choose(4); adds > 0; adds--)
        model.Add(ChooseClock(t, 3, 2), "ab");
    const std::string bytes = Overwritten(t, model.Bytes());
    const int code = StudentSiblings::Decode(t, bytes, &set);
    if (code == DYN_OK || bytes == model.Bytes())
        ExpectDecoded(t, code, set, bytes);
    else
        t.ExpectCode(DYN_ECORRUPT, code,
                     "siblings_decode of an invalid encoding");
}

// ---- Part E: dotted version vectors ----

GRADED_TEST(Dotted, SaysWhenThereIsNoMemory,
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
        ExpectVersions(t, set, model, "the set after the call");
    };

    ExpectHandlesAllocationFailures(
        t, "dvv_put", [&] { return set.Put(empty, 1, 5, "a"); }, same);
    model.Put({}, 1, 5, "a");
    made();
    ExpectHandlesAllocationFailures(
        t, "dvv_put", [&] { return set.Put(first, 1, 6, "b"); }, same);
    model.Put({{1, {1, 5}}}, 1, 6, "b");
    made();
    t.ExpectCode(DYN_OK, from.Put(empty, 2, 5, "c"), "dvv_put");
    t.ExpectCode(DYN_OK, from.Put(empty, 2, 6, "d"), "dvv_put");
    other.Put({}, 2, 5, "c");
    other.Put({}, 2, 6, "d");
    ExpectHandlesAllocationFailures(
        t, "dvv_merge", [&] { return set.Merge(from); }, same);
    model.Merge(other);
    made();
    ExpectHandlesAllocationFailures(
        t, "dvv_decode",
        [&] { return StudentDvv::Decode(t, model.Bytes(), &back); }, [] {});
    ExpectVersions(t, *back, model, "the decoded set");
}

GRADED_PROPERTY(
    DottedBytes, AreRefusedOrComeBackAsTheyWere, 60,
    "dvv_decode accepts only input that dvv_encode could have produced.")
{
    DvvModel model;
    std::optional<StudentDvv> set;

    for (uint64_t puts = t.Choose(4); puts > 0; puts--)
        model.Put({}, static_cast<node_id>(t.Between(1, 2)), puts, "ab");
    const std::string bytes = Overwritten(t, model.Bytes());
    const int code = StudentDvv::Decode(t, bytes, &set);
    if (code == DYN_OK || bytes == model.Bytes())
        ExpectDecoded(t, code, set, bytes);
    else
        t.ExpectCode(DYN_ECORRUPT, code, "dvv_decode of an invalid encoding");
}

GRADED_TEST(Dotted, HasNoLimit, "A set may have any number of versions.")
{
    StudentDvv set(t);
    DvvModel model;
    const StudentClock empty(t);

    for (uint64_t i = 0; i < 300; i++) {
        const node_id node = static_cast<node_id>(i % 3 + 1);

        model.Put({}, node, i, "v");
        t.ExpectCode(DYN_OK, set.Put(empty, node, i, "v"), "dvv_put");
    }
    ExpectVersions(t, set, model, "300 versions");
    ExpectBytes(t, set.Bytes(), model.Bytes(), "the encoding of the set");
    std::optional<StudentDvv> back;
    t.ExpectCode(DYN_OK, StudentDvv::Decode(t, model.Bytes(), &back),
                 "dvv_decode of a valid encoding");
    StudentDvv merged(t);
    t.ExpectCode(DYN_OK, merged.Merge(*back), "dvv_merge");
    ExpectVersions(t, merged, model,
                   "the decoded set, merged into an empty set");
}

} // namespace
} // namespace judge
