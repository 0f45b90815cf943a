#include "trace/node_replay.h"

#include "dynamo/timers.h"
#include "judge/support/format.h"
#include "trace/event_text.h"
#include "trace/faulty_event.h"
#include "trace/message_roles.h"

#include <stdexcept>

namespace judge
{
namespace
{

// The place where a replay stops.
struct StopPoint {
    const RecordedNode *node = nullptr;
    size_t frame = 0;
    bool at_error = false; // run until the host crashes
    // The student's functions to stop in, separated by spaces, if the program's
    // own handlers are provided code.
    std::string functions = {};
    std::string explanation = {};
};

// ---- Lab 4, whose provided program passes each event to one component ----

std::string Lab4TimerFunction(int64_t kind)
{
    switch (kind) {
    case TIMER_PROBE:
        return "detector_due";
    case TIMER_HANDOFF:
        return "handoff_look";
    case TIMER_SYNC:
        return "antientropy_look";
    case TIMER_GOSSIP:
        return "gossip_look";
    case TIMER_MOVE:
    case TIMER_READ:
    case TIMER_TREES:
        return "";
    default:
        return "dvv_program.on_timer";
    }
}

std::string Lab4Functions(const Trace &trace, const TraceLinks &links,
                          size_t handler)
{
    const TraceEvent &event = trace.events[handler];
    const size_t send = links.events[handler].send;

    if (event.kind == "open")
        return "dvv_program.open";
    if (event.kind == "fire")
        return Lab4TimerFunction(*event.timer_kind);
    if (send == kNoEvent)
        return "dvv_program.on_request gossip_join gossip_leave";
    const std::string &label = *trace.events[send].label;
    if (label == "view" || label == "view?")
        return "gossip_take";
    if (label == "tree" || label == "tree?" || label == "sync")
        return "antientropy_take";
    if (label == "hint")
        return "handoff_take";
    if (label == "ping" || label == "pong")
        return "detector_heard";
    // Any other reply goes to the component that sent the request.
    const size_t requester =
        HandlerOf(trace, links, RequestAnsweredBy(trace, links, handler));
    const std::string sender =
        requester == kNoEvent ? "" : Lab4Functions(trace, links, requester);
    if (sender.starts_with("antientropy_"))
        return "antientropy_take";
    return sender.starts_with("handoff_") ? "handoff_take"
                                          : "dvv_program.on_message";
}

// ---- Choosing where to stop ----

StopPoint StopAtLastCall(const Recording &recording)
{
    const RecordedNode &node = recording.nodes.back();
    StopPoint stop = {&node, node.frames.size() - 1,
                      recording.last_call == LastCall::Crashed};

    stop.explanation =
        "Replayed " +
        (node.in_trace ? NodeName(node.id) + " from its last start"
                       : "a separate instance of " + NodeName(node.id) +
                             " that is not part of any timeline") +
        (stop.at_error ? ", up to the error."
                       : ", up to the call to " + node.frames.back().handler +
                             " in which the test failed.");
    return stop;
}

StopPoint StopInHandler(const Recording &recording, const Trace &trace,
                        const TraceLinks &links, size_t handler)
{
    const TraceEvent &event = trace.events[handler];

    for (const RecordedNode &node : recording.nodes)
        for (size_t i = 0; i < node.frames.size(); i++) {
            if (!node.in_trace || node.id != event.n ||
                node.frames[i].event != event.number)
                continue;
            StopPoint stop = {&node, i};

            if (trace.run.facts.protocol == PROTOCOL_DYNAMO)
                stop.functions = Lab4Functions(trace, links, handler);
            stop.explanation = Format(
                "Replayed {} from its start at #{}, up to the handler of\n"
                "{}",
                NodeName(node.id), node.frames[0].event,
                SummarizeEvent(trace, links, handler));
            return stop;
        }
    throw std::runtime_error(Format(
        "#{} is an event of {}, which the test simulates without running your "
        "code. Choose an event of {}",
        event.number, NodeName(*event.n),
        trace.run.tested ? NodeName(*trace.run.tested) : "another node"));
}

StopPoint StopAtFailure(const Recording &recording, const Trace &trace,
                        const TraceLinks &links)
{
    const size_t faulty = FaultyEvent(trace, links);
    const size_t handler = SuspectHandler(trace, links);
    const bool is_known =
        handler != kNoEvent && handler == HandlerOf(trace, links, faulty);

    if (handler == kNoEvent || recording.last_call == LastCall::Crashed ||
        (recording.last_call == LastCall::Failed &&
         (!is_known || !recording.nodes.back().in_trace)))
        return StopAtLastCall(recording);
    StopPoint stop = StopInHandler(recording, trace, links, handler);
    if (!is_known)
        stop.explanation += "\nNo single event is known to be at fault, so "
                            "this handler is only a starting point.";
    else if (faulty != handler)
        stop.explanation += "\nThis handler leads to the event that broke the "
                            "rule:\n" +
                            SummarizeEvent(trace, links, faulty);
    return stop;
}

StopPoint StopAtEvent(const Recording &recording, const Trace &trace,
                      const TraceLinks &links, uint64_t number)
{
    const std::string name = Format("#{}", number);
    const size_t index = FindEvent(trace, number);

    if (trace.events.empty())
        throw std::runtime_error("this failure has no timeline, so its events "
                                 "have no numbers. Omit EVENT=");
    if (index == kNoEvent)
        throw std::runtime_error(
            Format("this run has no event {}. Choose a number that the report "
                   "or the page shows, from 0 to {}",
                   name, trace.events.back().number));
    const TraceEvent &event = trace.events[index];
    if (event.kind == "violation")
        return StopAtFailure(recording, trace, links);
    size_t handler = HandlerOf(trace, links, index);
    // A message from a node that the test simulates has no sending handler.
    if (event.kind == "send" && trace.run.tested && event.n != trace.run.tested)
        handler = links.messages.at(*event.m).end;
    if (handler == kNoEvent)
        throw std::runtime_error(
            "no handler runs at " + SummarizeEvent(trace, links, index) +
            ". Choose an event in which a node starts, receives a message or "
            "a request, handles a timer or records an effect");
    return StopInHandler(recording, trace, links, handler);
}

// ---- Scripts ----

std::string GdbEcho(const std::string &text)
{
    std::string command = "echo ";

    for (const char c : text)
        command += c == '\n'               ? "\\n"
                   : c == '\\' || c == '"' ? std::string{'\\', c}
                                           : std::string{c};
    return command + "\n";
}

} // namespace

NodeReplay PrepareReplay(const Recording &recording, const std::string &jsonl,
                         std::optional<uint64_t> event,
                         const std::string &steps_path)
{
    const Trace trace = jsonl.empty() ? Trace{} : ReadTrace(jsonl);
    const TraceLinks links = LinkTraceWithRoles(trace);
    StopPoint stop = event ? StopAtEvent(recording, trace, links, *event)
                           : StopAtFailure(recording, trace, links);
    NodeReplay replay = {stop.node->host, "", ""};
    uint64_t step = 1;

    for (size_t i = 0; i < stop.node->frames.size(); i++) {
        const RecordedFrame &frame = stop.node->frames[i];

        for (int shift = 0; shift < 32; shift += 8)
            replay.steps += static_cast<char>(frame.bytes.size() >> shift);
        replay.steps += frame.bytes;
        step += i < stop.frame ? frame.calls : 0;
    }
    if (!event && !trace.events.empty())
        stop.explanation += "\nTo stop at another event, on any node, add "
                            "EVENT=NUMBER to the command.";
    replay.commands =
        Format("source labs/framework/scripts/replay.gdb\nset args --replay {} "
               "--quiet --fill={}\n"
               "{}\n{}",
               steps_path, stop.node->fill,
               stop.at_error ? "run"
                             : Format("run-to-handler {} {} {}", step,
                                      stop.node->frames[stop.frame].handler,
                                      stop.functions),
               GdbEcho("\n" + stop.explanation + "\n\n"));
    return replay;
}

} // namespace judge
