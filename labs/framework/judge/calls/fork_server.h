// fork_server.h: the judge's handle on the process that hosts are forked from.
#pragma once

#include <array>
#include <chrono>
#include <memory>
#include <optional>
#include <string>
#include <sys/types.h>
#include <vector>

namespace judge
{

// See labs/framework/host/fork_server.h for the protocol. The fork server is
// linked with student code, so its replies are as untrusted as those of a host.
class ForkServer
{
  public:
    using Clock = std::chrono::steady_clock;

    // Returns the fork server for this command line and `place`, and starts one
    // if none is running. Throws InfraError if the process cannot be started.
    static std::shared_ptr<ForkServer> Get(const std::vector<std::string> &argv,
                                           unsigned place);

    explicit ForkServer(const std::vector<std::string> &argv);
    ~ForkServer();
    ForkServer(const ForkServer &) = delete;
    ForkServer &operator=(const ForkServer &) = delete;

    // Requests a new host and returns its index. `fds` holds the host's
    // descriptors for calls, replies, stdout and stderr, and the caller still
    // owns them. If the fork server has died, the pipes behave as if the host
    // had exited.
    size_t Fork(const std::array<int, 4> &fds);

    // Returns the waitpid status of a host. Returns nothing if the host has not
    // exited by `until`, or if the fork server has died. Throws InfraError if
    // the host could not be forked, or a Violation if its status is unknown.
    std::optional<int> Wait(size_t host, Clock::time_point until);

    struct Usage {
        pid_t pid = 0; // in the judge's namespace, or 0 if unknown
        long resident_mb = 0;
        double cpu_s = 0;
        bool is_zombie = false; // the host has exited but has not been reaped
    };
    Usage UsageOf(size_t host);

    bool IsAlive() const;

    // Kills the fork server and all its hosts.
    void Kill();

    // Kills all fork servers, so that later hosts load the executable again.
    static void KillServers();
    // Kills all fork servers, and waits up to 2 seconds for all children of the
    // judge to exit. Call this before the judge exits.
    static void KillAll();

    // Diagnoses an unexpected exit of the fork server. Throws InfraError if the
    // server never started or was killed externally. Otherwise throws a
    // Violation that quotes the given stdout and stderr of a host.
    [[noreturn]] void ThrowExitDiagnosis(const std::string &output,
                                         std::string errors);

  private:
    std::optional<int> ReadReply(Clock::time_point until);
    std::optional<int> PidOf(size_t host, Clock::time_point until);
    bool HasExited() const;
    void DrainStderr();

    pid_t judge_, pid_ = -1;
    int control_ = -1, err_ = -1;
    bool started_ = false; // the server or its sandbox has sent a reply
    bool closed_ = false;  // the server has closed the socket
    bool killed_ = false;  // the judge killed the server
    int status_ = 0;       // waitpid status, valid after Kill
    std::vector<int> fork_replies_; // the reply to each Fork request, in order
    size_t forks_requested_ = 0;
    std::string stderr_;
};

} // namespace judge
