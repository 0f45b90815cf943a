// causality.h: links each event of a trace to its handler, its client
// operation, its key and its causes.
#pragma once

#include "trace/reader.h"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

constexpr size_t kNoEvent = SIZE_MAX;

// How a message relates to an earlier one (message_roles.h).
struct MessageRelation {
    enum Kind {
        kNone,
        kRetransmission,
        kNetworkDuplicate,
        kDuplicateRequest, // the test repeats the request `earlier`
        kDuplicateReply,   // the test answers the request `earlier` again
        kReply,            // a late reply to the request `earlier`
        kReusedNumber,     // has the operation number of the request `earlier`
    };

    Kind kind = kNone;
    uint64_t earlier = 0;     // an event number
    bool spans_crash = false; // the requester has crashed since its request
};

// The links of one event. Events are identified by their index in
// Trace::events.
struct EventLink {
    std::string host;          // "n1", "client0", "test", "network", "judge"
    size_t handler = kNoEvent; // the event that started the enclosing handler
    size_t send = kNoEvent;    // for recv, lose and copy: the send event
    std::optional<uint64_t> op;
    std::optional<std::string> key; // a client's key, never a store key
    // The event's direct causes, such as the previous event on the same node or
    // client, or the sending of a received message. Causes always have smaller
    // indexes than the event.
    std::vector<size_t> causes;
    // The background task that sent the message, if any, such as "handoff". Set
    // only for message events; see message_roles.h.
    std::string task;
    MessageRelation relation;
    bool is_replayed = false;  // the test has sent this message before
    size_t request = kNoEvent; // for the send of a reply: the request's send
};

struct MessageLink {
    size_t send = kNoEvent; // for a duplicate, the original's send event
    size_t copy = kNoEvent; // for a duplicate, the copy event
    // The recv or lose event, or kNoEvent if the message is still in flight.
    size_t end = kNoEvent;
};

struct OperationLink {
    size_t invoke = kNoEvent, request = kNoEvent, reply = kNoEvent,
           end = kNoEvent; // return or abandon
    // The messages that the coordinator had received when it replied to the
    // client. Includes only the kinds that count towards a quorum and the kind
    // that triggered the reply, with at most one message per sender and kind.
    std::vector<size_t> replies;
};

struct TraceLinks {
    std::vector<EventLink> events;
    std::map<uint64_t, MessageLink> messages;
    std::map<uint64_t, OperationLink> operations;
    std::vector<size_t> violations;
};

// Returns whether the event starts a handler. A note does so if it stands for a
// request that is not part of the client history.
bool BeginsHandler(const TraceEvent &event);

// Returns whether the event `open` is a restart, that is, whether its node
// crashed earlier in the trace.
bool IsRestart(const Trace &trace, size_t open);

// Returns "R" if `label` denotes a reply to a read, "W" for a reply to a write,
// and "" otherwise.
const char *QuorumOf(const std::string &label);

// Returns whether `label` denotes a reply. A reply carries the operation number
// that the requester chose.
bool IsReplyLabel(const std::string &label);

// Returns the version in a message, such as "3.1", or "" if its kind has no
// version.
std::string VersionOf(const TraceEvent &send);

bool IsPut(const Trace &trace, const OperationLink &operation);

// Returns the completed get whose context `put` carries, or null.
const OperationLink *ContextSource(const Trace &trace, const TraceLinks &links,
                                   const OperationLink &put);

// Returns the label of the request that a message with `label` answers, or an
// empty string if the message is not a reply.
std::string RequestLabelOf(const std::string &label);

// Returns the index of the event that reports and pages show as "#number".
size_t FindEvent(const Trace &trace, uint64_t number);

// Returns the event at which a monitor or a checker detected the first
// violation, if the violation names an event. The event itself is not
// necessarily wrong (see wrong_step.h).
size_t DetectedAt(const Trace &trace, const TraceLinks &links);

// Computes the links for a trace. Inconsistent events, such as the receipt of a
// message that was never sent, are left unlinked.
TraceLinks LinkTrace(const Trace &trace);

} // namespace judge
