// node_process.h: one node process, and the control channel to it (labs/runtime/control.h).
#pragma once

#include "harness/base/contract.h"
#include "harness/base/violation.h"

#include <filesystem>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace judge
{

// Why a node stopped working by itself.
struct NodeFailure {
    Violation violation;
    // For any other value than Student, only violation.seen is meaningful.
    Fault fault = Fault::Student;

    [[noreturn]] void Throw() const;
};

// For a hosted node: reports the failure to the parent, and waits to be killed. The node keeps
// its ports until then, so that another cluster cannot take one while peers still connect to it.
[[noreturn]] void ReportFailureAndWait(const NodeFailure &failure);

// "was ended by SIGKILL" or "has ended with status 70", for a status from waitpid.
std::string DescribeExit(int status);

// The kernel kills the process when the thread that created it exits.
class NodeProcess
{
  public:
    // Starts `argv` with --control-fd=3 appended. The output is appended to the file `log`, or
    // goes to standard error if `log` is empty. `wrapped` means that the node is a descendant
    // of the process, so signals have to go to all descendants.
    NodeProcess(std::vector<std::string> argv, std::filesystem::path log,
                bool wrapped = true);
    ~NodeProcess(); // kills and reaps it
    NodeProcess(const NodeProcess &) = delete;
    NodeProcess &operator=(const NodeProcess &) = delete;

    // Waits until the node has reported its ports. Throws if it fails or exits first.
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

    // These have no effect on a node that has exited.
    void TellPeer(node_id peer, uint16_t port);
    void TellClock(uint64_t now_ms);

    // Each waits for the signal to take effect.
    void Pause();
    void Resume();
    void Kill();
    int Stop();    // a clean shutdown; returns the status from waitpid
    void HangUp(); // closes the control channel, upon which the node exits

    // The status from waitpid, once the process has exited.
    std::optional<int> Ended();
    // The failure that a hosted node has reported, if any.
    const std::optional<NodeFailure> &Failure();

    // "signal 11" or "status 70", and the end of the log.
    std::string Obituary();

  private:
    void Say(const std::string &line);
    void ReadControl();
    void TakeLine(const std::string &line);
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
