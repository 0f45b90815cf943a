// monitor_view.h: the view of the cluster that protocol monitors get.
#pragma once

#include "judge/api/placement_model.h"
#include "simulator/engine/nodes.h"
#include "simulator/monitors/monitor.h"

namespace judge::engine
{

class MonitorView final : public MonitoredCluster
{
  public:
    MonitorView(Trial &t, Setup &setup, const EventQueue &queue,
                Observers &observers, FaultSchedule &faults, Network &network,
                Clients &clients, Nodes &nodes)
        : t_(t), setup_(setup), queue_(queue), observers_(observers),
          faults_(faults), network_(network), clients_(clients), nodes_(nodes)
    {
    }

    NodeSetup ConfigOf(node_id node) const override
    {
        return nodes_.SetupOf(node - 1);
    }
    const Entries &StoreOf(node_id node) const override
    {
        return nodes_[node - 1].disk.Stored();
    }
    const std::vector<node_id> &OwnersOf(std::string_view key) override;
    const History &Operations() const override
    {
        return clients_.Operations();
    }
    uint64_t NowUs() const override
    {
        return queue_.Now();
    }
    bool AssumesNoCrashes() const override
    {
        return t_.AssumesNoCrashes();
    }
    uint64_t LatestEvent() const override
    {
        return observers_.Trace().Next() - 1;
    }
    uint64_t LatestDelivery() const override
    {
        return nodes_.LatestDelivery();
    }
    [[noreturn]] void Break(const BrokenRule &broken) override;

  private:
    // ---- Crash demonstrations (crash_demo.cc) ----

    // Updates `broken` with the result. The run cannot continue afterwards.
    void Demonstrate(const CrashDemo &demo, BrokenRule *broken);
    void SendDemoInput(const CrashDemo &demo, BrokenRule *broken);
    // Returns whether to deliver a message while `node` is being examined.
    bool IsDemoMessage(const CrashDemo &demo, uint32_t node,
                       uint64_t number) const;

    Trial &t_;
    Setup &setup_;
    const EventQueue &queue_;
    Observers &observers_;
    FaultSchedule &faults_;
    Network &network_;
    Clients &clients_;
    Nodes &nodes_;
    std::optional<Placement> placement_; // built on first use
    std::map<std::string, std::vector<node_id>, std::less<>> owners_;
};

} // namespace judge::engine
