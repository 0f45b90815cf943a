// real_cluster.h: starts real nodes on this machine and injects faults. Each
// node is a process with TCP connections and an on-disk store. This class is
// used by tests and by `make cluster`.
//
//      RealCluster cluster(setup);
//      RespClient client(cluster.ClientPort(1));
//      client.Ask({"SET", "x", "a"});
//      cluster.Crash(2);
//
// No process, port or temporary file outlives the cluster, even if this process
// is killed. The thread that creates the cluster must live as long as the
// cluster does.
#pragma once

#include "cluster/node_process.h"
#include "cluster/proxy.h"
#include "cluster/resp_client.h"
#include "cluster/workspace.h"
#include "judge/support/config_values.h"
#include "judge/support/contract.h"
#include "judge/support/program_facts.h"

extern "C" {
}

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

struct RealSetup : ConfigValues {
    // The path of dynamo-node. If the path is empty, the nodes run student code
    // in host processes (hosted_node.h).
    std::string node;
    // A command prefix for `node`, such as a sandbox.
    std::vector<std::string> wrap;
    uint32_t budget_mb = 0; // effect budget of a hosted node (hosted_node.h)
    std::string program = "register";
    uint32_t nodes = 3; // node IDs start at 1
    ring_config ring = {RING_TOKENS, 8, 64, 0};
    bool on_disk = true;     // use LMDB; if false, a crash loses the store
    uint32_t store_mb = 256; // size limit of a store; 0 means the default
    uint32_t log_mb = 0;     // size of the write-ahead log; 0 means the default
    bool proxied = true;     // required for network faults
    bool traced = false;
    uint32_t trace_mb = 0; // trace size limit per process; 0 means no limit
    // If true, the nodes' clocks advance only when AdvanceClock is called, so
    // that timeouts do not depend on the speed of the machine.
    bool stepped = false;

    // If set, the stores are kept in this folder after the cluster has stopped,
    // and the nodes write to this process's standard error. If empty, a
    // temporary folder is used.
    std::filesystem::path data;
    std::string cluster; // the cluster's name; if empty, the default name
    // The client port of node 1. If 0, the nodes use any free ports.
    uint16_t first_port = 0;
    bool start = true; // If false, the caller starts each node with Restart.

    bool HasContexts() const
    {
        return protocol_has_contexts(FactsOf(program).protocol);
    }
    bool HasHints() const
    {
        return Speaks(program, PROTOCOL_DYNAMO);
    }
};

// Formats a list of members or weights as an option's value, such as "2,1,1".
std::string CommaSeparated(const std::vector<uint32_t> &numbers);

// Methods that start a node throw a Violation if the node's program fails, and
// an InfraError if the machine is at fault.
class RealCluster
{
  public:
    // Returns once all nodes are running and connected to each other.
    explicit RealCluster(const RealSetup &setup);
    ~RealCluster();
    RealCluster(const RealCluster &) = delete;
    RealCluster &operator=(const RealCluster &) = delete;

    const RealSetup &Setup() const;
    const std::vector<node_id> &Nodes() const;
    const std::filesystem::path &Folder() const; // for temporary files
    uint16_t ClientPort(node_id node) const;     // may change on restart
    uint16_t PeerPort(node_id node) const;
    pid_t Pid(node_id node) const;
    std::filesystem::path StoreFolder(node_id node) const; // requires on_disk
    // Get and set the node's disk number (program.h). A new number takes effect
    // the next time that the node starts.
    uint32_t DiskOf(node_id node) const;
    void SetDisk(node_id node, uint32_t disk);

    // ---- Processes ----

    // A node is up from the time it starts until it is killed, stopped or
    // reaped.
    bool IsUp(node_id node) const;
    bool IsPaused(node_id node) const;
    void Crash(node_id node);   // sends SIGKILL
    void Stop(node_id node);    // shuts down cleanly, or throws
    void Restart(node_id node); // keeps the node's existing store
    // Kills the node if it is up, deletes its store, and increments its disk
    // number.
    void Wipe(node_id node);
    void RestartEmpty(node_id node); // Wipe, then Restart
    void Pause(node_id node);        // sends SIGSTOP
    void Resume(node_id node);

    // If the node has exited or failed unexpectedly, marks it as down and
    // returns the cause.
    std::optional<NodeFailure> Reap(node_id node);
    // Calls Reap on each node, and throws the first failure that it finds.
    void ExpectAlive();

    // ---- Network faults (these require the proxy) ----

    void Cut(node_id from, node_id to); // one direction only
    void Join(node_id from, node_id to);
    void Delay(node_id from, node_id to, uint32_t ms);
    void Fault(node_id from, node_id to, FrameFault fault, uint64_t k = 1);
    Proxy &Network();
    LinkCounts Counts(node_id from, node_id to);

    // Removes all cuts and delays, and resumes or restarts every node.
    void Heal();

    // Waits until all running nodes are connected to each other.
    void AwaitConnected();

    // ---- Time ----

    // Returns the time since the cluster was created, measured on the nodes'
    // clock.
    uint64_t NowUs() const;
    void AdvanceClock(uint32_t ms); // requires a stepped clock
    void EnableLockstep();          // see Proxy::EnableLockstep

    // Waits until no deliverable message is in flight, for at most `rounds`
    // rounds. In each round, every running node handles its pending events.
    // Returns whether the cluster became idle. Requires the proxy.
    bool AwaitIdle(int rounds);

    // ---- Queries ----

    // Sends a command and waits for the reply. Returns nullopt if the node is
    // down or paused, or fails before it replies.
    std::optional<RespReply> Ask(node_id node,
                                 const std::vector<std::string> &words);
    // Returns the fields of the node's INFO reply, or an empty map if there is
    // no reply.
    std::map<std::string, std::string> Info(node_id node);

    // Returns the trace of the whole run in the format of
    // labs/framework/trace/schema.md. `head` contains extra JSON members for
    // the first line, each preceded by a comma.
    std::string Trace(const std::string &head = "");
    // Returns whether any node's trace has reached the trace_mb limit.
    bool IsTraceTruncated();
    // Adds an event such as {"e":"invoke", ...} to the trace at the current
    // time. If `call` is not empty, it identifies a command (see CallName), and
    // the node's events for that command are attributed to operation `op`.
    void TraceEvent(const std::string &json, const std::string &call = "",
                    int op = 0);

  private:
    struct State;
    std::unique_ptr<State> state_;
};

// Returns the witness file (labs/framework/runtime/disk_store.h) of a node
// whose store is in the folder `data`.
std::filesystem::path WitnessFile(const std::filesystem::path &data,
                                  node_id node);

// Returns the name that identifies a command in traces. The name consists of
// the node, the client's port, and the command's sequence number on that
// connection.
std::string CallName(node_id node, uint16_t port, uint64_t number);

} // namespace judge
