// random_faults.h: injects the random faults that the fault schedule selects,
// and chooses the target and duration of each.
#pragma once

#include "simulator/engine/fault_schedule.h"
#include "simulator/engine/network.h"
#include "simulator/engine/nodes.h"

namespace judge::engine
{

class RandomFaults
{
  public:
    RandomFaults(Trial &t, const Setup &setup, EventQueue &queue,
                 Observers &observers, FaultSchedule &faults, Network &network,
                 const Clients &clients, Nodes &nodes)
        : t_(t), setup_(setup), queue_(queue), observers_(observers),
          faults_(faults), network_(network), clients_(clients), nodes_(nodes)
    {
    }

    void Inject(Strike strike);
    uint32_t AnyNode()
    {
        return static_cast<uint32_t>(t_.Choose(setup_.nodes));
    }

  private:
    // Returns a random time within Faults::strike_ms from now.
    uint64_t RandomEndTime()
    {
        return queue_.Now() + (1 + t_.Choose(setup_.faults.strike_ms)) * kMs;
    }
    // Randomly decides whether to target a node that matches Faults::prefer,
    // and returns that node if so.
    std::optional<uint32_t> PreferredNode();
    void Isolate(uint32_t node);
    // Partitions the nodes into two random groups.
    void InjectCut();
    // Cuts the links between two groups of nodes.
    void CutApart(const std::vector<uint32_t> &a,
                  const std::vector<uint32_t> &b, bool one_way, uint64_t until);
    void InjectPause(uint32_t node);
    void InjectSkew(uint32_t node);
    void InjectFullDisk(uint32_t node);
    void InjectWipe(uint32_t node);

    Trial &t_;
    const Setup &setup_;
    EventQueue &queue_;
    Observers &observers_;
    FaultSchedule &faults_;
    Network &network_;
    const Clients &clients_;
    Nodes &nodes_;
    uint32_t wipes_ = 0;
};

} // namespace judge::engine
