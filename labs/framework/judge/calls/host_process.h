// host_process.h: the judge's handle on a process that runs student code.
#pragma once

#include "judge/calls/fork_server.h"
#include "judge/support/host_limits.h"
#include "judge/support/violation.h"

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

namespace judge
{

// All data from the host is untrusted. Reply sizes and response times are
// bounded, and any unexpected exit of the host is reported as a Violation that
// describes the cause.
class HostProcess
{
  public:
    // Requests a host without waiting for it to start. If it fails to start,
    // the first Exchange reports the error. Throws InfraError if the request
    // cannot be made.
    explicit HostProcess(const HostLimits &limits);
    ~HostProcess(); // makes the host exit
    HostProcess(const HostProcess &) = delete;
    HostProcess &operator=(const HostProcess &) = delete;

    // Sends one frame and returns the reply. Throws a Violation if the host
    // exits or misbehaves, and InfraError if it could not be started. Killing a
    // misbehaving host also kills its fork server and all other hosts of that
    // server.
    std::vector<uint8_t> Exchange(const std::vector<uint8_t> &frame);

    // Sets the byte that fills new heap blocks, and applies the settings in
    // allocation_stacks.h and minor_errors.h. Throws like Exchange.
    void Configure(unsigned fill);

    // Returns false if the fork server, and therefore the host, has died.
    bool Lives() const
    {
        return server_->IsAlive();
    }

    // Returns the most recent output of the student's code, with unprintable
    // bytes escaped.
    std::string Printed();
    void ForgetPrinted();

  private:
    void Pump(const std::vector<uint8_t> &out, std::vector<uint8_t> *in);
    void Send(const std::vector<uint8_t> &out, size_t *sent);
    bool Receive(std::vector<uint8_t> *in);
    void DrainOutput();
    bool ReadOutput(int *fd, std::string *text);
    void EnforceLimits(double *cpu_at_start); // memory, output and CPU time
    std::string StopAndDescribeStack();
    void ReadOutputUntilExit(ForkServer::Clock::time_point deadline);
    [[noreturn]] void ThrowFlood();
    [[noreturn]] void ThrowHang(const std::string &time);
    [[noreturn]] void Kill(ViolationKind kind, const std::string &seen);
    [[noreturn]] void ThrowExitDiagnosis();

    HostLimits limits_;
    bool records_stacks_ = true, ignores_minor_errors_ = false;
    std::shared_ptr<ForkServer> server_;
    size_t index_ = 0; // this host's index in the fork server
    int calls_ = -1, replies_ = -1, out_ = -1, err_ = -1; // pipes
    std::string stdout_, stderr_;
    size_t printed_in_call_ = 0; // in bytes
};

} // namespace judge
