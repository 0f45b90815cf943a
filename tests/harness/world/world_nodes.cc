// world_nodes.cc: starting and crashing nodes.
#include "harness/world/open_failure.h"
#include "harness/world/world_state.h"

#include <algorithm>
#include <cassert>

namespace judge
{

uint64_t World::State::ClockMs(uint32_t node)
{
    Node &it = nodes[node];
    const int64_t shown = static_cast<int64_t>(now / kMs) + it.skew_ms + 1000;

    it.clock_ms = std::max(it.clock_ms,
                           static_cast<uint64_t>(std::max<int64_t>(shown, 0)));
    return it.clock_ms;
}

NodeSetup NodeOf(const Setup &setup, node_id self)
{
    NodeSetup node;

    static_cast<ConfigValues &>(node) = setup;
    node.program = setup.program;
    node.self = self;
    for (node_id id = 1; id <= setup.nodes; id++)
        node.members.push_back(id);
    node.ring = setup.ring;
    return node;
}

void World::State::Start(uint32_t node)
{
    Node &it = nodes[node];
    Effects effects;
    int code = DYN_OK;

    assert(it.host == nullptr);
    it.life++;
    Happened(node, What::Restart, it.life, 0);
    it.timers.clear();
    it.requests.clear();
    if (it.lie != Lie::None)
        return;
    it.host = MakeNode();
    const NodeSetup opened = SetupOf(node);
    // Each incarnation of each node gets a different seed, even if all choices
    // are 0.
    const uint64_t seed =
        MixSeed(t.Choose(1u << 30), uint64_t{it.id} << 32 | it.life);
    Guarded(node, [&] {
        code = it.host->Open(opened, ClockMs(node), seed, it.stored, &effects);
    });
    Log("open", node).Signed("code", code);
    events++;
    if (code != DYN_OK) {
        LogPrinted(node);
        if (code == DYN_ETODO)
            t.SawUnimplemented(UnimplementedInOpen(opened, effects));
        Fail("open gives DYN_OK (0)",
             DescribeOpenFailure(opened, code, effects,
                                 "open of node " + std::to_string(it.id)));
    }
    Apply(node, effects);
}

void World::State::Fail(const std::string &expected, const std::string &seen,
                        const std::vector<int> &ops)
{
    Mark(expected, seen, ops, {});
    throw t.ViolationOf(expected, seen);
}

void World::State::Mark(const std::string &rule, const std::string &text,
                        const std::vector<int> &ops,
                        std::optional<uint32_t> node,
                        std::optional<int> missing)
{
    std::string list;

    for (const int op : ops)
        list += (list.empty() ? "" : ",") + std::to_string(op);
    TraceLog::Line line = Log("violation");
    line.Whole("rule", rule).Whole("text", text);
    line.Raw("ops", "[" + list + "]");
    if (missing)
        line.Signed("missing", *missing);
    if (node)
        line.Number("n", nodes[*node].id);
}

void World::State::Die(uint32_t node, size_t unsynced_kept)
{
    Node &it = nodes[node];
    size_t lost = 0;

    assert(it.host != nullptr);
    assert(unsynced_kept <= it.undo.size());
    while (it.undo.size() > unsynced_kept) {
        const Undo &last = it.undo.back();

        if (last.had)
            it.stored[last.key] = last.value;
        else
            it.stored.erase(last.key);
        it.undo.pop_back();
        lost++;
    }
    // The number of lost writes is part of the node's state.
    it.past = MixSeed(it.past, MixSeed(lost, 2));
    it.undo.clear(); // the surviving writes are now durable
    it.unsynced = false;
    it.host.reset();
    it.crash_armed = false;
    it.crash_after.reset();
    it.paused = false;
    for (const Event &event : it.parked)
        Lose(event, "down");
    it.parked.clear();
    Log("crash", node).Number("lost", lost);
    for (const auto &[request, op] : it.requests)
        Abandon(op);
    it.requests.clear();
    it.timers.clear();
}

size_t World::State::CrashNow(uint32_t node)
{
    Node &it = nodes[node];

    if (it.host == nullptr)
        return 0;
    const size_t kept = it.crash_after
                            ? std::min(it.crash_keep, it.undo.size())
                            : it.undo.size() - t.Choose(it.undo.size() + 1);
    Die(node, kept);
    return kept;
}

} // namespace judge
