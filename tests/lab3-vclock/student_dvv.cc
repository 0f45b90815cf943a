#include "lab3-vclock/student_dvv.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"
#include "lab3-vclock/report_fixture.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

std::string Show(const Dot &dot)
{
    return Format("({}, {})", dot.first, ShowNumber(dot.second));
}

StudentDvv::StudentDvv(Trial &t) : StudentDvv(t, Unopened{})
{
    CreateOrFail("dvv_open({})", {*this});
}

int StudentDvv::Decode(Trial &t, const std::string &bytes,
                       std::optional<StudentDvv> *set)
{
    StudentDvv created(t, Unopened{});
    const int code = created.Make("dvv_decode({}, {})",
                                  {created, {ShowBytes(bytes), Binary(bytes)}});

    if (code == DYN_OK)
        *set = created;
    return code;
}

int StudentDvv::Put(const StudentClock &context, node_id node, uint64_t time_ms,
                    const std::string &value)
{
    return Code("dvv_put({}, context {}, node {}, time {}, {})",
                {*this, context, node, time_ms, SliceArgument(value)});
}

int StudentDvv::Merge(const StudentDvv &from)
{
    return Code("dvv_merge({}, {})", {*this, from});
}

uint64_t StudentDvv::Count() const
{
    return Number("dvv_count({})", {*this});
}

int StudentDvv::At(uint64_t index, Dot *dot, std::string *value) const
{
    const json &answer =
        Call("dvv_at({}, {})", {*this, index, kNotNull, kNotNull});
    const int code = AnswerCode(answer, 0);

    *dot = {static_cast<node_id>(AnswerUint(answer, 1)), AnswerUint(answer, 2)};
    *value = AnswerText(answer, 3);
    t_->Host().Answered(code == DYN_OK
                            ? judge::Show(*dot) + " " + ShowValue(*value)
                            : CodeText(code));
    ExpectUntouched(*t_, code, AnswerBool(answer, 4), "dvv_at");
    return code;
}

std::map<Dot, std::string> StudentDvv::All() const
{
    const uint64_t count = std::min<uint64_t>(Count(), 2000);
    std::map<Dot, std::string> all;

    for (size_t i = 0; i < count; i++) {
        Dot dot;
        std::string value;

        t_->ExpectCode(DYN_OK, At(i, &dot, &value),
                       "dvv_at with an index below dvv_count");
        t_->Expect(all.emplace(dot, value).second,
                   "every version in a set has a different dot",
                   "the dot " + judge::Show(dot) + " appears twice");
    }
    return all;
}

StudentClock StudentDvv::Context() const
{
    std::optional<StudentClock> context;

    t_->ExpectCode(DYN_OK, Context(&context), "dvv_context");
    return *context;
}

int StudentDvv::Context(std::optional<StudentClock> *context) const
{
    StudentClock created(*t_, Unopened{});
    const int code = created.Make("dvv_context({}, {})", {*this, created});

    if (code == DYN_OK)
        *context = created;
    return code;
}

void ExpectDvvNullsRefused(Trial &t)
{
    const StudentClock clock(t, {{1, {1, 0}}});
    const StudentDvv set(t);
    const int c = clock.Handle(), s = set.Handle();

    CloseNull(t, "dvv");
    ExpectNullsRefused(
        t, {{"dvv_open(NULL)", {nullptr}},
            {"dvv_put(NULL, ...)", {nullptr, c, 1, 0, Binary("a")}},
            {"dvv_put(set, NULL, ...)", {s, nullptr, 1, 0, Binary("a")}},
            {"dvv_put(set, clock, ..., 1 byte at NULL)", {s, c, 1, 0, nullptr}},
            {"dvv_merge(NULL, set)", {nullptr, s}},
            {"dvv_merge(set, NULL)", {s, nullptr}},
            {"dvv_count(NULL)", {nullptr}, NullCall::kCount},
            {"dvv_at(NULL, ...)", {nullptr, 0, 0, 0}},
            {"dvv_at(set, 0, NULL, &value)", {s, 0, 1, 0}},
            {"dvv_at(set, 0, &dot, NULL)", {s, 0, 0, 1}},
            {"dvv_context(NULL, &clock)", {nullptr, t.NextHandle()}},
            {"dvv_context(set, NULL)", {s, nullptr}},
            {"dvv_encode(NULL, ...)", {nullptr, 100, 0}},
            {"dvv_encode(set, NULL, 1, &length)", {s, nullptr, 0}},
            {"dvv_encode(set, bytes, 100, NULL)", {s, 100, 1}},
            {"dvv_decode(NULL, ...)", {nullptr, Binary(std::string(12, '\0'))}},
            {"dvv_decode(&set, NULL, 1)", {t.NextHandle(), nullptr}}});
}

} // namespace judge
