// host_pool.h: keeps a host that finished a test cleanly, so that the next test
// can reuse it.
//
// Starting a host in a sandbox takes longer than most tests, and student code
// has no global state. If a test fails in a reused host, it is rerun in a fresh
// host for the failure report.
#pragma once

#include "judge/calls/session.h"

#include <functional>
#include <memory>

namespace judge
{

enum class HostChoice {
    Reuse, // the idle host if there is one, otherwise a new host
    Fresh, // always a new host
};

std::shared_ptr<Session> TakeHost(HostChoice choice);
void KeepHost(const std::shared_ptr<Session> &host);

// Returns a second host, which can be used alongside the first. If it has to be
// started, its newly allocated memory is filled with `fill`.
std::shared_ptr<Session> SecondHost(unsigned fill);
void DropSecondHost();

// Stops the idle hosts, and runs the callbacks registered with OnStopIdleHosts.
void StopIdleHosts();
void OnStopIdleHosts(std::function<void()> action);
// Stops every process that the judge has started. Call this before the judge
// exits.
void StopAllProcesses();

} // namespace judge
