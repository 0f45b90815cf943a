// show.h: the output of `show`. Each function returns complete lines.
#pragma once

#include "harness/scenario/stage.h"

#include <set>
#include <string>
#include <utility>

namespace judge
{

// The key's preference list, and every copy and hint of it.
std::string ShowKey(Stage &stage, const std::string &key);

// The node's state, its copies of `keys`, its hints, and the peers that it suspects.
std::string ShowNode(Stage &stage, node_id node,
                     const std::vector<std::string> &keys);

// The state of each node, and the links that are cut, as (from, to).
std::string ShowCluster(Stage &stage,
                        const std::set<std::pair<node_id, node_id>> &cuts);

// Where a put's value is stored, such as "stored on nodes 2 3; node 5 holds a hint for node 4".
std::string ShowPlacesOf(Stage &stage, const Operation &put);

} // namespace judge
