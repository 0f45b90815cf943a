// coordinator_errors.h: finds the events at which a coordinator demonstrably
// broke the protocol. Each function returns nullopt unless the trace shows such
// an event (see wrong_step.h).
//
// A coordinator may use its own replica without a message, so it always counts
// towards its quorums here.
#pragma once

#include "trace/value_history.h"
#include "trace/wrong_step.h"

namespace judge
{

// Detects a put that reported success before W nodes had acknowledged it.
std::optional<WrongStep> ShortWriteQuorum(const Trace &trace,
                                          const TraceLinks &links,
                                          const ValueHistory &value);

// Detects a get that returned, or a register operation that chose a version,
// after fewer than R replies.
std::optional<WrongStep> ShortReadQuorum(const Trace &trace,
                                         const TraceLinks &links, uint64_t op);

// Detects a register put whose version is not higher than the versions in its
// first R replies. Blames the put's first "store" message.
std::optional<WrongStep> StaleVersion(const Trace &trace,
                                      const TraceLinks &links, uint64_t op);

// Returns whether `op` is a register get that skipped a required write-back.
bool SkipsWriteBack(const Trace &trace, const TraceLinks &links, uint64_t op);

// Detects a get whose result omits a value contained in one of its R replies.
std::optional<WrongStep> OmittedValue(const Trace &trace,
                                      const TraceLinks &links, uint64_t op,
                                      const ValueHistory &value);

// Finds the handler in which a get should have repaired a replica that still
// lacks the value.
std::optional<WrongStep> MissingRepair(const Trace &trace,
                                       const TraceLinks &links,
                                       const ValueHistory &value);

// Finds the reason why an operation did not succeed: a request that was never
// retransmitted, a deadline that was set too late or ignored, or an error that
// cannot be explained by faults or by stored data.
std::optional<WrongStep>
UnfinishedOperation(const Trace &trace, const TraceLinks &links, uint64_t op);

// Detects a retry timer that fired without causing a retransmission. Applies
// only if `send` is the last request of an operation that is still waiting.
std::optional<WrongStep> SilentRetry(const Trace &trace,
                                     const TraceLinks &links, size_t send);

} // namespace judge
