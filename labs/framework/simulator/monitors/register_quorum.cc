// register_quorum.cc: checks that the replies that a register's coordinator has
// received justify each version that it chooses and each result that it
// returns. A coordinator may access its own replica without messages, so it
// counts towards a quorum unless there is evidence to the contrary.
#include "simulator/monitors/register_monitors.h"
#include "simulator/monitors/register_versions.h"
#include "trace/reader.h"

#include <algorithm>
#include <set>
#include <tuple>

namespace judge
{
namespace
{

// How often per run a restarted copy checks that a coordinator which counts
// itself really holds the version.
constexpr unsigned kProbedCoordinators = 4;
constexpr TraceVersion kHighestVersion = {UINT64_MAX, UINT64_MAX};

class RegisterQuorum : public Monitor
{
  public:
    explicit RegisterQuorum(MonitoredCluster &cluster)
        : Monitor(cluster), config_(cluster.ConfigOf(1)),
          masking_(FactsOf(config_.program).masks_faults),
          overlap_(config_.r + config_.w > config_.n)
    {
    }

    void OnRequest(const Operation &operation, std::string_view) override
    {
        KeyState &key = keys_[operation.key];
        Pending &pending = pending_[operation.id];
        const std::vector<node_id> &owners = cluster_.OwnersOf(operation.key);
        const node_id node = operation.node;

        pending.arrived = cluster_.LatestEvent();
        pending.completed = key.completed;
        if (std::ranges::contains(owners, node))
            pending.replies[node] = key.known[node][node];
    }

    void OnSend(node_id node, node_id to, const message &message) override
    {
        KeyState &key = keys_[std::string(View(message.key))];

        if (IsRegisterQuery(message.kind))
            key.queries.try_emplace({node, to, message.kind, message.operation},
                                    cluster_.LatestEvent());
        if (IsRegisterReply(message.kind))
            Raise(&key.known[node][node], VersionIn(message));
        if (key.versions.Learn(message) && message.kind == MESSAGE_STORE &&
            message.version.writer == node)
            CheckNewVersion(node, message);
    }

    void OnReceive(node_id node, node_id from, const message &message) override
    {
        if (!IsRegisterReply(message.kind))
            return;
        const std::string name(View(message.key));
        const std::vector<node_id> &owners = cluster_.OwnersOf(name);
        KeyState &key = keys_[name];

        if (!std::ranges::contains(owners, from))
            return;
        Raise(&key.known[node][from], VersionIn(message));
        const auto query = key.queries.find(
            {node, from,
             message.kind == MESSAGE_VALUE ? MESSAGE_READ : MESSAGE_ASK_VERSION,
             message.operation});
        if (message.kind == MESSAGE_STORED || query == key.queries.end())
            return;
        for (auto &[id, pending] : pending_) {
            const Operation &operation = cluster_.Operations()[id];

            if (operation.node != node || operation.key != name ||
                query->second < pending.arrived)
                continue;
            TraceVersion &lowest =
                pending.replies.try_emplace(from, kHighestVersion)
                    .first->second;
            lowest = std::min(lowest, VersionIn(message));
            if (masking_ && message.kind == MESSAGE_VALUE)
                pending.vouchers[std::string(View(message.value))].insert(from);
        }
    }

    void OnReply(const Operation &operation, std::string_view) override
    {
        const auto found = pending_.find(operation.id);

        if (found == pending_.end())
            return;
        const Pending pending = std::move(found->second);
        pending_.erase(found);
        if (!Succeeded(operation) || wiped_)
            return;
        CheckReplyCount(operation, pending, "completed");
        if (operation.is_put)
            CheckPut(operation);
        else if (masking_)
            CheckVouched(operation, pending);
        else
            CheckGet(operation, pending);
    }

    void OnCrash(node_id node) override
    {
        std::erase_if(pending_, [&](const auto &entry) {
            return cluster_.Operations()[entry.first].node == node;
        });
    }

    // Lab 2 makes no promises about a node that has lost its store.
    void OnWipe(node_id) override
    {
        wiped_ = true;
    }

  private:
    // The highest version that a successful operation has written or returned.
    struct Completed {
        TraceVersion version = {};
        int op = -1;
    };

    struct Pending {
        uint64_t arrived = 0; // the event that delivered the request
        Completed completed;  // at that event
        // Each replica's lowest reply to the queries sent since that event.
        std::map<node_id, TraceVersion> replies;
        // The replicas that have returned each value in those replies.
        std::map<std::string, std::set<node_id>, std::less<>> vouchers;
    };

