// siblings_test.cc: hidden tests of siblings.h and dvv.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "lab3-vclock/versions_model.h"

namespace judge
{
namespace
{

// ---- Part B ----

GRADED_PROPERTY(Siblings, MatchesModelOnRandomOperations, /*cases=*/40,
                "After any sequence of puts, gets and merges on several "
                "replicas, each replica holds exactly the versions that "
                "siblings.h specifies.")
{
    StudentSiblings sets[] = {StudentSiblings(t), StudentSiblings(t),
                              StudentSiblings(t)};
    SiblingsModel models[3];
    std::vector<Clock> contexts = {{}};
    const uint64_t most = CanTruncate(t) ? t.Choose(3) : 0;
    uint64_t now = 0;
    const auto put = [&] {
        const size_t at = t.Choose(3);
        const Clock &context = ChooseFrom(t, contexts);
        const auto node = static_cast<node_id>(at + 1);
        const std::string value(1, static_cast<char>('a' + t.Choose(3)));
        const StudentClock made(t, context);
        const int expected = models[at].Put(context, node, ++now, value, most);

        t.ExpectCode(expected, sets[at].Put(made, node, now, value, most),
                     "siblings_put");
    };
    const auto get = [&] {
        const size_t at = t.Choose(3);

        contexts.push_back(models[at].Context());
        ExpectClock(t, sets[at].Context(), contexts.back(), "the context");
        ExpectVersions(t, sets[at], models[at], sets[at].Name());
    };
    const auto merge = [&] {
        const auto [at, from] = ChooseTwo(t, 3);

        models[at].Merge(models[from]);
        t.ExpectCode(DYN_OK, sets[at].Merge(sets[from]), "siblings_merge");
    };
    const auto add = [&] {
        const auto [at, from] = ChooseTwo(t, 3);

        for (const auto &[bytes, each] : models[from].Versions())
            t.ExpectCode(models[at].Add(each.clock, each.value),
                         sets[at].Add(StudentClock(t, each.clock), each.value),
                         "siblings_add");
    };
    const auto reload = [&] {
        const size_t at = t.Choose(3);

        ExpectVersions(t, Reload(t, &sets[at]), models[at], "the decoded set");
    };

    RunRandomSteps(t, 24, {put, put, get, get, merge, add, reload});
    for (size_t i = 0; i < 3; i++) {
        ExpectVersions(t, sets[i], models[i], sets[i].Name());
        ExpectBytes(t, sets[i].Bytes(), models[i].Bytes(),
                    "the encoding of the set");
    }
}

GRADED_PROPERTY(SiblingsEncoding, RejectsOrRoundTripsFuzzedInput, /*cases=*/60,
                "siblings_decode accepts only input that siblings_encode "
                "could have produced.")
{
    SiblingsModel model;
    std::optional<StudentSiblings> set;

    for (uint64_t adds = t.Choose(4); adds > 0; adds--)
        model.Add(ChooseClock(t, /*nodes=*/3, /*most=*/2), "ab");
    const std::string bytes = Overwritten(t, model.Bytes());
    const int code = StudentSiblings::Decode(t, bytes, &set);
    if (code == DYN_OK || bytes == model.Bytes())
        ExpectDecoded(t, code, set, bytes);
    else
        t.ExpectCode(DYN_ECORRUPT, code,
                     "siblings_decode of an invalid encoding");
}

// ---- Part E: dotted version vectors ----

GRADED_PROPERTY(
    DottedEncoding, RejectsOrRoundTripsFuzzedInput, /*cases=*/60,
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

} // namespace
} // namespace judge
