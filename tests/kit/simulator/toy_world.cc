#include "kit/simulator/toy_world.h"

#include <map>
#include <utility>

namespace judge
{

Setup ScriptedSetup(uint32_t nodes)
{
    Setup setup;

    setup.program = "scripted";
    setup.nodes = nodes;
    setup.read_at_the_end = false;
    setup.afterwards = "";
    return setup;
}

ClientOperation ScriptOp(uint32_t node, const std::string &script,
                         uint32_t after_ms)
{
    return {true, "k", script, node, after_ms};
}

RunResult RunOf(Choices choices, const Body &body)
{
    Trial trial(nullptr, std::move(choices));
    RunResult result;

    trial.Trace("");
    try {
        body(trial);
    } catch (const Violation &violation) {
        result.violation = violation;
    }
    result.choices = trial.TheChoices().Taken();
    result.text = trial.TheTrace();
    // the trace is empty if the simulation failed to start
    if (!result.text.empty())
        result.trace = ReadTrace(result.text);
    return result;
}

Trace TraceOf(Choices choices, const Body &body)
{
    RunResult result = RunOf(std::move(choices), body);

    if (result.violation)
        throw std::runtime_error(result.violation->expected + ": " +
                                 result.violation->seen);
    return result.trace;
}

Body OneClient(const Setup &setup, std::vector<ClientOperation> operations)
{
    return [setup, operations = std::move(operations)](Trial &t) {
        World world(t, setup);

        world.Client(operations);
        world.Run();
        world.Close();
    };
}

std::vector<TraceEvent> OfKind(const Trace &trace, const std::string &kind)
{
    std::vector<TraceEvent> found;

    for (const TraceEvent &event : trace.events)
        if (event.kind == kind)
            found.push_back(event);
    return found;
}

std::vector<TraceEvent> OfKind(const Trace &trace, const std::string &kind,
                               uint64_t node)
{
    std::vector<TraceEvent> found;

    for (const TraceEvent &event : OfKind(trace, kind))
        if (event.n == node)
            found.push_back(event);
    return found;
}

std::vector<std::string> Notes(const Trace &trace, uint64_t node)
{
    std::vector<std::string> notes;

    for (const TraceEvent &event : OfKind(trace, "note", node))
        notes.push_back(event.text.value_or(""));
    return notes;
}

std::vector<uint64_t> Numbers(const Trace &trace, uint64_t node,
                              const std::string &name)
{
    std::vector<uint64_t> numbers;

    for (const std::string &note : Notes(trace, node))
        if (note.starts_with(name + " "))
            numbers.push_back(std::stoull(note.substr(name.size() + 1)));
    return numbers;
}

bool IsHandler(const TraceEvent &event)
{
    return event.kind == "recv" || event.kind == "fire" ||
           event.kind == "request";
}

std::vector<Sent> Messages(const Trace &trace)
{
    std::vector<Sent> messages;
    // Maps each message number, including those of duplicates, to an index into
    // `messages`.
    std::map<uint64_t, size_t> index;

    for (const TraceEvent &event : trace.events) {
        if (event.kind == "send") {
            index[event.m.value()] = messages.size();
            messages.push_back({event, {}, {}, false});
        } else if (event.kind == "copy") {
            index[event.m.value()] = index.at(event.of.value());
            messages[index.at(event.of.value())].copied = true;
        } else if (event.kind == "recv") {
            messages[index.at(event.m.value())].received_us.push_back(
                event.time_us);
        } else if (event.kind == "lose") {
            messages[index.at(event.m.value())].lost = event.why;
        }
    }
    return messages;
}

} // namespace judge
