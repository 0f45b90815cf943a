// world_administrators.cc: delivers an administrator's join and leave commands.
#include "harness/world/requests.h"
#include "harness/world/world_state.h"

#include <cassert>

namespace judge
{

namespace
{

constexpr uint64_t kAgainMs = 50;

bool IsSettled(int code)
{
    return code == DYN_OK || code == DYN_EEXIST || code == DYN_ENOENT;
}

} // namespace

std::optional<int> World::State::Say(uint32_t node, node_id who,
                                     uint32_t weight)
{
    Node &it = nodes[node];
    Effects effects;

    if (it.host == nullptr || it.paused)
        return std::nullopt;
    command = it.asked++ * nodes.size() + node + 1;
    said.reset();
    Log("note", node).Whole("text", AdminCommandText(who, weight));
    Happened(node, What::Command, MixSeed(who, weight), it.depth + 1);
    events++;
    const std::string bytes = AdminCommandBytes(who, weight);
    Guarded(node, [&] {
        effects = it.host->Request(ClockMs(node), command, Slice(bytes));
    });
    Apply(node, effects);
    joined[who] = said && IsSettled(*said) ? std::optional<bool>(weight > 0)
                                           : std::nullopt;
    return said;
}

void World::State::SayNextCommand(size_t number)
{
    AdminCommand &it = commands[number];
    const std::optional<int> code = Say(it.node, it.who, it.weight);

    if (code && (it.once || IsSettled(*code))) {
        assert(unfinished > 0);
        unfinished--;
        return;
    }
    it.node = (it.node + 1) % setup.nodes;
    At(now + kAgainMs * kMs, What::Command, 0, number);
}

void World::State::SayCommandLater(const AdminCommand &command)
{
    At(now + command.after_ms * kMs, What::Command, 0, commands.size());
    commands.push_back(command);
    unfinished++;
}

void World::Administrator(std::vector<AdminCommand> commands)
{
    for (const AdminCommand &command : commands)
        state_->SayCommandLater(command);
}

std::optional<bool> World::Joined(node_id who) const
{
    const auto found = state_->joined.find(who);

    // A scripted command for this node may race with the test's commands, so
    // the outcome is unknown.
    for (const AdminCommand &command : state_->commands)
        if (command.once && command.who == who)
            return std::nullopt;
    return found == state_->joined.end() ? std::nullopt : found->second;
}

std::optional<int> World::SayJoins(uint32_t node, node_id who, uint32_t weight)
{
    return state_->Say(node, who, weight);
}

std::optional<int> World::SayLeaves(uint32_t node, node_id who)
{
    return state_->Say(node, who, 0);
}

} // namespace judge
