// world.h: a simulated cluster, with virtual time, a network, disks, clients
// and fault injection.
//
// All nondeterminism comes from the trial's choices. Choice 0 is always the
// uneventful option, which delivers the oldest message and injects no fault.
//
// A run has two phases. In the fault phase, the clients run their operations
// while nodes crash and messages are lost. In the healing phase ("calm" in
// traces), all faults end and every operation must finish.
//
// Nodes are passed by index. Tests get the index of node 1 from Node(1)
// (node_numbers.h).
//
//     World world(t, setup);
//     world.Client({PutVia(Node(1), "x", "a"), GetVia(Node(2), "x")});
//     world.Run();
//     world.Expect(Linearizable(world.Operations()));
#pragma once

#include "consistency/history.h"
#include "judge/api/graded_test.h"
#include "judge/support/reported_values.h"
#include "scenario/fault_script.h"
#include "simulator/setup.h"
#include "simulator/trace_log.h"
#include "simulator/workload.h"

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

// Returns a copy of `limits` in which each rate is drawn at random between 0
// and its limit. If this process was given a fault script and `limits` allows
// all of the script's faults, the result includes the script.
Faults DrawFaults(Trial &t, const Faults &limits);

// The load on a node whose handlers take time (Setup::handler_us).
struct NodeLoad {
    uint64_t work_us = 0; // the total time of its handlers and syncs so far
    size_t queued = 0;    // the number of events in its queue
};

class FaultInterpreter;
class StepRecorder;
namespace engine
{
class Simulation;
}

class World
{
  public:
    World(Trial &t, const Setup &setup);
    ~World();
    World(const World &) = delete;
    World &operator=(const World &) = delete;

    // Adds a client that runs these operations sequentially.
    void Client(std::vector<ClientOperation> operations);
    // Schedules join and leave commands. Each command is retried until a node
    // reports that it succeeded or had already been applied.
    void Administrator(std::vector<AdminCommand> commands);

    // Runs both phases. Throws a Violation if the code under test breaks one of
    // the simulator's rules or leaves an operation unfinished. Throws
    // DuplicateState (schedule_enumerator.h) if the run reaches a state that an
    // earlier run has already explored.
    void Run();

    // The functions below are for tests that drive the simulation step by step.
    //
    // These start an operation, and return its number. Invoke starts either
    // kind.
    int BeginPut(uint32_t node, const std::string &key,
                 const std::string &value);
    int BeginGet(uint32_t node, const std::string &key);
    int Invoke(uint32_t node, bool is_put, const std::string &key,
               const std::string &value);
    // PutAfter starts a put with the context of the successful operation `get`.
    // PutWith starts a put with arbitrary bytes as its context.
    int PutAfter(uint32_t node, const std::string &key,
                 const std::string &value, int get);
    int PutWith(uint32_t node, const std::string &key, const std::string &value,
                const std::string &context);
    // Starts an operation on behalf of any client. `operation.node` is a node
    // ID, not an index. A put carries the context of `operation.context_of` if
    // that field is set, and `context` otherwise.
    int Invoke(const Operation &operation, const std::string &context);
    // Sends the replicas of a register's key a version with this counter, as if
    // an earlier put with an unknown outcome were still in flight.
    void InjectOldVersion(const std::string &key, uint64_t counter);
    bool IsPending(int op) const;
    // Advances virtual time by `ms`, running all events that are due.
    void Quiet(uint64_t ms);
    // Runs the next event that is due by `until_us`. If there is none, advances
    // virtual time to `until_us` and returns false.
    bool RunNext(uint64_t until_us);
    uint64_t NowUs() const;
    // These send a node an administrator's command to add or remove the node
    // `who`. They return the reply's code, or nullopt if the node is down, is
    // paused or does not reply immediately.
    std::optional<int> AdminJoin(uint32_t node, node_id who,
                                 uint32_t weight = 1);
    std::optional<int> AdminLeave(uint32_t node, node_id who);
    // Returns whether `who` is a member, according to the last join or leave
    // command for that node. Returns nullopt if there was no such command or
    // its outcome is unknown.
    std::optional<bool> Joined(node_id who) const;
    void Cut(uint32_t from, uint32_t to); // in one direction only
    void Join(uint32_t from, uint32_t to);
    void Crash(uint32_t node);
    void Restart(uint32_t node);
    // Crashes a node, drops its in-flight messages, and restarts it on a new,
    // empty disk.
    void RestartEmpty(uint32_t node);
    void Pause(uint32_t node);
    void Resume(uint32_t node);
    void Wipe(uint32_t node); // like RestartEmpty, but the node stays down
    void Slow(uint32_t node, uint32_t factor);
    void Heal(); // ends all node, disk and link faults
    // Schedules one line of a fault script, with times relative to the current
    // time. `line` must outlive this object.
    void Follow(const NemesisLine &line);
    FaultInterpreter &ScriptedFaults();
    // Returns whether the script's fault for that message has been applied.
    bool HasFaultedMessage(uint64_t number) const;
    bool IsUp(uint32_t node) const;
    bool IsPaused(uint32_t node) const;
    // Sends "status?" to a running lab 4 node and returns its reply. The
    // request does not appear in the trace.
    std::string StatusOf(uint32_t node);
    // Returns the values that a node reports, or nothing if it is down.
    ReportedValues ValuesOf(uint32_t node);
    // Returns the nodes whose values match a selector such as "role=leader".
    std::vector<uint32_t> NodesWith(const std::string &selector);
    // Closes every running node, and checks for memory leaks.
    void Close();

    const History &Operations() const;
    // Returns the context that a get returned, or an empty string if the get
    // has not succeeded.
    const std::string &ContextOf(int op) const;
    const std::vector<node_id> &Nodes() const;
    // Returns a node's disk number, which starts at 1.
    uint32_t DiskOf(uint32_t node) const;
    // Returns the contents of a node's store, including unsynced writes.
    const Entries &Stored(uint32_t node) const;
    uint64_t Events() const; // number of handler calls so far
    uint64_t Writes() const; // number of writes to all stores
    uint64_t Digest() const; // hash of all effects, in order
    NodeLoad LoadOf(uint32_t node) const;
    const TraceLog &Trace() const;
    // Suspends or resumes tracing, so that a long run can be traced in parts.
    void SetTracing(bool on);
    // Returns null unless the run is being recorded for `make step`.
    StepRecorder *Recorder();

    // If the finding reports a violation, records it in the trace and fails the
    // test.
    void Expect(const Finding &finding);
    // Records a violation in the trace and fails the test. `ops` lists the
    // operations involved.
    [[noreturn]] void Break(const std::string &rule, const std::string &text,
                            const std::vector<int> &ops = {});

  private:
    friend class StepControl;
    std::unique_ptr<engine::Simulation> simulation_;
};

} // namespace judge
