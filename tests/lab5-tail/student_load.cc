#include "lab5-tail/student_load.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

int StudentLoad::OpenWith(const load_config &config)
{
    return Make("load_open(" + Name() + ", start " +
                    std::to_string(config.begin_us) + " us, interval " +
                    std::to_string(config.interval_us) + " us, " + "requests " +
                    std::to_string(config.requests) + ", connections " +
                    std::to_string(config.connections) + ")",
                "load_open",
                json::array({handle_, 0, config.begin_us, config.interval_us,
                             config.requests, config.connections}));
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
    const json &answer = t_->Host().Call(
        "load_due(" + Name() + ", at " + std::to_string(now_us) + " us)",
        "load_due", json::array({handle_, now_us, 0, 0}));
    const int code = AnswerCode(answer, 0);
    const Departure seen = {AnswerUint(answer, 1),
                            static_cast<uint32_t>(AnswerUint(answer, 2))};
    const uint64_t untouched = AnswerUint(answer, 3);

    t_->Host().Answered(
        code == DYN_OK ? "request " + std::to_string(seen.request) +
                             " on connection " + std::to_string(seen.connection)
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
    const json &answer = t_->Host().Call(
        "load_next(" + Name() + ")", "load_next", json::array({handle_, 0}));

    return OneNumberIfAny(*t_, answer, "load_next", {"", " us"});
}

int StudentLoad::Answered(uint32_t connection, uint64_t now_us)
{
    return Code("load_answered(" + Name() + ", connection " +
                    std::to_string(connection) + ", at " +
                    std::to_string(now_us) + " us)",
                "load_answered", json::array({handle_, connection, now_us}));
}

uint64_t StudentLoad::Late(uint64_t now_us) const
{
    return Number("load_late(" + Name() + ", at " + std::to_string(now_us) +
                      " us)",
                  "load_late", json::array({handle_, now_us}));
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

    t.Host().Call("load_close(NULL)", "load_close", json::array({nullptr}));
    t.Host().Answered("done");
    ExpectNullsRefused(
        t,
        {{"load_open(NULL, &config)", "load_open",
          json::array({nullptr, 0, 0, 10, 5, 2}), false},
         {"load_open(&load, NULL)", "load_open",
          json::array({t.NextHandle(), nullptr, 0, 10, 5, 2}), false},
         {"load_due(NULL, ...)", "load_due", json::array({nullptr, 0, 0, 0}),
          false},
         {"load_due(load, 0, NULL, &connection)", "load_due",
          json::array({l, 0, nullptr, 0}), false},
         {"load_due(load, 0, &request, NULL)", "load_due",
          json::array({l, 0, 0, nullptr}), false},
         {"load_next(NULL, &at_us)", "load_next", json::array({nullptr, 0}),
          false},
         {"load_next(load, NULL)", "load_next", json::array({l, nullptr}),
          false},
         {"load_answered(NULL, 0, 0)", "load_answered",
          json::array({nullptr, 0, 0}), false},
         {"load_late(NULL, 0)", "load_late", json::array({nullptr, 0}), true}});
    for (const bool service : {false, true}) {
        const std::string text =
            std::string("load_") + (service ? "service" : "latency") + "(NULL)";
        const json &answer = t.Host().Call(
            text, "load_times",
            json::array({nullptr, t.NextHandle(), service ? 1 : 0}));
        const bool non_null = AnswerBool(answer, 2);

        t.Host().Answered(non_null ? "a histogram" : "NULL");
        t.Expect(!non_null, text + " returns NULL", "a histogram");
    }
}

} // namespace judge
