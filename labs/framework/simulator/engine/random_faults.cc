#include "simulator/engine/random_faults.h"

#include "simulator/engine/wipe_safety.h"

#include <algorithm>

namespace judge::engine
{

static std::string Ids(const std::vector<uint32_t> &indexes)
{
    std::string text;

    for (const uint32_t node : indexes)
        text += (text.empty() ? "" : " ") + std::to_string(node + 1);
    return text;
}

void RandomFaults::Inject(Strike strike)
{
    const std::optional<uint32_t> preferred = PreferredNode();
    const uint32_t node = preferred               ? *preferred
                          : strike == Strike::Cut ? 0
                                                  : AnyNode();

    switch (strike) {
    case Strike::Crash:
        if (nodes_[node].IsUp())
            nodes_.ArmRandomCrash(node, RandomEndTime() + 5 * kMs);
        return;
    case Strike::Cut:
        return preferred ? Isolate(node) : InjectCut();
    case Strike::OneWayCut:
        if (const uint32_t to = AnyNode(); to != node)
            CutApart({node}, {to}, true, RandomEndTime());
        return;
    case Strike::Pause:
        return InjectPause(node);
    case Strike::SlowNode:
        return nodes_.Slow(node,
                           nodes_[node].processor.Slowdown() > 1 ? 1 : 10);
    case Strike::Skew:
        return InjectSkew(node);
    case Strike::FullDisk:
        return InjectFullDisk(node);
    case Strike::WriteError:
        if (nodes_[node].lie == ByzantineMode::None) {
            faults_.Record("fail " + Ids({node}));
            nodes_.SetFailingSync(node, true);
        }
        return;
    case Strike::Wipe:
        return InjectWipe(node);
    }
}

std::optional<uint32_t> RandomFaults::PreferredNode()
{
    if (setup_.faults.prefer.empty())
        return std::nullopt;
    const std::vector<uint32_t> nodes = nodes_.Matching(setup_.faults.prefer);

    if (nodes.empty() || t_.Choose(4) == 3)
        return std::nullopt;
    return nodes[t_.Choose(nodes.size())];
}

void RandomFaults::Isolate(uint32_t node)
{
    std::vector<uint32_t> others;

    for (uint32_t other = 0; other < setup_.nodes; other++)
        if (other != node)
            others.push_back(other);
    CutApart({node}, others, false, RandomEndTime());
}

void RandomFaults::InjectCut()
{
    std::vector<bool> side(setup_.nodes);
    bool any = false;

    for (size_t i = 0; i < setup_.nodes; i++) {
        side[i] = t_.Choose(2) == 1;
        any |= side[i];
    }
    if (!any)
        side[AnyNode()] = true;
    std::vector<uint32_t> sides[2];
    for (uint32_t i = 0; i < setup_.nodes; i++)
        sides[side[i]].push_back(i);
    const uint64_t until = RandomEndTime();
    CutApart(sides[1], sides[0], false, until);
}

void RandomFaults::CutApart(const std::vector<uint32_t> &a,
                            const std::vector<uint32_t> &b, bool one_way,
                            uint64_t until)
{
    Network::Links links;

    for (const uint32_t i : a)
        for (const uint32_t j : b) {
            if (i != j)
                links.emplace_back(i, j);
            if (i != j && !one_way)
                links.emplace_back(j, i);
        }
    std::ranges::sort(links);
    faults_.Record("cut " + Ids(a) + (one_way ? " to " : " from ") +
                       (b.empty() ? "others" : Ids(b)),
                   until);
    network_.CutUntil(std::move(links), until);
}

void RandomFaults::InjectPause(uint32_t node)
{
    if (!nodes_[node].IsUp() || nodes_[node].paused)
        return;
    const uint64_t until = RandomEndTime();
    faults_.Record("pause " + Ids({node}), until);
    nodes_.Pause(node);
    queue_.At(until, EventKind::Resume, node, 0);
}

void RandomFaults::InjectSkew(uint32_t node)
{
    const auto forward_ms = static_cast<int64_t>(t_.Choose(2001));
    const int64_t ms = forward_ms - (t_.Choose(2) ? 1000 : 0);

    faults_.Record(Format("skew {} by {}", Ids({node}), ms));
    nodes_.Skew(node, ms);
}

void RandomFaults::InjectFullDisk(uint32_t node)
{
    if (nodes_[node].lie != ByzantineMode::None || nodes_[node].disk.IsFull())
        return;
    const uint64_t until = RandomEndTime();
    faults_.Record("fill " + Ids({node}), until);
    nodes_.SetFullDisk(node, true);
    queue_.At(until, EventKind::FreeDisk, node, 0);
}

void RandomFaults::InjectWipe(uint32_t node)
{
    if (wipes_ >= faults_.MaxWipes() ||
        !IsSafeToWipe(node, setup_, nodes_, clients_))
        return;
    wipes_++;
    const uint64_t restart = RandomEndTime();
    faults_.Record("wipe " + Ids({node}), restart);
    observers_.StopRecorder(); // a scenario cannot leave a wiped node down
    nodes_.Wipe(node);
    queue_.At(restart, EventKind::Restart, node, 0, nodes_[node].incarnation);
}

} // namespace judge::engine
