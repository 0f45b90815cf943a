// fault_target.h: the back end of the fault interpreter (fault_interpreter.h).
// The simulator and real clusters each implement it. Nodes are numbered from 1.
#pragma once

#include "judge/support/reported_values.h"
#include "scenario/script_types.h"

#include <set>

namespace judge
{

using DirectedLinks = std::set<std::pair<uint32_t, uint32_t>>; // (from, to)

// A scripted fault that is currently in effect.
struct ActiveFault {
    enum class Kind {
        Down,
        Paused,
        Cut,
        Slow,
        Membership,
        ArmedCrash,
        Skewed,
        FullDisk,
        FailingSync,
        Byzantine,
        RandomMessageFaults,
        Strikes,
    };

    uint64_t id;
    Kind kind;
    const NemesisLine *line;
    uint32_t node;       // 0 unless the fault affects a single node
    DirectedLinks links; // for Kind::Cut
};

// The faults that only the simulator can inject.
class SimulatedFaults
{
  public:
    virtual ~SimulatedFaults() = default;

    // Crashes a running node as the line's `after` and `keep` clauses specify.
    // With `after`, the simulator also restarts the node if the line has `for`.
    virtual void CrashAsSpecified(uint32_t node, const NemesisLine &line) = 0;
    virtual void Skew(uint32_t node, int64_t ms) = 0;
    virtual void SetFullDisk(uint32_t node, bool full) = 0;
    virtual void SetFailingSync(uint32_t node, bool fails) = 0;
    // A null `line` makes the node honest again.
    virtual void SetLie(uint32_t node, const NemesisLine *line) = 0;
    // Returns whether the fault is still waiting for an effect or a sync.
    virtual bool IsArmed(const ActiveFault &fault) const = 0;
    // A null `line` turns these random faults off.
    virtual void SetRandomMessageFaults(const NemesisLine *line) = 0;
    virtual void SetStrikes(const NemesisLine *line) = 0;

    // Appends a line to the script that reproduces the run.
    virtual void Record(const std::string &fault,
                        std::optional<uint64_t> for_us) = 0;
    // If a test is running, queues the change and returns true. The simulated
    // administrator then retries the change in the background.
    virtual bool QueueMembershipChange(uint32_t who, bool joins) = 0;
};

class FaultTarget
{
  public:
    virtual ~FaultTarget() = default;

    virtual uint32_t NodeCount() const = 0;
    virtual bool IsUp(uint32_t node) const = 0;
    virtual bool IsPaused(uint32_t node) const = 0;
    virtual uint32_t DiskOf(uint32_t node) const = 0;
    virtual ReportedValues ValuesOf(uint32_t node) = 0;

    virtual void Crash(uint32_t node) = 0;   // the node must be up
    virtual void Restart(uint32_t node) = 0; // the node must be down
    virtual void Wipe(uint32_t node) = 0;    // leaves the node down
    virtual void Pause(uint32_t node) = 0;
    virtual void Resume(uint32_t node) = 0;
    virtual void SetCut(uint32_t from, uint32_t to, bool cut) = 0;
    // Multiplies the latency of the node's messages, which is normally 1 ms.
    virtual void Slow(uint32_t node, uint32_t factor) = 0;
    virtual void Heal() = 0; // ends all node, disk and link faults
    // Asks the running node `node` to add or remove the member `who`. Returns
    // the result code, or nullopt if the node does not reply.
    virtual std::optional<int> ChangeMembership(uint32_t node, uint32_t who,
                                                bool joins) = 0;

    // Arranges for FaultInterpreter::End to be called after `us` microseconds.
    virtual void ScheduleEnd(const ActiveFault &fault, uint64_t us) = 0;

    virtual SimulatedFaults *Simulated() // null for real nodes
    {
        return nullptr;
    }
};

} // namespace judge
