// event_text.h: human-readable descriptions of trace events.
#pragma once

#include "trace/causality.h"

#include <string>
#include <vector>

namespace judge
{

struct EventDescription {
    std::string who;  // such as "n2 <- n1" or "client 0"
    std::string what; // such as: store x 3.1 "b"
};

// Describes the event trace.events[index].
EventDescription DescribeEvent(const Trace &trace, const TraceLinks &links,
                               size_t index);

// Describes an event on a single line, as in: #12 n2 <- n1: read? x number=4
std::string SummarizeEvent(const Trace &trace, const TraceLinks &links,
                           size_t index);

// Describes the message of a send, recv, lose or copy event, as in: store x 3.1
// "b" number=7
std::string DescribeMessage(const TraceEvent &send);
std::string DescribeMessage(const Trace &trace, const TraceLinks &links,
                            size_t index);

// Describes the payload of a "sync" message by its name, if it has one
// (antientropy.h), and its size. Both are empty for other messages.
struct PayloadText {
    std::string name, size;
};
PayloadText DescribePayload(const TraceEvent &send);

// Returns a label such as "duplicate of #12", or "" if there is no relation.
std::string DescribeRelation(const MessageRelation &relation);

// Returns the purpose of a timer of dynamo/timers.h, such as "retry", or an
// empty string for a kind that the student has defined.
std::string TimerName(int64_t kind);

// Formats a message's `operation` field, as in "number=7" or "number=2^63+7".
std::string DescribeOperationNumber(uint64_t number);

// Returns the annotation for a message that is neither received nor lost.
const char *UndeliveredMark(const Trace &trace);

// Describes a "fire" event without the timer's ID.
std::string DescribeFiring(const TraceEvent &fire);

// Formats a key without quotes, unless that would be ambiguous.
std::string DescribeKey(const std::string &key);

// Formats a counter as a number, and a register's record (register_record.h) as
// a version and a value. Other values are quoted.
std::string DescribeStoredValue(const TraceRun &run, const std::string &value);

// If a stored value is a register record, returns the counter and the writer of
// its version.
std::optional<std::pair<uint64_t, uint64_t>>
RecordVersion(const TraceRun &run, const std::string &value);

// A parsed key from a node's local store.
struct StoreKey {
    std::string name; // such as "the hint for n5 (key x)"
    enum Kind {
        kBookkeeping,
        kFormat,
        kOperationLimit,
        kForwardLimit,
        kData,
        kView,
        kGeneration
    } kind = kBookkeeping;
    std::optional<std::string> client_key = {}; // set for kData
    std::optional<uint64_t> owner = {};         // set for a hint

    // Returns whether the entry is the kit's internal metadata.
    bool IsKitRecord() const
    {
        return kind == kFormat || kind == kOperationLimit ||
               kind == kForwardLimit;
    }
};

// `key` is escaped as in the trace. `handled` is the client key that the node
// was processing. To support custom key layouts, an unrecognised store key that
// ends with `handled` is assumed to hold that key's data. `is_own_layout` means
// that the program does not use the store keys of labs 2 to 4.
StoreKey ParseStoreKey(const std::string &key,
                       const std::optional<std::string> &handled = {},
                       bool is_own_layout = false);
std::string DescribeStoreKey(const std::string &key,
                             bool is_own_layout = false);

// Parses the key of the put or delete event `write`.
StoreKey StoreKeyOf(const Trace &trace, const TraceLinks &links, size_t write);

// Returns the number of writes lost in the event `crash`, not counting the
// kit's internal metadata.
uint64_t LostWrites(const Trace &trace, const TraceLinks &links, size_t crash);

// Returns a field of TraceEvent::others. A string is returned without quotes.
std::optional<std::string> OtherField(const TraceEvent &event,
                                      const std::string &name);

// Returns the numbers that follow `prefix` (trace/format.h) in `text`, in
// order of appearance.
std::vector<uint64_t> ReferencesIn(const std::string &text,
                                   const std::string &prefix);

// Describes a client operation, as in: put x "b"
std::string DescribeClientOp(const Trace &trace,
                             const OperationLink &operation);

// Describes the result that the client received: "ok", the quoted values,
// "nothing" or an error. Returns "unknown" if the client received no reply.
std::string DescribeOutcome(const Trace &trace, const OperationLink &operation);

// Formats a time, such as "12.5 ms". All times in a trace have the same number
// of decimals.
std::string FormatTraceTime(const Trace &trace, uint64_t time_us);

// Describe the test ("Suite.Test, seed 0x2a, case 3") and the cluster
// ("register on 3 nodes, ...").
std::string DescribeTest(const TraceRun &run);
std::string DescribeSetup(const TraceRun &run);

} // namespace judge
