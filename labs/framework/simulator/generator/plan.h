// plan.h: the steps of a random case (generator.h), as plain data.
//
// propose.cc generates steps from the case's features and rates, draw_case.cc
// records them as the trial's choices, and build_case.cc turns them into
// clients and faults. Only the steps are recorded, not the rates that produced
// them, so shrinking can delete or simplify one step without changing others.
//
// To add a kind of step, add it to Step::Kind and to IsAllowed, and handle it
// in build_case.cc. Every preset that allows it then draws it.
#pragma once

#include "simulator/generator.h"

namespace judge::generator
{

constexpr uint32_t kMaxKeys = 40, kMaxClients = 64, kMaxNodes = 16;
// Enough time for a request to complete if no message is lost or delayed.
constexpr uint64_t kRoundMs = 8;

struct Step {
    enum Kind : uint64_t {
        End, // ends the list
        // ---- Requests at `node`, with a ValueStyle as their `detail` ----
        Get,
        Put,    // carries the context of the client's last get, if any
        Update, // a get at node `others`, followed by a put
        // ---- Faults of the messages between `node` and the set `others` ----
        Lose,
        Hold,  // delivers the messages when the fault ends
        Delay, // delays the messages of one round by the duration
        Copy,  // like Delay, but for duplicates of those messages
        // ---- Other faults ----
        Crash,
        CrashInHandler,
        PowerFailure,
        Isolate,
        Partition, // separates the set `others` from the rest
        OneWayCut,
        PermanentCut,
        Pause,
        Slow,
        Skew,
        FullDisk,
        WriteError,
        Wipe,
        MembershipChange, // node `others` joins or leaves
        kKinds
    };

    uint64_t kind = End;
    uint64_t gap_ms = 0; // since the previous step
    // For a fault, the number of nodes stands for Faults::prefer.
    uint64_t node = 0, others = 0;
    uint64_t key = 0, client = 0; // of a request
    uint64_t duration_ms = 0;     // of a fault
    uint64_t detail = 0;
};

enum ValueStyle { Short, Repeated, Empty, Binary, Large, Huge, kValueStyles };

// The `detail` of a message fault is its MessageRule::kinds, plus this bit if
// it affects the messages to `node` instead of those from it.
constexpr uint64_t kInbound = 1 << 8;
constexpr uint64_t kMaxDetail = 2 * kInbound;

// The settings of a case, which are drawn before its steps.
struct Environment {
    Setup setup;
    std::vector<std::string> keys = {}; // kMaxKeys of them
    uint64_t old_counter = 0;
    // With plain vector clocks, either each key has a single writer, or each
    // of its replicas has one.
    bool has_single_writers = false;
};

// Returns whether a case of the preset may contain a step of this kind.
bool IsAllowed(const Preset &preset, uint64_t kind);

// Returns random steps that use the features in `on`. Records no choices.
std::vector<Step> ProposeSteps(Trial &t, const Preset &preset, Features on,
                               const Environment &environment);

// Accepts any steps, and skips those that the preset does not allow.
RandomCase BuildCase(const Preset &preset, const Environment &environment,
                     const std::vector<Step> &steps);

} // namespace judge::generator
