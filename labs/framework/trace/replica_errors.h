// replica_errors.h: finds the events at which a replica demonstrably failed to
// keep a value. Each function returns nullopt unless the trace shows such an
// event (see wrong_step.h).
#pragma once

#include "trace/value_history.h"
#include "trace/wrong_step.h"

namespace judge
{

// Finds the step that dropped the last copy of a value that no client had
// replaced. If other nodes only merged a set that lacks the value, this is the
// step that created the set.
std::optional<WrongStep> UnjustifiedDrop(const Trace &trace,
                                         const TraceLinks &links,
                                         const ValueHistory &value);

// Finds an acknowledgement from a replica that had not stored the value.
std::optional<WrongStep> FalseAcknowledgement(const Trace &trace,
                                              const TraceLinks &links,
                                              const ValueHistory &value);

// Finds the last restart during which a node deleted its data for a key. The
// node and the key are taken from `later`, a subsequent write or message.
std::optional<WrongStep> DeletionWhileStarting(const Trace &trace,
                                               const TraceLinks &links,
                                               size_t later);

// Finds the write in which a register replica stored a different value than it
// received, if the message `send` carries that altered value.
std::optional<WrongStep> AlteredRecord(const Trace &trace,
                                       const TraceLinks &links, size_t send);

} // namespace judge