    struct KeyState {
        VersionValues versions;
        Completed completed;
        // The first event that sent each (from, to, kind, operation).
        std::map<std::tuple<node_id, node_id, message_kind, uint64_t>, uint64_t>
            queries;
        // known[a][b] is the highest version that node a knows node b to hold.
        std::map<node_id, std::map<node_id, TraceVersion>> known;
    };

    const NodeSetup config_;
    const bool masking_, overlap_;
    std::map<std::string, KeyState> keys_;
    std::map<int, Pending> pending_; // by operation ID
    unsigned probes_ = 0;
    bool wiped_ = false;

    static void Raise(TraceVersion *version, const TraceVersion &other)
    {
        *version = std::max(*version, other);
    }

    // Stale reads are harmful only if the quorum sizes rule them out.
    Harm IfOverlapping(Harm harm) const
    {
        return overlap_ ? harm : Harm::None;
    }

    static std::string ListReplies(const Pending &pending)
    {
        std::vector<std::string> replies;

        for (const auto &[from, version] : pending.replies)
            replies.push_back(
                Format("version {} at {}", Shown(version), NodeName(from)));
        return replies.empty() ? "none" : Listed(replies);
    }

    void CheckReplyCount(const Operation &operation, const Pending &pending,
                         const std::string &action)
    {
        if (pending.replies.size() < config_.r)
            cluster_.Break(
                {"an operation waits until R distinct replicas have replied to "
                 "queries that were sent after the operation began",
                 Format("{} {} with {} of R = {} such replies ({})",
                        DescribeOperation(operation), action,
                        pending.replies.size(), config_.r,
                        ListReplies(pending)),
                 IfOverlapping(Harm::Unsafe),
                 operation.node,
                 {operation.id}});
    }

    // Returns whether at least R replies have a version of at most `version`.
    // Up to f forged replies may be higher.
    bool CoversQuorum(const Pending &pending, const TraceVersion &version) const
    {
        uint32_t covered = masking_ ? config_.f : 0;

        for (const auto &[from, reply] : pending.replies)
            covered += reply <= version;
        return covered >= config_.r;
    }

    void CheckNewVersion(node_id node, const message &store)
    {
        const TraceVersion version = VersionIn(store);
        const Operation *put = nullptr;

        // If several puts have this value, the version's put is unknown.
        for (const Operation &operation : cluster_.Operations()) {
            if (!operation.is_put || operation.node != node ||
                operation.key != View(store.key) ||
                operation.value != View(store.value))
                continue;
            if (put != nullptr)
                return;
            put = &operation;
        }
        if (wiped_ || put == nullptr || !pending_.contains(put->id))
            return;
        const Pending &pending = pending_.at(put->id);
        const std::string seen =
            DescribeOperation(*put) + " got version " + Shown(version);
        CheckReplyCount(*put, pending, "chose its version");
        if (overlap_ && version <= pending.completed.version)
            cluster_.Break(
                {"a new version is higher than every version that was "
                 "acknowledged or returned before the put began",
                 Format("{}, but op {} had already completed with version {}",
                        seen, pending.completed.op,
                        Shown(pending.completed.version)),
                 Harm::Unsafe,
                 node,
                 {put->id, pending.completed.op}});
        if (!CoversQuorum(pending, version))
            cluster_.Break(
                {"a new version is higher than the versions of the "
                 "R replicas that the put queried",
                 seen + ", but the replies were " + ListReplies(pending),
                 IfOverlapping(Harm::Unsafe),
                 node,
                 {put->id}});
    }

    // Returns the versions of the puts that overlap `put`, in ascending order.
    std::vector<TraceVersion> ConcurrentVersions(const Operation &put)
    {
        std::set<TraceVersion> versions;

        for (const Operation &other : cluster_.Operations())
            if (other.is_put && other.key == put.key &&
                (!Succeeded(other) || other.returned > put.invoked))
                for (const TraceVersion &version :
                     keys_[put.key].versions.VersionsOf(other.value))
                    versions.insert(version);
        return {versions.begin(), versions.end()};
    }

    void CheckPut(const Operation &put)
    {
        KeyState &key = keys_[put.key];
        std::vector<TraceVersion> versions = key.versions.VersionsOf(put.value);

        // The known versions may all belong to other puts of the same value.
        if (PutsOfValue(put.key, put.value) > versions.size()) {
            // With W = 1, a replica can complete a put without any message.
            if (config_.w == 1)
                return;
            // A put need not be sent if a concurrent put overwrites it.
            versions = ConcurrentVersions(put);
        }
        CheckHolders(put, versions.empty() ? kHighestVersion : versions.front(),
                     config_.w,
                     "a put succeeds only after W distinct replicas have "
                     "acknowledged its version",
                     Harm::Unsafe);
        if (versions.front() > key.completed.version)
            key.completed = {versions.front(), put.id};
    }

