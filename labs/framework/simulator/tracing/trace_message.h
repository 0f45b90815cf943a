// trace_message.h: formats messages and store entries for the trace.
#pragma once

#include "judge/support/contract.h"
#include "simulator/node_host.h"
#include "simulator/trace_log.h"

#include <string_view>

namespace judge
{

// Writes the header line of a trace. `setup` is the configuration that all
// nodes share, and its `self` is ignored. `head` contains extra JSON members,
// each preceded by a comma.
void BeginTrace(TraceLog *trace, const std::string &head,
                const NodeSetup &setup, const std::vector<node_id> &nodes);

// Adds a message's kind and fields to the line. The kind is "?" if the message
// cannot be decoded.
void LogMessage(TraceLog::Line *line, slice bytes);

// Adds a store entry to the line. If the entry is the view that gossip.h
// stores, the line shows the members instead of the raw bytes.
void LogEntry(TraceLog::Line *line, std::string_view key,
              std::string_view value);

} // namespace judge
