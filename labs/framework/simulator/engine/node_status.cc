// node_status.cc: sends "status?" to nodes (nodes.h). The request is not an
// event: it takes no time, and does not appear in the trace.
#include "simulator/engine/nodes.h"
#include "simulator/owned_message.h"
#include "simulator/requests.h"
#include "trace/format.h"

extern "C" {
#include "wire/wire.h"
}

namespace judge::engine
{

// A side effect in the "status?" handler would fail every test, so it is
// charged once, like the rule of a protocol monitor.
void Nodes::RejectSideEffect(uint32_t node)
{
    Violation violation =
        t_.ViolationOf("a node replies to \"status?\" without side effects",
                       Format("node {} also used its store, a timer or the "
                              "network; return from on_message after the reply",
                              nodes_[node].id));

    violation.rule = violation.expected;
    violation.harm = Harm::None;
    observers_.Mark(violation.rule, violation.seen, {}, node);
    throw violation;
}

std::string Nodes::RequestStatus(uint32_t node, uint64_t clock_ms)
{
    Node &state = nodes_.at(node);
    OwnedMessage request;
    Effects effects;
    message reply = {};
    int decoded = DYN_OK;

    request.kind = MESSAGE_ASK_STATUS;
    Guarded(
        node,
        [&] {
            effects = state.host->Message(clock_ms, kClientSender,
                                          Slice(BytesOf(request)), &decoded);
        },
        false);
    for (size_t i = 0; i < effects.count; i++) {
        const effect &it = effects.list[i];

        if (it.kind == EFFECT_SEND && it.to == kClientSender)
            (void)message_decode(&reply, it.bytes);
        else if (it.kind != EFFECT_NOTE && polls_values_ && t_.IsMonitored())
            RejectSideEffect(node);
    }
    return std::string(View(reply.value));
}

std::string Nodes::StatusOf(uint32_t node)
{
    return RequestStatus(node, ClockMs(node));
}

// Reuses the clock reading of the node's last handler. A new reading would
// change the run if the clock were set back later.
ReportedValues Nodes::RequestValues(uint32_t node)
{
    const std::string status = RequestStatus(node, nodes_[node].clock_ms);

    // Discard printed output, which would be attributed to the next handler.
    if (observers_.Trace().On())
        nodes_[node].host->TakePrinted();
    return ParseReportedValues(setup_.program, status);
}

ReportedValues Nodes::ValuesOf(uint32_t node)
{
    if (polls_values_ || !nodes_.at(node).IsUp() ||
        ReportedNames(setup_.program).empty())
        return nodes_.at(node).values;
    return RequestValues(node);
}

std::vector<uint32_t> Nodes::Matching(const std::string &selector)
{
    std::vector<uint32_t> matching;

    if (const std::string problem = SelectorProblem(setup_.program, selector);
        !problem.empty())
        throw std::runtime_error(problem);
    for (uint32_t node = 0; node < nodes_.size(); node++)
        if (MatchesSelector(ValuesOf(node), selector))
            matching.push_back(node);
    return matching;
}

void Nodes::PollValues(uint32_t node)
{
    ReportedValues values = RequestValues(node);

    if (values != nodes_[node].values && !values.empty())
        observers_.Log("note", node)
            .Whole("text", kReports + FormatValues(values));
    nodes_[node].values = std::move(values);
}

} // namespace judge::engine