    void CheckGet(const Operation &get, const Pending &pending)
    {
        KeyState &key = keys_[get.key];
        const std::vector<TraceVersion> versions =
            get.values.empty() ? std::vector<TraceVersion>(1)
                               : key.versions.VersionsOf(get.values.front());

        // The version is unknown if it never left the coordinator, or if a put
        // that repeats the value is still in that situation.
        if (versions.empty() ||
            (!get.values.empty() &&
             PutsOfValue(get.key, get.values.front()) > versions.size()))
            return;
        const std::string seen = DescribeOperation(get) + " returned " +
                                 Outcome(get) + ", which has version " +
                                 Shown(versions.back());
        if (!CoversQuorum(pending, versions.back()))
            cluster_.Break(
                {"a get returns the value with the highest version among the "
                 "replies of R replicas",
                 seen + ", but the replies were " + ListReplies(pending),
                 IfOverlapping(Harm::Unsafe),
                 get.node,
                 {get.id}});
        if (!overlap_)
            return;
        if (versions.back() < pending.completed.version)
            cluster_.Break(
                {"if R + W > N, a get returns no version older than that of an "
                 "operation that completed before the get began",
                 Format("{}, but op {} had already completed with version {}",
                        seen, pending.completed.op,
                        Shown(pending.completed.version)),
                 Harm::Unsafe,
                 get.node,
                 {get.id, pending.completed.op}});
        if (get.values.empty())
            return;
        // This is at most W, and is the fewest that any R replicas intersect.
        CheckHolders(get, versions.front(), config_.n - config_.r + 1,
                     "a get returns a value only after N - R + 1 replicas are "
                     "known to hold it, so that no later get can miss it",
                     Harm::Unsafe);
        if (versions.front() > key.completed.version)
            key.completed = {versions.front(), get.id};
    }

    void CheckVouched(const Operation &get, const Pending &pending)
    {
        const auto found =
            pending.vouchers.find(get.values.empty() ? "" : get.values.front());
        std::set<node_id> vouchers;

        if (found != pending.vouchers.end())
            vouchers = found->second;
        const size_t replies = vouchers.size();
        if (pending.replies.contains(get.node))
            vouchers.insert(get.node);
        if (vouchers.size() <= config_.f)
            cluster_.Break(
                {"a get returns only a value that f + 1 distinct replicas have "
                 "vouched for",
                 Format("{} returned {}, which only {} had reported; f is {}",
                        DescribeOperation(get), Outcome(get),
                        Count(replies, "replica"), config_.f),
                 Harm::Unsafe,
                 get.node,
                 {get.id}});
    }

    size_t PutsOfValue(const std::string &key, const std::string &value) const
    {
        const History &history = cluster_.Operations();

        return static_cast<size_t>(
            std::ranges::count_if(history, [&](const Operation &put) {
                return put.is_put && put.key == key && put.value == value;
            }));
    }

    // Checks that the coordinator knows `needed` replicas to hold `version`.
    void CheckHolders(const Operation &operation, const TraceVersion &version,
                      size_t needed, const char *rule, Harm harm)
    {
        const node_id node = operation.node;
        std::map<node_id, TraceVersion> &known =
            keys_[operation.key].known[node];
        std::vector<std::string> holders;
        bool may_hold_it_itself = false;

        for (const node_id owner : cluster_.OwnersOf(operation.key))
            if (known[owner] >= version)
                holders.push_back(NodeName(owner));
            else if (owner == node)
                may_hold_it_itself = true;
        if (holders.size() >= needed)
            return;
        if (may_hold_it_itself &&
            ((holders.size() + 1 == needed &&
              probes_++ >= kProbedCoordinators) ||
             DurableVersion(cluster_, node, operation.key).value_or(version) >=
                 version))
            holders.push_back(NodeName(node));
        if (holders.size() < needed)
            cluster_.Break(
                {rule,
                 Format("{} completed, but {} must be on {}, and {} knew of {}",
                        DescribeOperation(operation),
                        version == kHighestVersion
                            ? "its value"
                            : "version " + Shown(version),
                        Count(needed, "replica"), NodeName(node),
                        holders.empty() ? "none" : "only " + Listed(holders)),
                 harm,
                 node,
                 {operation.id}});
    }
};

} // namespace

MonitorKind RegisterQuorumMonitor()
{
    return {"register-quorum", CreateMonitor<RegisterQuorum>};
}

} // namespace judge
