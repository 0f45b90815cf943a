// setup.h: the configuration of a simulated cluster (world.h).
#pragma once

#include "scenario/fault_script.h"
#include "simulator/node_host.h"

namespace judge
{

// Returns the bit that selects a kind of message in a MessageRule. Several
// kinds share each bit, so that the same rules apply to any protocol.
constexpr uint32_t KindBit(uint32_t kind)
{
    return 1u << kind % 8;
}

// A fault that affects all matching messages that are sent within an interval.
struct MessageRule {
    // Held messages arrive when the interval ends. Delayed messages and copies
    // arrive `delay_ms` late.
    enum { Lost, Held, Delayed, Copied } fate;
    uint32_t senders, receivers; // bit sets of node indexes
    uint32_t kinds;              // see KindBit; 0 matches all kinds
    uint64_t from_ms, until_ms, delay_ms;
};

// The random faults to inject into a run. Probabilities are in parts per
// thousand.
struct Faults {
    // The probabilities that a message is lost, duplicated or delayed.
    uint32_t loss = 0, copy = 0, late = 0;
    uint32_t late_ms = 200; // maximum delay of a late or duplicated message
    uint32_t jitter_us = 0; // maximum random delay added to every message
    // The probability, per `tick_ms`, of injecting one of the faults that are
    // enabled below. At most `max_strikes` faults are injected in a run.
    uint32_t strike = 0;
    uint32_t tick_ms = 5, max_strikes = 20;
    bool crashes = false, cuts = false, one_way_cuts = false, pauses = false,
         slow = false, skew = false;
    // Whether a disk can fill up temporarily, and whether a sync can fail. An
    // affected node crashes at its next write or sync, keeps only its synced
    // data, and restarts later.
    bool full_disks = false, write_errors = false;
    // The maximum number of disks that are wiped in a run. See Setup::held.
    uint32_t wipes = 0;
    // Whether a fault script may add and remove nodes. Tests can always do so.
    bool joins = false;
    // The maximum duration of a crash, cut, pause or full disk.
    uint32_t strike_ms = 300;
    // A selector such as "role=leader" (judge/support/reported_values.h). Three
    // in four faults hit a matching node, if there is one. A cut isolates it.
    std::string prefer = {};
    // The faults of a generated case (generator.h). A wipe in `planned` is
    // skipped unless it is safe.
    std::shared_ptr<const Nemesis> planned = {};
    std::vector<MessageRule> rules = {};
    // If set, this fault script is used instead of all the settings above.
    std::shared_ptr<const Nemesis> script = {};
};

// How the simulator picks the next event.
enum class Order {
    // Messages have latencies, and events run in order of time.
    Timed,
    // Any message in flight may be delivered next, and the messages that it
    // overtakes are delayed by a few events. Messages take no time, and timers
    // fire only when no message is in flight.
    Chosen,
};

// The behaviour of a Byzantine node, for tests of masking quorums. A silent
// node never replies. Forging nodes all return the same invented value. An
// equivocating node returns a different value to each requester. A replaying
// node returns the first version that it received. Byzantine nodes do not serve
// clients.
enum class ByzantineMode { None, Silent, Forge, Equivocate, Replay };

// The key that is written and read back at the end of a run, to catch a program
// that avoids losing writes by rejecting all of them.
constexpr char kFinalWriteKey[] = "afterwards";

struct Setup : ConfigValues {
    // The features of lab 4 are disabled by default.
    Setup()
    {
        retry_ms = 50;
        sloppy = sync_ms = 0;
    }

    std::string program;
    uint32_t nodes = 3;
    ring_config ring = {RING_TOKENS, 8, 0, 1};
    Faults faults;
    // The latency distribution of each kind of message, as a sorted list of
    // equally likely values in microseconds. Other kinds of message take 1 ms.
    std::map<message_kind, std::vector<uint32_t>> latencies_us;
    Order order = Order::Timed;
    // How long each handler and each sync occupies a node, multiplied by the
    // factor of a `slow` fault. Events for a busy node wait in its queue.
    // Requires Order::Timed.
    uint32_t handler_us = 0, sync_us = 0;
    // The maximum numbers of message losses, crashes and temporary node
    // isolations in a run with Order::Chosen.
    uint32_t max_losses = 0, max_crashes = 0, max_cuts = 0;
    std::map<node_id, ByzantineMode>
        liars; // the Byzantine nodes, by node index
    // The initial clock offset of each node, by node index. A negative offset
    // puts the clock behind. The minimum is -1000.
    std::map<uint32_t, int64_t> ahead_ms;
    // Whether the final reads of the clients' keys must succeed.
    bool final_reads_must_succeed = true;
    // Whether the run ends by reading every key through every node. With
    // Order::Chosen, an explorer skips these reads once several runs have ended
    // with the same results and the same stores.
    bool read_at_the_end = true;
    // The maximum number of nodes through which each key is read.
    uint32_t final_readers = UINT32_MAX;
    // Whether a monitor checks the liveness budget of labs 2 and 3. The other
    // monitors are always on, but this one assumes that messages take 1 ms.
    bool checks_latency = false;
    // The value that is written to kFinalWriteKey and read back after the final
    // reads. An empty string disables this step.
    std::string afterwards = "new";

    // Returns, for each key, the values that a node with the given disk holds
    // as an owner or as hints. If this function is not set, random faults never
    // wipe a disk.
    //
    // A disk is wiped only if no put depends on it. A put that has succeeded or
    // is still pending depends on a disk if that disk holds the only durable
    // copy of the put's value. A later value also counts as a copy if its
    // writer had read the put's value. Any in-flight messages from the wiped
    // node are dropped, so that no other node deletes its copy on receiving an
    // acknowledgement from the wiped node.
    //
    // Every acknowledged value is therefore readable once hinted handoff and
    // either anti-entropy or read repair have finished. Until then, a get may
    // miss a value regardless of R and W, because the wiped node may be the
    // only node in both quorums.
    std::function<std::vector<std::vector<std::string>>(
        const NodeSetup &node, const Entries &disk,
        const std::vector<std::string> &keys)>
        held = {};
    // A run is assumed to be in an infinite loop if its total number of events
    // exceeds this limit, or if the number at a single instant exceeds 1/20 of
    // the limit. The total excludes polls (node_host.h). Graded runs have a few
    // thousand events.
    uint64_t event_limit = 400 * 1000;
    // Whether every second node runs in the --peers host, if one is given.
    bool uses_peers = true;
    // An optional callback for measurements. It is called for every message
    // that is sent, with the indexes of the sender and the receiver.
    std::function<void(uint32_t from, uint32_t to, std::string_view bytes)>
        on_send = {};
    // An optional callback for each operation that gets a reply or is
    // abandoned. `at_us` is the time at which the reply leaves the node.
    std::function<void(int op, uint64_t at_us)> on_finish = {};
};

// Returns the configuration of node `self`. Node IDs start at 1.
inline NodeSetup NodeOf(const Setup &setup, node_id self)
{
    NodeSetup node;

    static_cast<ConfigValues &>(node) = setup;
    node.program = setup.program;
    node.self = self;
    for (node_id id = 1; id <= setup.nodes; id++)
        node.members.push_back(id);
    node.ring = setup.ring;
    return node;
}

} // namespace judge
