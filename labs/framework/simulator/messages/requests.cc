#include "simulator/requests.h"

#include "judge/support/format.h"
#include "trace/format.h"

extern "C" {
#include "wire/wire.h"
}

#include <utility>

namespace judge
{

std::string RequestBytes(const request &req)
{
    std::string bytes(request_encode(&req, nullptr, 0), '\0');

    request_encode(&req, reinterpret_cast<uint8_t *>(bytes.data()),
                   bytes.size());
    return bytes;
}

std::string AdminCommandBytes(node_id who, uint32_t weight)
{
    request req = {};

    req.kind = weight == 0 ? REQUEST_LEAVE : REQUEST_JOIN;
    req.node = who;
    req.weight = weight;
    return RequestBytes(req);
}

std::string AdminCommandText(node_id who, uint32_t weight)
{
    const std::string node = std::to_string(who);

    return weight == 0
               ? kAdminCommand + node + " leaves"
               : Format("{}{} joins, weight {}", kAdminCommand, node, weight);
}

std::string IgnoredReplyText(request_id request, bool received)
{
    return Format("{}request {} {}", kIgnoredReply, request,
                  received ? "has already ended"
                           : "was never sent to this node");
}

request_id ReceivedRequests::Add(request_id request)
{
    answered_[request] = false;
    return request;
}

std::optional<std::string> ReceivedRequests::Reply(request_id request)
{
    const auto found = answered_.find(request);

    if (found != answered_.end() && !std::exchange(found->second, true)) {
        replies_++;
        return std::nullopt;
    }
    return IgnoredReplyText(request, found != answered_.end());
}

} // namespace judge
