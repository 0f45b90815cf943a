// timing_retries.cc: checks that a coordinator that is waiting for replies does
// not stay silent for longer than the liveness budget in register.h allows. The
// recipients and the schedule of the retries are up to the implementation.
//
// Nodes choose their own operation numbers, so messages are matched to a
// request by their key. A key is checked only while its node has exactly one
// unanswered request for it.
//
// A node may pace its retries per replica. While a replica stays completely
// silent, a request to it about any key therefore counts for all keys.
#include "simulator/monitors/register_versions.h"
#include "simulator/monitors/timing_monitors.h"
#include "trace/reader.h"

#include <set>
#include <utility>

namespace judge
{
namespace
{

bool IsCoordinatorRequest(message_kind kind)
{
    return IsRegisterQuery(kind) || kind == MESSAGE_STORE ||
           kind == MESSAGE_ASK_VERSIONS || kind == MESSAGE_MERGE ||
           kind == MESSAGE_HINT || kind == MESSAGE_FORWARD ||
           kind == MESSAGE_STAND_IN;
}

class Retries : public Monitor
{
  public:
    explicit Retries(MonitoredCluster &cluster)
        : Monitor(cluster), config_(cluster.ConfigOf(1))
    {
    }

    void OnRequest(const Operation &operation, std::string_view) override
    {
        Begin(operation.node, operation.key, {0, uint64_t(operation.id)});
    }

    void OnReply(const Operation &operation, std::string_view) override
    {
        End(operation.node, operation.key, {0, uint64_t(operation.id)});
    }

    void OnReceive(node_id node, node_id from, const message &message) override
    {
        if (MustCoordinate(cluster_, node, from, message))
            Begin(node, std::string(View(message.key)),
                  {from, message.operation});
        for (auto &[name, each] : nodes_[node])
            each.unreachable.erase(from);
        KeyRequests *const key = Find(node, message);
        if (key != nullptr && !IsCoordinatorRequest(message.kind))
            key->silent.erase(from);
    }

    void OnSend(node_id node, node_id to, const message &message) override
    {
        if (message.kind == MESSAGE_FORWARDED)
            End(node, std::string(View(message.key)), {to, message.operation});
        if (!IsCoordinatorRequest(message.kind))
            return;
        for (auto &[name, each] : nodes_[node])
            if (each.unreachable.contains(to))
                each.retried_us = cluster_.NowUs();
        KeyRequests *const key = Find(node, message);
        if (key == nullptr)
            return;
        key->silent.insert(to);
        key->unreachable.insert(to);
        key->retried_us = key->sent_us = cluster_.NowUs();
        key->sent_event = cluster_.LatestEvent();
    }

    void OnCrash(node_id node) override
    {
        nodes_.erase(node);
    }

    void OnClockFault(node_id node) override
    {
        unchecked_.insert(node);
        nodes_.erase(node);
    }

    void OnTimeAdvance(uint64_t until_us) override
    {
        for (const auto &[node, keys] : nodes_)
            for (const auto &[name, key] : keys)
                if (!key.overlapped && !key.silent.empty() &&
                    DeadlineUs(key) < until_us)
                    Fail(node, name, key);
    }

  private:
    // A forwarder and its operation number, or 0 and a client's operation ID.
    using RequestName = std::pair<node_id, uint64_t>;

    struct KeyRequests {
        std::set<RequestName> open;
        bool overlapped = false;  // several requests have been open at once
        std::set<node_id> silent; // the recipients that have not replied
        // Those that have sent nothing at all since this key's last request.
        std::set<node_id> unreachable;
        uint64_t arrived_us = 0;
        uint64_t retried_us = 0; // the latest request that counts for this key
        uint64_t sent_us = 0, sent_event = 0; // of the latest message
    };

    const NodeSetup config_;
    std::map<node_id, std::map<std::string, KeyRequests, std::less<>>> nodes_;
    std::set<node_id> unchecked_;

    // The network may have recovered right after the latest message was lost.
    uint64_t DeadlineUs(const KeyRequests &key) const
    {
        return key.retried_us + 2 * (key.retried_us - key.arrived_us) +
               (4 * uint64_t{config_.retry_ms} + kTimingSlackMs) * 1000;
    }

    KeyRequests *Find(node_id node, const message &message)
    {
        auto &keys = nodes_[node];
        const auto found = keys.find(View(message.key));

        return found == keys.end() ? nullptr : &found->second;
    }

    void Begin(node_id node, const std::string &name,
               const RequestName &request)
    {
        // With gossip, the provided node delays requests while the membership
        // changes.
        if (config_.gossip_ms > 0 || unchecked_.contains(node))
            return;
        KeyRequests &key = nodes_[node][name];

        if (key.open.empty())
            key.arrived_us = cluster_.NowUs();
        key.open.insert(request);
        key.overlapped = key.overlapped || key.open.size() > 1;
    }

    void End(node_id node, const std::string &name, const RequestName &request)
    {
        auto &keys = nodes_[node];
        const auto found = keys.find(name);

        if (found != keys.end() && found->second.open.erase(request) > 0 &&
            found->second.open.empty())
            keys.erase(found);
    }

    void Fail(node_id node, const std::string &name, const KeyRequests &key)
    {
        const auto [forwarder, number] = *key.open.begin();
        std::vector<int> ops;

        if (forwarder == 0)
            ops.push_back(static_cast<int>(number));
        cluster_.Break(
            {"a node keeps retrying while it waits for replies, because any "
             "message may have been lost",
             Format("{} is still working on {}, but sent no request for {} in "
                    "the {} ms after {}; retry_ms is {}",
                    NodeName(node),
                    forwarder == 0
                        ? Name(cluster_.Operations()[number])
                        : "the put that " + NodeName(forwarder) + " forwarded",
                    Quoted(name), (DeadlineUs(key) - key.sent_us) / 1000,
                    At(key.sent_event), config_.retry_ms),
             Harm::None, node, ops, key.sent_event});
    }
};

} // namespace

MonitorKind RetryMonitor()
{
    return {"retries", CreateMonitor<Retries>};
}

} // namespace judge
