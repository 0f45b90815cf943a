// reader.h: parses and validates a trace (labs/framework/trace/schema.md).
#pragma once

#include "judge/support/program_facts.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace judge
{

// The description of the run from the trace's first line. Missing fields are
// empty or 0.
struct TraceRun {
    std::string world, test, seed, program, lab, page;
    // Looked up in the program table. If the trace records a protocol, that
    // protocol overrides the table's.
    program_facts facts = FactsOf("");
    std::optional<uint64_t> case_number;
    std::vector<uint64_t> nodes;
    // The only node whose handlers are traced, if the test drives it directly.
    std::optional<uint64_t> tested;
    // Set if the other members run too, and the test relays their messages.
    bool relayed = false;
#define CONFIG_VALUE(name, min, max, fallback, text) uint64_t name = 0;
#define CONFIG_VALUE_LAB4(name, min, max, fallback, text)
#include "dynamo/config.def"

    // If this is true, reports do not mention quorums or the replica protocol.
    bool HasOwnProtocol() const
    {
        return facts.protocol == PROTOCOL_OWN;
    }
    // Returns whether operations wait for the R or W replicas configured above.
    bool HasQuorums() const
    {
        return WritesBack() || facts.protocol == PROTOCOL_VERSIONS ||
               facts.protocol == PROTOCOL_DYNAMO;
    }
    // Returns whether the program is a register with read write-back.
    bool WritesBack() const
    {
        return facts.protocol == PROTOCOL_REGISTER && !facts.masks_faults;
    }
};

// One event. The fields that the schema requires for its kind are always set.
// Strings are safe to print: characters that could move the cursor or end a
// line are escaped as \xNN or \u{NNNN}.
struct TraceEvent {
    uint64_t number = 0, time_us = 0;
    std::string kind;
    std::optional<uint64_t> n, to, from, m, of, op, request, timer, after_ms,
        arg, lost, factor, operation, missing, at, context_of;
    std::optional<int64_t> code, ms;
    std::optional<int64_t> client;     // -1 if issued by the test
    std::optional<int64_t> timer_kind; // a timer's `kind` field
    std::optional<std::string> label;  // a message's `kind` field
    std::optional<std::string> action; // the `do` field: get or put
    std::optional<std::string> key, value, holds, version, why, text, rule,
        name, invalid;
    std::vector<std::string> values;
    std::vector<uint64_t> ops;
    bool symptom = false; // `at` revealed the violation, but may be correct
    // Unrecognised fields, as pairs of a name and a JSON value.
    std::vector<std::pair<std::string, std::string>> others;
};

struct Trace {
    TraceRun run;
    std::vector<TraceEvent> events;
    // The number of decimals (1 or 3) needed to show every time exactly in
    // milliseconds.
    int time_decimals = 1;
};

// Parses a trace. If it is invalid, throws std::runtime_error with a message
// that gives the line number and the problem.
Trace ReadTrace(const std::string &jsonl);

// Escapes control characters and line breaks in the UTF-8 string `text`, so
// that it is safe to print on a terminal. Invalid bytes become \xNN.
std::string PlainText(const std::string &text);

// Returns the name of a node in reports, such as "n2".
std::string NodeName(uint64_t node);

} // namespace judge
