// real_cluster.h: starts real nodes on this machine, and injects faults. Each node is a
// process with TCP connections and a store on disk. Tests and `make cluster` both use it.
//
//     RealCluster cluster(setup);
//     RespClient client(cluster.ClientPort(1));
//     client.Ask({"SET", "x", "a"});
//     cluster.Crash(2);
//
// No process, port or temporary file outlives the cluster, even if this process is killed.
// The thread that creates the cluster must live as long as the cluster does.
#pragma once

#include "harness/base/config_values.h"
#include "harness/base/contract.h"
#include "harness/cluster/node_process.h"
#include "harness/cluster/proxy.h"
#include "harness/cluster/resp_client.h"
#include "harness/cluster/workspace.h"

extern "C" {
#include "runtime/programs.h"
}

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace judge
{

struct RealSetup : ConfigValues {
    // The path of dynamo-node. If it is empty, the nodes run the code in this process's host
    // (hosted_node.h).
    std::string node;
    std::vector<std::string>
        wrap;               // a command prefix for `node`, such as a sandbox
    uint32_t budget_mb = 0; // of a hosted node (hosted_node.h)
    std::string program = "register";
    uint32_t nodes = 3; // numbered from 1
    ring_config ring = {RING_TOKENS, 8, 64, 0};
    bool on_disk = true; // LMDB; otherwise a crash loses the store
    uint32_t store_mb = 256;
    bool proxied = true; // required for network faults
    bool traced = false;
    uint32_t trace_mb = 0; // the limit for each node process; 0: none
    // Whether the nodes' clocks advance only in AdvanceClock. Timeouts then do not depend on
    // the speed of the machine.
    bool stepped = false;

    // A folder that keeps the stores after the cluster has ended. The nodes then also share
    // this process's standard error. Empty: a temporary folder.
    std::filesystem::path data;
    uint16_t first_port = 0; // the client port of node 1; 0: any free ports
    bool start = true;       // false: the caller starts each node with Restart

    bool HasContexts() const
    {
        return program_has_contexts(program.c_str());
    }
    bool HasHints() const
    {
        return program_is_dynamo(program.c_str());
    }
};

// Functions that start a node throw a Violation if its program fails, and an InfraError if
// the machine is at fault.
class RealCluster
{
  public:
    // Returns when all nodes are running and connected to each other.
    explicit RealCluster(const RealSetup &setup);
    ~RealCluster();
    RealCluster(const RealCluster &) = delete;
    RealCluster &operator=(const RealCluster &) = delete;

    const RealSetup &Setup() const;
    const std::vector<node_id> &Nodes() const;
    const std::filesystem::path &Folder() const; // for temporary files
    uint16_t ClientPort(node_id node) const;     // may change in a restart
    uint16_t PeerPort(node_id node) const;
    pid_t Pid(node_id node) const;
    std::filesystem::path StoreFolder(node_id node) const; // if on_disk
    // The node's disk number (program.h). SetDisk takes effect at the next start.
    uint32_t DiskOf(node_id node) const;
    void SetDisk(node_id node, uint32_t disk);

    // ---- Processes ----

    // A node is up from its start until it is killed, stopped or reaped.
    bool IsUp(node_id node) const;
    bool IsPaused(node_id node) const;
    void Crash(node_id node);   // SIGKILL
    void Stop(node_id node);    // a clean shutdown; throws if that fails
    void Restart(node_id node); // with the store that it left
    // Kills the node if it is up, deletes its store, and increments its disk number.
    void Wipe(node_id node);
    void RestartEmpty(node_id node); // Wipe, then Restart
    void Pause(node_id node);        // SIGSTOP
    void Resume(node_id node);

    // If the node has exited or failed by itself, marks it as down and returns the cause.
    std::optional<NodeFailure> Reap(node_id node);
    // Reaps all nodes, and throws the first failure.
    void ExpectAlive();

    // ---- The network, if it is proxied ----

    void Cut(node_id from, node_id to); // one direction
    void Join(node_id from, node_id to);
    void Delay(node_id from, node_id to, uint32_t ms);
    void Fault(node_id from, node_id to, FrameFault fault, uint64_t k = 1);
    LinkCounts Counts(node_id from, node_id to);

    // Removes all cuts and delays, and resumes or restarts every node.
    void Heal();

    // Waits until all running nodes are connected to each other.
    void AwaitConnected();

    // ---- Time ----

    // The time since the cluster was created, on the nodes' clock.
    uint64_t NowUs() const;
    void AdvanceClock(uint32_t ms); // if stepped

    // Waits until no deliverable message is in flight, for at most `rounds` rounds. In each
    // round every running node handles its pending events. Returns whether the cluster became
    // idle. Requires the proxy.
    bool AwaitIdle(int rounds);

    // ---- Queries ----

    // Sends a command and waits for the reply. Returns nothing if the node is down or stopped,
    // or fails before it replies.
    std::optional<RespAnswer> Ask(node_id node,
                                  const std::vector<std::string> &words);
    // The fields of INFO, or none if Ask gets no reply.
    std::map<std::string, std::string> Info(node_id node);

    // The whole run in the format of labs/trace/schema.md. `head` has further JSON members for
    // the first line, each preceded by a comma.
    std::string Trace(const std::string &head = "");
    // Whether a node has reached trace_mb.
    bool IsTraceTruncated();
    // Adds an event such as {"e":"invoke", ...} at the current time. If `call` is not empty
    // (CallName), the node's events for that command belong to operation `op`.
    void TraceEvent(const std::string &json, const std::string &call = "",
                    int op = 0);

  private:
    struct State;
    std::unique_ptr<State> state_;
};

// Identifies a command in traces: the node, the client's port, and the command's number on
// that connection.
std::string CallName(node_id node, uint16_t port, uint64_t number);

} // namespace judge
