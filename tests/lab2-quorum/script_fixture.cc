#include "lab2-quorum/script_fixture.h"

#include "consistency/node_record.h"
#include "simulator/peer_replies.h"

#include <tuple>
#include <utility>

namespace judge
{

static bool IsHigher(version a, version b)
{
    return std::tie(a.counter, a.writer) > std::tie(b.counter, b.writer);
}

std::string VersionText(version stamp)
{
    return Shown({stamp.counter, stamp.writer});
}

OwnedMessage ReplyTo(const OwnedMessage &request, const Copy &copy)
{
    OwnedMessage reply = EmptyReplyTo(request).value();

    if (IsQuery(request.kind))
        reply.version = copy.stamp;
    if (request.kind == MESSAGE_READ)
        reply.value = copy.value;
    return reply;
}

void ScriptedReplicas::Store(node_id replica, const Copy &copy)
{
    if (IsHigher(copy.stamp, copies_[replica].stamp))
        copies_[replica] = copy;
}

OwnedMessage ScriptedReplicas::Reply(node_id replica,
                                     const OwnedMessage &request)
{
    if (request.kind == MESSAGE_STORE)
        Store(replica, {request.version, request.value});
    return ReplyTo(request, copies_[replica]);
}

bool IsRegisterRequest(const OwnedMessage &message)
{
    return message.key == "x" &&
           (message.kind == MESSAGE_ASK_VERSION ||
            message.kind == MESSAGE_READ || message.kind == MESSAGE_STORE);
}

ScriptedOperation::ScriptedOperation(SingleNode *node, bool is_put,
                                     std::string value)
    : node_(node)
{
    if (is_put)
        value_ = std::move(value);
    Collect(is_put ? node->Put("x", *value_) : node->Get("x"));
}

void ScriptedOperation::Collect(const SentMessages &sent)
{
    for (const auto &[to, message] : sent) {
        if (IsRegisterRequest(message))
            in_flight_[{to, BytesOf(message)}] = message;
        if (IsOwnWrite(message))
            stored = message.version;
        if (message.kind == MESSAGE_STORE)
            last_store_ = Copy{message.version, message.value};
    }
    if (!result)
        result = node_->Replied();
}

void ScriptedOperation::Deliver(node_id from, const OwnedMessage &message)
{
    Collect(node_->Tell(from, message));
}

void ScriptedOperation::Run(uint64_t until_ms, const Script &script,
                            const std::function<void()> &each_step)
{
    constexpr uint64_t kStepMs = 10;

    for (; !result && age_ms < until_ms; age_ms += kStepMs) {
        for (const auto &[address, request] : std::exchange(in_flight_, {}))
            script(address.first, request);
        each_step();
        Collect(node_->Wait(kStepMs));
    }
}

bool ScriptedOperation::IsOwnWrite(const OwnedMessage &request) const
{
    return request.kind == MESSAGE_STORE && request.value == value_;
}

void ScriptedOperation::ExpectResult(Trial &t, int code,
                                     const std::string &rule) const
{
    t.Expect(result == code, rule,
             "the client got " + (result ? CodeName(*result) : "no reply") +
                 " within " + std::to_string(age_ms) + " ms; expected " +
                 CodeName(code));
}

void ScriptedOperation::ExpectVersionAbove(Trial &t, version held) const
{
    if (!stored || IsHigher(*stored, held))
        return;
    t.Guards(Harm::LostWrite);
    t.Fail("the put's version is higher than " + VersionText(held) +
               ", which a replica holds",
           "the node chose version " + VersionText(*stored) +
               ", so a later get can return the older value");
}

void ScriptedOperation::ExpectValueSent(Trial &t) const
{
    t.Expect(stored.has_value(), "a put sends its value to the replicas",
             "the coordinator sent no \"store\" message with the value " +
                 Quoted(*value_));
}

void ScriptedOperation::ExpectWriteBackOf(Trial &t, const Copy &chosen) const
{
    if (!last_store_ || IsHigher(chosen.stamp, last_store_->stamp) ||
        IsHigher(last_store_->stamp, chosen.stamp))
        return;
    t.Expect(last_store_->value == chosen.value,
             "a get writes back the value that belongs to the chosen version",
             "it wrote back " + Quoted(last_store_->value) + " as version " +
                 VersionText(chosen.stamp) + ", whose value is " +
                 Quoted(chosen.value));
}

} // namespace judge
