// timing_latency.cc: checks the liveness budget of register.h and
// coordinator.h, even while faults affect other nodes.
#include "simulator/monitors/timing_monitors.h"
#include "trace/reader.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

class Latency : public Monitor
{
  public:
    explicit Latency(MonitoredCluster &cluster)
        : Monitor(cluster), config_(cluster.ConfigOf(1))
    {
    }

    void OnRequest(const Operation &operation, std::string_view) override
    {
        pending_[operation.id] = {
            cluster_.NowUs(), cluster_.LatestEvent(),
            std::vector<uint64_t>(config_.n, cluster_.NowUs())};
    }

    void OnReply(const Operation &operation, std::string_view) override
    {
        pending_.erase(operation.id);
    }

    // If the outcome of a forwarded put is unknown, the node may wait until the
    // put times out.
    void OnReceive(node_id node, node_id, const message &message) override
    {
        if (message.kind == MESSAGE_FORWARDED &&
            message.code == DYN_EUNAVAILABLE)
            std::erase_if(pending_, [&](const auto &entry) {
                const Operation &put = cluster_.Operations()[entry.first];

                return put.is_put && put.node == node &&
                       put.key == View(message.key);
            });
    }

    void OnCrash(node_id node) override
    {
        std::erase_if(pending_, [&](const auto &entry) {
            return cluster_.Operations()[entry.first].node == node;
        });
    }

    void OnClockFault(node_id node) override
    {
        unchecked_.insert(node);
    }

    void OnTimeAdvance(uint64_t until_us) override
    {
        for (auto &[op, request] : pending_)
            Check(cluster_.Operations()[op], &request, until_us);
    }

  private:
    struct Request {
        uint64_t arrived_us, event;
        // For each replica, the time since which it has been reachable.
        std::vector<uint64_t> reachable_us;
    };

    const NodeSetup config_;
    std::map<int, Request> pending_; // by operation
    std::set<node_id> unchecked_;

    // A forwarded put depends on whichever replica the node has chosen.
    bool IsReachable(node_id node, node_id replica, bool is_forwarded,
                     const std::vector<node_id> &replicas)
    {
        const auto reaches = [&](node_id other) {
            return cluster_.IsLinkHealthy(replica, other);
        };

        return reaches(node) &&
               (!is_forwarded || (!unchecked_.contains(replica) &&
                                  std::ranges::all_of(replicas, reaches)));
    }

    // With masking quorums, a get may wait while a put of the same key is in
    // progress. A failed put counts as in progress forever (masking.h).
    bool MayBeInconclusive(const Operation &get) const
    {
        return !get.is_put && FactsOf(config_.program).masks_faults &&
               std::ranges::any_of(
                   cluster_.Operations(), [&](const Operation &put) {
                       return put.is_put && put.key == get.key &&
                              !Succeeded(put);
                   });
    }

    void Check(const Operation &operation, Request *request, uint64_t until_us)
    {
        constexpr uint64_t kMessageDelaysMs = 30;
        const std::vector<node_id> &replicas = cluster_.OwnersOf(operation.key);
        const bool is_forwarded =
            operation.is_put && !Speaks(config_.program, PROTOCOL_REGISTER) &&
            !std::ranges::contains(replicas, operation.node);

        for (size_t i = 0; i < replicas.size(); i++)
            if (MayBeInconclusive(operation) ||
                !IsReachable(operation.node, replicas[i], is_forwarded,
                             replicas))
                request->reachable_us[i] = until_us;
        std::vector<uint64_t> times = request->reachable_us;
        std::ranges::sort(times);
        const uint32_t needed =
            is_forwarded ? config_.n : std::max(config_.r, config_.w);
        const uint64_t outage_ms =
            (times[needed - 1] - request->arrived_us + 999) / 1000;
        const uint64_t budget_ms =
            3 * outage_ms + 4 * config_.retry_ms + kMessageDelaysMs;

        if (until_us > request->arrived_us + budget_ms * 1000 &&
            !unchecked_.contains(operation.node))
            cluster_.Break(
                {.rule = "a request succeeds within 3 * T + 4 * retry_ms if "
                         "the nodes that it needs are reachable T ms after it "
                         "arrived",
                 .seen =
                     Format("{} arrived at {} and had no reply after {} "
                            "ms; T is {} and retry_ms is {}",
                            DescribeOperation(operation), At(request->event),
                            budget_ms, outage_ms, config_.retry_ms),
                 .node = operation.node,
                 .ops = {operation.id},
                 .blames_event = false});
    }
};

} // namespace

MonitorKind LatencyMonitor()
{
    return {"latency", CreateMonitor<Latency>};
}

} // namespace judge
