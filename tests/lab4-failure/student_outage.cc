#include "lab4-failure/student_outage.h"

#include "judge/api/contract_checks.h"
#include "judge/calls/host_reply.h"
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
    std::string text = Format("tick at {} ms", tick.now_ms);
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
            text +=
                Format("; request of {} ms to {}", tick.requests[i].begun_ms,
                       ShowNodes(messages.sends[i]));
    if (!messages.probes.empty())
        text += "; probes to " + ShowNodes(messages.probes);
    return text.empty() ? "no messages" : text.substr(2);
}

// Packs numbers into one byte string. A tick has hundreds of them, which would
// be slow to encode as separate JSON values.
json Packed(const std::vector<uint32_t> &words)
{
    const auto *bytes = reinterpret_cast<const uint8_t *>(words.data());

    return json::binary({bytes, bytes + words.size() * sizeof(uint32_t)});
}

// Returns the arguments of the host call outage_tick.
json TickArguments(int handle, const OutageTick &tick)
{
    std::vector<uint32_t> replies, requests;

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
    return json::array(
        {handle, tick.now_ms, Packed(replies), Packed(requests)});
}

} // namespace

StudentOutage::StudentOutage(Trial &t) : StudentObject(t, "policy", "outage")
{
    CreateOrFail("outage_open({})", {*this});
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
    size_t at = 3;
    for (size_t i = 0; i < tick.requests.size(); i++)
        messages.sends.push_back(ReadChosen(answer, &at, "outage_send"));
    messages.probes = ReadChosen(answer, &at, "outage_probe");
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

std::vector<node_id> StudentOutage::ReadChosen(const json &answer, size_t *at,
                                               const char *function)
{
    const uint64_t count = AnswerUint(answer, (*at)++);
    std::vector<node_id> nodes;
    const auto fail = [&](const std::string &rule, const std::string &seen) {
        t_->Host().Answered("invalid output");
        t_->Fail(function + rule, seen);
    };

    if (count > OUTAGE_NODES)
        fail(Format(" sets *count to a number from 0 to {}", OUTAGE_NODES),
             count == SIZE_MAX ? "*count was not set"
                               : Format("*count is {}", count));
    nodes.resize(count);
    for (node_id &node : nodes)
        node = static_cast<node_id>(AnswerUint(answer, (*at)++));
    for (const node_id node : nodes)
        if (node >= OUTAGE_NODES)
            fail(Format(" chooses node IDs from 0 to {}", OUTAGE_NODES - 1),
                 ShowNodes(nodes));
    return nodes;
}

} // namespace judge
