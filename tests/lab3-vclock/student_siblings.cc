#include "lab3-vclock/student_siblings.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

StudentSiblings::StudentSiblings(Trial &t) : StudentSiblings(t, Unopened{})
{
    CreateOrFail("siblings_open(" + Name() + ")", "siblings_open",
                 json::array({handle_}));
}

int StudentSiblings::Decode(Trial &t, const std::string &bytes,
                            std::optional<StudentSiblings> *set)
{
    StudentSiblings created(t, Unopened{});
    const int code = created.Make(
        "siblings_decode(" + created.Name() + ", " + ShowBytes(bytes) + ")",
        "siblings_decode", json::array({created.handle_, Binary(bytes)}));

    if (code == DYN_OK)
        *set = created;
    return code;
}

int StudentSiblings::Add(const StudentClock &clock, const std::string &value)
{
    return Code("siblings_add(" + Name() + ", " + clock.Name() + ", " +
                    ShowValue(value) + ")",
                "siblings_add",
                json::array({handle_, clock.handle_, Binary(value)}));
}

int StudentSiblings::Merge(const StudentSiblings &from)
{
    return Code("siblings_merge(" + Name() + ", " + from.Name() + ")",
                "siblings_merge", json::array({handle_, from.handle_}));
}

uint64_t StudentSiblings::Count() const
{
    return Number("siblings_count(" + Name() + ")", "siblings_count",
                  json::array({handle_}));
}

int StudentSiblings::At(uint64_t index, ClockedVersion *version) const
{
    const json &answer = t_->Host().Call(
        "siblings_at(" + Name() + ", " + std::to_string(index) + ")",
        "siblings_at", json::array({handle_, index, 0, 0}));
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
    StudentClock created(*t_, StudentClock::Unopened{});
    const int code = created.Make(
        "siblings_context(" + Name() + ", " + created.Name() + ")",
        "siblings_context", json::array({handle_, created.handle_}));

    if (code == DYN_OK)
        *context = created;
    return code;
}

int StudentSiblings::Put(const StudentClock &context, node_id node,
                         uint64_t time_ms, const std::string &value,
                         uint64_t most)
{
    return Code("siblings_put(" + Name() + ", context " + context.Name() +
                    ", node " + std::to_string(node) + ", time " +
                    std::to_string(time_ms) + ", " + ShowValue(value) +
                    ", most " + std::to_string(most) + ")",
                "siblings_put",
                json::array({handle_, context.handle_, node, time_ms,
                             Binary(value), most}));
}

std::string StudentSiblings::Bytes() const
{
    const Encoded encoded = Encode({});

    t_->ExpectCode(DYN_OK, encoded.code,
                   "siblings_encode with a large enough buffer");
    return encoded.bytes;
}

void ExpectSiblingsNullsRefused(Trial &t)
{
    const StudentClock clock(t, {{1, {1, 0}}});
    const StudentSiblings set(t);
    const int c = clock.Handle(), s = set.Handle();

    t.Host().Call("siblings_close(NULL)", "siblings_close",
                  json::array({nullptr}));
    t.Host().Answered("done");
    ExpectNullsRefused(
        t, {{"siblings_open(NULL)", "siblings_open", json::array({nullptr}),
             false},
            {"siblings_add(NULL, ...)", "siblings_add",
             json::array({nullptr, c, Binary("a")}), false},
            {"siblings_add(set, NULL, ...)", "siblings_add",
             json::array({s, nullptr, Binary("a")}), false},
            {"siblings_add(set, clock, 1 byte at NULL)", "siblings_add",
             json::array({s, c, nullptr}), false},
            {"siblings_merge(NULL, set)", "siblings_merge",
             json::array({nullptr, s}), false},
            {"siblings_merge(set, NULL)", "siblings_merge",
             json::array({s, nullptr}), false},
            {"siblings_count(NULL)", "siblings_count", json::array({nullptr}),
             true},
            {"siblings_at(NULL, ...)", "siblings_at",
             json::array({nullptr, 0, 0, 0}), false},
            {"siblings_at(set, 0, NULL, &value)", "siblings_at",
             json::array({s, 0, 1, 0}), false},
            {"siblings_at(set, 0, &clock, NULL)", "siblings_at",
             json::array({s, 0, 0, 1}), false},
            {"siblings_context(NULL, &clock)", "siblings_context",
             json::array({nullptr, t.NextHandle()}), false},
            {"siblings_context(set, NULL)", "siblings_context",
             json::array({s, nullptr}), false},
            {"siblings_put(NULL, ...)", "siblings_put",
             json::array({nullptr, c, 1, 0, Binary("a"), 0}), false},
            {"siblings_put(set, NULL, ...)", "siblings_put",
             json::array({s, nullptr, 1, 0, Binary("a"), 0}), false},
            {"siblings_put(set, clock, ..., 1 byte at NULL, 0)", "siblings_put",
             json::array({s, c, 1, 0, nullptr, 0}), false},
            {"siblings_encode(NULL, ...)", "siblings_encode",
             json::array({nullptr, 100, 0}), false},
            {"siblings_encode(set, NULL, 1, &length)", "siblings_encode",
             json::array({s, nullptr, 0}), false},
            {"siblings_encode(set, bytes, 100, NULL)", "siblings_encode",
             json::array({s, 100, 1}), false},
            {"siblings_decode(NULL, ...)", "siblings_decode",
             json::array({nullptr, Binary(std::string(4, '\0'))}), false},
            {"siblings_decode(&set, NULL, 1)", "siblings_decode",
             json::array({t.NextHandle(), nullptr}), false}});
}

} // namespace judge
