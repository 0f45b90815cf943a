// node_host.h: the interface between the simulator and one node's program.
//
// The simulator delivers an event and gets back the effects that the handler
// recorded (env.h). There are two implementations. An isolated node runs in its
// own host process, whose output is untrusted. A direct node runs in the
// current process. If it runs student code, that process must hold no secrets
// and produce no grades.
#pragma once

#include "judge/support/config_values.h"
#include "judge/support/contract.h"
#include "judge/support/program_facts.h"
#include "judge/support/violation.h"

extern "C" {
#include "env/effects.h"
}

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace judge
{

// The contents of a node's store, sorted by key.
using Entries = std::map<std::string, std::string, std::less<>>;

// The effects of one handler, in order. The list is valid until the same node
// handles its next event.
struct Effects {
    const effect *list = nullptr;
    size_t count = 0;
};

struct NodeSetup : ConfigValues {
    std::string program;
    node_id self = 0;
    std::vector<node_id> members;
    ring_config ring = {RING_TOKENS, 8, 0, 1};
    uint32_t disk = 1; // used from lab 4 on
    // Whether the node runs in the host given by --peers. Direct nodes ignore
    // this field.
    bool is_peer = false;
};

// Errors in the code under test are reported by throwing a Violation.
class NodeHost
{
  public:
    // Destroying an open node simulates a crash, so the program's close is not
    // called.
    virtual ~NodeHost() = default;

    // Calls the program's open and returns its result.
    virtual int Open(const NodeSetup &setup, uint64_t now_ms,
                     uint64_t random_seed, const Entries &store,
                     Effects *effects) = 0;
    virtual Effects Request(uint64_t now_ms, uint64_t request, slice req) = 0;
    // Sets *decoded to the result of decoding the message.
    virtual Effects Message(uint64_t now_ms, node_id from, slice message,
                            int *decoded) = 0;
    // Delivers several messages in order, batching the round trips to the host.
    // Calls `then` with the effects of each message.
    virtual void Messages(uint64_t now_ms, node_id from,
                          const std::vector<std::string> &messages,
                          const std::function<void(const Effects &)> &then);
    virtual Effects Timer(uint64_t now_ms, uint64_t timer, int kind,
                          uint64_t arg) = 0;
    // Returns the node's printed output since the last call. The output of a
    // direct node is not captured.
    virtual std::string TakePrinted()
    {
        return "";
    }
    // Calls the program's close, and checks for memory leaks.
    virtual void Close() = 0;
};

inline slice Slice(std::string_view text)
{
    return {reinterpret_cast<const uint8_t *>(text.data()), text.size()};
}
inline std::string_view View(slice bytes)
{
    return {reinterpret_cast<const char *>(bytes.data), bytes.size};
}

constexpr size_t kMaxTimers = 10 * 1000; // pending timers per node
// In a simulated cluster, timers with a longer delay than this never fire.
constexpr uint64_t kMaxTimerMs = 1000ull * 3600;
// A test whose nodes store and send more data than this is assumed to be in an
// infinite loop.
constexpr size_t kMaxRetainedBytes = 128 << 20; // bytes
// The limit on the size of a trace. Building a failure report takes many times
// as much memory as the trace.
constexpr size_t kMaxTraceBytes = 128 << 20; // bytes

constexpr size_t kBytesPerEffect = 512; // overhead of an OwnedMessage

// A node may defer work to a timer of 0 ms. When a test drives a single node,
// each delivery is therefore followed by up to this many timers that are due.
constexpr size_t kMaxDueTimers = 100;

// Identifies the timer events that the guards against infinite loops ignore.
// A node may poll every millisecond, both for itself and for each open request.
// Polling always ends, because simulated time is bounded.
class PollDetector
{
  public:
    // Records that a timer has fired, and returns true if it counts as a poll.
    bool IsPoll(uint64_t now_ms, size_t open_requests)
    {
        in_this_ms_ = now_ms == last_ms_ ? in_this_ms_ + 1 : 1;
        last_ms_ = now_ms;
        return in_this_ms_ <= 1 + open_requests;
    }

  private:
    uint64_t last_ms_ = 0, in_this_ms_ = 0;
};
// A poll may cancel its timer before it sets the next one.
constexpr size_t kEffectsPerPoll = 2;

// Returns an estimate of the memory that the judge needs to keep these effects,
// in bytes. Notes are excluded, because traces have a separate limit for them.
inline size_t EffectsFootprint(const Effects &effects)
{
    size_t weight = 0;

    for (size_t i = 0; i < effects.count; i++)
        if (effects.list[i].kind != EFFECT_NOTE)
            weight += kBytesPerEffect + effects.list[i].key.size +
                      effects.list[i].bytes.size;
    return weight;
}

// Crash positions are counted without notes, so that logging cannot change the
// course of a run. Returns the number of effects that are not notes.
inline size_t CountWithoutNotes(const Effects &effects)
{
    size_t count = 0;

    for (size_t i = 0; i < effects.count; i++)
        count += effects.list[i].kind != EFFECT_NOTE;
    return count;
}

// Returns the longest prefix in which at most `count` effects are not notes.
inline Effects FirstEffects(const Effects &effects, size_t count)
{
    for (size_t i = 0; i < effects.count; i++)
        if (effects.list[i].kind != EFFECT_NOTE && count-- == 0)
            return {effects.list, i};
    return effects;
}

inline void NodeHost::Messages(uint64_t now_ms, node_id from,
                               const std::vector<std::string> &messages,
                               const std::function<void(const Effects &)> &then)
{
    int decoded = 0;

    for (const std::string &message : messages)
        then(Message(now_ms, from, Slice(message), &decoded));
}

// Creates a node, which the caller must then open.
std::unique_ptr<NodeHost> MakeNode();

// Create a node of a specific kind. An executable with isolated nodes can also
// link a store that it trusts, and have MakeNode call MakeDirectNode instead.
std::unique_ptr<NodeHost> MakeIsolatedNode();
std::unique_ptr<NodeHost> MakeDirectNode();
void SetNodeFactory(std::unique_ptr<NodeHost> (*factory)());

// Makes the processes of crashed nodes available to new nodes. Call this only
// between runs.
void ReuseCrashedHosts();

// Terminates the idle host processes. Call this function before main returns.
void EndNodes();

// Returns "isolated" or "direct".
const char *NodeKind();

} // namespace judge
