// requests.h: encodes requests from clients and administrators, and matches
// replies to them.
#pragma once

#include "judge/support/contract.h"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace judge
{

std::string RequestBytes(const request &req);

// Encodes a command to add the node `who`, or to remove it if `weight` is 0.
std::string AdminCommandBytes(node_id who, uint32_t weight);
// Describes a join or leave command, for a note in the trace.
std::string AdminCommandText(node_id who, uint32_t weight);

// Explains why a reply is ignored. `received` is whether the node has ever
// received the request.
std::string IgnoredReplyText(request_id request, bool received);

// The requests that one node has received. Only the first reply to each of them
// has an effect (env.h).
class ReceivedRequests
{
  public:
    // Records a request, and returns its ID.
    request_id Add(request_id request);
    // Records a reply. Returns IgnoredReplyText if the reply has no effect.
    std::optional<std::string> Reply(request_id request);
    size_t Unanswered() const
    {
        return answered_.size() - replies_;
    }

  private:
    std::map<request_id, bool> answered_;
    size_t replies_ = 0;
};

} // namespace judge
