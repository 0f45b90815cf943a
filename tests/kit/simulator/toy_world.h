// toy_world.h: helpers for setting up simulations and inspecting their traces.
#pragma once

#include "judge/support/violation.h"
#include "simulator/world.h"
#include "trace/reader.h"

#include <functional>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Returns a setup in which the nodes run the "scripted" program
// (toy_scripted.h) and the final reads are disabled.
Setup ScriptedSetup(uint32_t nodes);

// Returns a client operation that makes `node` run `script`. It starts
// `after_ms` after the client's previous operation ends.
ClientOperation ScriptOp(uint32_t node, const std::string &script,
                         uint32_t after_ms = 0);

using Body = std::function<void(Trial &)>;

// The outcome of a run.
struct RunResult {
    std::optional<Violation> violation;
    std::vector<uint64_t> choices;
    std::string text; // the trace as JSON Lines
    Trace trace;
};

RunResult RunOf(Choices choices, const Body &body);
// Runs `body` and returns its trace. Throws if the run violates a rule.
Trace TraceOf(Choices choices, const Body &body);

// Returns a test body that runs a complete simulation with a single client.
Body OneClient(const Setup &setup, std::vector<ClientOperation> operations);

// ---- Trace inspection ----

std::vector<TraceEvent> OfKind(const Trace &trace, const std::string &kind);
std::vector<TraceEvent> OfKind(const Trace &trace, const std::string &kind,
                               uint64_t node);
// Returns the texts of a node's notes, in order.
std::vector<std::string> Notes(const Trace &trace, uint64_t node);
// Returns the numbers in a node's notes of the form "NAME NUMBER".
std::vector<uint64_t> Numbers(const Trace &trace, uint64_t node,
                              const std::string &name);
// Returns true if the event starts a message, timer or request handler.
bool IsHandler(const TraceEvent &event);

// A sent message and its outcome.
struct Sent {
    TraceEvent send;
    std::vector<uint64_t> received_us; // arrival times, including duplicates
    std::optional<std::string> lost;   // the reason, if the message was lost
    bool copied = false;
};
std::vector<Sent> Messages(const Trace &trace);

} // namespace judge
