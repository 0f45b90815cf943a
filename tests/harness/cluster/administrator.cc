#include "harness/cluster/administrator.h"

#include "harness/base/violation.h"
#include "harness/cluster/resp_client.h"

#include <algorithm>

namespace judge
{

// At least N + 1 members must remain, so that a fallback node is available for
// the data that a departing node hands over.
Administrator::Administrator(const RealSetup &setup) : least_(setup.n + 1)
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

bool Administrator::Change(RealCluster &cluster, node_id told, node_id who)
{
    const auto at = std::lower_bound(members_.begin(), members_.end(), who);
    const bool belongs = at != members_.end() && *at == who;
    const std::string command = belongs ? "DYN.LEAVE" : "DYN.JOIN";

    if (belongs && members_.size() <= least_)
        return false;
    const std::string answer = cluster.Ask(told, {command, std::to_string(who)})
                                   .value_or(RespAnswer())
                                   .Show();

    cluster.ExpectAlive();
    if (answer != "OK")
        throw Violation{ViolationKind::Expectation,
                        "a node that knows all changes so far takes " +
                            command + " " + std::to_string(who),
                        "node " + std::to_string(told) + " answers " + answer};
    if (belongs)
        members_.erase(at);
    else
        members_.insert(at, who);
    return true;
}

} // namespace judge
