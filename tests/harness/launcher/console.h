// console.h: the launcher's output, and the signals that ask it to stop.
#pragma once

#include "harness/base/violation.h"

#include <string>

namespace judge
{

// Writes to standard output, and flushes it.
void Print(const std::string &text);

// A failure of the student's code as complete lines, with the next stub to write if that is the
// cause.
std::string DescribeFailure(const Violation &violation);

// Writes PATH.html and PATH.jsonl for a trace. Returns the page's URL.
std::string WriteTracePage(const std::string &trace, const std::string &path,
                           const std::string &root);

// From now on, SIGINT, SIGTERM and SIGHUP only set a flag, so that the nodes can be stopped
// cleanly.
void CatchStopSignals();
// The signal that has arrived, or 0.
int StopSignal();

struct Interrupted {
};
void ThrowIfInterrupted();

} // namespace judge
