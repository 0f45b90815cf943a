// node_copy.h: a temporary node that is opened on a copy of another node's
// store. It shows how that node would behave after a crash, without any
// knowledge of the store's layout. A copy does not appear in the trace, so a
// monitor that reports its behaviour adds a CrashDemo (monitor.h).
#pragma once

#include "judge/support/violation.h"
#include "simulator/monitors/monitor.h"
#include "simulator/node_host.h"
#include "simulator/owned_message.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>

namespace judge
{

// Seeds env_random in a copy. It differs from the seed of the original node.
constexpr uint64_t kCopySeed = UINT64_MAX;

// Each call returns the messages that the copy sent. Messages to the copy
// itself are also delivered. Time stands still, so only timers of 0 ms fire.
class NodeCopy
{
  public:
    // Throws a Violation if the program cannot open the store.
    NodeCopy(const NodeSetup &setup, const Entries &store);

    SentMessages Deliver(node_id from, const OwnedMessage &message);
    // Sends "version?", "read?" or "versions?" from another node. Returns only
    // the reply, if there is one.
    SentMessages Query(message_kind kind, const std::string &key);
    SentMessages Get(const std::string &key);
    SentMessages Put(const std::string &key, const std::string &value,
                     const std::string &context = "");
    void Close();

  private:
    SentMessages Request(const request &client_request);
    SentMessages Collect(const Effects &effects);

    node_id self_, peer_;
    uint64_t query_number_;
    std::unique_ptr<NodeHost> host_;
    uint64_t requests_ = 0;
};

// Returns the result of running `probe` on a new copy. Opening a node is slow,
// so results are cached by configuration, store and `question`. `question` must
// therefore describe everything that the result depends on.
SentMessages ProbeCopy(const NodeSetup &setup, const Entries &store,
                       const std::string &question,
                       const std::function<SentMessages(NodeCopy &)> &probe);

// Returns whether the node must reply to queries for `key`, because it is
// an owner, or may be a fallback node or a former owner.
bool MustReply(const NodeSetup &setup, const std::string &key);

// Describes a missing reply to NodeCopy::Query. The store's contents are then
// unknown, so callers must neither assume that it is empty nor skip their
// check.
Violation NoReplyViolation(node_id node, const std::string &key);

// Queries a copy of `node`, and returns its reply. A missing reply fails the
// test if MustReply is true and `may_drop` is false, and otherwise gives
// nullopt.
std::optional<OwnedMessage> AskCopy(MonitoredCluster &cluster, node_id node,
                                    message_kind kind, const std::string &key,
                                    bool may_drop = false);

} // namespace judge
