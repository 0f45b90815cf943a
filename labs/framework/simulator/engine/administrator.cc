#include "simulator/engine/administrator.h"

#include "simulator/requests.h"

#include <cassert>

namespace judge::engine
{
namespace
{

constexpr uint64_t kCommandRetryMs = 50;

bool IsCommandApplied(int code)
{
    return code == DYN_OK || code == DYN_EEXIST || code == DYN_ENOENT;
}

} // namespace

void Administrator::Schedule(const AdminCommand &command)
{
    queue_.At(queue_.Now() + command.after_ms * kMs, EventKind::Command, 0,
              commands_.size());
    commands_.push_back(command);
    unfinished_++;
}

void Administrator::Attempted(size_t number, std::optional<int> code)
{
    AdminCommand &command = commands_[number];

    if (code && (command.once || IsCommandApplied(*code))) {
        assert(unfinished_ > 0);
        unfinished_--;
        return;
    }
    command.node = (command.node + 1) % nodes_;
    queue_.At(queue_.Now() + kCommandRetryMs * kMs, EventKind::Command, 0,
              number);
}

void Administrator::BeginRequest(uint32_t node, uint64_t request, node_id who,
                                 uint32_t weight)
{
    request_ = request;
    result_.reset();
    observers_.Log("note", node)
        .Whole("text", AdminCommandText(who, weight))
        .Number("request", request);
}

bool Administrator::TakeReply(uint32_t node, uint64_t request, int code)
{
    if (request != request_ || result_)
        return false;
    result_ = code;
    if (code == DYN_ETODO)
        t_.SawUnimplemented();
    observers_.Log("note", node)
        .Whole("text", "replies with " + CodeName(code));
    observers_.Notify(&Monitor::OnCommandReply, node + 1, code);
    return true;
}

void Administrator::EndRequest(node_id who, uint32_t weight)
{
    joined_[who] = result_ && IsCommandApplied(*result_)
                       ? std::optional<bool>(weight > 0)
                       : std::nullopt;
}

std::optional<bool> Administrator::Joined(node_id who) const
{
    const auto found = joined_.find(who);

    // A scripted command for this node may race with the test's commands, so
    // the outcome is unknown.
    for (const AdminCommand &command : commands_)
        if (command.once && command.who == who)
            return std::nullopt;
    return found == joined_.end() ? std::nullopt : found->second;
}

} // namespace judge::engine
