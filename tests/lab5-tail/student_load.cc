#include "lab5-tail/student_load.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

int StudentLoad::OpenWith(const load_config &config)
{
    return Make("load_open({}, start {} us, interval {} us, requests {}, "
                "connections {})",
                {*this, kNotNull, config.begin_us, config.interval_us,
                 config.requests, config.connections});
}

StudentLoad::StudentLoad(Trial &t, const load_config &config)
    : StudentLoad(t, Unopened{})
{
    t.ExpectCode(DYN_OK, OpenWith(config), "load_open");
}

int StudentLoad::Open(Trial &t, const load_config &config,
                      std::optional<StudentLoad> *load)
{
    StudentLoad proxy(t, Unopened{});
    const int code = proxy.OpenWith(config);

    if (code == DYN_OK && load != nullptr)
        load->emplace(proxy);
    return code;
}

int StudentLoad::Due(uint64_t now_us, Departure *request)
{
    const json &answer =
        Call("load_due({}, at {} us)", {*this, now_us, kNotNull, kNotNull});
    const int code = AnswerCode(answer, 0);
    const Departure seen = {AnswerUint(answer, 1),
                            static_cast<uint32_t>(AnswerUint(answer, 2))};
    const uint64_t untouched = AnswerUint(answer, 3);

    t_->Host().Answered(code == DYN_OK ? Format("request {} on connection {}",
                                                seen.request, seen.connection)
                                       : CodeText(code));
    ExpectBothUntouched(*t_, code, untouched, "load_due");
    if (code == DYN_OK)
        *request = seen;
    return code;
}

std::optional<Departure> StudentLoad::Due(uint64_t now_us)
{
    Departure seen = {};
    const int code = Due(now_us, &seen);

    if (code == DYN_OK)
        return seen;
    t_->ExpectCode(DYN_ENOENT, code, "load_due either succeeds or");
    return std::nullopt;
}

std::optional<uint64_t> StudentLoad::Next() const
{
    const json &answer = Call("load_next({})", {*this, kNotNull});

    return OneNumberIfAny(*t_, answer, "load_next", {"", " us"});
}

int StudentLoad::Answered(uint32_t connection, uint64_t now_us)
{
    return Code("load_answered({}, connection {}, at {} us)",
                {*this, connection, now_us});
}

uint64_t StudentLoad::Late(uint64_t now_us) const
{
    return Number("load_late({}, at {} us)", {*this, now_us});
}

StudentHistogram StudentLoad::Latency() const
{
    return StudentHistogram::Of(*t_, "load_times", handle_, false,
                                "load_latency(" + Name() + ")");
}

StudentHistogram StudentLoad::Service() const
{
    return StudentHistogram::Of(*t_, "load_times", handle_, true,
                                "load_service(" + Name() + ")");
}

void ExpectLoadNullsRefused(Trial &t)
{
    StudentLoad load(t, {0, 10, 5, 2});
    const int l = load.Handle();

    CloseNull(t, "load");
    ExpectNullsRefused(
        t, {{"load_open(NULL, &config)", {nullptr, 0, 0, 10, 5, 2}},
            {"load_open(&load, NULL)", {t.NextHandle(), nullptr, 0, 10, 5, 2}},
            {"load_due(NULL, ...)", {nullptr, 0, 0, 0}},
            {"load_due(load, 0, NULL, &connection)", {l, 0, nullptr, 0}},
            {"load_due(load, 0, &request, NULL)", {l, 0, 0, nullptr}},
            {"load_next(NULL, &at_us)", {nullptr, 0}},
            {"load_next(load, NULL)", {l, nullptr}},
            {"load_answered(NULL, 0, 0)", {nullptr, 0, 0}},
            {"load_late(NULL, 0)", {nullptr, 0}, NullCall::kCount}});
    ExpectNoHistogram(t, "load_times", /*second=*/false, "load_latency(NULL)");
    ExpectNoHistogram(t, "load_times", /*second=*/true, "load_service(NULL)");
}

} // namespace judge
