// script_target.cc: the simulator as a back end of the fault interpreter.
// The interpreter uses node IDs, whereas the simulator uses node indexes.
#include "scenario/fault_interpreter.h"
#include "simulator/engine/simulation.h"

#include <algorithm>
#include <utility>

namespace judge::engine
{

class Simulation::ScriptTarget : public FaultTarget, public SimulatedFaults
{
  public:
    using Kind = ActiveFault::Kind;

    explicit ScriptTarget(Simulation &world) : interpreter(*this), world_(world)
    {
    }

    FaultInterpreter interpreter;

    // ---- FaultTarget ----

    uint32_t NodeCount() const override
    {
        return world_.setup.nodes;
    }
    bool IsUp(node_id node) const override
    {
        return StateOf(node).IsUp();
    }
    bool IsPaused(node_id node) const override
    {
        return StateOf(node).paused;
    }
    uint32_t DiskOf(node_id node) const override
    {
        return StateOf(node).disk.Number();
    }
    void Crash(node_id node) override
    {
        world_.nodes.Crash(node - 1, 0);
    }
    void Restart(node_id node) override
    {
        if (IsHonest(node))
            world_.nodes.Start(node - 1);
    }
    void Wipe(node_id node) override
    {
        if (IsHonest(node))
            world_.nodes.Wipe(node - 1);
    }
    void Pause(node_id node) override
    {
        world_.nodes.Pause(node - 1);
    }
    void Resume(node_id node) override
    {
        world_.nodes.Resume(node - 1);
    }
    void SetCut(node_id from, node_id to, bool cut) override
    {
        world_.network.SetCut(from - 1, to - 1, cut);
    }
    void Slow(node_id node, uint32_t factor) override
    {
        world_.nodes.Slow(node - 1, factor);
    }
    void Heal() override
    {
        world_.nodes.Heal();
    }
    std::optional<int> ChangeMembership(node_id node, node_id who,
                                        bool joins) override
    {
        return world_.nodes.SendCommand(node - 1, who, joins ? 1 : 0);
    }

    void ScheduleEnd(const ActiveFault &fault, uint64_t us) override
    {
        const uint64_t time = world_.queue.Now() + us;
        const Kind kind = fault.kind;
        // The "+3" in a time such as "12+3" counts events from the event queue.
        // A run with random faults queues an end event only for outages, and a
        // replay must have the same event counts. Other faults therefore end
        // through `schedule`.
        const bool is_outage = kind == Kind::Down || kind == Kind::Paused ||
                               kind == Kind::Cut || kind == Kind::FullDisk;

        if (!is_outage)
            world_.faults.ScheduleEnd(fault.id, time);
        else if (world_.faults.ReplaysRandomFaults())
            EndLikeRandomFault(fault, time);
        else
            world_.queue.At(time, EventKind::EndFault, 0, fault.id);
    }

    SimulatedFaults *Simulated() override
    {
        return this;
    }

    // ---- SimulatedFaults ----

    void CrashAsSpecified(node_id node, const NemesisLine &line) override
    {
        const auto keep = static_cast<size_t>(line.Number("keep"));

        if (line.Has("after"))
            world_.nodes.ArmCrash(
                node - 1, line.Number("after"), keep,
                line.for_us ? world_.queue.Now() + *line.for_us : kNever);
        else
            world_.nodes.Crash(
                node - 1, std::min(keep, StateOf(node).disk.UnsyncedWrites()));
    }
    void Skew(node_id node, int64_t ms) override
    {
        world_.faults.Record("skew " + std::to_string(node) + " by " +
                             std::to_string(ms));
        world_.nodes.Skew(node - 1, ms);
    }
    void SetFullDisk(node_id node, bool full) override
    {
        world_.nodes.SetFullDisk(node - 1, full && IsHonest(node));
    }
    void SetFailingSync(node_id node, bool fails) override
    {
        world_.nodes.SetFailingSync(node - 1, fails && IsHonest(node));
    }
    void SetLie(node_id node, const NemesisLine *line) override
    {
        world_.nodes.SetReplicaLie(
            node - 1, line == nullptr           ? ByzantineMode::None
                      : line->Has("equivocate") ? ByzantineMode::Equivocate
                      : line->Has("replay")     ? ByzantineMode::Replay
                      : line->Has("silent")     ? ByzantineMode::Silent
                                                : ByzantineMode::Forge);
    }
    bool IsArmed(const ActiveFault &fault) const override
    {
        if (fault.kind == Kind::ArmedCrash)
            return StateOf(fault.node).crash.is_armed;
        return fault.kind == Kind::FailingSync &&
               StateOf(fault.node).disk.HasFailingSync();
    }

    void SetRandomMessageFaults(const NemesisLine *line) override
    {
        world_.faults.SetRandomMessageFaults(line);
    }

    void SetStrikes(const NemesisLine *line) override
    {
        world_.faults.SetStrikes(line);
    }

    void Record(const std::string &fault,
                std::optional<uint64_t> for_us) override
    {
        world_.faults.Record(fault,
                             for_us ? world_.queue.Now() + *for_us : kNever);
    }
    bool QueueMembershipChange(node_id who, bool joins) override
    {
        if (world_.faults.RunsScript())
            world_.administrator.Schedule(
                {0, who - 1, who, joins ? 1u : 0u, true});
        return world_.faults.RunsScript();
    }

  private:
    const Node &StateOf(node_id node) const
    {
        return world_.nodes[node - 1];
    }
    bool IsHonest(node_id node) const
    {
        return StateOf(node).lie == ByzantineMode::None;
    }

    // Random faults have no IDs, so when two cuts overlap, the link is restored
    // as soon as either one ends. A replay must reproduce this behaviour.
    void EndLikeRandomFault(const ActiveFault &fault, uint64_t time)
    {
        if (fault.kind == Kind::Cut) {
            Network::Links links;

            for (const auto &[from, to] : fault.links)
                links.emplace_back(from - 1, to - 1);
            world_.network.CutUntil(std::move(links), time);
            return;
        }
        const EventKind end = fault.kind == Kind::Down ? EventKind::Restart
                              : fault.kind == Kind::Paused
                                  ? EventKind::Resume
                                  : EventKind::FreeDisk;
        world_.queue.At(time, end, fault.node - 1, 0,
                        StateOf(fault.node).incarnation);
    }

    Simulation &world_;
};

FaultInterpreter &Simulation::ScriptedFaults()
{
    if (script_target == nullptr)
        script_target = std::make_shared<ScriptTarget>(*this);
    return script_target->interpreter;
}

bool Simulation::ScriptPrevents(EventKind end, uint32_t node, uint32_t peer)
{
    using Kind = ActiveFault::Kind;

    if (script_target == nullptr || faults.IsHealing() ||
        faults.ReplaysRandomFaults())
        return false;
    if (end == EventKind::EndCut)
        return ScriptedFaults().CutLinks().count({node + 1, peer + 1}) > 0;
    const Kind kind = end == EventKind::Restart ? Kind::Down : Kind::Paused;
    return ScriptedFaults().Find(kind, node + 1) != nullptr;
}

} // namespace judge::engine
