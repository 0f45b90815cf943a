// real_stage.h: implements Stage (stage.h) and FaultTarget (fault_target.h) for
// a cluster of real processes.
#pragma once

#include "cluster/clients.h"
#include "cluster/real_cluster.h"
#include "cluster/stage/stage.h"
#include "scenario/fault_interpreter.h"

#include <map>

namespace judge
{

class RealStage : public Stage, public FaultTarget
{
  public:
    // `setup` must have `proxied` and `on_disk` set. `trace_head` is passed to
    // RealCluster::Trace.
    explicit RealStage(const RealSetup &setup, std::string trace_head = "");

    RealCluster &Cluster()
    {
        return cluster_;
    }

    NodeSetup SetupOf(node_id node) const override;
    int Invoke(const Operation &operation,
               const std::string &context = "") override;
    bool IsPending(int op) const override;
    const History &Operations() const override;
    std::string ContextOf(int op) const override;
    std::optional<int> ChangeMembership(node_id node, node_id who,
                                        bool joins) override;
    bool IsUp(node_id node) const override;
    bool IsPaused(node_id node) const override;
    void Crash(node_id node) override;
    void Restart(node_id node) override;
    void Wipe(node_id node) override;
    void Pause(node_id node) override;
    void Resume(node_id node) override;
    void SetCut(node_id from, node_id to, bool cut) override;
    void Slow(node_id node, uint32_t ms) override;
    void Heal() override;
    uint32_t NodeCount() const override;
    uint32_t DiskOf(node_id node) const override;
    void ScheduleEnd(const ActiveFault &fault, uint64_t us) override;
    FaultInterpreter &ScriptedFaults() override;
    World *Simulator() override;
    uint64_t NowUs() const override;
    void Advance(uint32_t ms) override;
    void Settle() override;
    Entries Stored(node_id node) override;
    std::string StatusOf(node_id node) override;
    ReportedValues ValuesOf(node_id node) override;
    std::string Trace() override;
    std::string TakePrinted() override;

  protected:
    std::optional<uint64_t> NextFaultEndUs() const;
    void EndDueFaults(uint64_t until_us,
                      std::optional<ActiveFault::Kind> except = {});

    // Called when a node has failed unexpectedly and is down. The default
    // implementation throws the failure.
    virtual void OnFailure(node_id node, const NodeFailure &failure);

  private:
    void Collect(int wait_ms);

    RealCluster cluster_;
    RealClients clients_;
    const std::string trace_head_;
    std::map<node_id, uint32_t> delay_ms_;
    FaultInterpreter faults_{*this};
    std::multimap<uint64_t, ActiveFault> fault_ends_; // by time
};

// Returns the configuration that a node of the cluster is opened with.
NodeSetup SetupOfNode(const RealCluster &cluster, node_id node);

} // namespace judge
