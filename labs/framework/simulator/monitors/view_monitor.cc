// view_monitor.cc: checks that a node's view is durable and only grows
// (gossip.h).
//
// A node that forgets a membership change returns to an earlier ring, and reads
// from nodes that no longer own the keys.
#include "judge/support/bytes.h"
#include "simulator/monitors/repair_monitors.h"

extern "C" {
#include "dynamo/gossip.h"
}

#include <map>
#include <set>

namespace judge
{
namespace
{

constexpr size_t kViewHeaderSize = 4, kViewChangeSize = 21; // see view.h

// Returns the encoded changes of a view. An invalid view has none.
std::set<std::string_view> EncodedChanges(std::string_view view)
{
    std::set<std::string_view> changes;

    if (view.size() % kViewChangeSize == kViewHeaderSize)
        for (size_t at = kViewHeaderSize; at < view.size();
             at += kViewChangeSize)
            changes.insert(view.substr(at, kViewChangeSize));
    return changes;
}

// Describes a change that is in `view` but not in `other`, if there is one.
std::optional<std::string> MissingChange(std::string_view view,
                                         std::string_view other)
{
    if (view == other)
        return std::nullopt;
    const std::set<std::string_view> known = EncodedChanges(other);

    for (const std::string_view change : EncodedChanges(view)) {
        const auto field = [change](size_t at, size_t size) {
            return std::to_string(FromBigEndian(change.substr(at, size)));
        };

        if (!known.contains(change))
            return "the change \"" + field(0, 8) + " by " + field(8, 4) + ": " +
                   field(12, 4) +
                   (change[16] == VIEW_LEAVE
                        ? " leaves\""
                        : " joins, weight " + field(17, 4) + "\"");
    }
    return std::nullopt;
}

class ViewMonitor : public Monitor
{
  public:
    using Monitor::Monitor;

    void OnOpen(node_id node) override
    {
        const Entries &store = cluster_.StoreOf(node);
        const auto found = store.find(key_);

        // A crash may have undone some writes.
        stored_[node] = found == store.end() ? "" : found->second;
    }

    void OnCommand(node_id, node_id, uint32_t) override
    {
        wrote_ = false;
    }

    void OnCommandReply(node_id node, int code) override
    {
        if (code == DYN_OK && !wrote_)
            Break(node,
                  "a node stores its view before it acknowledges a join or "
                  "leave",
                  "replied DYN_OK without writing to GOSSIP_VIEW_KEY");
    }

    void OnReceive(node_id, node_id, const message &m) override
    {
        if (m.kind == MESSAGE_VIEW)
            received_ = View(m.view);
    }

    void OnWrite(node_id node, std::string_view key,
                 const slice *value) override
    {
        if (key != key_)
            return;
        const std::string_view view = value != nullptr ? View(*value) : "";

        if (const auto change = MissingChange(stored_[node], view))
            Break(node, "a node's stored view never loses a change",
                  "replaced its stored view with one that lacks " + *change);
        stored_[node] = view;
        wrote_ = true;
    }

    void OnSend(node_id node, node_id to, const message &m) override
    {
        if (m.kind != MESSAGE_VIEW)
            return;
        const std::string sent = Format("sent node {} a view", to);

        if (const auto change = Unstored(node, View(m.view)))
            Break(node, "a node stores its view before it sends it",
                  Format("{} with {}, which it has not stored", sent, *change));
        if (const auto change = MissingChange(stored_[node], View(m.view)))
            Break(node,
                  "a node's view contains every change that the node has "
                  "stored, even after a restart",
                  sent + " that lacks " + *change);
    }

    void OnHandlerEnd(node_id node) override
    {
        // The node may have ignored the view, which delays the change but does
        // not lose it.
        if (const auto change = Unstored(node, received_))
            Break(node,
                  "a node merges every view that it receives into its own "
                  "view, and stores the result",
                  "received a view with " + *change + ", and did not store it",
                  Harm::None);
        received_.clear();
    }

    void OnCrash(node_id) override
    {
        received_.clear();
    }

  private:
    // Describes a change in `view` that the node would not have after a crash.
    std::optional<std::string> Unstored(node_id node, std::string_view view)
    {
        if (view.empty())
            return std::nullopt;
        if (!stored_[node].empty())
            return MissingChange(view, stored_[node]);
        // The initial view need not be stored. It has one join for each seed,
        // and these sort before all other changes.
        const NodeSetup config = cluster_.ConfigOf(node);
        const size_t seeds =
            config.first > 0 ? config.first : config.members.size();

        return MissingChange(
            view, view.substr(0, kViewHeaderSize + seeds * kViewChangeSize));
    }

    void Break(node_id node, const std::string &rule, const std::string &action,
               Harm harm = Harm::Unsafe)
    {
        cluster_.Break({rule, Format("node {} {}", node, action), harm, node});
    }

    const std::string key_ = {static_cast<char>(GOSSIP_VIEW_KEY)};
    std::map<node_id, std::string> stored_; // empty if nothing is stored
    std::string received_; // the view that is being handled, if any
    bool wrote_ = false;   // whether the latest command stored a view
};

} // namespace

std::unique_ptr<Monitor> CreateViewMonitor(MonitoredCluster &cluster)
{
    return std::make_unique<ViewMonitor>(cluster);
}

} // namespace judge
