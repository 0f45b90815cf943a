#include "lab4-failure/student_outage.h"

#include "harness/api/contract_checks.h"
#include "harness/host/host_reply.h"
#include "lab4-failure/student_detector.h"

#include <nlohmann/json.hpp>
#include <utility>

namespace judge
{

using nlohmann::json;

namespace
{

std::string ShowTick(const OutageTick &tick)
{
    std::string text = "tick at " + std::to_string(tick.now_ms) + " ms";
    const char *separator = ", replies from ";

    for (const OutageTick::Reply &reply : tick.replies)
        text += std::exchange(separator, ", ") + std::to_string(reply.node);
    return text;
}

std::string ShowMessages(const OutageTick &tick, const OutageMessages &messages)
{
    std::string text;

    for (size_t i = 0; i < messages.sends.size(); i++)
        if (!messages.sends[i].empty())
            text += "; request of " +
                    std::to_string(tick.requests[i].begun_ms) + " ms to " +
                    ShowNodes(messages.sends[i]);
    if (!messages.probes.empty())
        text += "; probes to " + ShowNodes(messages.probes);
    return text.empty() ? "no messages" : text.substr(2);
}

// Returns the arguments of the host call outage_tick.
json TickArguments(int handle, const OutageTick &tick)
{
    json::array_t replies, requests;
    json arguments = json::array({handle, tick.now_ms});

    for (const OutageTick::Reply &reply : tick.replies) {
        replies.emplace_back(reply.node);
        replies.emplace_back(reply.sent_ms);
    }
    requests.reserve(tick.requests.size() * (1 + 4 * OUTAGE_NODES));
    for (const outage_request &request : tick.requests) {
        requests.emplace_back(request.begun_ms);
        for (const outage_replica &replica : request.list) {
            requests.emplace_back(replica.node);
            requests.emplace_back(replica.sends);
            requests.emplace_back(replica.sent_ms);
            requests.emplace_back(uint32_t{replica.replied});
        }
    }
    arguments.push_back(std::move(replies));
    arguments.push_back(std::move(requests));
    return arguments;
}

} // namespace

StudentOutage::StudentOutage(Trial &t) : StudentObject(t, "policy", "outage")
{
    CreateOrFail("outage_open(" + Name() + ")", "outage_open",
                 json::array({handle_}));
}

OutageMessages StudentOutage::Tick(const OutageTick &tick)
{
    const json &answer =
        t_->Host().Call(ShowTick(tick), "outage_tick",
                        TickArguments(handle_, tick), "outage_send");
    OutageMessages messages;

    ExpectOk(AnswerCode(answer, 0), "outage_heard");
    ExpectOk(AnswerCode(answer, 1), "outage_send");
    ExpectOk(AnswerCode(answer, 2), "outage_probe");
    const json &chosen = AnswerArray(answer, 3);
    for (size_t i = 0; i < tick.requests.size(); i++)
        messages.sends.push_back(
            ReadChosen(AnswerArray(chosen, i), "outage_send"));
    messages.probes =
        ReadChosen(AnswerArray(chosen, tick.requests.size()), "outage_probe");
    t_->Host().Answered(ShowMessages(tick, messages));
    return messages;
}

void StudentOutage::ExpectOk(int code, const char *function)
{
    if (code == DYN_OK)
        return;
    // The session knows only that some function in this tick is a stub.
    if (code == DYN_ETODO)
        t_->SawUnimplemented({function});
    t_->Host().Answered(CodeText(code));
    t_->ExpectCode(DYN_OK, code, function);
}

std::vector<node_id> StudentOutage::ReadChosen(const json &chosen,
                                               const std::string &function)
{
    const uint64_t count = AnswerUint(chosen, 0);
    const std::vector<node_id> nodes = AnswerNodes(chosen, 1);
    const auto fail = [&](const std::string &rule, const std::string &seen) {
        t_->Host().Answered("invalid output");
        t_->Fail(function + rule, seen);
    };

    if (count > OUTAGE_NODES || count != nodes.size())
        fail(" sets *count to a number from 0 to " +
                 std::to_string(OUTAGE_NODES),
             count == SIZE_MAX ? "*count was not set"
                               : "*count is " + std::to_string(count));
    for (const node_id node : nodes)
        if (node >= OUTAGE_NODES)
            fail(" chooses node IDs from 0 to " +
                     std::to_string(OUTAGE_NODES - 1),
                 ShowNodes(nodes));
    return nodes;
}

} // namespace judge
