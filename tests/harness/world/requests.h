// requests.h: encodes requests from clients and administrators.
#pragma once

#include "harness/base/contract.h"

#include <cstdint>
#include <string>

namespace judge
{

std::string RequestBytes(const request &req);

// Encodes a command to add the node `who`, or to remove it if `weight` is 0.
std::string AdminCommandBytes(node_id who, uint32_t weight);
// Describes a join or leave command, for a note in the trace.
std::string AdminCommandText(node_id who, uint32_t weight);

} // namespace judge
