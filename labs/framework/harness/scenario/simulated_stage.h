// simulated_stage.h: implements Stage (stage.h) with a simulated cluster.
#pragma once

#include "harness/scenario/stage.h"
#include "harness/world/world.h"

namespace judge
{

class SimulatedStage : public Stage
{
  public:
    // Settle advances virtual time by `settle_ms`. The trial must outlive the
    // stage.
    SimulatedStage(Trial &t, const Setup &setup, uint32_t settle_ms)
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
    std::optional<int> ChangeMembership(node_id node, node_id who,
                                        bool joins) override
    {
        return joins ? world_.AdminJoin(node - 1, who)
                     : world_.AdminLeave(node - 1, who);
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
    void Slow(node_id node, uint32_t ms) override
    {
        // World::Slow takes a factor. A message normally takes 1 ms, so the
        // factor equals the latency in milliseconds.
        world_.Slow(node - 1, ms);
    }
    void Heal() override
    {
        world_.Heal();
    }
    bool IsSimulated() const override
    {
        return true;
    }
    void Follow(const NemesisLine &line) override
    {
        world_.Follow(line);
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
    std::string Trace() override
    {
        return world_.Trace().Text();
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
};

} // namespace judge
