// monitor_view.h: the view of the cluster that protocol monitors get.
#pragma once

#include "judge/api/placement_model.h"
#include "simulator/engine/crash_demonstrator.h"
#include "simulator/engine/nodes.h"
#include "simulator/monitors/monitor.h"

namespace judge::engine
{

class MonitorView final : public MonitoredCluster
{
  public:
    MonitorView(Trial &t, const Setup &setup, const EventQueue &queue,
                Observers &observers, const Network &network,
                const Clients &clients, const Nodes &nodes,
                CrashDemonstrator &demonstrator)
        : t_(t), setup_(setup), queue_(queue), observers_(observers),
          network_(network), clients_(clients), nodes_(nodes),
          demonstrator_(demonstrator)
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
    bool IsUp(node_id node) const override
    {
        return nodes_[node - 1].IsUp();
    }
    const ReportedValues &PolledValuesOf(node_id node) const override
    {
        return nodes_[node - 1].values;
    }
    bool HasLastingFault() const override;
    bool IsLinkHealthy(node_id a, node_id b) const override;
    uint64_t MessageFaultsEndUs() const override
    {
        return network_.MessageFaultsEndUs();
    }
    [[noreturn]] void Break(const BrokenRule &broken) override;

  private:
    Trial &t_;
    const Setup &setup_;
    const EventQueue &queue_;
    Observers &observers_;
    const Network &network_;
    const Clients &clients_;
    const Nodes &nodes_;
    CrashDemonstrator &demonstrator_;
    std::optional<Placement> placement_; // built on first use
    std::map<std::string, std::vector<node_id>, std::less<>> owners_;
};

} // namespace judge::engine
