#include "cluster/soak/administrator.h"

#include "cluster/resp_client.h"
#include "judge/support/violation.h"

#include <algorithm>

namespace judge
{

// At least N + 1 members must remain, so that a fallback node is available for
// the data that a departing node hands over.
Administrator::Administrator(const RealSetup &setup) : min_members_(setup.n + 1)
{
    const uint32_t count =
        setup.gossip_ms > 0 && setup.first > 0 ? setup.first : setup.nodes;

    for (node_id node = 1; node <= count; node++)
        members_.push_back(node);
}

const std::vector<node_id> &Administrator::Members() const
{
    return members_;
}

bool Administrator::Change(RealCluster &cluster, node_id contact, node_id node)
{
    const auto position = std::ranges::lower_bound(members_, node);
    const bool is_member = position != members_.end() && *position == node;
    const std::string command = is_member ? "DYN.LEAVE" : "DYN.JOIN";

    if (is_member && members_.size() <= min_members_)
        return false;
    const std::string reply =
        cluster.Ask(contact, {command, std::to_string(node)})
            .value_or(RespReply())
            .Show();

    cluster.ExpectAlive();
    if (reply != "OK")
        throw Violation{ViolationKind::Expectation,
                        Format("a node that has seen all earlier membership "
                               "changes accepts {} {}",
                               command, node),
                        Format("node {} replied {}", contact, reply)};
    if (is_member)
        members_.erase(position);
    else
        members_.insert(position, node);
    return true;
}

} // namespace judge
