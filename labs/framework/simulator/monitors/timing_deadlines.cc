// timing_deadlines.cc: checks that client requests and forwarded puts time out
// give_up_ms after they first arrived, and no sooner.
#include "simulator/monitors/timing_monitors.h"
#include "trace/reader.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

class Deadlines : public Monitor
{
  public:
    explicit Deadlines(MonitoredCluster &cluster)
        : Monitor(cluster), config_(cluster.ConfigOf(1))
    {
    }

    void OnRequest(const Operation &operation, std::string_view) override
    {
        Begin({operation.node, operation.id});
    }

    void OnReceive(node_id node, node_id from, const message &message) override
    {
        // A forwarder relays the coordinator's DYN_EUNAVAILABLE at any time.
        may_fail_early_ = message.kind == MESSAGE_FORWARDED ||
                          message.kind == MESSAGE_FORWARD ||
                          message.kind == MESSAGE_STAND_IN;
        if (MustCoordinate(cluster_, node, from, message))
            Begin({node, -1, from, message.operation});
    }

    void OnReply(const Operation &operation, std::string_view) override
    {
        End({operation.node, operation.id}, operation.code);
    }

    void OnSend(node_id node, node_id to, const message &message) override
    {
        if (message.kind == MESSAGE_FORWARDED)
            End({node, -1, to, message.operation}, message.code);
    }

    void OnHandlerEnd(node_id) override
    {
        may_fail_early_ = false;
    }

    void OnCrash(node_id node) override
    {
        may_fail_early_ = false;
        Forget(node);
    }

    void OnClockFault(node_id node) override
    {
        unchecked_.insert(node);
        Forget(node);
    }

    void OnTimeAdvance(uint64_t until_us) override
    {
        const uint64_t limit_ms = uint64_t{config_.give_up_ms} +
                                  2 * uint64_t{config_.retry_ms} +
                                  kTimingSlackMs;

        if (!open_.empty() &&
            until_us - open_.front().since_us > limit_ms * 1000)
            Fail(open_.front(), Format("had no reply after {} ms", limit_ms),
                 open_.front().event);
    }

  private:
    // A client's operation `op`, or else the put that `forwarder` has forwarded
    // under `number`.
    struct OpenRequest {
        node_id node;
        int op;
        node_id forwarder = 0;
        uint64_t number = 0;
        uint64_t since_us = 0, event = 0; // of its first arrival
    };

    const NodeSetup config_;
    std::vector<OpenRequest> open_; // oldest first
    std::set<node_id> unchecked_;
    bool may_fail_early_ = false; // in the current handler

    std::vector<OpenRequest>::iterator Find(const OpenRequest &request)
    {
        return std::ranges::find_if(open_, [&](const OpenRequest &other) {
            return other.node == request.node && other.op == request.op &&
                   other.forwarder == request.forwarder &&
                   other.number == request.number;
        });
    }

    void Begin(OpenRequest request)
    {
        // With gossip, the provided node delays and rejects requests while the
        // membership changes.
        if (config_.gossip_ms > 0 || unchecked_.contains(request.node) ||
            Find(request) != open_.end())
            return;
        request.since_us = cluster_.NowUs();
        request.event = cluster_.LatestEvent();
        open_.push_back(request);
    }

    void End(const OpenRequest &request, int code)
    {
        const auto found = Find(request);

        if (found == open_.end())
            return;
        const uint64_t ms = (cluster_.NowUs() - found->since_us) / 1000;
        if (code == DYN_EUNAVAILABLE && !may_fail_early_ &&
            ms + kTimingSlackMs < config_.give_up_ms)
            Fail(*found,
                 Format("failed with DYN_EUNAVAILABLE after only {} ms", ms),
                 cluster_.LatestEvent());
        open_.erase(found);
    }

    void Forget(node_id node)
    {
        std::erase_if(open_, [node](const OpenRequest &request) {
            return request.node == node;
        });
    }

    void Fail(const OpenRequest &request, const std::string &outcome,
              uint64_t at)
    {
        const std::string seen =
            Format(" at {} and {}, but give_up_ms is {}", At(request.event),
                   outcome, config_.give_up_ms);

        if (request.op >= 0)
            cluster_.Break(
                {"a request that cannot complete fails with DYN_EUNAVAILABLE "
                 "give_up_ms after it arrived",
                 DescribeOperation(cluster_.Operations()[request.op]) +
                     " arrived" + seen,
                 Harm::None,
                 request.node,
                 {request.op},
                 at});
        cluster_.Break(
            {"a forwarded put that cannot complete fails with DYN_EUNAVAILABLE "
             "give_up_ms after it first arrived",
             Format("the put that {} forwarded with operation {} first reached "
                    "{}{}",
                    NodeName(request.forwarder), request.number,
                    NodeName(request.node), seen),
             Harm::None,
             request.node,
             {},
             at});
    }
};

} // namespace

MonitorKind DeadlineMonitor()
{
    return {"deadlines", CreateMonitor<Deadlines>};
}

} // namespace judge
