#include "lab3-vclock/student_dvv.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"
#include "lab3-vclock/report_model.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

std::string Show(const Dot &dot)
{
    return "(" + std::to_string(dot.first) + ", " + ShowNumber(dot.second) +
           ")";
}

StudentDvv::StudentDvv(Trial &t) : StudentDvv(t, Unopened{})
{
    CreateOrFail("dvv_open(" + Name() + ")", "dvv_open",
                 json::array({handle_}));
}

int StudentDvv::Decode(Trial &t, const std::string &bytes,
                       std::optional<StudentDvv> *set)
{
    StudentDvv created(t, Unopened{});
    const int code = created.Make(
        "dvv_decode(" + created.Name() + ", " + ShowBytes(bytes) + ")",
        "dvv_decode", json::array({created.handle_, Binary(bytes)}));

    if (code == DYN_OK)
        *set = created;
    return code;
}

int StudentDvv::Put(const StudentClock &context, node_id node, uint64_t time_ms,
                    const std::string &value)
{
    return Code(
        "dvv_put(" + Name() + ", context " + context.Name() + ", node " +
            std::to_string(node) + ", time " + std::to_string(time_ms) + ", " +
            ShowValue(value) + ")",
        "dvv_put",
        json::array({handle_, context.handle_, node, time_ms, Binary(value)}));
}

int StudentDvv::Merge(const StudentDvv &from)
{
    return Code("dvv_merge(" + Name() + ", " + from.Name() + ")", "dvv_merge",
                json::array({handle_, from.handle_}));
}

uint64_t StudentDvv::Count() const
{
    return Number("dvv_count(" + Name() + ")", "dvv_count",
                  json::array({handle_}));
}

int StudentDvv::At(uint64_t index, Dot *dot, std::string *value) const
{
    const json &answer =
        t_->Host().Call("dvv_at(" + Name() + ", " + std::to_string(index) + ")",
                        "dvv_at", json::array({handle_, index, 0, 0}));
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
    StudentClock created(*t_, StudentClock::Unopened{});
    const int code =
        created.Make("dvv_context(" + Name() + ", " + created.Name() + ")",
                     "dvv_context", json::array({handle_, created.handle_}));

    if (code == DYN_OK)
        *context = created;
    return code;
}

std::string StudentDvv::Bytes() const
{
    const Encoded encoded = Encode({});

    t_->ExpectCode(DYN_OK, encoded.code,
                   "dvv_encode with a large enough buffer");
    return encoded.bytes;
}

void ExpectDvvNullsRefused(Trial &t)
{
    const StudentClock clock(t, {{1, {1, 0}}});
    const StudentDvv set(t);
    const int c = clock.Handle(), s = set.Handle();

    t.Host().Call("dvv_close(NULL)", "dvv_close", json::array({nullptr}));
    t.Host().Answered("done");
    ExpectNullsRefused(
        t, {{"dvv_open(NULL)", "dvv_open", json::array({nullptr}), false},
            {"dvv_put(NULL, ...)", "dvv_put",
             json::array({nullptr, c, 1, 0, Binary("a")}), false},
            {"dvv_put(set, NULL, ...)", "dvv_put",
             json::array({s, nullptr, 1, 0, Binary("a")}), false},
            {"dvv_put(set, clock, ..., 1 byte at NULL)", "dvv_put",
             json::array({s, c, 1, 0, nullptr}), false},
            {"dvv_merge(NULL, set)", "dvv_merge", json::array({nullptr, s}),
             false},
            {"dvv_merge(set, NULL)", "dvv_merge", json::array({s, nullptr}),
             false},
            {"dvv_count(NULL)", "dvv_count", json::array({nullptr}), true},
            {"dvv_at(NULL, ...)", "dvv_at", json::array({nullptr, 0, 0, 0}),
             false},
            {"dvv_at(set, 0, NULL, &value)", "dvv_at",
             json::array({s, 0, 1, 0}), false},
            {"dvv_at(set, 0, &dot, NULL)", "dvv_at", json::array({s, 0, 0, 1}),
             false},
            {"dvv_context(NULL, &clock)", "dvv_context",
             json::array({nullptr, t.NextHandle()}), false},
            {"dvv_context(set, NULL)", "dvv_context", json::array({s, nullptr}),
             false},
            {"dvv_encode(NULL, ...)", "dvv_encode",
             json::array({nullptr, 100, 0}), false},
            {"dvv_encode(set, NULL, 1, &length)", "dvv_encode",
             json::array({s, nullptr, 0}), false},
            {"dvv_encode(set, bytes, 100, NULL)", "dvv_encode",
             json::array({s, 100, 1}), false},
            {"dvv_decode(NULL, ...)", "dvv_decode",
             json::array({nullptr, Binary(std::string(12, '\0'))}), false},
            {"dvv_decode(&set, NULL, 1)", "dvv_decode",
             json::array({t.NextHandle(), nullptr}), false}});
}

} // namespace judge
