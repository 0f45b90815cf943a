#include "simulator/monitors/invariant_monitor.h"

#include "simulator/invariant.h"

#include <algorithm>

namespace judge
{
namespace
{

std::map<std::string, std::vector<Invariant>> &InvariantsByProgram()
{
    static std::map<std::string, std::vector<Invariant>> invariants;

    return invariants;
}

class InvariantChecker final : public Monitor, private CheckedRun
{
  public:
    explicit InvariantChecker(MonitoredCluster &cluster)
        : Monitor(cluster), nodes_(cluster.ConfigOf(1).members),
          invariants_(InvariantsByProgram().at(cluster.ConfigOf(1).program))
    {
    }

    void OnSend(node_id node, node_id to, const message &sent) override
    {
        sent_.push_back({Owned(sent), node, to, cluster_.LatestEvent()});
    }
    void OnHandlerEnd(node_id node) override
    {
        Check(node, cluster_.NowUs());
    }
    void OnOpen(node_id) override
    {
        last_fault_us_ = cluster_.NowUs();
    }
    void OnClockFault(node_id) override
    {
        last_fault_us_ = cluster_.NowUs();
    }
    void OnCrash(node_id node) override
    {
        last_fault_us_ = cluster_.NowUs();
        Check(node, cluster_.NowUs());
    }
    void OnTimeAdvance(uint64_t until_us) override
    {
        if (cluster_.HasLastingFault())
            last_fault_us_ = until_us;
        Check(0, until_us);
    }

  private:
    // `node` is the node that has just acted, or 0 if only time has passed.
    void Check(node_id node, uint64_t now_us)
    {
        node_ = node;
        now_us_ = now_us;
        for (const Invariant &invariant : invariants_) {
            current_ = &invariant;
            invariant.check(*this);
        }
        sent_.clear();
    }

    const std::vector<node_id> &Nodes() const override
    {
        return nodes_;
    }
    bool IsUp(node_id node) const override
    {
        return cluster_.IsUp(node);
    }
    const Entries &Stored(node_id node) const override
    {
        return cluster_.StoreOf(node);
    }
    std::string Reported(node_id node, const std::string &name) const override
    {
        return ValueNamed(cluster_.PolledValuesOf(node), name);
    }
    const History &Operations() const override
    {
        return cluster_.Operations();
    }
    std::vector<SentMessage> Sent(message_kind kind) const override
    {
        std::vector<SentMessage> found;

        for (const SentMessage &sent : sent_)
            if (sent.kind == kind)
                found.push_back(sent);
        return found;
    }
    uint64_t LatestEvent() const override
    {
        return cluster_.LatestEvent();
    }
    uint64_t NowMs() const override
    {
        return now_us_ / 1000;
    }
    uint64_t FaultFreeMs(size_t max_down) const override
    {
        const uint64_t since_us =
            std::max(last_fault_us_, cluster_.MessageFaultsEndUs());
        size_t down = 0;

        for (const node_id node : nodes_)
            down += !IsUp(node);
        if (down > max_down || since_us > now_us_ || cluster_.HasLastingFault())
            return 0;
        return (now_us_ - since_us) / 1000;
    }
    [[noreturn]] void Break(const std::string &seen) override
    {
        BrokenRule broken = {current_->sentence, seen, current_->harm, node_};

        // The handler that reveals a violation may be correct itself.
        broken.blames_event = false;
        cluster_.Break(broken);
        std::abort(); // not reached
    }

    const std::vector<node_id> nodes_;
    const std::vector<Invariant> &invariants_;
    const Invariant *current_ = nullptr;
    std::vector<SentMessage> sent_;
    node_id node_ = 0;
    uint64_t now_us_ = 0, last_fault_us_ = 0;
};

} // namespace

bool RegisterInvariant(const Invariant &invariant)
{
    InvariantsByProgram()[invariant.program].push_back(invariant);
    return true;
}

bool HasInvariants(const std::string &program)
{
    return InvariantsByProgram().contains(program);
}

MonitorKind InvariantMonitor()
{
    return {"invariants", CreateMonitor<InvariantChecker>};
}

} // namespace judge
