// timing_retries.cc: checks that a coordinator resends its request every
// retry_ms to the replicas that have not replied.
//
// Operation numbers are up to the implementation, so messages are attributed to
// a request by their key. A key is therefore checked only while its node has
// exactly one unanswered request for it.
#include "harness/trace/reader.h"
#include "harness/world/monitors/register_versions.h"
#include "harness/world/monitors/timing_monitors.h"

#include <algorithm>
#include <set>
#include <utility>

namespace judge
{
namespace
{

// Stands for any recipient in a sloppy quorum, where the failure detector
// determines the recipients.
constexpr node_id kAnyTarget = 0;

class Retries : public Monitor
{
  public:
    explicit Retries(MonitoredCluster &cluster)
        : Monitor(cluster), config_(cluster.ConfigOf(1)),
          sloppy_(config_.program == "dynamo" && config_.sloppy != 0)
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
        const message_kind kind = message.kind;

        if (MustCoordinate(cluster_, node, message))
            Begin(node, std::string(View(message.key)),
                  {from, message.operation});
        KeyRequests *const key = Find(node, message);
        if (key == nullptr)
            return;
        if (IsRegisterReply(kind))
            key->reported[from] =
                std::max(key->reported[from], VersionIn(message));
        if (key->forwarded
                ? kind == MESSAGE_FORWARDED
                : IsRegisterReply(kind) || kind == MESSAGE_VERSIONS ||
                      kind == MESSAGE_MERGED)
            key->silent.erase(from);
    }

    void OnSend(node_id node, node_id to, const message &message) override
    {
        const message_kind kind = message.kind;

        if (kind == MESSAGE_FORWARDED)
            End(node, std::string(View(message.key)), {to, message.operation});
        KeyRequests *const key = Find(node, message);
        if (key == nullptr)
            return;
        if (kind == MESSAGE_STORE)
            AllowNewPhase(key, message);
        if (kind == MESSAGE_FORWARD || kind == MESSAGE_STAND_IN) {
            if (!std::exchange(key->forwarded, true)) {
                key->silent = {{to, FirstRetry()}};
                return;
            }
        } else if (kind == MESSAGE_STORE && StartsWritePhase(*key, message)) {
            key->written = VersionIn(message);
            ExpectRequests(node, std::string(View(message.key)), key);
        } else if (key->forwarded ||
                   (!IsRegisterQuery(kind) && kind != MESSAGE_STORE &&
                    kind != MESSAGE_ASK_VERSIONS && kind != MESSAGE_MERGE &&
                    kind != MESSAGE_HINT)) {
            return;
        } else if (!key->started) {
            ExpectRequests(node, std::string(View(message.key)), key);
        }
        const auto found =
            key->silent.find(sloppy_ && !key->forwarded ? kAnyTarget : to);
        if (found != key->silent.end())
            found->second = {
                cluster_.NowUs(),
                std::max(found->second.due_us, After(config_.retry_ms)),
                cluster_.LatestEvent()};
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
                for (const auto &[replica, wait] : key.silent)
                    if (wait.due_us < until_us)
                        Fail(node, name, key, replica, wait);
    }

  private:
    // A forwarder and its operation number, or 0 and a client's operation ID.
    using RequestName = std::pair<node_id, uint64_t>;

    // The wait for the next request to one replica.
    struct Wait {
        uint64_t since_us, due_us, event;
    };

    struct KeyRequests {
        std::set<RequestName> open;
        bool overlapped = false; // several requests have been open at once
        bool started = false;    // the node has started on the request
        bool forwarded = false;
        std::map<node_id, Wait> silent;
        // For registers: the highest version that each replica has reported,
        // and the version that the second phase writes.
        std::map<node_id, TraceVersion> reported;
        std::optional<TraceVersion> written;
        // The operation number and version of each "store" that was sent.
        std::set<std::pair<uint64_t, TraceVersion>> stores;
    };

    const NodeSetup config_;
    const bool sloppy_;
    std::map<node_id, std::map<std::string, KeyRequests, std::less<>>> nodes_;
    std::set<node_id> unchecked_;

    uint64_t After(uint64_t ms) const
    {
        return cluster_.NowUs() + (ms + kTimingSlackMs) * 1000;
    }

