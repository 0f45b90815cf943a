// faulty_event.h: finds the event at which a run went wrong, the handler that
// is responsible for an event, and the handlers that led to it.
//
// Events are identified by their index in Trace::events. Functions return
// kNoEvent if there is no such event.
#pragma once

#include "trace/causality.h"

#include <cstdint>
#include <vector>

namespace judge
{

// Returns whether a message only asks for a node's state, as "read?" does.
inline bool IsQueryLabel(const std::string &label)
{
    return label.size() > 1 && label.back() == '?';
}

// Returns whether `node` is not a member, but an ID that the test uses for its
// own messages to a tested node.
bool IsTestSender(const TraceRun &run, uint64_t node);

// Returns whether `handler` received a query, and the test did not just
// relay it. Tests use queries to check the result of earlier events.
bool IsQuery(const Trace &trace, const TraceLinks &links, size_t handler);

// Returns the event that broke a rule, if the trace identifies one.
size_t FaultyEvent(const Trace &trace, const TraceLinks &links);

// Returns the event that started the handler that is responsible for `index`.
// For an effect, this is the handler that recorded it. For a client's event,
// it is the handler that received the request or sent the reply.
size_t HandlerOf(const Trace &trace, const TraceLinks &links, size_t index);

// In a single-node test, returns the last handler call that a message or
// request from the test triggered. Ignores queries.
size_t LastScriptedInput(const Trace &trace, const TraceLinks &links);

// Returns the handler whose result failed a check in a single-node test,
// provided that only the test's own queries have run since that handler.
size_t CheckedHandler(const Trace &trace, const TraceLinks &links);

// Returns the handler that a student should examine first. This is the handler
// of the faulty event if there is one, and a guess otherwise.
size_t SuspectHandler(const Trace &trace, const TraceLinks &links);

// Returns the effect that triggered `handler`, by sending its message or
// setting its timer.
size_t TriggerOf(const Trace &trace, const TraceLinks &links, size_t handler);

// Returns the send event of the request that the recv event `handler` appears
// to answer. Prefers a request with the same operation number, and falls back
// to the latest one of the right kind for the same peer and key.
size_t RequestAnsweredBy(const Trace &trace, const TraceLinks &links,
                         size_t handler);

// Returns the previous handler on the same node that received a message of the
// same kind, from the same sender and with the same key and operation number.
size_t EarlierDelivery(const Trace &trace, const TraceLinks &links,
                       size_t handler);

// Returns the events that explain why `handler` ran: the most recent part of
// its chain of triggers, the request that its message answers, any earlier
// delivery of the same message, and the writes that its own writes replace.
std::vector<size_t> EventsLeadingTo(const Trace &trace, const TraceLinks &links,
                                    size_t handler);

} // namespace judge
