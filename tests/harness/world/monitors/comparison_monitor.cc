// comparison_monitor.cc: checks that anti-entropy acts only on replies to its
// outstanding requests (antientropy.h).
#include "harness/trace/event_text.h"
#include "harness/world/monitors/repair_monitors.h"
#include "harness/world/trace_log.h"

extern "C" {
#include "wire/wire.h"
}

#include <map>
#include <set>
#include <tuple>

namespace judge
{
namespace
{

class ComparisonMonitor : public Monitor
{
  public:
    using Monitor::Monitor;

    void OnOpen(node_id node) override
    {
        outstanding_[node].clear();
    }

    void OnReceive(node_id node, node_id from, const message &m) override
    {
        if ((m.kind != MESSAGE_TREE && m.kind != MESSAGE_VERSIONS) ||
            !IsAntiEntropy(m) || outstanding_[node].erase(RequestOf(from, m)))
            return;
        unmatched_ = std::string("\"") + message_label(m.kind) +
                     "\" from node " + std::to_string(from) + " with " +
                     DescribeOperationNumber(m.operation);
        if (m.kind == MESSAGE_VERSIONS)
            unmatched_ += " and key \"" + TraceBytes(View(m.key)) + "\"";
    }

    void OnSend(node_id node, node_id to, const message &m) override
    {
        const bool is_request =
            m.kind == MESSAGE_ASK_TREE || m.kind == MESSAGE_ASK_VERSIONS;

        if (!IsAntiEntropy(m) || (!is_request && m.kind != MESSAGE_MERGE))
            return;
        if (!unmatched_.empty())
            Break(node, std::string("sent \"") + message_label(m.kind) +
                            "\" to node " + std::to_string(to));
        // A "tree?" is always the only outstanding request. Any earlier
        // requests belong to an abandoned comparison.
        if (m.kind == MESSAGE_ASK_TREE)
            outstanding_[node].clear();
        if (is_request)
            outstanding_[node].insert(RequestOf(to, m));
    }

    void OnWrite(node_id node, std::string_view, const slice *) override
    {
        if (!unmatched_.empty())
            Break(node, "modified its store");
    }

    void OnHandlerEnd(node_id) override
    {
        unmatched_.clear();
    }

    void OnCrash(node_id) override
    {
        unmatched_.clear();
    }

  private:
    // The fields that a reply must echo: peer, operation, key, range and path.
    using Request =
        std::tuple<node_id, uint64_t, std::string, std::string, std::string>;

    static Request RequestOf(node_id peer, const message &m)
    {
        return {peer, m.operation, std::string(View(m.key)),
                std::string(View(m.range)), std::string(View(m.path))};
    }

    // The provided node fetches keys from their former owners under operation
    // numbers that start with the byte 0xff (transition_reads.c).
    static bool IsAntiEntropy(const message &m)
    {
        return m.operation >> 63 != 0 && m.operation >> 56 != 0xff;
    }

    void Break(node_id node, const std::string &action)
    {
        cluster_.Break({"anti-entropy ignores a reply unless its sender, its "
                        "operation, and its key or its range and path match "
                        "an outstanding request",
                        "node " + std::to_string(node) + " " + action +
                            " on receiving " + unmatched_ +
                            ", but that request was never sent, was already "
                            "answered, or was abandoned",
                        Harm::None, node});
    }

    std::map<node_id, std::set<Request>> outstanding_;
    // Describes the reply that is being handled, if it matches no request.
    std::string unmatched_;
};

} // namespace

std::unique_ptr<Monitor> CreateComparisonMonitor(MonitoredCluster &cluster)
{
    return std::make_unique<ComparisonMonitor>(cluster);
}

} // namespace judge
