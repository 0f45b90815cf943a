// register_replica.cc: checks that a register's replica replies to every
// request, and keeps every version that it has acknowledged or reported.
#include "simulator/key_text.h"
#include "simulator/monitors/register_monitors.h"
#include "simulator/monitors/register_versions.h"
#include "simulator/peer_replies.h"
#include "trace/reader.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>

namespace judge
{
namespace
{

class RegisterReplica : public Monitor
{
  public:
    using Monitor::Monitor;

    void OnReceive(node_id node, node_id from, const message &message) override
    {
        const message_kind kind = message.kind;

        if (from == node || (!IsRegisterQuery(kind) && kind != MESSAGE_STORE))
            return;
        const std::vector<node_id> &owners =
            cluster_.OwnersOf(View(message.key));
        if (std::ranges::contains(owners, node))
            request_ = {from,
                        kind,
                        message.operation,
                        std::string(View(message.key)),
                        VersionIn(message),
                        cluster_.LatestEvent()};
    }

    void OnWrite(node_id, std::string_view, const slice *) override
    {
        has_written_ = true;
    }

    void OnSend(node_id node, node_id to, const message &message) override
    {
        if (!IsRegisterReply(message.kind))
            return;
        const std::string key(View(message.key));
        const TraceVersion version = VersionIn(message);
        Promise &promise = promises_[{node, key}];

        if (request_ && to == request_->from)
            CheckEcho(node, message);
        if (message.kind != MESSAGE_STORED && version < promise.version)
            cluster_.Break({"a replica keeps the highest version that it has "
                            "acknowledged or reported, even across a crash",
                            Format("{} reported version {} of {}, but its "
                                   "reply at {} showed that it held version {}",
                                   NodeName(node), Shown(version), KeyText(key),
                                   At(promise.event), Shown(promise.version)),
                            Harm::Unsafe, node});
        if (version <= promise.version)
            return;
        // If the handler has written something, assume that it was the value.
        // Otherwise a later reply of this node reveals the mistake.
        if (message.kind == MESSAGE_STORED && !has_written_)
            CheckDurable(node, to, key, version);
        promise = {version, cluster_.LatestEvent()};
    }

    void OnHandlerEnd(node_id node) override
    {
        if (request_ && !request_->replied && request_->wrong_echo)
            cluster_.Break(*request_->wrong_echo);
        if (request_ && !request_->replied)
            cluster_.Break({"a replica replies to a request immediately",
                            NodeName(node) +
                                " sent no reply from the handler of " +
                                DescribeRequest(),
                            Harm::None,
                            node,
                            {},
                            request_->event});
        ForgetHandler();
    }

    void OnCrash(node_id) override
    {
        ForgetHandler();
    }

    void OnWipe(node_id node) override
    {
        for (auto &[replica, promise] : promises_)
            if (replica.first == node)
                promise = {};
    }

  private:
    struct ReceivedRequest {
        node_id from;
        message_kind kind;
        uint64_t operation;
        std::string key;
        TraceVersion version;
        uint64_t event;
        bool replied = false;
        // The first reply to the requester that does not match the request. It
        // may belong to another request, so it counts only if none matches.
        std::optional<BrokenRule> wrong_echo = {};
    };

    // The highest version that a replica's replies have shown it to hold.
    struct Promise {
        TraceVersion version = {};
        uint64_t event = 0;
    };

    std::optional<ReceivedRequest> request_; // of the current handler
    bool has_written_ = false;               // in the current handler
    std::map<std::pair<node_id, std::string>, Promise> promises_;

    void ForgetHandler()
    {
        request_.reset();
        has_written_ = false;
    }

    std::string DescribeRequest() const
    {
        return Format("{} for {} with operation {} from {}",
                      Quoted(message_label(request_->kind)),
                      Quoted(request_->key), request_->operation,
                      NodeName(request_->from));
    }

    void CheckEcho(node_id node, const message &reply)
    {
        const auto expected = ReplyKindOf(request_->kind);

        request_->replied |= reply.kind == expected &&
                             reply.operation == request_->operation &&
                             View(reply.key) == request_->key &&
                             (expected != MESSAGE_STORED ||
                              VersionIn(reply) == request_->version);
        if (request_->replied || request_->wrong_echo)
            return;
        request_->wrong_echo = BrokenRule{
            "a reply has the kind that message.def lists and echoes the "
            "operation and the key, and \"stored\" also echoes the version",
            Format("{} replied to {}{} with {} for {} with operation {} and "
                   "version {}",
                   NodeName(node), DescribeRequest(),
                   expected == MESSAGE_STORED
                       ? " and version " + Shown(request_->version)
                       : "",
                   Quoted(message_label(reply.kind)),
                   Quoted(std::string(View(reply.key))), reply.operation,
                   Shown(VersionIn(reply))),
            Harm::None,
            node,
            {},
            cluster_.LatestEvent()};
    }

    void CheckDurable(node_id node, node_id peer, const std::string &key,
                      const TraceVersion &version)
    {
        const auto durable = DurableVersion(cluster_, node, key);

        if (!durable || *durable >= version)
            return;
        const std::string cause = NodeName(node) + " acknowledged version " +
                                  Shown(version) + " of " + KeyText(key);
        const auto explain = [&](const message &sent) -> std::string {
            if (!IsRegisterReply(sent.kind) || VersionIn(sent) >= version)
                return "";
            return cause +
                   " before storing it. The test then crashed and restarted "
                   "it, and it reported the older version " +
                   Shown(VersionIn(sent));
        };
        CrashDemo demo = {CrashDemo::GetAtPeer, key, explain, peer};

        demo.needs_late_write = true;
        cluster_.Break({"a replica stores a value before it replies \"stored\"",
                        cause + ", but its disk still held the lower version " +
                            Shown(*durable),
                        Harm::Unsafe,
                        node,
                        {},
                        {},
                        demo});
    }
};

} // namespace

MonitorKind RegisterReplicaMonitor()
{
    return {"register-replica", CreateMonitor<RegisterReplica>};
}

} // namespace judge
