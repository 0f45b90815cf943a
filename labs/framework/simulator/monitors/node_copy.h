// node_copy.h: a temporary node that is opened on a copy of another node's
// store. It shows how that node would behave after a crash, without any
// knowledge of the store's layout. A copy does not appear in the trace, so a
// monitor that reports its behaviour adds a CrashDemo (monitor.h).
#pragma once

#include "simulator/node_host.h"
#include "simulator/owned_message.h"

#include <functional>
#include <memory>
#include <string>

namespace judge
{

// Seeds env_random in a copy. It differs from the seed of the original node.
constexpr uint64_t kCopySeed = UINT64_MAX;

// Each call returns the messages that the copy sent. Messages to the copy
// itself are also delivered. Time stands still, so timers never fire.
class NodeCopy
{
  public:
    // Throws a Violation if the program cannot open the store.
    NodeCopy(const NodeSetup &setup, const Entries &store);

    SentMessages Deliver(node_id from, const OwnedMessage &message);
    SentMessages Get(const std::string &key);
    SentMessages Put(const std::string &key, const std::string &value,
                     const std::string &context = "");
    void Close();

  private:
    SentMessages Request(const request &client_request);
    SentMessages Collect(const Effects &effects);

    node_id self_;
    std::unique_ptr<NodeHost> host_;
    uint64_t requests_ = 0;
};

// Returns the result of running `probe` on a new copy. Opening a node is slow,
// so results are cached by configuration, store and `question`. `question` must
// therefore describe everything that the result depends on.
SentMessages ProbeCopy(const NodeSetup &setup, const Entries &store,
                       const std::string &question,
                       const std::function<SentMessages(NodeCopy &)> &probe);

// Sends a request such as "read?" or "versions?" to a copy, and returns its
// reply of kind `reply`. Returns an empty message if there is no such reply.
OwnedMessage AskCopy(const NodeSetup &setup, const Entries &store,
                     const std::string &key, message_kind ask,
                     message_kind reply);

} // namespace judge