    // With a periodic timer, the first retry may be almost one interval late.
    Wait FirstRetry() const
    {
        return {cluster_.NowUs(), After(2 * uint64_t{config_.retry_ms}),
                cluster_.LatestEvent()};
    }

    KeyRequests *Find(node_id node, const message &message)
    {
        auto &keys = nodes_[node];
        const auto found = keys.find(View(message.key));

        return found == keys.end() || found->second.overlapped ? nullptr
                                                               : &found->second;
    }

    void Begin(node_id node, const std::string &name,
               const RequestName &request)
    {
        // With gossip, the provided node delays requests while the membership
        // changes.
        if (config_.gossip_ms > 0 || unchecked_.count(node) > 0)
            return;
        auto &keys = nodes_[node];
        const bool idle = keys.empty();
        KeyRequests &key = keys[name];

        key.open.insert(request);
        if (key.open.size() > 1) {
            key.overlapped = true;
            key.silent.clear();
        } else if (idle) { // a busy node may queue the request
            ExpectRequests(node, name, &key);
        }
    }

    void End(node_id node, const std::string &name, const RequestName &request)
    {
        auto &keys = nodes_[node];
        const auto found = keys.find(name);

        if (found != keys.end() && found->second.open.erase(request) > 0 &&
            found->second.open.empty())
            keys.erase(found);
    }

    // Starts a phase, in which the node must contact every replica that is not
    // known to hold the version being written.
    void ExpectRequests(node_id node, const std::string &name, KeyRequests *key)
    {
        key->started = true;
        key->silent.clear();
        if (sloppy_) {
            key->silent[kAnyTarget] = FirstRetry();
            return;
        }
        for (const node_id owner : cluster_.OwnersOf(name)) {
            const auto reported = key->reported.find(owner);

            if (owner != node &&
                (reported == key->reported.end() ||
                 (key->written && reported->second < *key->written)))
                key->silent[owner] = FirstRetry();
        }
    }

    // A new phase may restart the retry interval. StartsWritePhase cannot
    // always identify one, for example when a get writes back a version that
    // this node created. Every new "store" therefore extends all deadlines.
    void AllowNewPhase(KeyRequests *key, const message &store) const
    {
        const uint64_t due_us = FirstRetry().due_us;

        if (!key->stores.emplace(store.operation, VersionIn(store)).second)
            return;
        for (auto &[replica, wait] : key->silent)
            wait.due_us = std::max(wait.due_us, due_us);
    }

    // Returns whether a "store" belongs to the open request, rather than to an
    // earlier put that is still being sent to the remaining replicas.
    bool StartsWritePhase(const KeyRequests &key, const message &store) const
    {
        const Operation &operation =
            cluster_.Operations()[key.open.begin()->second];

        if (key.written)
            return false;
        if (operation.is_put)
            return View(store.value) == operation.value;
        return store.version.writer != operation.node;
    }

    void Fail(node_id node, const std::string &name, const KeyRequests &key,
              node_id replica, const Wait &wait)
    {
        const auto [forwarder, number] = *key.open.begin();
        std::vector<int> ops;

        if (forwarder == 0)
            ops.push_back(static_cast<int>(number));
        cluster_.Break(
            {key.forwarded
                 ? "a node retransmits a forwarded put every retry_ms until "
                   "the result arrives"
                 : "every retry_ms, the coordinator sends its request to each "
                   "replica that has not replied",
             NodeName(node) + " is still working on " +
                 (forwarder == 0
                      ? Name(cluster_.Operations()[number])
                      : "the put that " + NodeName(forwarder) + " forwarded") +
                 ", but sent " +
                 (replica == kAnyTarget ? "no request"
                                        : NodeName(replica) + " no request") +
                 " for " + Quoted(name) + " in the " +
                 std::to_string((wait.due_us - wait.since_us) / 1000) +
                 " ms after " + At(wait.event) + "; retry_ms is " +
                 std::to_string(config_.retry_ms),
             Harm::None, node, ops, wait.event});
    }
};

} // namespace

MonitorKind RetryMonitor()
{
    return {"retries", CreateMonitor<Retries>};
}

} // namespace judge
