// trace_message.h: messages on a trace.
#pragma once

#include "harness/base/contract.h"
#include "harness/world/node_host.h"
#include "harness/world/trace_log.h"

#include <string_view>

namespace judge
{

// A trace's first line. `setup` is that of each of the nodes, except for its number.
// `head`: JSON members, each with a comma before it.
void BeginTrace(TraceLog *trace, const std::string &head,
                const NodeSetup &setup, const std::vector<node_id> &nodes);

// Adds the message's kind and fields to the line; "?" if the bytes are no message.
void LogMessage(TraceLog::Line *line, slice bytes);

// Adds an entry of a node's store to the line: its bytes, or the members if it is the view
// that gossip.h keeps.
void LogEntry(TraceLog::Line *line, std::string_view key,
              std::string_view value);

} // namespace judge
