#include "simulator/engine/script_target.h"

#include <algorithm>
#include <utility>

namespace judge::engine
{
namespace
{

class ScriptTarget : public FaultTarget, public SimulatedFaults
{
  public:
    using Kind = ActiveFault::Kind;

    ScriptTarget(EventQueue &queue, FaultSchedule &faults, Network &network,
                 Administrator &administrator, Nodes &nodes)
        : queue_(queue), faults_(faults), network_(network),
          administrator_(administrator), nodes_(nodes)
    {
    }

    // ---- FaultTarget ----

    uint32_t NodeCount() const override
    {
        return static_cast<uint32_t>(nodes_.All().size());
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
    ReportedValues ValuesOf(node_id node) override
    {
        return nodes_.ValuesOf(node - 1);
    }
    void Crash(node_id node) override
    {
        nodes_.Crash(node - 1, 0);
    }
    void Restart(node_id node) override
    {
        if (IsHonest(node))
            nodes_.Start(node - 1);
    }
    void Wipe(node_id node) override
    {
        if (IsHonest(node))
            nodes_.Wipe(node - 1);
    }
    void Pause(node_id node) override
    {
        nodes_.Pause(node - 1);
    }
    void Resume(node_id node) override
    {
        nodes_.Resume(node - 1);
    }
    void SetCut(node_id from, node_id to, bool cut) override
    {
        network_.SetCut(from - 1, to - 1, cut);
    }
    void Slow(node_id node, uint32_t factor) override
    {
        nodes_.Slow(node - 1, factor);
    }
    void Heal() override
    {
        nodes_.Heal();
    }
    std::optional<int> ChangeMembership(node_id node, node_id who,
                                        bool joins) override
    {
        return nodes_.SendCommand(node - 1, who, joins ? 1 : 0);
    }

    void ScheduleEnd(const ActiveFault &fault, uint64_t us) override
    {
        const uint64_t time = queue_.Now() + us;
        const Kind kind = fault.kind;
        // In a timestamp such as "12+3", the "+3" counts events from the event
        // queue, so a replay must queue the same events as the original run. A
        // run with random faults queues an end event only for outages. All
        // other faults are therefore ended by the fault schedule.
        const bool is_outage = kind == Kind::Down || kind == Kind::Paused ||
                               kind == Kind::Cut || kind == Kind::FullDisk;

        if (!is_outage)
            faults_.ScheduleEnd(fault.id, time);
        else if (faults_.ReplaysRandomFaults())
            EndLikeRandomFault(fault, time);
        else
            queue_.At(time, EventKind::EndFault, 0, fault.id);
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
            nodes_.ArmCrash(node - 1, line.Number("after"), keep,
                            line.for_us ? queue_.Now() + *line.for_us : kNever);
        else
            nodes_.Crash(node - 1,
                         std::min(keep, StateOf(node).disk.UnsyncedWrites()));
    }
    void Skew(node_id node, int64_t ms) override
    {
        faults_.Record(Format("skew {} by {}", node, ms));
        nodes_.Skew(node - 1, ms);
    }
    void SetFullDisk(node_id node, bool full) override
    {
        nodes_.SetFullDisk(node - 1, full && IsHonest(node));
    }
    void SetFailingSync(node_id node, bool fails) override
    {
        nodes_.SetFailingSync(node - 1, fails && IsHonest(node));
    }
    void SetLie(node_id node, const NemesisLine *line) override
    {
        nodes_.SetReplicaLie(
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
        faults_.SetRandomMessageFaults(line);
    }

    void SetStrikes(const NemesisLine *line) override
    {
        faults_.SetStrikes(line);
    }

    void Record(const std::string &fault,
                std::optional<uint64_t> for_us) override
    {
        faults_.Record(fault, for_us ? queue_.Now() + *for_us : kNever);
    }
    bool QueueMembershipChange(node_id who, bool joins) override
    {
        if (faults_.RunsScript())
            administrator_.Schedule({0, who - 1, who, joins ? 1u : 0u, true});
        return faults_.RunsScript();
    }

  private:
    const Node &StateOf(node_id node) const
    {
        return nodes_[node - 1];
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
            network_.CutUntil(std::move(links), time);
            return;
        }
        const EventKind end = fault.kind == Kind::Down ? EventKind::Restart
                              : fault.kind == Kind::Paused
                                  ? EventKind::Resume
                                  : EventKind::FreeDisk;
        queue_.At(time, end, fault.node - 1, 0,
                  StateOf(fault.node).incarnation);
    }

    EventQueue &queue_;
    FaultSchedule &faults_;
    Network &network_;
    Administrator &administrator_;
    Nodes &nodes_;
};

} // namespace

std::unique_ptr<FaultTarget>
CreateScriptTarget(EventQueue &queue, FaultSchedule &faults, Network &network,
                   Administrator &administrator, Nodes &nodes)
{
    return std::make_unique<ScriptTarget>(queue, faults, network, administrator,
                                          nodes);
}

} // namespace judge::engine
