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

// Finds a put's success before W nodes had acknowledged it.
std::optional<WrongStep> ShortWriteQuorum(const Trace &trace,
                                          const TraceLinks &links,
                                          const ValueHistory &value);

// Finds a get's result, or a register's choice of a version, that is based on
// fewer than R replies.
std::optional<WrongStep> ShortReadQuorum(const Trace &trace,
                                         const TraceLinks &links, uint64_t op);

// Finds a register put's first "store" if its version is not higher than those
// in the put's first R replies.
std::optional<WrongStep> StaleVersion(const Trace &trace,
                                      const TraceLinks &links, uint64_t op);

// Returns whether `op` is a register get that skipped a required write-back.
bool SkipsWriteBack(const Trace &trace, const TraceLinks &links, uint64_t op);

// Finds a get's result that lacks a value from one of its R replies.
std::optional<WrongStep> OmittedValue(const Trace &trace,
                                      const TraceLinks &links, uint64_t op,
                                      const ValueHistory &value);

// Finds the handler in which a get should have repaired a replica that still
// lacks the value.
std::optional<WrongStep> MissingRepair(const Trace &trace,
                                       const TraceLinks &links,
                                       const ValueHistory &value);

// Finds the reason why an operation did not succeed: a request that is never
// retransmitted, a deadline that is late or ignored, or an error that neither
// faults nor earlier data can explain.
std::optional<WrongStep>
UnfinishedOperation(const Trace &trace, const TraceLinks &links, uint64_t op);

// Finds a retry timer that fired without a retransmission, if `send` is the
// last request of an operation that has been waiting ever since.
std::optional<WrongStep> SilentRetry(const Trace &trace,
                                     const TraceLinks &links, size_t send);

} // namespace judge
