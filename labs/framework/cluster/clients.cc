#include "cluster/clients.h"

#include "judge/support/bytes.h"
#include "simulator/trace_log.h"

#include <nlohmann/json.hpp>
#include <poll.h>

namespace judge
{

// Returns the program's result code in a reply, or nullopt if the reply is an
// error that the program did not produce.
static std::optional<int> ProgramCodeOf(const RespReply &reply)
{
    if (reply.kind != RespReply::Kind::Error)
        return DYN_OK;
    const std::string name =
        "DYN_E" + reply.text.substr(0, reply.text.find(' '));
#define MATCH_ERROR(constant, number, sentence)                                \
    if (name == #constant)                                                     \
        return constant;
    DYN_ERRORS(MATCH_ERROR)
#undef MATCH_ERROR
    return std::nullopt;
}

int ErrorCodeOf(const RespReply &reply)
{
    return ProgramCodeOf(reply).value_or(DYN_EINVAL);
}

RealClients::RealClients(RealCluster *cluster) : cluster_(cluster)
{
}

RealClients::Connection RealClients::TakeConnection(node_id node)
{
    while (auto idle = idle_.extract(node)) {
        Connection &connection = idle.mapped();

        connection.resp->Poll(); // detects whether the node has disconnected
        if (!connection.resp->Ended())
            return std::move(connection);
    }
    return {std::make_unique<RespClient>(cluster_->ClientPort(node)), 0};
}

static std::string InvokeEvent(const Operation &operation)
{
    nlohmann::ordered_json event = {{"e", "invoke"},
                                    {"op", operation.id},
                                    {"client", operation.client},
                                    {"n", operation.node},
                                    {"do", operation.is_put ? "put" : "get"},
                                    {"key", TraceBytes(operation.key)}};

    if (operation.is_put)
        event["value"] = TraceBytes(operation.value);
    if (operation.context_of)
        event["context_of"] = *operation.context_of;
    return event.dump();
}

int RealClients::Invoke(Operation operation, const std::string &context)
{
    Connection connection = TakeConnection(operation.node);
    const int op = operation.id = static_cast<int>(history_.size());

    operation.invoked = ++position_;
    operation.invoked_us = cluster_->NowUs();
    if (cluster_->Setup().traced)
        cluster_->TraceEvent(InvokeEvent(operation),
                             CallName(operation.node,
                                      connection.resp->LocalPort(),
                                      ++connection.commands),
                             op);
    // Use DYN.GET and DYN.PUT because, unlike SET, each maps to a single
    // request. They also work with programs that have no contexts.
    if (operation.is_put)
        connection.resp->Send({"DYN.PUT", operation.key,
                               operation.context_of
                                   ? contexts_.at(*operation.context_of)
                                   : HexDigits(context),
                               operation.value});
    else
        connection.resp->Send(
            {operation.is_local ? "DYN.HELD" : "DYN.GET", operation.key});
    history_.push_back(std::move(operation));
    pending_[op] = std::move(connection);
    return op;
}

void RealClients::Return(int op, const RespReply &reply)
{
    Operation &operation = history_[static_cast<size_t>(op)];
    std::vector<std::string> shown;

    if (!ProgramCodeOf(reply))
        rejections_[op] = reply.text;
    operation.code = ErrorCodeOf(reply);
    operation.returned = ++position_;
    operation.returned_us = cluster_->NowUs();
    if (operation.is_local && operation.code == DYN_OK)
        operation.values = {reply.text};
    if (reply.elements.size() == 2) {
        contexts_[op] = reply.elements[0].text;
        for (const RespReply &value : reply.elements[1].elements) {
            operation.values.push_back(value.text);
            if (cluster_->Setup().traced)
                shown.push_back(TraceBytes(value.text));
        }
    }
    if (cluster_->Setup().traced)
        cluster_->TraceEvent(nlohmann::ordered_json{
            {"e", "return"},
            {"op", op},
            {"client", operation.client},
            {"code", operation.code},
            {"values", shown}}.dump());
    idle_.emplace(operation.node, std::move(pending_.extract(op).mapped()));
}

void RealClients::Abandon(int op)
{
    if (pending_.erase(op) == 0)
        return;
    cluster_->TraceEvent(nlohmann::ordered_json{
        {"e", "abandon"}, {"op", op}, {"client", history_[size_t(op)].client}}
                             .dump());
}

bool RealClients::IsPending(int op) const
{
    return pending_.contains(op);
}

std::optional<std::string> RealClients::Rejection(int op) const
{
    const auto found = rejections_.find(op);

    return found == rejections_.end() ? std::nullopt
                                      : std::optional(found->second);
}

void RealClients::Poll(int ms)
{
    std::vector<pollfd> descriptors;
    std::vector<int> ops;

    for (const auto &[op, connection] : pending_) {
        descriptors.push_back(connection.resp->PollFd());
        ops.push_back(op);
    }
    poll(descriptors.data(), descriptors.size(), ms);
    for (size_t i = 0; i < ops.size(); i++) {
        const int op = ops[i];
        RespClient &resp = *pending_.at(op).resp;

        if (descriptors[i].revents == 0 && !resp.Ended())
            continue;
        if (const auto reply = resp.Poll())
            Return(op, *reply);
        else if (resp.Ended())
            Abandon(op);
    }
}

} // namespace judge
