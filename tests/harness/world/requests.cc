#include "harness/world/requests.h"

extern "C" {
#include "wire/wire.h"
}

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

    return weight == 0 ? "administrator command: " + node + " leaves"
                       : "administrator command: " + node + " joins, weight " +
                             std::to_string(weight);
}

} // namespace judge
