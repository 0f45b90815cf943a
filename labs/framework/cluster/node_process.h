// node_process.h: a node process and its control channel
// (labs/framework/runtime/control.h).
#pragma once

#include "judge/support/contract.h"
#include "judge/support/violation.h"

#include <filesystem>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace judge
{

// Describes a node failure that the harness did not inject.
struct NodeFailure {
    Violation violation;
    // If `fault` is not Fault::Student, `violation.seen` is the only meaningful
    // field of the violation.
    Fault fault = Fault::Student;

    [[noreturn]] void Throw() const;
};

// Called in a hosted node. Reports the failure to the parent process and waits
// to be killed. The node keeps its ports open until then, so that another
// cluster cannot take over a port that peers are still connecting to.
[[noreturn]] void ReportFailureAndWait(const NodeFailure &failure);

// Describes a waitpid status, such as "was killed by SIGKILL" or "exited with
// status 70".
std::string DescribeExit(int status);

// The kernel kills the node process when the thread that created it exits.
class NodeProcess
{
  public:
    // Starts `argv` with --control-fd=3 appended. The node's output is appended
    // to the file `log`, or goes to standard error if `log` is empty. `wrapped`
    // means that `argv` runs the node under a wrapper, in which case signals
    // are sent to the whole process tree.
    NodeProcess(std::vector<std::string> argv, std::filesystem::path log,
                bool wrapped = true);
    ~NodeProcess(); // kills and reaps the process
    NodeProcess(const NodeProcess &) = delete;
    NodeProcess &operator=(const NodeProcess &) = delete;

    // Waits until the node has reported its ports. Throws if the node fails or
    // exits first.
    void AwaitPorts();
    uint16_t PeerPort() const
    {
        return peer_port_;
    }
    uint16_t ClientPort() const
    {
        return client_port_;
    }
    pid_t Pid() const
    {
        return pid_;
    }

    // These methods have no effect if the node has exited.
    void SendPeerAddress(node_id peer, uint16_t port);
    void SendClock(uint64_t now_ms);

    // These methods send a signal and wait for it to take effect.
    void Pause();
    void Resume();
    void Kill();
    int Stop(); // Shuts the node down cleanly, and returns its waitpid status.
    void HangUp(); // Closes the control channel, which makes the node exit.

    // Returns the waitpid status, or nullopt if the process is still running.
    std::optional<int> Ended();
    // Returns the failure that a hosted node has reported, if any.
    const std::optional<NodeFailure> &Failure();

    // Returns the exit status, such as "signal 11" or "status 70", followed by
    // the tail of the log.
    std::string DescribeExitAndLog();

  private:
    void SendLine(const std::string &line);
    void ReadControl();
    void HandleLine(const std::string &line);
    std::vector<pid_t> Processes() const;

    std::filesystem::path log_;
    const bool wrapped_;
    pid_t pid_ = -1;
    int control_ = -1;
    std::string unread_; // an incomplete line from the control channel
    uint16_t peer_port_ = 0, client_port_ = 0;
    std::optional<int> status_;
    std::optional<NodeFailure> failure_;
};

} // namespace judge
