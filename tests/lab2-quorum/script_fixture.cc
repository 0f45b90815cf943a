#include "lab2-quorum/script_fixture.h"

#include "consistency/node_record.h"

#include <algorithm>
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

ScriptedOperation::ScriptedOperation(SingleNode *node, bool is_put,
                                     std::string value, std::string key)
    : Peers(node)
{
    Begin(is_put, std::move(value), std::move(key));
}

void ScriptedOperation::Begin(bool is_put, std::string value, std::string key)
{
    key_ = std::move(key);
    value_ = is_put ? std::optional(std::move(value)) : std::nullopt;
    in_flight_.clear();
    history.clear();
    replied.reset();
    elapsed_ms = 0;
    Record(is_put ? node_.Put(key_, *value_) : node_.Get(key_));
}

void ScriptedOperation::StoreOn(const std::vector<node_id> &peers,
                                const Copy &copy)
{
    for (const node_id peer : peers)
        Store(peer, copy, key_);
}

void ScriptedOperation::ReachOnly(const std::vector<node_id> &peers)
{
    drops = [peers](node_id to, const OwnedMessage &) {
        return !std::ranges::contains(peers, to);
    };
}

void ScriptedOperation::Run(uint64_t until_ms,
                            const std::function<void()> &each_step)
{
    constexpr uint64_t kStepMs = 10;
    const auto done = [&] { return replied.has_value(); };

    Peers::Run(/*ms=*/0, done);
    while (!replied && elapsed_ms < until_ms) {
        each_step();
        Peers::Run(kStepMs, done);
    }
}

std::vector<version> ScriptedOperation::Versions() const
{
    std::vector<version> versions;

    for (const auto &[to, sent] : history)
        if (sent.kind == MESSAGE_STORE && sent.value == value_ &&
            std::ranges::none_of(versions,
                                 std::bind_front(IsSame, sent.version)))
            versions.push_back(sent.version);
    return versions;
}

void ScriptedOperation::ExpectResult(Trial &t, int code,
                                     const std::string &rule) const
{
    t.Expect(replied == code, rule,
             Format("the client got {} within {} ms; expected {}",
                    replied ? CodeName(*replied) : "no reply", elapsed_ms,
                    CodeName(code)));
}

void ScriptedOperation::ExpectLatest(Trial &t, const std::string &value,
                                     const std::string &cause) const
{
    ExpectResult(t, DYN_OK, "a get that reaches max(R, W) replicas succeeds");
    t.Guards(Harm::Unsafe);
    t.Expect(node_.RepliedCount() == 1 && node_.RepliedValue() == value,
             "a get returns the latest value, " + Quoted(value),
             Format("it returned {}. {}",
                    node_.RepliedCount() == 0 ? "no value"
                                              : Quoted(node_.RepliedValue()),
                    cause));
    t.Guards(Harm::None);
}

void ScriptedOperation::ExpectVersionAbove(Trial &t, version other) const
{
    for (const version chosen : Versions()) {
        if (IsHigher(chosen, other))
            continue;
        t.Guards(Harm::LostWrite);
        t.Fail("the put's version is higher than " + VersionText(other) +
                   ", which a replica holds",
               "the node chose version " + VersionText(chosen) +
                   ", so a later get can return the older value");
    }
}

version ScriptedOperation::ExpectValueSent(Trial &t) const
{
    t.Expect(!Versions().empty(), "a put sends its value to the replicas",
             "the coordinator sent no \"store\" message with the value " +
                 Quoted(*value_));
    return Versions().back();
}

void ScriptedOperation::ExpectWriteBackOf(Trial &t, const Copy &chosen) const
{
    for (const auto &[to, sent] : history)
        if (sent.kind == MESSAGE_STORE && IsSame(chosen.stamp, sent.version))
            t.Expect(sent.value == chosen.value,
                     "a get writes back the value that belongs to the chosen "
                     "version",
                     Format("it wrote back {} as version {}, whose value is {}",
                            Quoted(sent.value), VersionText(chosen.stamp),
                            Quoted(chosen.value)));
}

version RunScriptedPut(Trial &t, SingleNode *node, const Setup &setup,
                       const std::string &key, const std::string &value,
                       const Copy &held, bool is_lost)
{
    ScriptedOperation put(node, /*is_put=*/true, value, key);

    t.Concerns(key);
    put.StoreOn(IdsOf(AllNodes(setup)), held);
    if (is_lost)
        put.drops = kPutWrite;
    put.Run(/*until_ms=*/0);
    if (!is_lost || put.Versions().empty())
        put.Run(BudgetMs(setup));
    put.ExpectVersionAbove(t, held.stamp);
    if (!is_lost || put.Versions().empty())
        put.ExpectResult(t, DYN_OK, kHealthyPutRule);
    return put.ExpectValueSent(t);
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
