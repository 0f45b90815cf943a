// administrator.h: the simulated administrator, who sends join and leave
// commands and retries them until they succeed.
#pragma once

#include "simulator/engine/event_queue.h"
#include "simulator/engine/observers.h"
#include "simulator/workload.h"

#include <map>

namespace judge::engine
{

class Administrator
{
  public:
    Administrator(Trial &t, uint32_t nodes, EventQueue &queue,
                  Observers &observers)
        : t_(t), nodes_(nodes), queue_(queue), observers_(observers)
    {
    }

    // Schedules a Command event. The event's ID is the command's number, which
    // Command and Attempted take as an argument.
    void Schedule(const AdminCommand &command);
    const AdminCommand &Command(size_t number) const
    {
        return commands_[number];
    }
    // Records the result of an attempt. Either marks the command as finished,
    // or schedules a retry on the next node.
    void Attempted(size_t number, std::optional<int> code);
    size_t Unfinished() const
    {
        return unfinished_;
    }
    bool HasCommands() const
    {
        return !commands_.empty();
    }

    // A node handles a command between BeginRequest and EndRequest. The command
    // adds `who`, or removes it if `weight` is 0.
    void BeginRequest(uint32_t node, uint64_t request, node_id who,
                      uint32_t weight);
    // Records a reply and returns true if it is the first reply to the most
    // recent command. Otherwise returns false.
    bool TakeReply(uint32_t node, uint64_t request, int code);
    void EndRequest(node_id who, uint32_t weight);
    // Returns the code of the reply to the most recent command, if any.
    std::optional<int> Result() const
    {
        return result_;
    }

    std::optional<bool> Joined(node_id who) const; // see World::Joined
    void ForgetOutcomes()
    {
        joined_.clear();
    }

  private:
    Trial &t_;
    const uint32_t nodes_;
    EventQueue &queue_;
    Observers &observers_;
    std::vector<AdminCommand> commands_;
    size_t unfinished_ = 0;
    uint64_t request_ = 0; // request ID of the most recent command
    std::optional<int> result_;
    std::map<node_id, std::optional<bool>> joined_;
};

} // namespace judge::engine
