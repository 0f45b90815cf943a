#include "lab2-quorum/student_staleness.h"

#include "judge/api/common_checks.h"
#include "judge/calls/host_reply.h"
#include "judge/support/show_list.h"

#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

using nlohmann::json;

std::string ShowReal(double number)
{
    return Format("{:.17g}", number);
}

json Sizes(const quorum_sizes &sizes)
{
    return json::array({sizes.n, sizes.r, sizes.w, sizes.f});
}

// Parses outcomes from the host's reply, which holds three numbers per outcome.
std::vector<staleness_outcome> AnswerOutcomes(Trial &t, const json &answer,
                                              size_t index)
{
    const json &numbers = AnswerArray(answer, index);
    std::vector<staleness_outcome> outcomes(numbers.size() / 3);

    for (size_t i = 0; i < outcomes.size(); i++) {
        const uint64_t after = AnswerUint(numbers, 3 * i + 2);

        t.Expect(after <= UINT32_MAX, "a number below 2^32",
                 std::to_string(after));
        outcomes[i].put_us = AnswerUint(numbers, 3 * i);
        outcomes[i].get_us = AnswerUint(numbers, 3 * i + 1);
        outcomes[i].fresh_after_us = static_cast<uint32_t>(after);
    }
    return outcomes;
}

} // namespace

std::string Show(const staleness_delays &delays)
{
    return Format("{}+{}/{}+{}", delays.write_us, delays.ack_us, delays.read_us,
                  delays.response_us);
}

std::string Show(const Legs &legs)
{
    return Format("write {}, ack {}, read {}, response {}",
                  ShowList(legs.write, 12), ShowList(legs.ack, 12),
                  ShowList(legs.read, 12), ShowList(legs.response, 12));
}

std::string Show(const staleness_outcome &outcome)
{
    return Format("put {}, get {}, fresh after {}", outcome.put_us,
                  outcome.get_us, outcome.fresh_after_us);
}

int StudentOnce(Trial &t, const quorum_sizes &sizes,
                const std::vector<staleness_delays> &delays,
                staleness_outcome *outcome)
{
    json arguments = Sizes(sizes), flat = json::array();
    std::string text;

    for (size_t i = 0; i < delays.size(); i++) {
        const staleness_delays &of = delays[i];

        flat.insert(flat.end(),
                    {of.write_us, of.ack_us, of.read_us, of.response_us});
        if (i < 8)
            text += (i > 0 ? ", " : "") + Show(of);
        else if (i == 8)
            text += ", ...";
    }
    arguments.push_back(flat);
    arguments.push_back(0);
    const json &answer =
        t.Host().Call(Format("staleness_once({}, write+ack/read+response [{}])",
                             Show(sizes), text),
                      "staleness_once", arguments);
    const int code = AnswerCode(answer, 0);
    const bool untouched = AnswerBool(answer, 2);

    if (code == DYN_OK && !untouched) {
        const auto outcomes = AnswerOutcomes(t, answer, 1);

        t.Expect(outcomes.size() == 1, "one outcome",
                 std::to_string(outcomes.size()));
        *outcome = outcomes[0];
        t.Host().Answered(Show(*outcome));
    } else {
        t.Host().Answered(dyn_error_name(code));
    }
    ExpectUntouched(t, code, untouched, "staleness_once");
    return code;
}

int StudentMany(Trial &t, const quorum_sizes &sizes, const Legs &legs,
                uint64_t *generator, size_t count,
                std::vector<staleness_outcome> *outcomes)
{
    json arguments = Sizes(sizes);

    arguments.insert(arguments.end(), {legs.write, legs.ack, legs.read,
                                       legs.response, *generator, count, 0});
    const json &answer = t.Host().Call(
        Format("staleness_many({}, {}, generator 0x{:x}, count {})",
               Show(sizes), Show(legs), *generator, count),
        "staleness_many", arguments);
    const int code = AnswerCode(answer, 0);

    *outcomes = AnswerOutcomes(t, answer, 1);
    *generator = AnswerUint(answer, 3);
    t.Host().Answered(dyn_error_name(code));
    if (count > 0)
        ExpectUntouched(t, code, AnswerBool(answer, 2), "staleness_many");
    t.Expect(outcomes->size() == (code == DYN_OK ? count : 0),
             "as many outcomes as were requested",
             std::to_string(outcomes->size()));
    return code;
}

