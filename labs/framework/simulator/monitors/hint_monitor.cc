// hint_monitor.cc: checks when a node may modify or delete a hint, and that it
// does not forget a counter of its actor ID by doing so (handoff.h).
#include "judge/api/stored_hints.h"
#include "judge/support/actor_text.h"
#include "judge/support/bytes.h"
#include "simulator/key_text.h"
#include "simulator/messages/version_set.h"
#include "simulator/monitors/node_copy.h"
#include "simulator/monitors/repair_monitors.h"
#include "simulator/set_text.h"
#include "simulator/trace_log.h"
#include "trace/reader.h"

extern "C" {
#include "dynamo/handoff.h"
}

#include <map>
#include <tuple>

namespace judge
{
namespace
{

using stores::Counters;

// Returns the clock of a set (dvv.h), or an empty clock if it is truncated.
Counters ClockOfHint(std::string_view set)
{
    constexpr size_t kHeader = 8, kEntry = 20;
    Counters clock;

    if (set.size() < kHeader)
        return clock;
    const uint64_t count = FromBigEndian(set.substr(4, 4));
    if (count > (set.size() - kHeader) / kEntry)
        return clock;
    for (size_t at = kHeader; at < kHeader + count * kEntry; at += kEntry)
        clock.emplace_back(FromBigEndian(set.substr(at, 4)),
                           FromBigEndian(set.substr(at + 4, 8)));
    return clock;
}

// Returns a dot that `clock` covers and `other` does not, such as "(4, 1)".
std::optional<std::string> UncoveredDot(const Counters &clock,
                                        const Counters &other)
{
    for (const auto &[actor, counter] : clock)
        if (stores::CounterOf(other, actor) < counter)
            return Format("({}, {})", ActorText(actor), counter);
    return std::nullopt;
}

class HintMonitor : public Monitor
{
  public:
    using Monitor::Monitor;

    void OnOpen(node_id node) override
    {
        const Entries &store = cluster_.StoreOf(node);
        Entries &hints = hints_[node];

        // A crash may have undone some writes.
        hints.clear();
        for (auto at = store.lower_bound(std::string(1, kPrefix));
             at != store.end() && at->first[0] == kPrefix; ++at)
            hints.insert(*at);
    }

    void OnTimer(node_id) override
    {
        in_timer_ = true;
    }

    void OnReceive(node_id node, node_id from, const message &m) override
    {
        if (m.kind == MESSAGE_MERGE)
            merge_ = {{from, node, std::string(View(m.key))},
                      ClockOfHint(View(m.versions))};
    }

    // A replica acknowledges a "merge" in the handler that receives it.
    void OnSend(node_id, node_id, const message &m) override
    {
        if (m.kind != MESSAGE_MERGED || !merge_)
            return;
        Counters &clock = acknowledged_[merge_->first];

        clock = stores::Merged(clock, merge_->second);
    }

    void OnHandlerEnd(node_id) override
    {
        in_timer_ = false;
        merge_.reset();
    }

    void OnCrash(node_id node) override
    {
        OnHandlerEnd(node);
    }

    void OnWrite(node_id node, std::string_view store_key,
                 const slice *value) override
    {
        if (store_key.size() <= kHeaderSize || store_key[0] != kPrefix)
            return;
        Entries &hints = hints_[node];
        const auto old = hints.find(store_key);

        if (old != hints.end()) {
            const Hint hint = {
                node,
                static_cast<node_id>(FromBigEndian(store_key.substr(1, 4))),
                std::string(store_key.substr(kHeaderSize))};

            if (value != nullptr)
                CheckUpdate(hint, old->second, View(*value));
            else if (!MayBeRebalancing(node))
                CheckDeletion(hint, old->second);
            hints.erase(old);
        }
        if (value != nullptr)
            hints.emplace(store_key, View(*value));
    }

  private:
    static constexpr char kPrefix = static_cast<char>(HINT_PREFIX);
    static constexpr size_t kHeaderSize = 5; // the prefix and the owner

    // The node that keeps the hint, the owner, and the client's key.
    using Hint = std::tuple<node_id, node_id, std::string>;

    // After a membership change, a timer of the provided node replaces the
    // hints for former owners with hints for the new owners.
    bool MayBeRebalancing(node_id node) const
    {
        return in_timer_ && cluster_.ConfigOf(node).gossip_ms > 0;
    }

    void Break(const std::string &rule, const char *verb, const Hint &hint,
               std::string_view set, const std::string &details)
    {
        const auto &[node, owner, key] = hint;

        cluster_.Break({rule,
                        NodeName(node) + " " + verb + " its hint with " +
                            KeyText(key) + " for " + NodeName(owner) +
                            ", which held " + SetText(Slice(set)) + ", " +
                            details,
                        Harm::Unsafe, node});
    }

    void CheckUpdate(const Hint &hint, std::string_view old,
                     std::string_view updated)
    {
        if (const auto dot =
                UncoveredDot(ClockOfHint(old), ClockOfHint(updated)))
            Break("a node merges new versions into its existing hint",
                  "replaced", hint, old,
                  Format("with {}, which does not cover {}",
                         SetText(Slice(updated)), *dot));
    }

    void CheckDeletion(const Hint &hint, std::string_view set)
    {
        const Counters clock = ClockOfHint(set);

        if (const auto dot = UncoveredDot(clock, acknowledged_[hint]))
            Break("a node deletes a hint only after the owner has "
                  "acknowledged every version in it",
                  "deleted", hint, set,
                  "although the owner has not acknowledged " + *dot);
        const node_id actor = ActorOf(std::get<0>(hint));
        const uint64_t counter = stores::CounterOf(clock, actor);

        if (counter > 0 && !RemembersCounter(hint, actor, counter))
            Break("a node stores a higher generation before it deletes its "
                  "only record of a counter",
                  "deleted", hint, set,
                  Format("but kept the actor ID {}, so a later put could reuse "
                         "the counter {}",
                         ActorText(actor), counter));
    }

    // Returns the actor ID that the node would have after a restart.
    node_id ActorOf(node_id node) const
    {
        const uint64_t generation = StoredGeneration(cluster_.StoreOf(node));
        const uint64_t disk = cluster_.ConfigOf(node).disk - 1;

        return node_id((disk * HANDOFF_NAMES + generation) * HANDOFF_NODES +
                       node);
    }

    // Returns whether the node, which has just deleted the hint, still has the
    // counter in the sets from which it derives the key's next counter.
    bool RemembersCounter(const Hint &hint, node_id actor, uint64_t counter)
    {
        const auto &[node, owner, key] = hint;
        const Entries &store = cluster_.StoreOf(node);
        const auto covers = [&](std::string_view set) {
            return stores::CounterOf(ClockOfHint(set), actor) >= counter;
        };

        // Opening a copy is slow, so try the library's layout first.
        if (const auto own = store.find("k" + key);
            own != store.end() && covers(own->second))
            return true;
        const auto reply = AskCopy(cluster_, node, MESSAGE_ASK_VERSIONS, key,
                                   /*may_drop=*/true);

        return !reply || covers(reply->versions);
    }

    std::map<node_id, Entries> hints_; // each node's hints before the write
    // The versions that each owner has acknowledged to each other node.
    std::map<Hint, Counters> acknowledged_;
    // The "merge" that is being handled, if any.
    std::optional<std::pair<Hint, Counters>> merge_;
    bool in_timer_ = false;
};

} // namespace

std::unique_ptr<Monitor> CreateHintMonitor(MonitoredCluster &cluster)
{
    return std::make_unique<HintMonitor>(cluster);
}

} // namespace judge
