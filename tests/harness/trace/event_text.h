// event_text.h: an event of a trace in plain words.
#pragma once

#include "harness/trace/causality.h"

#include <string>
#include <vector>

namespace judge
{

struct Words {
    std::string who;  // "n2 <- n1", "client 0"
    std::string what; // "store x 3.1 \"b\""
};

// `index` is of trace.events.
Words WordsOf(const Trace &trace, const TraceLinks &links, size_t index);

// Of a send, recv, lose or copy: "store x 3.1 \"b\"".
std::string MessageWords(const Trace &trace, const TraceLinks &links,
                         size_t index);

// Describes a "fire" event without naming its timer.
std::string FiringWords(const TraceEvent &fire);

// A place in a node's own store, as its key stands in the trace: "the hint for n5 of x".
std::string PlaceWords(const std::string &key);

// "put x \"b\"", "get x".
std::string OperationWords(const Trace &trace, const OperationLink &operation);

// What the client heard, as "ok", "\"a\"" or "nothing"; "unknown" if nothing.
std::string OutcomeWords(const Trace &trace, const OperationLink &operation);

// "12.5 ms"; all times of a trace have the same number of decimals.
std::string TimeWords(const Trace &trace, uint64_t time_us);

// "Suite.Test, seed 0x2a, case 3", and "register on 3 nodes, ...".
std::string TestWords(const TraceRun &run);
std::string SetupWords(const TraceRun &run);

} // namespace judge
