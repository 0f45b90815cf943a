// register_uniqueness.cc: checks that a register's versions correspond one to
// one to its puts, and that neither versions nor operation numbers can be
// reused after a crash.
#include "judge/support/bytes.h"
#include "simulator/key_text.h"
#include "simulator/monitors/node_copy.h"
#include "simulator/monitors/register_monitors.h"
#include "simulator/monitors/register_versions.h"
#include "simulator/peer_replies.h"
#include "trace/reader.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace judge
{
namespace
{

// Restarted copies are slow. Unless there is a reason for suspicion, only the
// first few versions after each start of a node are checked with a copy.
constexpr unsigned kProbedVersions = 2;
// Values up to this size may be prefixes of each other by coincidence.
constexpr size_t kMaxShortValue = 60;

class RegisterUniqueness : public Monitor
{
  public:
    using Monitor::Monitor;

    void OnOpen(node_id node) override
    {
        NodeState &state = nodes_[node];

        state.opened = cluster_.LatestEvent();
        state.versions = 0;
        state.has_queried = false;
        state.starting.clear();
    }

    void OnRequest(const Operation &operation, std::string_view) override
    {
        nodes_[operation.node].starting.insert(operation.key);
    }

    void OnReceive(node_id node, node_id, const message &message) override
    {
        if (IsRegisterReply(message.kind))
            nodes_[node].starting.erase(std::string(View(message.key)));
    }

    void OnReply(const Operation &operation, std::string_view) override
    {
        nodes_[operation.node].starting.erase(operation.key);
    }

    void OnWrite(node_id node, std::string_view key,
                 const slice *value) override
    {
        has_written_ = true;
        if (value == nullptr || value->size != sizeof(uint64_t) ||
            key == "noperations") // the library's counter
            return;
        const std::string bytes(View(*value));
        const uint64_t number =
            std::min(FromBigEndian(bytes),
                     FromBigEndian(std::string(bytes.rbegin(), bytes.rend())));

        if (number <= UINT32_MAX)
            nodes_[node].saved = {number, cluster_.LatestEvent()};
    }

    void OnHandlerEnd(node_id) override
    {
        has_written_ = false;
    }

    void OnCrash(node_id) override
    {
        has_written_ = false;
    }

    // Lab 2 makes no promises about a node that has lost its store.
    void OnWipe(node_id) override
    {
        wiped_ = true;
    }

    void OnSend(node_id node, node_id to, const message &message) override
    {
        if (wiped_)
            return;
        // A message from a node to itself does not survive a crash.
        if (IsRegisterQuery(message.kind) && to != node)
            CheckQuery(node, message);
        if ((message.kind == MESSAGE_STORE || message.kind == MESSAGE_VALUE) &&
            to != node)
            CheckVersion(node, message);
    }

  private:
    using Query = std::tuple<message_kind, uint64_t, std::string>;

    // A write that appears to store a counter. It helps to explain a violation,
    // but proving one requires restarting a copy of the node.
    struct SavedCounter {
        uint64_t value, event;
    };

    struct NodeState {
        std::optional<SavedCounter> saved; // the latest one
        uint64_t opened = 0;   // the event of the node's latest start
        unsigned versions = 0; // created since that start
        bool has_queried = false;
        // The keys of client requests for which no reply has arrived yet.
        std::set<std::string> starting;
        std::map<Query, uint64_t> queries; // the event that first sent each
    };

    std::map<node_id, NodeState> nodes_;
    std::map<std::string, VersionValues> keys_;
    bool has_written_ = false; // in the current handler
    bool wiped_ = false;

    // Reports that a node reused the number `used` after a restart. `what`
    // describes the number for the report, and `is_reuse` returns true for
    // messages that reuse it.
    void FailReuse(const char *rule, node_id node, uint64_t used,
                   const std::string &what, CrashDemo demo,
                   const std::function<bool(const message &)> &is_reuse)
    {
        const std::optional<SavedCounter> &saved = nodes_[node].saved;
        const std::string use = Format("{} used {} for {}", NodeName(node),
                                       what, KeyText(demo.key));
        std::string advice = "It saved no counter before sending: save one "
                             "first, and load it in on_open";

        demo.blames_restarted_node = saved && saved->value >= used;
        if (saved)
            advice = Format(
                "It had saved the counter {}{}", saved->value,
                demo.blames_restarted_node
                    ? ", but did not continue from there: check that on_open "
                      "loads it, and that the next number is higher"
                    : Format(
                          ", which is too low: save at least {} before sending",
                          used));
        demo.explain = [&](const message &sent) {
            return is_reuse(sent) ? use +
                                        ", and reused it after the test "
                                        "crashed the node. " +
                                        advice
                                  : "";
        };
        cluster_.Break(
            {rule,
             use + ", and a copy that was restarted from its disk reused it. " +
                 advice,
             Harm::Unsafe,
             node,
             {},
             {},
             demo});
    }

    void CheckQuery(node_id node, const message &query)
    {
        const char *const rule =
            "a node never reuses an operation number after a crash, because it "
            "could mistake a late reply for the reply to a new request";
        const std::string key(View(query.key));
        NodeState &state = nodes_[node];
        const uint64_t first =
            state.queries
                .try_emplace({query.kind, query.operation, key},
                             cluster_.LatestEvent())
                .first->second;

        // Other queries may belong to a repair, for which late replies are
        // harmless.
        if (!state.starting.contains(key))
            return;
        if (first < state.opened)
            cluster_.Break(
                {rule,
                 Format("{} sent {} for {} with operation {}, as it did before "
                        "its restart, at {}",
                        NodeName(node), Quoted(message_label(query.kind)),
                        KeyText(key), query.operation, At(first)),
                 Harm::Unsafe, node});
        if (std::exchange(state.has_queried, true) ||
            cluster_.AssumesNoCrashes())
            return;
        const bool is_get = query.kind == MESSAGE_READ;
        for (const auto &[to, sent] :
             ProbeCopy(cluster_.ConfigOf(node), cluster_.StoreOf(node),
                       (is_get ? "get " : "put ") + key, [&](NodeCopy &copy) {
                           return is_get ? copy.Get(key) : copy.Put(key, "");
                       }))
            if (to != node &&
                state.queries.contains({sent.kind, sent.operation, key}))
                FailReuse(rule, node, sent.operation,
                          Format("operation number {}", sent.operation),
                          {is_get ? CrashDemo::Get : CrashDemo::Put, key, {}},
                          [used = sent.operation](const message &again) {
                              return IsRegisterQuery(again.kind) &&
                                     again.operation == used;
                          });
    }

    void CheckVersion(node_id node, const message &message)
    {
        const std::string key(View(message.key));
        const TraceVersion version = VersionIn(message);
        VersionValues &known = keys_[key];

        if (known.Learn(message)) {
            const std::string &value = *known.ValueOf(version);

            CheckOrigin(node, key, version, value);
            if (message.kind == MESSAGE_STORE && version.second == node &&
                (nodes_[node].versions++ < kProbedVersions || !has_written_))
                CheckNotReusable(node, key, version);
        } else if (const std::string *value = known.ValueOf(version);
                   value != nullptr && *value != View(message.value)) {
            const std::string sent(View(message.value));
            const std::string difference =
                sent.size() > kMaxShortValue && value->starts_with(sent)
                    ? Format("only the first {} of its {}-byte value",
                             Count(sent.size(), "byte"), value->size())
                    : Format("the value {}, but that version was already used "
                             "for {}",
                             Quoted(sent), Quoted(*value));

            cluster_.Break({"a version never names two different values",
                            NodeName(node) + " sent version " + Shown(version) +
                                " of " + KeyText(key) + " with " + difference,
                            Harm::Unsafe, node});
        }
    }

    // Checks that the writer of a new version has coordinated a put of its
    // value, and that this put has no other version.
    void CheckOrigin(node_id node, const std::string &key,
                     const TraceVersion &version, const std::string &value)
    {
        const std::string seen = NodeName(node) + " sent version " +
                                 Shown(version) + " of " + KeyText(key) +
                                 " with the value " + Quoted(value);
        std::vector<int> puts;
        std::vector<std::string> others;

        for (const Operation &put : cluster_.Operations())
            if (put.is_put && put.node == version.second && put.key == key &&
                put.value == value)
                puts.push_back(put.id);
        if (puts.empty())
            cluster_.Break(
                {"a version carries the value of a put, and its writer is the "
                 "node that coordinated that put",
                 Format("{}, but node {} has coordinated no put of that value",
                        seen, version.second),
                 Harm::Unsafe, node});
        for (const TraceVersion &other : keys_[key].VersionsOf(value))
            if (other != version && other.second == version.second)
                others.push_back(Shown(other));
        if (others.size() >= puts.size())
            cluster_.Break({"a put gets only one version, so that it takes "
                            "effect at most once",
                            seen + ", but the put of that value already has " +
                                "version " + Listed(others),
                            Harm::Unsafe, node, puts});
    }

    // Starts another put on a restarted copy, and lets every replica report the
    // preceding counter, as they would if the first put's messages were lost.
    void CheckNotReusable(node_id node, const std::string &key,
                          const TraceVersion &version)
    {
        // The student has not started on crash recovery yet.
        if (cluster_.AssumesNoCrashes() && !nodes_[node].saved)
            return;
        const uint64_t below = version.first - 1;
        const auto put_again = [&](NodeCopy &copy) {
            SentMessages stores;

            for (const auto &[to, query] : copy.Put(key, "")) {
                if (query.kind == MESSAGE_STORE)
                    stores.emplace_back(to, query);
                if (!IsQuery(query.kind) || to == node || !stores.empty())
                    continue;
                OwnedMessage reply = *EmptyReplyTo(query);

                reply.version = {below, below > 0 ? to : 0};
                for (const auto &sent : copy.Deliver(to, reply))
                    if (sent.second.kind == MESSAGE_STORE)
                        stores.push_back(sent);
            }
            return stores;
        };
        CrashDemo demo = {CrashDemo::Put, key, {}};

        demo.is_delayed = [below](const message &reply) {
            return reply.version.counter > below;
        };
        for (const auto &[to, sent] :
             ProbeCopy(cluster_.ConfigOf(node), cluster_.StoreOf(node),
                       Format("put after {} {}", below, key), put_again))
            if (sent.kind == MESSAGE_STORE &&
                TraceVersion(sent.version.counter, sent.version.writer) ==
                    version)
                FailReuse(
                    "a node never uses a version twice, even after a crash",
                    node, version.first, "version " + Shown(version), demo,
                    [&](const message &again) {
                        return again.kind == MESSAGE_STORE &&
                               VersionIn(again) == version;
                    });
    }
};

} // namespace

MonitorKind RegisterUniquenessMonitor()
{
    return {"register-uniqueness", CreateMonitor<RegisterUniqueness>};
}

} // namespace judge
