#include "lab5-tail/student_hedge.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"
#include "judge/support/show_list.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

int StudentHedge::OpenWith(const hedge_config &config)
{
    return Make("hedge_open({}, quantile {}, initial delay {} us, budget {} "
                "per 1,000 reads)",
                {*this,
                 kNotNull,
                 {ShowShare(config.per_million), config.per_million},
                 config.first_us,
                 config.budget});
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
    const json &answer = t_->Host().Call(
        Format("hedge_begin({}, replicas {}, at {})", Name(),
               ShowList(replicas, replicas.size()), ShowUs(now_us)),
        "hedge_begin", json::array({handle_, now_us, replicas, 0}));

    return OneNumber(*t_, answer, "hedge_begin", read, {"read ", ""});
}

int StudentHedge::Due(uint64_t now_us, HedgedRequest *request)
{
    const json &answer =
        Call("hedge_due({}, at {} us)", {*this, now_us, kNotNull, kNotNull});
    const int code = AnswerCode(answer, 0);
    const HedgedRequest seen = {AnswerUint(answer, 1),
                                static_cast<uint32_t>(AnswerUint(answer, 2))};
    const uint64_t untouched = AnswerUint(answer, 3);

    t_->Host().Answered(code == DYN_OK ? Format("query replica {} for read {}",
                                                seen.replica, seen.read)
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
    const json &answer = Call("hedge_next({})", {*this, kNotNull});

    return OneNumberIfAny(*t_, answer, "hedge_next", {"", " us"});
}

std::optional<uint32_t> StudentHedge::Coordinator() const
{
    const json &answer = Call("hedge_coordinator({})", {*this, kNotNull});

    return OneNumberIfAny(*t_, answer, "hedge_coordinator", {"replica ", ""});
}

int StudentHedge::Answered(uint64_t read, uint32_t replica, uint64_t now_us)
{
    return Code("hedge_answered({}, read {}, from replica {}, at {} us)",
                {*this, read, replica, now_us});
}

int StudentHedge::GiveUp(uint64_t read, uint64_t now_us)
{
    return Code("hedge_give_up({}, read {}, at {} us)", {*this, read, now_us});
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

    CloseNull(t, "hedge");
    ExpectNullsRefused(
        t, {{"hedge_open(NULL, &config)", {nullptr, 0, 950000, 10, 50}},
            {"hedge_open(&hedge, NULL)",
             {t.NextHandle(), nullptr, 950000, 10, 50}},
            {"hedge_begin(NULL, ...)", {nullptr, 0, two, 0}},
            {"hedge_begin(hedge, 0, NULL, 1, &read)", {h, 0, nullptr, 0}},
            {"hedge_begin(hedge, 0, replicas, 2, NULL)", {h, 0, two, nullptr}},
            {"hedge_due(NULL, ...)", {nullptr, 0, 0, 0}},
            {"hedge_due(hedge, 0, NULL, &replica)", {h, 0, nullptr, 0}},
            {"hedge_due(hedge, 0, &read, NULL)", {h, 0, 0, nullptr}},
            {"hedge_next(NULL, &at_us)", {nullptr, 0}},
            {"hedge_next(hedge, NULL)", {h, nullptr}},
            {"hedge_answered(NULL, 0, 1, 0)", {nullptr, 0, 1, 0}},
            {"hedge_give_up(NULL, 0, 0)", {nullptr, 0, 0}},
            {"hedge_coordinator(NULL, &replica)", {nullptr, 0}},
            {"hedge_coordinator(hedge, NULL)", {h, nullptr}}});
    ExpectNoHistogram(t, "hedge_times", /*second=*/false,
                      "hedge_latency(NULL)");
    ExpectNoHistogram(t, "hedge_times", /*second=*/true, "hedge_first(NULL)");
}

} // namespace judge
