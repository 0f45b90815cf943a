// administrator.cc: delivers an administrator's join and leave commands.
#include "simulator/engine/simulation.h"
#include "simulator/requests.h"

#include <cassert>

namespace judge::engine
{

namespace
{

constexpr uint64_t kCommandRetryMs = 50;

bool IsCommandApplied(int code)
{
    return code == DYN_OK || code == DYN_EEXIST || code == DYN_ENOENT;
}

} // namespace

std::optional<int> Simulation::SendCommand(uint32_t node, node_id who,
                                           uint32_t weight)
{
    Node &state = nodes[node];
    Effects effects;

    if (state.host == nullptr || state.paused)
        return std::nullopt;
    observers.RecordNodeStep(StepRecorder::Kind::Handler, "admin", node,
                             " member " + std::to_string(who) + " weight " +
                                 std::to_string(weight));
    command = state.request_count++ * nodes.size() + node + 1;
    command_result.reset();
    observers.Log("note", node)
        .Whole("text", AdminCommandText(who, weight))
        .Number("request", command);
    RecordNodeEvent(node, EventKind::Command, MixSeed(who, weight),
                    state.depth + 1);
    events++;
    const std::string bytes = AdminCommandBytes(who, weight);
    Guarded(node, [&] {
        effects = state.host->Request(ClockMs(node), command, Slice(bytes));
    });
    observers.Notify(&Monitor::OnCommand, state.id, who, weight);
    Apply(node, effects);
    joined[who] = command_result && IsCommandApplied(*command_result)
                      ? std::optional<bool>(weight > 0)
                      : std::nullopt;
    return command_result;
}

void Simulation::RunCommand(size_t number)
{
    AdminCommand &next = commands[number];
    const std::optional<int> code =
        SendCommand(next.node, next.who, next.weight);

    if (code && (next.once || IsCommandApplied(*code))) {
        assert(unfinished > 0);
        unfinished--;
        return;
    }
    next.node = (next.node + 1) % setup.nodes;
    queue.At(queue.Now() + kCommandRetryMs * kMs, EventKind::Command, 0,
             number);
}

void Simulation::ScheduleCommand(const AdminCommand &command)
{
    queue.At(queue.Now() + command.after_ms * kMs, EventKind::Command, 0,
             commands.size());
    commands.push_back(command);
    unfinished++;
}

} // namespace judge::engine
