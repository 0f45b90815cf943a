#include "judge/calls/host_pool.h"

#include "judge/calls/fork_server.h"
#include "judge/support/lab_file.h"

#include <utility>
#include <vector>

namespace judge
{
namespace
{

std::shared_ptr<Session> idle, second;
std::vector<std::function<void()>> stop_callbacks;

} // namespace

std::shared_ptr<Session> TakeHost(HostChoice choice)
{
    std::shared_ptr<Session> host = std::move(idle);

    idle.reset();
    if (choice == HostChoice::Fresh || host == nullptr)
        host = std::make_shared<Session>(TheLab().limits);
    host->ForgetSteps();
    return host;
}

void KeepHost(const std::shared_ptr<Session> &host)
{
    idle = host;
}

std::shared_ptr<Session> SecondHost(unsigned fill)
{
    HostLimits limits = TheLab().limits;

    limits.fill = fill;
    if (second == nullptr)
        second = std::make_shared<Session>(limits);
    second->ForgetSteps();
    return second;
}

void DropSecondHost()
{
    second.reset();
}

void StopIdleHosts()
{
    idle.reset();
    second.reset();
    for (const auto &action : stop_callbacks)
        action();
}

void OnStopIdleHosts(std::function<void()> action)
{
    stop_callbacks.push_back(std::move(action));
}

void StopAllProcesses()
{
    StopIdleHosts();
    ForkServer::KillAll();
}

} // namespace judge
