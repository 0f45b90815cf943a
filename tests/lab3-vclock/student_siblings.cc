#include "lab3-vclock/student_siblings.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

StudentSiblings::StudentSiblings(Trial &t) : StudentSiblings(t, Unopened{})
{
    CreateOrFail("siblings_open({})", {*this});
}

int StudentSiblings::Decode(Trial &t, const std::string &bytes,
                            std::optional<StudentSiblings> *set)
{
    StudentSiblings created(t, Unopened{});
    const int code = created.Make("siblings_decode({}, {})",
                                  {created, {ShowBytes(bytes), Binary(bytes)}});

    if (code == DYN_OK)
        *set = created;
    return code;
}

int StudentSiblings::Add(const StudentClock &clock, const std::string &value)
{
    return Code("siblings_add({}, {}, {})",
                {*this, clock, SliceArgument(value)});
}

int StudentSiblings::Merge(const StudentSiblings &from)
{
    return Code("siblings_merge({}, {})", {*this, from});
}

uint64_t StudentSiblings::Count() const
{
    return Number("siblings_count({})", {*this});
}

int StudentSiblings::At(uint64_t index, ClockedVersion *version) const
{
    const json &answer =
        Call("siblings_at({}, {})", {*this, index, kNotNull, kNotNull});
    const int code = AnswerCode(answer, 0);

    const std::vector<vclock_pair> pairs = AnswerPairs(*t_, answer, 1);
    version->value = AnswerText(answer, 2);
    t_->Host().Answered(code == DYN_OK
                            ? ShowPairs(pairs) + " " + ShowValue(version->value)
                            : CodeText(code));
    version->clock = ClockOf(*t_, pairs);
    ExpectUntouched(*t_, code, AnswerBool(answer, 3), "siblings_at");
    return code;
}

std::vector<ClockedVersion> StudentSiblings::All() const
{
    std::vector<ClockedVersion> all(std::min<uint64_t>(Count(), 2000));

    for (size_t i = 0; i < all.size(); i++)
        t_->ExpectCode(DYN_OK, At(i, &all[i]),
                       "siblings_at with an index below siblings_count");
    return all;
}

StudentClock StudentSiblings::Context() const
{
    std::optional<StudentClock> context;

    t_->ExpectCode(DYN_OK, Context(&context), "siblings_context");
    return *context;
}

int StudentSiblings::Context(std::optional<StudentClock> *context) const
{
    StudentClock created(*t_, Unopened{});
    const int code = created.Make("siblings_context({}, {})", {*this, created});

    if (code == DYN_OK)
        *context = created;
    return code;
}

int StudentSiblings::Put(const StudentClock &context, node_id node,
                         uint64_t time_ms, const std::string &value,
                         uint64_t most)
{
    return Code("siblings_put({}, context {}, node {}, time {}, {}, most {})",
                {*this, context, node, time_ms, SliceArgument(value), most});
}

void ExpectSiblingsNullsRefused(Trial &t)
{
    const StudentClock clock(t, {{1, {1, 0}}});
    const StudentSiblings set(t);
    const int c = clock.Handle(), s = set.Handle();

    CloseNull(t, "siblings");
    ExpectNullsRefused(
        t,
        {{"siblings_open(NULL)", {nullptr}},
         {"siblings_add(NULL, ...)", {nullptr, c, Binary("a")}},
         {"siblings_add(set, NULL, ...)", {s, nullptr, Binary("a")}},
         {"siblings_add(set, clock, 1 byte at NULL)", {s, c, nullptr}},
         {"siblings_merge(NULL, set)", {nullptr, s}},
         {"siblings_merge(set, NULL)", {s, nullptr}},
         {"siblings_count(NULL)", {nullptr}, NullCall::kCount},
         {"siblings_at(NULL, ...)", {nullptr, 0, 0, 0}},
         {"siblings_at(set, 0, NULL, &value)", {s, 0, 1, 0}},
         {"siblings_at(set, 0, &clock, NULL)", {s, 0, 0, 1}},
         {"siblings_context(NULL, &clock)", {nullptr, t.NextHandle()}},
         {"siblings_context(set, NULL)", {s, nullptr}},
         {"siblings_put(NULL, ...)", {nullptr, c, 1, 0, Binary("a"), 0}},
         {"siblings_put(set, NULL, ...)", {s, nullptr, 1, 0, Binary("a"), 0}},
         {"siblings_put(set, clock, ..., 1 byte at NULL, 0)",
          {s, c, 1, 0, nullptr, 0}},
         {"siblings_encode(NULL, ...)", {nullptr, 100, 0}},
         {"siblings_encode(set, NULL, 1, &length)", {s, nullptr, 0}},
         {"siblings_encode(set, bytes, 100, NULL)", {s, 100, 1}},
         {"siblings_decode(NULL, ...)",
          {nullptr, Binary(std::string(4, '\0'))}},
         {"siblings_decode(&set, NULL, 1)", {t.NextHandle(), nullptr}}});
}

} // namespace judge
