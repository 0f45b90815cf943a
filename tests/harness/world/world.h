// world.h: a simulated cluster: virtual time, network, disks, clients, faults.
//
// Everything that is not determined is drawn from the trial's choices. Choice 0 is
// always the uneventful one: deliver the oldest message, no fault. A run has two phases.
// In `faults` the clients do their operations while nodes crash and messages get lost. In
// `calm` everything is healed, and every operation must end.
//
//     World world(t, setup);
//     world.Client({{true, "x", "a", 0}, {false, "x", "", 1}});
//     world.Run();
//     world.Expect(Linearizable(world.Operations()));
#pragma once

#include "check/history.h"
#include "harness/api/graded_test.h"
#include "harness/script/fault_script.h"
#include "harness/world/node_host.h"
#include "harness/world/trace_log.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Chances are out of 1,000. `..._most` limits how often something happens in a run.
struct Faults {
    uint32_t loss = 0, copy = 0, late = 0; // of a message
    uint32_t late_ms = 200;                // at most
    uint32_t jitter_us = 0; // every message takes up to so much longer
    // Chance, every `tick_ms`, that one of the faults enabled below strikes.
    uint32_t strike = 0;
    uint32_t tick_ms = 5, strikes_most = 20;
    bool crashes = false, cuts = false, one_way_cuts = false, pauses = false,
         slow = false, skew = false;
    // A disk is full for a while, or its next sync fails. The node ends at its next put,
    // delete or sync, as in a crash, keeps only what was synced, and restarts later.
    bool full_disks = false, write_errors = false;
    // How many disks may be lost in a run, each with all that is on it. See
    // Setup::held.
    uint32_t wipes = 0;
    // Whether a script may let nodes join and leave. Otherwise only tests do.
    bool joins = false;
    // A script that is followed in place of all that is above.
    std::shared_ptr<const Nemesis> script;
};

// Draws a world's rates, each from 0 to that of `most`. Adds the script that this process
// follows, if `most` allows all of its faults.
Faults DrawFaults(Trial &t, const Faults &most);

// How the next event is found.
enum class Order {
    Timed, // messages take time; the earliest comes first
    Chosen, // any message on its way may come next; timers run when there is none.
    // Overtaken messages come a few events later. Only timers take time.
};

// How a node lies to the others (masking quorums); it serves no client.
enum class Lie { None, Silent, Forge, Equivocate, Replay };

// The key that is put and read at the end of a run. A program that refuses every put loses
// none, but is no store.
constexpr char kAfterwards[] = "afterwards";

struct Setup : ConfigValues {
    // Nothing of lab 4, unless a test wants it.
    Setup()
    {
        retry_ms = 50;
        sloppy = sync_ms = 0;
    }

    std::string program;
    uint32_t nodes = 3;
    ring_config ring = {RING_TOKENS, 8, 0, 1};
    Faults faults;
    // How long messages of a kind take, in microseconds: equally likely times, the
    // shortest first. Other kinds take 1 ms.
    std::map<message_kind, std::vector<uint32_t>> latencies_us;
    Order order = Order::Timed;
    // Chosen: how many messages may be lost, nodes crash, and nodes be cut off from
    // all others for a while, at most.
    uint32_t losses_most = 0, crashes_most = 0, cuts_most = 0;
    std::map<node_id, Lie> liars;
    // How far nodes' clocks are ahead from the beginning (by their indexes); -1000
    // at least, which is behind.
    std::map<uint32_t, int64_t> ahead_ms;
    bool calm_must_finish = true; // every operation of the calm phase succeeds
    // Every key, through every node. With Order::Chosen, an explorer leaves it out once
    // some runs have ended with the same answers and the same stores.
    bool read_at_the_end = true;
    std::string afterwards = "new"; // put and read then; empty: nothing is

    // The values of each key that a node with this disk holds, for itself or for others.
    // Without this function no disk is lost.
    //
    // A disk is lost only while no put depends on it. For each put that was answered
    // DYN_OK, or may still be, another disk must hold its value, or a value whose client
    // had read it, even if that node crashes now; or no disk holds it. The node's messages
    // on their way are lost too: otherwise another node could drop its copy because this
    // one has said that it holds the value. So acknowledged values are there in the end,
    // when hints are home and replicas have been compared or read. Before that a get may
    // miss them, whatever R and W are: the one node that both heard of may have lost them.
    std::function<std::vector<std::vector<std::string>>(
        const NodeSetup &node, const Entries &disk,
        const std::vector<std::string> &keys)>
        held = {};
    // A run with more events is taken for an endless loop, and so is one with a twentieth
    // of them at one moment. Graded runs have some thousand.
    uint64_t events_most = 400 * 1000;
    // For measurements: called for every message that is sent, with indexes of nodes.
    std::function<void(uint32_t from, uint32_t to, std::string_view bytes)>
        on_send = {};
};

