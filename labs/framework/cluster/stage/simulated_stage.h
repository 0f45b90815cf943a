// simulated_stage.h: implements Stage (stage.h) with a simulated cluster.
#pragma once

#include "cluster/stage/stage.h"
#include "simulator/world.h"
#include "trace/printed_lines.h"

#include <utility>

namespace judge
{

class SimulatedStage : public Stage
{
  public:
    // Settle advances virtual time by `settle_ms`. The trial must outlive the
    // stage.
    SimulatedStage(Trial &t, const Setup &setup, uint32_t settle_ms = 0)
        : setup_(setup), settle_ms_(settle_ms), world_(t, setup)
    {
    }

    NodeSetup SetupOf(node_id node) const override
    {
        NodeSetup setup = NodeOf(setup_, node);

        setup.disk = world_.DiskOf(node - 1);
        return setup;
    }
    int Invoke(const Operation &operation, const std::string &context) override
    {
        return world_.Invoke(operation, context);
    }
    bool IsPending(int op) const override
    {
        return world_.IsPending(op);
    }
    const History &Operations() const override
    {
        return world_.Operations();
    }
    std::string ContextOf(int op) const override
    {
        return world_.ContextOf(op);
    }
    bool IsUp(node_id node) const override
    {
        return world_.IsUp(node - 1);
    }
    bool IsPaused(node_id node) const override
    {
        return world_.IsPaused(node - 1);
    }
    void Crash(node_id node) override
    {
        world_.Crash(node - 1);
    }
    void Restart(node_id node) override
    {
        world_.Restart(node - 1);
    }
    void Wipe(node_id node) override
    {
        world_.Wipe(node - 1);
    }
    void Pause(node_id node) override
    {
        world_.Pause(node - 1);
    }
    void Resume(node_id node) override
    {
        world_.Resume(node - 1);
    }
    void SetCut(node_id from, node_id to, bool cut) override
    {
        if (cut)
            world_.Cut(from - 1, to - 1);
        else
            world_.Join(from - 1, to - 1);
    }
    FaultInterpreter &ScriptedFaults() override
    {
        return world_.ScriptedFaults();
    }
    World *Simulator() override
    {
        return &world_;
    }
    uint64_t NowUs() const override
    {
        return world_.NowUs();
    }
    void Advance(uint32_t ms) override
    {
        world_.Quiet(ms);
    }
    void Settle() override
    {
        world_.Quiet(settle_ms_);
    }
    Entries Stored(node_id node) override
    {
        return world_.Stored(node - 1);
    }
    std::string StatusOf(node_id node) override
    {
        return world_.StatusOf(node - 1);
    }
    ReportedValues ValuesOf(node_id node) override
    {
        return world_.ValuesOf(node - 1);
    }
    std::string Trace() override
    {
        return world_.Trace().Text();
    }
    std::string TakePrinted() override
    {
        const std::string &trace = world_.Trace().Text();

        return PrintedLines(
            trace.substr(std::exchange(printed_, trace.size())));
    }

    // Closes every node's program, and checks for leaks.
    void Close()
    {
        world_.Close();
    }

  private:
    const Setup setup_;
    const uint32_t settle_ms_;
    World world_;
    size_t printed_ = 0; // the length of the trace at the last TakePrinted
};

} // namespace judge
