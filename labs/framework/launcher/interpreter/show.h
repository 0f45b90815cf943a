// show.h: formats the output of the `show` command. Every line ends with a
// newline, except in ShowPutLocations.
#pragma once

#include "cluster/stage/stage.h"

#include <string>

namespace judge
{

// Lists the key's preference list, and every copy of the key and hint for it.
std::string ShowKey(Stage &stage, const std::string &key);

// Lists the node's state, its copies of `keys`, its hints, and the peers that
// it suspects.
std::string ShowNode(Stage &stage, node_id node,
                     const std::vector<std::string> &keys);

// Lists each node's state and faults.
std::string ShowCluster(Stage &stage);

// Describes where a put's value is stored, such as "stored on nodes 2 3; node 5
// holds a hint for node 4".
std::string ShowPutLocations(Stage &stage, const Operation &put);

} // namespace judge