// What a client is to do. Every value is written only once.
struct ClientOperation {
    bool is_put = false;
    std::string key, value;
    uint32_t node = 0;     // the index of the node that the client asks first
    uint32_t after_ms = 0; // how long the client waits before
    // A put carries the context of the client's last get of that key, if there
    // was one that succeeded.
    bool with_context = false;
    // If that node is down, the client waits for it and asks no other.
    bool only_there = false;
    // Skipped if the client has not read that key since it last put it.
    bool only_read = false;
    // Makes the value that is put instead of `value`, when the put begins, from what the
    // client's last successful get of that key found (nothing if there was none).
    std::function<std::string(const std::vector<std::string> &found)> value_of =
        {};
};

// What the node `self` of such a world is opened with; nodes are numbered from 1.
NodeSetup NodeOf(const Setup &setup, node_id self);

// A join or a leave that an administrator asks a node for (program.h: gossip_ms).
struct AdminCommand {
    uint64_t after_ms = 0; // since the run began
    uint32_t node =
        0; // the index of the node that is asked; the next if it is down
    node_id who = 0;     // the node that joins or leaves
    uint32_t weight = 1; // 0: it leaves
    bool once = false;   // never repeated, whatever the answer
};

class World
{
  public:
    World(Trial &t, const Setup &setup);
    ~World();
    World(const World &) = delete;
    World &operator=(const World &) = delete;

    // Adds a client, which does these operations one after the other.
    void Client(std::vector<ClientOperation> operations);
    // Commands for the run, each repeated until a node answers that it is done, or was
    // done before.
    void Administrator(std::vector<AdminCommand> commands);

    // Both phases. Throws a Violation if the code under test breaks a rule of the house,
    // or an operation that must end does not; DuplicateState (schedule_enumerator.h) if another run
    // has continued from this state.
    void Run();

    // Step by step, for tests that say what happens when. Quiet runs until
    // nothing is on its way and no timer is due within `ms`.
    int Invoke(uint32_t node, bool is_put, const std::string &key,
               const std::string &value); // the operation's number
    // A put with the context of a get that has succeeded; or with bytes that may
    // be no context at all.
    int PutAfter(uint32_t node, const std::string &key,
                 const std::string &value, int get);
    int PutWith(uint32_t node, const std::string &key, const std::string &value,
                const std::string &context);
    // The general form, for any client. `operation.node` is the node's number. A put carries
    // the context of `operation.context_of` if that is set, and `context` otherwise.
    int Invoke(const Operation &operation, const std::string &context);
    bool IsPending(int op) const;
    void Quiet(uint64_t ms);
    uint64_t NowUs() const;
    // An administrator tells a node that another joins the store, or leaves it. Returns
    // the answer; nothing if the node is down, or dies first.
    std::optional<int> SayJoins(uint32_t node, node_id who,
                                uint32_t weight = 1);
    std::optional<int> SayLeaves(uint32_t node, node_id who);
    // Whether the node is a member after the last command about it; nothing if there was
    // none, or its answer is not known.
    std::optional<bool> Joined(node_id who) const;
    void Cut(uint32_t from, uint32_t to); // one way; indexes of nodes
    void Join(uint32_t from, uint32_t to);
    void Crash(uint32_t node);
    void Restart(uint32_t node);
    // With an empty store, which is its next disk. The node crashes first, and its messages
    // on their way are lost.
    void RestartEmpty(uint32_t node);
    void Pause(uint32_t node);
    void Resume(uint32_t node);
    void Wipe(uint32_t node); // like RestartEmpty, but the node stays down
    void Slow(uint32_t node, uint32_t factor);
    void Heal(); // ends all faults of nodes, disks and links
    // Schedules a fault from a script. Its times count from now. The line must outlive the
    // world.
    void Follow(const NemesisLine &line);
    bool IsUp(uint32_t node) const;
    bool IsPaused(uint32_t node) const;
    // The reply of a running node of lab 4 to "status?". The request is not traced.
    std::string StatusOf(uint32_t node);
    // Closes every program; nothing may stay allocated.
    void Close();

    const History &Operations() const;
    // What a get was told; empty if it has not succeeded.
    const std::string &ContextOf(int op) const;
    const std::vector<node_id> &Nodes() const;
    // Which of its disks a node has: 1 the first.
    uint32_t DiskOf(uint32_t node) const;
    // What a node has stored, what is not synced included.
    const Entries &Stored(uint32_t node) const;
    uint64_t Events() const; // handlers run
    uint64_t Writes() const; // to all stores
    uint64_t Digest() const; // of every effect, in order
    const TraceLog &Trace() const;

    // Breaks the test off if the finding is that a rule is broken, and marks on
    // the trace where.
    void Expect(const Finding &finding);
    // `ops`: the operations that it is about.
    [[noreturn]] void Break(const std::string &rule, const std::string &text,
                            const std::vector<int> &ops = {});

    // What a test with such faults lacks of those that a line does; NULL: nothing.
    static const char *LacksFor(const NemesisLine &line, const Faults &most);

  private:
    struct State;
    std::unique_ptr<State> state_;
};

// A sentence that says which nodes held the values of a finding, according to the trace. It may
// be empty.
std::string WhereItWas(const std::string &trace, const Finding &finding);

// "a", "b", ..., "z", "a1", ...: the values that clients write.
std::string ValueName(uint64_t number);

} // namespace judge
