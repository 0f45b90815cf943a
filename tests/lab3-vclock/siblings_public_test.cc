// siblings_public_test.cc: public tests of siblings.h.
#include "judge/api/contract_checks.h"
#include "judge/support/bytes.h"
#include "judge/support/lab_file.h"
#include "lab3-vclock/harm_fixture.h"

#include <algorithm>

namespace judge
{
namespace
{

// ---- Part B ----

// The student's set and the reference model. Tests apply the same operations to
// both.
struct SetTwin {
    explicit SetTwin(Trial &trial) : t(trial), set(trial)
    {
    }

    void Add(const Clock &clock, const std::string &value)
    {
        const StudentClock made(t, clock);
        const int expected = model.Add(clock, value);
        const int code = set.Add(made, value);

        if (expected == DYN_OK && code == DYN_EEXIST)
            t.Guards(Harm::Unsafe);
        t.ExpectCode(
            expected, code,
            expected == DYN_OK
                ? "siblings_add of a version that no version in the set "
                  "supersedes"
                : "siblings_add of a version that is already in the set or is "
                  "superseded");
    }

    void Put(const Clock &context, node_id node, uint64_t time_ms,
             const std::string &value, size_t most = 0)
    {
        const StudentClock made(t, context);
        const std::vector<PutOutcome> outcomes =
            OutcomesOfPut(model, context, node, time_ms, value, most);
        const int code = set.Put(made, node, time_ms, value, most);
        const PutOutcome *expected = &outcomes[0];

        if (outcomes.size() > 1)
            for (const PutOutcome &outcome : outcomes)
                if (code == outcome.code && HasVersions(set, outcome.set))
                    expected = &outcome;
        t.ExpectCode(expected->code, code, "siblings_put");
        model = expected->set;
        ExpectClock(t, made, context, "the context is unchanged");
    }

    void Merge(const SetTwin &from)
    {
        t.ExpectCode(DYN_OK, set.Merge(from.set), "siblings_merge");
        model.Merge(from.model);
    }

