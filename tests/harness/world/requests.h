// requests.h: what clients and administrators ask of a node, as bytes.
#pragma once

#include "harness/base/contract.h"

#include <cstdint>
#include <string>

namespace judge
{

std::string RequestBytes(const request &asked);

// A join of the node `who`; a leave if the weight is 0.
std::string AdminCommandBytes(node_id who, uint32_t weight);
// The same as a note on the trace.
std::string AdminCommandText(node_id who, uint32_t weight);

} // namespace judge