double StudentFresh(Trial &t, const std::vector<uint32_t> &fresh_after,
                    uint64_t t_us)
{
    const json &answer =
        t.Host().Call(Format("staleness_fresh(fresh after {}, t {})",
                             ShowList(fresh_after, 12), t_us),
                      "staleness_fresh",
                      json::array({fresh_after, fresh_after.size(), t_us}));
    const double seen = AnswerDouble(answer, 0);

    t.Host().Answered(ShowReal(seen));
    return seen;
}

int StudentWait(Trial &t, const std::vector<uint32_t> &fresh_after,
                double share, uint64_t *t_us)
{
    const json &answer =
        t.Host().Call(Format("staleness_wait(fresh after {}, share {})",
                             ShowList(fresh_after, 12), ShowReal(share)),
                      "staleness_wait",
                      json::array({fresh_after, fresh_after.size(), share, 0}));
    const int code = AnswerCode(answer, 0);

    *t_us = AnswerUint(answer, 1);
    t.Host().Answered(code == DYN_OK ? std::to_string(*t_us)
                                     : dyn_error_name(code));
    ExpectUntouched(t, code, AnswerBool(answer, 2), "staleness_wait");
    return code;
}

int StudentAvailable(Trial &t, const quorum_sizes &sizes, double up,
                     staleness_availability *availability)
{
    json arguments = Sizes(sizes);

    arguments.push_back(up);
    arguments.push_back(0);
    const json &answer = t.Host().Call(
        Format("staleness_available({}, up {})", Show(sizes), ShowReal(up)),
        "staleness_available", arguments);
    const int code = AnswerCode(answer, 0);

    availability->r_up = AnswerDouble(answer, 1);
    availability->w_up = AnswerDouble(answer, 2);
    availability->both_up = AnswerDouble(answer, 3);
    t.Host().Answered(code == DYN_OK ? Format("r {}, w {}, both {}",
                                              ShowReal(availability->r_up),
                                              ShowReal(availability->w_up),
                                              ShowReal(availability->both_up))
                                     : dyn_error_name(code));
    ExpectUntouched(t, code, AnswerBool(answer, 4), "staleness_available");
    return code;
}

void ExpectStalenessNullsRefused(Trial &t)
{
    const json delays = json::array({1, 1, 1, 1}), one = json::array({1});

    ExpectNullsRefused(
        t,
        {{"staleness_once(NULL, ...)", {1, 1, 1, 0, delays, 1}},
         {"staleness_once(&sizes, NULL, ...)", {1, 1, 1, 0, delays, 2}},
         {"staleness_once(..., NULL)", {1, 1, 1, 0, delays, 3}},
         {"staleness_many(NULL, ...)",
          {1, 1, 1, 0, one, one, one, one, 7, 1, 1}},
         {"staleness_many(&sizes, NULL, ...)",
          {1, 1, 1, 0, one, one, one, one, 7, 1, 2}},
         {"staleness_many(..., generator NULL, ...)",
          {1, 1, 1, 0, one, one, one, one, 7, 1, 3}},
         {"staleness_many(..., outcomes NULL, 1)",
          {1, 1, 1, 0, one, one, one, one, 7, 1, 4}},
         {"staleness_many with write samples NULL",
          {1, 1, 1, 0, nullptr, one, one, one, 7, 1, 0}},
         {"staleness_many with ack samples NULL",
          {1, 1, 1, 0, one, nullptr, one, one, 7, 1, 0}},
         {"staleness_many with read samples NULL",
          {1, 1, 1, 0, one, one, nullptr, one, 7, 1, 0}},
         {"staleness_many with response samples NULL",
          {1, 1, 1, 0, one, one, one, nullptr, 7, 1, 0}},
         {"staleness_fresh(NULL, 2, 0)", {nullptr, 2, 0}, NullCall::kFraction},
         {"staleness_wait(NULL, 2, 0.5, &t)", {nullptr, 2, 0.5, 0}},
         {"staleness_wait(..., NULL)", {one, 1, 0.5, 4}},
         {"staleness_available(NULL, 0.5, ...)", {1, 1, 1, 0, 0.5, 1}},
         {"staleness_available(&sizes, 0.5, NULL)", {1, 1, 1, 0, 0.5, 3}}});
}

} // namespace judge