    Trial &t;
    StudentSiblings set;
    SiblingsModel model;
};

std::string Value(uint64_t number)
{
    return std::string(1, static_cast<char>('a' + number % 26));
}

// Keeping a superseded version shows clients deleted data. Dropping a version
// that is not superseded loses a write.
GRADED_PROPERTY(Siblings, DropsOnlySupersededVersions, /*cases=*/100,
                "A set keeps exactly the versions that no other version "
                "supersedes, regardless of the order in which they were "
                "added.")
{
    const NumberRange range(t);
    SetTwin twin(t);
    const uint64_t adds = t.Choose(8);

    for (uint64_t i = 0; i < adds; i++) {
        twin.Add(range.Choose(/*nodes=*/3, /*most=*/2), Value(i));
        ExpectSameVersions(t, twin.set, twin.model, "the set");
    }
}

GRADED_TEST(
    Siblings, KeepsConcurrentVersionsWithACommonAncestor,
    "Two versions are siblings if each has a higher counter than the other "
    "for some node, even if their counters for another node are equal.")
{
    SetTwin twin(t);

    twin.Add({{1, {2, 0}}, {2, {1, 0}}}, "a");
    twin.Add({{1, {2, 0}}, {3, {1, 0}}}, "b");
    ExpectSameVersions(t, twin.set, twin.model, "two siblings");
    twin.Add({{1, {2, 0}}}, "c");
    twin.Add({{1, {2, 9}}, {2, {1, 9}}}, "d");
    ExpectSameVersions(t, twin.set, twin.model, "the same two siblings");
    twin.Add({{1, {2, 0}}, {2, {1, 0}}, {3, {1, 0}}}, "e");
    ExpectSameVersions(t, twin.set, twin.model,
                       "one version that supersedes both siblings");
}

// Replicas that receive the same versions in different orders must converge.
GRADED_PROPERTY(SiblingsMerge, KeepsOnlyConcurrentVersions, /*cases=*/80,
                "A merge keeps exactly the versions from both sets that no "
                "other version supersedes, regardless of the merge order.")
{
    const NumberRange range(t);
    SetTwin a(t), b(t), c(t);

    for (SetTwin *twin : {&a, &b, &c})
        for (uint64_t adds = t.Choose(4); adds > 0; adds--) {
            Clock clock = range.Choose(/*nodes=*/3, /*most=*/2);
            std::string value = "v";

            // A version has the same value and timestamps in every set.
            for (auto &[node, stamp] : clock) {
                stamp.time_ms = stamp.counter;
                value += Value(node) + std::to_string(stamp.counter);
            }
            twin->Add(clock, value);
        }
    SetTwin left(t), right(t);
    for (const SetTwin *from : {&a, &b, &c, &a})
        left.Merge(*from);
    for (const SetTwin *from : {&c, &a, &b})
        right.Merge(*from);
    ExpectSameVersions(t, left.set, left.model,
                       "the merge of the first, second and third sets");
    ExpectSameVersions(t, right.set, right.model,
                       "the merge of the third, first and second sets");
    ExpectSameVersions(t, a.set, a.model, "the `from` set is unchanged");
}

// If the context covers only one sibling, the client's next put fails to
// supersede the other siblings, even though the client has read them.
GRADED_PROPERTY(
    SiblingsContext, CoversAllVersions, /*cases=*/60,
    "The context that a get returns is the merge of the clocks of all "
    "versions in the set.")
{
    const NumberRange range(t);
    SetTwin twin(t);
    const uint64_t adds = t.Choose(5);

    for (uint64_t i = 0; i < adds; i++)
        twin.Add(range.Choose(/*nodes=*/4, /*most=*/2), Value(i));
    ExpectSameClock(t, twin.set.Context(), twin.model.Context(),
                    "the context of the set");
    ExpectSameVersions(t, twin.set, twin.model, "the set is unchanged");
}

GRADED_TEST(SiblingsPut, SupersedesVersionsCoveredByContext,
            "A put supersedes the versions that its context covers. All "
            "other versions stay in the set.")
{
    SetTwin twin(t);

    twin.Put({}, /*node=*/1, /*time_ms=*/1000, "a");
    const Clock read = twin.model.Context();
    twin.Put(read, /*node=*/2, /*time_ms=*/1001, "b");
    ExpectSameVersions(t, twin.set, twin.model,
                       "only 'b', which descends from 'a'");
    twin.Put(read, /*node=*/3, /*time_ms=*/1002, "c");
    ExpectSameVersions(t, twin.set, twin.model,
                       "'b' and 'c', which both descend from 'a'");
    twin.Put(twin.model.Context(), /*node=*/1, /*time_ms=*/1003, "d");
    ExpectSameVersions(t, twin.set, twin.model,
                       "only 'd', which descends from 'b' and 'c'");
}

// Reusing a counter gives two writes the same clock. Each replica then keeps
// only one of the writes, and different replicas may keep different writes.
GRADED_TEST(SiblingsPut, NeverReusesACounter,
            "A put's counter is one more than the highest counter that the "
            "coordinator has in the context or in any version in the set.")
{
    SetTwin three(t), twin(t);

    for (const node_id node : {1, 2, 3})
        three.Add({{node, {5, 10}}}, Value(node));
    three.Put({{4, {1, 0}}}, /*node=*/2, /*time_ms=*/20, "z");
    ExpectSameVersions(t, three.set, three.model,
                       "'b', 'd', and 'z' with counter 6 for node 2");
    twin.Add({{1, {5, 10}}}, "a");
    twin.Add({{2, {3, 10}}}, "b");
    // This client read the key before 'a' was written.
    twin.Put({{1, {3, 7}}}, /*node=*/1, /*time_ms=*/20, "c");
    ExpectSameVersions(t, twin.set, twin.model,
                       "'b', and 'c' with counter 6 for node 1");
    // This client has read a version that this replica has not received.
    twin.Put({{2, {8, 7}}}, /*node=*/2, /*time_ms=*/21, "d");
    ExpectSameVersions(t, twin.set, twin.model,
                       "'c', and 'd' with counter 9 for node 2");
}

// Like CanTruncate, for a test that checks nothing else.
bool ChecksTruncation(Trial &t)
{
    if (CanTruncate(t))
        return true;
    if (TheLab().tests.contains("Truncation.DropsOldestEntries"))
        t.Await("vclock_truncate"); // unless the course omits that part
    return false;
}

// If truncation drops the new entry, the new version does not supersede the
// versions that its client has read. The put is then acknowledged but lost.
GRADED_TEST(SiblingsPut, ToleratesClockSkew,
            "Truncation keeps a put's new entry, even if it has the earliest "
            "timestamp. Alternatively, the put may return DYN_EEXIST and "
            "change nothing.")
{
    SetTwin twin(t);
    const Clock read = {{2, {1, 100}}, {3, {1, 101}}};
    const size_t most = ChecksTruncation(t) ? 2 : 0;

    twin.Add(read, "a");
    twin.Put(read, /*node=*/1, /*time_ms=*/6, "slow", most);
    const std::vector<ClockedVersion> all = twin.set.All();
    if (std::ranges::none_of(all, [](const auto &each) {
            return each.value == "slow" && each.clock.contains(1);
        }))
        t.Guards(Harm::Unsafe);
    ExpectVersions(t, all, twin.model, "the set after the put");
    t.Guards(Harm::None);
    twin.Put(read, /*node=*/1, /*time_ms=*/102, "in time", most);
    ExpectVersions(t, twin.set, twin.model, "the set after a later put");
}

// Generates a context whose timestamps differ from each other and from every
// range.Time(), because truncation may break ties in any way.
Clock ChooseContext(const NumberRange &range)
{
    Clock context = range.Choose(/*nodes=*/4, /*most=*/3);
    uint64_t offset = 0;

    for (auto &[node, stamp] : context)
        stamp.time_ms += ++offset;
    return context;
}

// Catches an implementation that adds the new entry and then truncates. The put
// succeeds on a replica that lacks the version that the client has read, but
// that version supersedes it in the next merge.
GRADED_PROPERTY(
    SiblingsPut, NeverTruncatesTheNewEntry, /*cases=*/60,
    "If siblings_put succeeds, the new version keeps its coordinator's entry, "
    "even if that entry is the oldest. No older version can then supersede it.")
{
    const NumberRange range(t);
    const Clock context = ChooseContext(range);
    const node_id node = range.Node(t.Between(1, 4));
    const size_t most = ChecksTruncation(t) ? t.Between(1, 3) : 0;
    const uint64_t counter = CounterOf(context, node) + 1;
    StudentSiblings set(t);

    const int code =
        set.Put(StudentClock(t, context), node, /*time_ms=*/0, "new", most);
    if (code == DYN_EEXIST && most > 0 &&
        context.size() - context.count(node) >= most)
        return;
    t.ExpectCode(DYN_OK, code, "siblings_put");
    const std::vector<ClockedVersion> all = set.All();
    t.Guards(Harm::Unsafe);
    t.Expect(!all.empty(), "the set holds the new version", "no versions");
    t.Expect(
        CounterOf(all[0].clock, node) >= counter,
        Format("the new version has counter {} for node {}", counter, node),
        Format("its clock is {}, so a replica that holds the older version {} "
               "would discard it",
               Show(all[0].clock), Show(context)));
    t.Guards(Harm::None);
}

GRADED_PROPERTY(
    SiblingsPut, HandlesRandomContexts, /*cases=*/150,
    "A put's clock is its context, updated with the coordinator's next "
    "counter and the current time, and then truncated.")
{
    const NumberRange range(t);
    SetTwin twin(t);
    const uint64_t adds = t.Choose(4);

    for (uint64_t i = 0; i < adds; i++)
        twin.Add(range.Choose(/*nodes=*/3, /*most=*/2), Value(i));
    const Clock context = ChooseContext(range);
    const node_id node = range.Node(t.Between(1, 4));
    const uint64_t time_ms = range.Time(t.Choose(6));
    const size_t most = CanTruncate(t) && t.Choose(3) > 0 ? t.Between(1, 4) : 0;
    twin.Put(context, node, time_ms, "z", most);
    // The store's guarantees do not apply to truncated clocks.
    if (most > 0)
        ExpectVersions(t, twin.set, twin.model, "the set");
    else
        ExpectSameVersions(t, twin.set, twin.model, "the set");
}

GRADED_PROPERTY(
    SiblingsEncoding, MatchesWireFormat, /*cases=*/50,
    "siblings_encode produces the format specified in siblings.h, regardless "
    "of the order in which versions were added, and siblings_decode restores "
    "the same set.")
{
    SetTwin twin(t);
    const std::string values[] = {"", "x", std::string("\0\xff\n", 3),
                                  std::string(300, 'v')};
    const uint64_t adds = t.Choose(5);
    std::optional<StudentSiblings> decoded;

    for (uint64_t i = 0; i < adds; i++) {
        const Clock clock = t.Choose(2) == 0
                                ? ChooseClock(t, /*nodes=*/3, /*most=*/2)
                                : ChooseWideClock(t);

        twin.Add(clock, values[t.Choose(4)]);
    }
    ExpectBytes(t, twin.set.Bytes(), twin.model.Bytes(),
                "the encoding of the set");
    t.ExpectCode(DYN_OK,
                 StudentSiblings::Decode(t, twin.model.Bytes(), &decoded),
                 "siblings_decode of a valid encoding");
    ExpectSameVersions(t, *decoded, twin.model, "the decoded set");
}

int DecodeSiblings(Trial &t, const std::string &bytes)
{
    std::optional<StudentSiblings> set;

    return StudentSiblings::Decode(t, bytes, &set);
}

// Encodes the versions in the given order, without checking that they form a
// valid set.
std::string SetOf(const std::vector<ClockedVersion> &versions)
{
    std::string bytes = BigEndian(versions.size(), 4);

    for (const auto &[clock, value] : versions) {
        const std::string of = BytesOf(clock);

        bytes +=
            BigEndian(of.size(), 4) + of + BigEndian(value.size(), 4) + value;
    }
    return bytes;
}

GRADED_TEST(
    SiblingsEncoding, RejectsCorruptInput,
    "siblings_decode rejects any input that siblings_encode could not have "
    "produced.")
{
    const ClockedVersion a = {{{1, {1, 5}}}, "a"}, b = {{{2, {1, 5}}}, "bc"},
                         above = {{{1, {1, 5}}, {2, {1, 5}}}, "d"},
                         same = {{{1, {1, 6}}}, "e"},
                         later = {{{1, {1, 6}}, {2, {1, 5}}}, "h"},
                         earlier = {{{1, {1, 5}}, {2, {2, 5}}}, "i"},
                         unrelated = {{{3, {1, 5}}}, "j"},
                         zero = {{{1, {0, 6}}}, "f"},
                         large = {a.clock,
                                  std::string(VALUE_SIZE_MAX + 1, 'g')};
    const std::string good = SetOf({a, b});
    const auto changed = [&](size_t at, char to) {
        std::string bytes = good;

        bytes[at] = to;
        return bytes;
    };

    t.ExpectCode(DYN_OK, DecodeSiblings(t, good),
                 "siblings_decode of a valid encoding");
    ExpectCorruptionRejected(
        t, good,
        {{"with a count of 1 but 2 versions", changed(/*at=*/3, /*to=*/1)},
         {"with a count of 3 but 2 versions", changed(/*at=*/3, /*to=*/3)},
         {"with a count of 255 * 2^24 + 2 but 2 versions",
          changed(/*at=*/0, '\xff')},
         {"in which the first clock's length exceeds the size of the input",
          changed(/*at=*/4, '\xff')},
         {"in which the first clock's length is 2^32 - 4",
          good.substr(0, 4) + "\xff\xff\xff\xfc" + good.substr(8)},
         {"in which the first clock's length is one byte too small",
          changed(/*at=*/7, /*to=*/23)},
         {"in which the first clock's length is one byte too large",
          changed(/*at=*/7, /*to=*/25)},
         {"with versions that are not in ascending order", SetOf({b, a})},
         {"with a duplicate version", SetOf({a, a})},
         {"with two versions that have equal clocks", SetOf({a, same})},
         {"in which one version supersedes another", SetOf({a, above})},
         {"in which the third version supersedes the first",
          SetOf({a, unrelated, above})},
         {"in which the first version supersedes the second",
          SetOf({earlier, later})},
         {"in which only the last two versions are out of order",
          SetOf({a, unrelated, b})},
         {"with a clock that has a counter of 0", SetOf({zero})},
         {"with a value of VALUE_SIZE_MAX + 1 bytes", SetOf({large})}},
        DecodeSiblings);
    ExpectCorruptionRejected(t, SetOf({}), {}, DecodeSiblings);
}

GRADED_TEST(SiblingsEncoding, ReportsRequiredBufferSize,
            "siblings_encode reports the required length, and writes nothing "
            "if the buffer is too small.")
{
    SetTwin twin(t);

    for (int versions = 0; versions < 3; versions++) {
        ExpectCapacityChecked(
            t, "siblings_encode", twin.model.Bytes().size(),
            [&](uint64_t capacity) { return twin.set.Encode(capacity); });
        twin.Add({{static_cast<node_id>(versions + 1), {1, 0}}},
                 std::string(static_cast<size_t>(versions), 'v'));
    }
}

GRADED_TEST(
    BadInput, SiblingsRejectInvalidArguments,
    "Counters use all 64 bits. NULL pointers, oversized values, counters that "
    "would overflow and out-of-range indexes are rejected.")
{
    const StudentClock clock(t, {{1, {1, 0}}});
    StudentSiblings set(t);
    ClockedVersion version;
    const std::string longest(VALUE_SIZE_MAX, 'v');

    SetTwin twin(t);
    twin.Add({{1, {UINT64_MAX - 1, 0}}}, "a");
    twin.Put({{2, {UINT64_MAX, 0}}}, /*node=*/1, /*time_ms=*/20, "b");
    ExpectSameVersions(t, twin.set, twin.model, "only 'b'");
    twin.Put({}, /*node=*/1, /*time_ms=*/21, "c");
    twin.Put({{7, {UINT64_MAX, 0}}}, /*node=*/7, /*time_ms=*/22, "d");
    ExpectSameVersions(t, twin.set, twin.model, "the set is unchanged");
    ExpectSiblingsNullsRefused(t);
    t.ExpectCode(DYN_EINVAL, set.Add(clock, longest + "v"),
                 "siblings_add with a value of VALUE_SIZE_MAX + 1 bytes");
    t.ExpectCode(
        DYN_EINVAL,
        set.Put(clock, /*node=*/1, /*time_ms=*/0, longest + "v", /*most=*/0),
        "siblings_put with a value of VALUE_SIZE_MAX + 1 bytes");
    t.ExpectCode(DYN_ENOENT, set.At(0, &version),
                 "siblings_at on an empty set");
    t.ExpectCode(DYN_OK, set.Add(clock, longest),
                 "siblings_add with a value of VALUE_SIZE_MAX bytes");
    t.ExpectCode(DYN_ENOENT, set.At(1, &version),
                 "siblings_at with index 1 on a set of one version");
    t.ExpectCode(DYN_ENOENT, set.At(UINT64_MAX, &version),
                 "siblings_at with index 2^64 - 1");
    t.ExpectCode(DYN_OK,
                 set.Put(clock, /*node=*/1, /*time_ms=*/0, longest, /*most=*/0),
                 "siblings_put with a value of VALUE_SIZE_MAX bytes");
}

} // namespace
} // namespace judge
