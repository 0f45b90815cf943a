// host_pool.h: hosts that a test left in good order, for the next test.
//
// Starting a host in a sandbox costs more than most tests do, and student code keeps
// nothing from call to call. A failure that shows in a used host is shown as it happens
// in a fresh one.
#pragma once

#include "harness/host/session.h"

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

// A second host, whose fresh memory holds `fill`, while the first is in use.
std::shared_ptr<Session> SecondHost(unsigned fill);
void DropSecondHost();

// Ends the idle hosts, and calls what AtEndOfHosts was given.
void EndHosts();
void AtEndOfHosts(std::function<void()> action);
// Ends all processes that the judge has started. To be called before it exits.
void EndProcesses();

// What fresh memory holds in hosts that are started for worlds.
unsigned FillOfHosts();
void FillHostsWith(unsigned fill);

} // namespace judge
