// console.h: the launcher's output and signal handling.
#pragma once

#include "judge/support/violation.h"

#include <string>

namespace judge
{

// Writes `text` to standard output and flushes the stream.
void Print(const std::string &text);

// Formats a failure of the student's code as newline-terminated lines. If a
// stub caused the failure, the text names the function to implement next.
std::string DescribeFailure(const Violation &violation);

// Writes PATH.html and PATH.jsonl for a trace. Unless the trace contains a
// violation, the page has only its first `max_events` events. Returns the
// page's URL, followed by a notice if events were omitted.
std::string WriteTracePage(const std::string &trace, const std::string &path,
                           const std::string &root, uint64_t max_events);

// Installs handlers for SIGINT, SIGTERM and SIGHUP that only set a flag, so
// that the nodes can be shut down cleanly.
void CatchStopSignals();
// Returns the stop signal that has been received, or 0 if there is none.
int StopSignal();

struct Interrupted {
};
void ThrowIfInterrupted();

} // namespace judge
