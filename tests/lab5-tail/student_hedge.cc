#include "lab5-tail/student_hedge.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"
#include "lab5-tail/student_at.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

int StudentHedge::OpenWith(const hedge_config &config)
{
    return Make("hedge_open(" + Name() + ", quantile " +
                    ShowShare(config.per_million) + ", initial delay " +
                    std::to_string(config.first_us) + " us, budget " +
                    std::to_string(config.budget) + " per 1,000 reads)",
                "hedge_open",
                json::array({handle_, 0, config.per_million, config.first_us,
                             config.budget}));
}

StudentHedge::StudentHedge(Trial &t, const hedge_config &config)
    : StudentHedge(t, Unopened{})
{
    t.ExpectCode(DYN_OK, OpenWith(config), "hedge_open");
}

int StudentHedge::Open(Trial &t, const hedge_config &config,
                       std::optional<StudentHedge> *hedge)
{
    StudentHedge proxy(t, Unopened{});
    const int code = proxy.OpenWith(config);

    if (code == DYN_OK && hedge != nullptr)
        hedge->emplace(proxy);
    return code;
}

int StudentHedge::Begin(uint64_t now_us, const std::vector<uint32_t> &replicas,
                        uint64_t *read)
{
    std::string list;

    for (const uint32_t replica : replicas)
        list += (list.empty() ? "" : ", ") + std::to_string(replica);
    const json &answer = t_->Host().Call(
        "hedge_begin(" + Name() + ", replicas [" + list + "]" + AtTime(now_us),
        "hedge_begin", json::array({handle_, now_us, replicas, 0}));

    return OneNumber(*t_, answer, "hedge_begin", read, {"read ", ""});
}

int StudentHedge::Due(uint64_t now_us, HedgedRequest *request)
{
    const json &answer =
        t_->Host().Call("hedge_due(" + Name() + AtTime(now_us), "hedge_due",
                        json::array({handle_, now_us, 0, 0}));
    const int code = AnswerCode(answer, 0);
    const HedgedRequest seen = {AnswerUint(answer, 1),
                                static_cast<uint32_t>(AnswerUint(answer, 2))};
    const uint64_t untouched = AnswerUint(answer, 3);

    t_->Host().Answered(code == DYN_OK
                            ? "query replica " + std::to_string(seen.replica) +
                                  " for read " + std::to_string(seen.read)
                            : CodeText(code));
    ExpectBothUntouched(*t_, code, untouched, "hedge_due");
    if (code == DYN_OK)
        *request = seen;
    return code;
}

std::optional<HedgedRequest> StudentHedge::Due(uint64_t now_us)
{
    HedgedRequest seen = {};
    const int code = Due(now_us, &seen);

    if (code == DYN_OK)
        return seen;
    t_->ExpectCode(DYN_ENOENT, code, "hedge_due either succeeds or");
    return std::nullopt;
}

std::optional<uint64_t> StudentHedge::Next() const
{
    const json &answer = t_->Host().Call(
        "hedge_next(" + Name() + ")", "hedge_next", json::array({handle_, 0}));

    return OneNumberIfAny(*t_, answer, "hedge_next", {"", " us"});
}

std::optional<uint32_t> StudentHedge::Coordinator() const
{
    const json &answer =
        t_->Host().Call("hedge_coordinator(" + Name() + ")",
                        "hedge_coordinator", json::array({handle_, 0}));

    return OneNumberIfAny(*t_, answer, "hedge_coordinator", {"replica ", ""});
}

int StudentHedge::Answered(uint64_t read, uint32_t replica, uint64_t now_us)
{
    return Code(
        "hedge_answered(" + Name() + ", read " + std::to_string(read) +
            ", from replica " + std::to_string(replica) + AtTime(now_us),
        "hedge_answered", json::array({handle_, read, replica, now_us}));
}

int StudentHedge::GiveUp(uint64_t read, uint64_t now_us)
{
    return Code("hedge_give_up(" + Name() + ", read " + std::to_string(read) +
                    AtTime(now_us),
                "hedge_give_up", json::array({handle_, read, now_us}));
}

StudentHistogram StudentHedge::Latency() const
{
    return StudentHistogram::Of(*t_, "hedge_times", handle_, false,
                                "hedge_latency(" + Name() + ")");
}

StudentHistogram StudentHedge::First() const
{
    return StudentHistogram::Of(*t_, "hedge_times", handle_, true,
                                "hedge_first(" + Name() + ")");
}

void ExpectHedgeNullsRefused(Trial &t)
{
    StudentHedge hedge(t, {950000, 10, 50});
    const int h = hedge.Handle();
    const json two = json::array({1, 2});

    t.Host().Call("hedge_close(NULL)", "hedge_close", json::array({nullptr}));
    t.Host().Answered("done");
    ExpectNullsRefused(
        t, {{"hedge_open(NULL, &config)", "hedge_open",
             json::array({nullptr, 0, 950000, 10, 50}), false},
            {"hedge_open(&hedge, NULL)", "hedge_open",
             json::array({t.NextHandle(), nullptr, 950000, 10, 50}), false},
            {"hedge_begin(NULL, ...)", "hedge_begin",
             json::array({nullptr, 0, two, 0}), false},
            {"hedge_begin(hedge, 0, NULL, 1, &read)", "hedge_begin",
             json::array({h, 0, nullptr, 0}), false},
            {"hedge_begin(hedge, 0, replicas, 2, NULL)", "hedge_begin",
             json::array({h, 0, two, nullptr}), false},
            {"hedge_due(NULL, ...)", "hedge_due",
             json::array({nullptr, 0, 0, 0}), false},
            {"hedge_due(hedge, 0, NULL, &replica)", "hedge_due",
             json::array({h, 0, nullptr, 0}), false},
            {"hedge_due(hedge, 0, &read, NULL)", "hedge_due",
             json::array({h, 0, 0, nullptr}), false},
            {"hedge_next(NULL, &at_us)", "hedge_next",
             json::array({nullptr, 0}), false},
            {"hedge_next(hedge, NULL)", "hedge_next", json::array({h, nullptr}),
             false},
            {"hedge_answered(NULL, 0, 1, 0)", "hedge_answered",
             json::array({nullptr, 0, 1, 0}), false},
            {"hedge_give_up(NULL, 0, 0)", "hedge_give_up",
             json::array({nullptr, 0, 0}), false},
            {"hedge_coordinator(NULL, &replica)", "hedge_coordinator",
             json::array({nullptr, 0}), false},
            {"hedge_coordinator(hedge, NULL)", "hedge_coordinator",
             json::array({h, nullptr}), false}});
    for (const bool first : {false, true}) {
        const std::string text =
            std::string("hedge_") + (first ? "first" : "latency") + "(NULL)";
        const json &answer = t.Host().Call(
            text, "hedge_times",
            json::array({nullptr, t.NextHandle(), first ? 1 : 0}));
        const bool non_null = AnswerBool(answer, 2);

        t.Host().Answered(non_null ? "a histogram" : "NULL");
        t.Expect(!non_null, text + " returns NULL", "a histogram");
    }
}

} // namespace judge
