#include "lab2-quorum/script_fixture.h"

#include "consistency/node_record.h"
#include "simulator/peer_replies.h"

#include <utility>

namespace judge
{

bool IsSame(version a, version b)
{
    return a.counter == b.counter && a.writer == b.writer;
}

std::string VersionText(version stamp)
{
    return Shown({stamp.counter, stamp.writer});
}

bool IsRegisterRequest(const OwnedMessage &message, const std::string &key)
{
    return message.key == key &&
           (message.kind == MESSAGE_ASK_VERSION ||
            message.kind == MESSAGE_READ || message.kind == MESSAGE_STORE);
}

ScriptedOperation::ScriptedOperation(SingleNode *node, bool is_put,
                                     std::string value, std::string key)
    : node_(node), key_(std::move(key))
{
    if (is_put)
        value_ = std::move(value);
    Collect(is_put ? node->Put(key_, *value_) : node->Get(key_));
}

void ScriptedOperation::Collect(const SentMessages &sent)
{
    for (const auto &[to, message] : sent) {
        if (IsRegisterRequest(message, key_))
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

void ScriptedOperation::Drain(const Script &script)
{
    constexpr int kMaxRounds = 10; // a node may answer replies with requests

    for (int round = 0; !result && round < kMaxRounds; round++)
        for (const auto &[address, request] : std::exchange(in_flight_, {}))
            script(address.first, request);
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
             Format("the client got {} within {} ms; expected {}",
                    result ? CodeName(*result) : "no reply", age_ms,
                    CodeName(code)));
}

void ScriptedOperation::ExpectLatest(Trial &t, const std::string &value,
                                     const std::string &cause) const
{
    ExpectResult(t, DYN_OK, "a get that reaches max(R, W) replicas succeeds");
    t.Guards(Harm::Unsafe);
    t.Expect(node_->RepliedCount() == 1 && node_->RepliedValue() == value,
             "a get returns the latest value, " + Quoted(value),
             Format("it returned {}. {}",
                    node_->RepliedCount() == 0 ? "no value"
                                               : Quoted(node_->RepliedValue()),
                    cause));
    t.Guards(Harm::None);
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
    if (!last_store_ || !IsSame(chosen.stamp, last_store_->stamp))
        return;
    t.Expect(last_store_->value == chosen.value,
             "a get writes back the value that belongs to the chosen version",
             Format("it wrote back {} as version {}, whose value is {}",
                    Quoted(last_store_->value), VersionText(chosen.stamp),
                    Quoted(chosen.value)));
}

version RunScriptedPut(Trial &t, SingleNode *node, const Setup &setup,
                       const std::string &key, const std::string &value,
                       const Copy &held, bool is_lost)
{
    ScriptedOperation put(node, /*is_put=*/true, value, key);
    Replicas replicas;
    const auto script = [&](node_id to, const OwnedMessage &request) {
        replicas.Store(to, held, key);
        if (!is_lost || request.kind != MESSAGE_STORE)
            put.Deliver(to, replicas.Reply(to, request));
        put.ExpectVersionAbove(t, held.stamp);
    };

    t.Concerns(key);
    put.Drain(script);
    if (is_lost && put.stored)
        return *put.stored;
    put.Run(BudgetMs(setup), script);
    if (!is_lost || !put.stored)
        put.ExpectResult(t, DYN_OK, kHealthyPutRule);
    put.ExpectValueSent(t);
    return *put.stored;
}

void Restart(SingleNode *node)
{
    node->Close();
    node->CrashAndRestart();
}

void ExpectNewVersion(Trial &t, version earlier, version later,
                      const std::string &cause)
{
    if (!IsSame(earlier, later))
        return;
    t.Guards(Harm::LostWrite);
    t.Fail("a node never uses a version twice, even after a crash",
           Format("two puts of different values got version {}. A replica that "
                  "receives the first put's \"store\" late would acknowledge "
                  "the second put, and discard it. {}",
                  VersionText(later), cause));
}

void ExpectReports(Trial &t, const OwnedMessage &reply, const Copy &expected)
{
    const bool has_value = reply.kind == MESSAGE_VALUE;
    const auto describe = [&](version stamp, const std::string &value) {
        return "version " + VersionText(stamp) +
               (has_value ? " with the value " + Quoted(value) : "");
    };

    if (IsSame(reply.version, expected.stamp) &&
        (!has_value || reply.value == expected.value))
        return;
    t.Concerns(reply.key);
    t.Guards(Harm::Unsafe);
    t.Fail("a replica keeps the highest version that it has acknowledged or "
           "reported, even across a crash",
           Format("for the key {}, the node reported {}; expected {}",
                  Quoted(reply.key), describe(reply.version, reply.value),
                  describe(expected.stamp, expected.value)));
}

void ExpectHolds(Trial &t, SingleNode *node, node_id from,
                 const std::string &key, const Copy &expected)
{
    for (const message_kind kind : {MESSAGE_READ, MESSAGE_ASK_VERSION})
        ExpectReports(t,
                      node->Ask(from, {kind, t.NextMoment(), key},
                                "a replica replies to a request immediately"),
                      expected);
}

} // namespace judge
