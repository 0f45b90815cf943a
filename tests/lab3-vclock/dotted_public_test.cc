// dotted_public_test.cc: public tests of dvv.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "lab3-vclock/harm_fixture.h"

namespace judge
{
namespace
{

// ---- Part E: dotted version vectors ----

struct DottedTwin {
    explicit DottedTwin(Trial &trial) : t(trial), set(trial)
    {
    }

    void Put(Clock context, node_id node, uint64_t time_ms,
             const std::string &value)
    {
        const StudentClock made(t, context);
        const int expected = model.Put(context, node, time_ms, value);

        t.ExpectCode(expected, set.Put(made, node, time_ms, value), "dvv_put");
        ExpectClock(t, made, context, "the context is unchanged");
    }

    void Merge(const DottedTwin &from)
    {
        t.ExpectCode(DYN_OK, set.Merge(from.set), "dvv_merge");
        model.Merge(from.model);
    }

    Trial &t;
    StudentDvv set;
    DvvModel model;
};

// In this scenario, the Dynamo paper's vector clocks lose a write.
GRADED_TEST(DottedPut, KeepsUnreadVersions,
            "If two clients read the same values and then put through the "
            "same node, neither put supersedes the other.")
{
    DottedTwin twin(t);

    twin.Put({}, /*node=*/1, /*time_ms=*/1000, "old");
    const Clock read = twin.model.Context();
    twin.Put(read, /*node=*/1, /*time_ms=*/1001, "x");
    twin.Put(read, /*node=*/1, /*time_ms=*/1002, "y");
    ExpectSameVersions(t, twin.set, twin.model,
                       "'x' and 'y', which both descend from 'old'");
    twin.Put({}, /*node=*/1, /*time_ms=*/1003, "blind");
    ExpectSameVersions(t, twin.set, twin.model,
                       "'x', 'y' and 'blind', which was written with an empty "
                       "context");
    twin.Put(twin.model.Context(), /*node=*/2, /*time_ms=*/1004, "all");
    ExpectSameVersions(t, twin.set, twin.model,
                       "only 'all', which descends from all other versions");
}

GRADED_PROPERTY(DottedPut, HandlesRandomContexts, /*cases=*/80,
                "A put removes the versions whose dots its context covers, "
                "and adds a new version with the coordinator's next counter.")
{
    DottedTwin twin(t);
    const NumberRange range(t);
    const uint64_t puts = t.Between(1, 5);

    for (uint64_t i = 0; i < puts; i++) {
        const Clock context = range.Choose(/*nodes=*/3, /*most=*/3);
        const node_id node = range.Node(t.Between(1, 3));

        // Two puts of the same value are still distinct versions.
        twin.Put(context, node, range.Time(t.Choose(4)),
                 std::string(1, static_cast<char>('a' + i / 2)));
    }
    ExpectSameVersions(t, twin.set, twin.model, "the set");
}

// A version that has been superseded on one replica must be removed from the
// other replica too, and must never reappear.
GRADED_TEST(DottedMerge, DropsSupersededVersions,
            "If a set lacks a version whose dot is covered by the set's "
            "clock, that version has been superseded and a merge drops it.")
{
    DottedTwin a(t), b(t), old(t);

    a.Put({}, /*node=*/1, /*time_ms=*/10, "v");
    b.Merge(a);
    old.Merge(a);
    b.Put(b.model.Context(), /*node=*/2, /*time_ms=*/11, "w");
    // Two puts of the same value are still distinct versions.
    a.Put({}, /*node=*/1, /*time_ms=*/12, "w");
    a.Merge(b);
    ExpectSameVersions(t, a.set, a.model,
                       "both versions with value 'w', but not 'v'");
    b.Merge(old);
    ExpectSameVersions(t, b.set, b.model,
                       "only 'w', because 'v' must not reappear");
    old.Merge(b);
    ExpectSameVersions(t, old.set, old.model,
                       "only 'w', because 'v' has been superseded");
    b.Merge(a);
    ExpectSameVersions(t, b.set, b.model, "both versions with value 'w'");
    // A replica can learn that a version is superseded before receiving it.
    DottedTwin late(t);
    late.Put(a.model.Context(), /*node=*/3, /*time_ms=*/13, "x");
    late.Merge(b);
    ExpectSameVersions(t, late.set, late.model, "only 'x'");
}

// Simulates several replicas that merge each other's sets, and clients that put
// with possibly stale contexts.
GRADED_PROPERTY(DottedMerge, MatchesModelOnRandomOperations, /*cases=*/100,
                "If only one of two sets contains a version, a merge keeps "
                "that version unless the other set's clock covers its dot.")
{
    std::vector<DottedTwin> replicas;
    const NumberRange range(t);
    // The second context stands for the puts that preceded the test.
    std::vector<Clock> contexts = {{}, range.Choose(/*nodes=*/4, /*most=*/3)};
    const uint64_t count = t.Between(2, 3);
    const auto put = [&] {
        const size_t at = t.Choose(count);
        const node_id node = range.Node(at + 1);
        size_t read = t.Choose(contexts.size());
        const std::string value(1, static_cast<char>('a' + t.Choose(3)));

        // A node must not reuse the dots of those earlier puts.
        if (CounterOf(replicas[at].model.Context(), node) <
            CounterOf(contexts[1], node))
            read = 1;
        replicas[at].Put(contexts[read], node, range.Time(t.Choose(6)), value);
    };
    const auto get = [&] {
        const DottedTwin &replica = ChooseFrom(t, replicas);

        ExpectSameVersions(t, replica.set, replica.model, replica.set.Name());
        contexts.push_back(replica.model.Context());
    };
    const auto merge = [&] {
        const auto [at, from] = ChooseTwo(t, count);

        replicas[at].Merge(replicas[from]);
    };
    const auto reload = [&] {
        DottedTwin &replica = ChooseFrom(t, replicas);

        ExpectSameVersions(t, Reload(t, &replica.set), replica.model,
                           "the decoded set");
    };

    while (replicas.size() < count)
        replicas.emplace_back(t);
    RunRandomSteps(t, 20, {put, put, get, get, merge, merge, reload});
    for (const DottedTwin &replica : replicas)
        ExpectSameVersions(t, replica.set, replica.model, replica.set.Name());
}

GRADED_PROPERTY(
    DottedMerge, IsOrderIndependent, /*cases=*/50,
    "The order in which sets are merged does not change the result.")
{
    std::vector<DottedTwin> sets;
    const size_t orders[][4] = {{0, 1, 2, 0}, {2, 1, 0, 2}, {1, 2, 1, 0}};
    std::string bytes;

    for (node_id node = 1; node <= 3; node++) {
        DottedTwin twin(t);

        for (uint64_t puts = t.Choose(4); puts > 0; puts--) {
            Clock context = twin.model.Context();

            if (t.Choose(2) == 1)
                context = {};
            twin.Put(context, node, puts,
                     std::to_string(node) + std::to_string(puts));
        }
        // Sometimes merge in the previous set, so that the sets overlap.
        if (node > 1 && t.Choose(2) == 1)
            twin.Merge(sets[node - 2]);
        sets.push_back(twin);
    }
    for (const auto &order : orders) {
        DottedTwin merged(t);

        for (const size_t i : order)
            merged.Merge(sets[i]);
        ExpectSameVersions(t, merged.set, merged.model, "the merged set");
        const std::string seen = merged.set.Bytes();
        if (!bytes.empty())
            ExpectBytes(t, seen, bytes,
                        "the same encoding as for the previous merge order");
        bytes = seen;
    }
}

GRADED_PROPERTY(
    DottedEncoding, MatchesWireFormat, /*cases=*/50,
    "dvv_encode produces the format specified in dvv.h, and dvv_decode "
    "restores the same set.")
{
    const node_id nodes[] = {1, 0, 256, UINT32_MAX};
    const std::string values[] = {"", "x", std::string("\0\xff\n", 3),
                                  std::string(300, 'v')};
    DottedTwin twin(t);
    std::optional<StudentDvv> decoded;

    for (uint64_t puts = t.Choose(5); puts > 0; puts--) {
        const std::string value = values[t.Choose(4)];
        const auto node = nodes[t.Choose(4)];

        twin.Put(t.Choose(2) == 0 ? Clock{} : ChooseWideClock(t), node, puts,
                 value);
    }
    ExpectBytes(t, twin.set.Bytes(), twin.model.Bytes(),
                "the encoding of the set");
    t.ExpectCode(DYN_OK, StudentDvv::Decode(t, twin.model.Bytes(), &decoded),
                 "dvv_decode of a valid encoding");
    ExpectSameVersions(t, *decoded, twin.model, "the decoded set");
}

int DecodeDotted(Trial &t, const std::string &bytes)
{
    std::optional<StudentDvv> set;

    return StudentDvv::Decode(t, bytes, &set);
}

GRADED_TEST(DottedEncoding, RejectsCorruptInput,
            "dvv_decode rejects any input that dvv_encode could not have "
            "produced.")
{
    DvvModel model;

    model.Put({}, /*node=*/1, /*time_ms=*/5, "a");
    model.Put({}, /*node=*/1, /*time_ms=*/6, "bc");
    const std::string good = model.Bytes();
    // Layout in bytes: clock length (4), clock (24), version count (4), and
    // then the first version's node (4), counter (8), value length (4) and
    // value.
    const auto changed = [&](size_t at, char to) {
        std::string bytes = good;

        bytes[at] = to;
        return bytes;
    };

    t.ExpectCode(DYN_OK, DecodeDotted(t, good),
                 "dvv_decode of a valid encoding");
    ExpectCorruptionRejected(
        t, good,
        {{"in which the clock's length is one byte too small",
          changed(/*at=*/3, /*to=*/23)},
         {"in which the clock's length is one byte too large",
          changed(/*at=*/3, /*to=*/25)},
         {"in which the clock's length exceeds the size of the input",
          changed(/*at=*/0, '\xff')},
         {"in which the clock's length is 2^32 - 8",
          "\xff\xff\xff\xf8" + good.substr(4)},
         {"in which a value's length is 2^32 - 16",
          good.substr(0, 44) + "\xff\xff\xff\xf0" + good.substr(48)},
         {"with a count of 1 but 2 versions", changed(/*at=*/31, /*to=*/1)},
         {"with a count of 3 but 2 versions", changed(/*at=*/31, /*to=*/3)},
         {"with a count of 255 * 2^24 + 2 but 2 versions",
          changed(/*at=*/28, '\xff')},
         {"with a dot whose counter is 0", changed(/*at=*/43, /*to=*/0)},
         {"in which the dot (1, 2) appears twice",
          changed(/*at=*/43, /*to=*/2)},
         {"with a dot (1, 3) that the clock does not cover",
          changed(/*at=*/60, /*to=*/3)},
         {"with a dot for a node that has no entry in the clock",
          changed(/*at=*/35, /*to=*/2)},
         {"in which a value's length exceeds the size of the input",
          changed(/*at=*/44, '\xff')},
         {"with a clock that has a counter of 0", changed(/*at=*/19, /*to=*/0)},
         {"with dots that are not in ascending order",
          good.substr(0, 32) + good.substr(49) + good.substr(32, 17)}},
        DecodeDotted);
    ExpectCorruptionRejected(t, DvvModel().Bytes(), {}, DecodeDotted);
    DvvModel two, large;
    large.Put({}, /*node=*/1, /*time_ms=*/5,
              std::string(VALUE_SIZE_MAX + 1, 'v'));
    two.Put({}, /*node=*/1, /*time_ms=*/5, "a");
    two.Put({}, /*node=*/2, /*time_ms=*/5, "a");
    // Layout in bytes: clock length (4), clock (44), version count (4), and
    // then two versions (17 each).
    const std::string both = two.Bytes();
    ExpectCorruptionRejected(
        t, both,
        {{"with node IDs in descending order",
          both.substr(0, 52) + both.substr(69) + both.substr(52, 17)},
         {"with a value of VALUE_SIZE_MAX + 1 bytes", large.Bytes()}},
        DecodeDotted);
}

GRADED_TEST(DottedEncoding, ReportsRequiredBufferSize,
            "dvv_encode reports the required length, and writes nothing if "
            "the buffer is too small.")
{
    DottedTwin twin(t);

    for (int versions = 0; versions < 3; versions++) {
        ExpectCapacityChecked(
            t, "dvv_encode", twin.model.Bytes().size(),
            [&](uint64_t capacity) { return twin.set.Encode(capacity); });
        twin.Put({}, /*node=*/1, /*time_ms=*/5,
                 std::string(static_cast<size_t>(versions), 'v'));
    }
}

GRADED_TEST(BadInput, DottedSetRejectsInvalidArguments,
            "Counters use all 64 bits. NULL pointers, oversized values, "
            "counters that would overflow and "
            "out-of-range indexes are rejected.")
{
    DottedTwin twin(t);
    const StudentClock empty(t);
    const std::string longest(VALUE_SIZE_MAX, 'v');
    std::string value;
    Dot dot;

    DottedTwin high(t), low(t);
    high.Put({{1, {1ull << 32, 0}}}, /*node=*/1, /*time_ms=*/0, "a");
    high.Put({{1, {5, 0}}}, /*node=*/2, /*time_ms=*/0, "b");
    low.Put({{1, {5, 0}}}, /*node=*/1, /*time_ms=*/0, "c");
    low.Merge(high);
    ExpectSameVersions(t, low.set, low.model, "'a' and 'b'");
    ExpectDvvNullsRefused(t);
    t.ExpectCode(DYN_EINVAL,
                 twin.set.Put(empty, /*node=*/1, /*time_ms=*/0, longest + "v"),
                 "dvv_put with a value of VALUE_SIZE_MAX + 1 bytes");
    t.ExpectCode(DYN_ENOENT, twin.set.At(0, &dot, &value),
                 "dvv_at on an empty set");
    twin.Put({}, /*node=*/1, /*time_ms=*/0, longest);
    t.ExpectCode(DYN_ENOENT, twin.set.At(1, &dot, &value),
                 "dvv_at with index 1 on a set of one version");
    t.ExpectCode(DYN_ENOENT, twin.set.At(UINT64_MAX, &dot, &value),
                 "dvv_at with index 2^64 - 1");
    twin.Put({{1, {1, 0}}, {2, {UINT64_MAX, 3}}}, /*node=*/2, /*time_ms=*/4,
             "b");
    ExpectVersions(t, twin.set, twin.model, "the set is unchanged");
    twin.Put({{1, {1, 0}}, {2, {UINT64_MAX - 1, 3}}}, /*node=*/2, /*time_ms=*/4,
             "c");
    twin.Put({{3, {1, 0}}}, /*node=*/2, /*time_ms=*/5, "d");
    twin.Put({}, /*node=*/1, /*time_ms=*/6, "e");
    ExpectSameVersions(t, twin.set, twin.model, "'c' and 'e'");
}

} // namespace
} // namespace judge
