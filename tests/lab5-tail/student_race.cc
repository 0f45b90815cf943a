#include "lab5-tail/student_race.h"

#include "judge/api/contract_checks.h"
#include "judge/calls/host_reply.h"
#include "judge/support/show_list.h"

#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

namespace
{

// Returns the end of a step's text, including the closing parenthesis.
std::string AtTime(uint64_t now_us)
{
    return ", at " + std::to_string(now_us) + " us)";
}

std::string ShowRequests(const StudentRace::Requests &requests)
{
    std::string text;

    for (const StudentRace::Requests::Ask &ask : requests.asks)
        text += (text.empty() ? "query node " : ", node ") +
                std::to_string(ask.node) + " for get " +
                std::to_string(ask.get);
    if (text.empty())
        text = "no queries";
    return text +
           (requests.next_us
                ? "; wake up at " + std::to_string(*requests.next_us) + " us"
                : "");
}

} // namespace

StudentRace::StudentRace(Trial &t, uint32_t nodes)
    : StudentObject(t, "race", "race")
{
    CreateOrFail("race_open({}, {} nodes)", {*this, nodes});
}

StudentRace::Requests StudentRace::Report(const std::string &text, int event,
                                          uint64_t now_us, uint64_t get,
                                          const std::vector<uint32_t> &nodes)
{
    const json &answer = t_->Host().Call(
        text, "race_tell", json::array({handle_, event, now_us, get, nodes}),
        "race_ask");
    const int code = AnswerCode(answer, 0), ask = AnswerCode(answer, 2),
              next = AnswerCode(answer, 3);
    const json &asks = AnswerArray(answer, 1);
    Requests requests;

    for (size_t i = 0; i + 1 < asks.size(); i += 2)
        requests.asks.push_back(
            {AnswerUint(asks, i),
             static_cast<uint32_t>(AnswerUint(asks, i + 1))});
    if (next == DYN_OK)
        requests.next_us = AnswerUint(answer, 4);
    t_->Host().Answered(code == DYN_OK ? ShowRequests(requests)
                                       : CodeText(code));
    t_->ExpectCode(DYN_OK, code, text.substr(0, text.find('(')));
    t_->Expect(ask != DYN_OK,
               "race_ask returns DYN_ENOENT once there are no more nodes to "
               "query",
               "race_ask returned a node " +
                   std::to_string(requests.asks.size()) + " times in a row");
    t_->ExpectCode(DYN_ENOENT, ask, "race_ask either succeeds or");
    if (next != DYN_OK)
        t_->ExpectCode(DYN_ENOENT, next, "race_next either succeeds or");
    return requests;
}

StudentRace::Requests StudentRace::Begin(uint64_t now_us, uint64_t get,
                                         const std::vector<uint32_t> &nodes)
{
    return Report("race_begin(" + Name() + ", get " + std::to_string(get) +
                      ", nodes " + ShowList(nodes, nodes.size()) +
                      AtTime(now_us),
                  1, now_us, get, nodes);
}

StudentRace::Requests StudentRace::Answered(uint64_t now_us, uint64_t get,
                                            uint32_t node)
{
    return Report("race_answered(" + Name() + ", get " + std::to_string(get) +
                      ", from node " + std::to_string(node) + AtTime(now_us),
                  2, now_us, get, {node});
}

StudentRace::Requests StudentRace::TimePasses(uint64_t now_us)
{
    return Report("race_ask(" + Name() + AtTime(now_us), 0, now_us, 0, {});
}

} // namespace judge
