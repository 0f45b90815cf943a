// replica_public_test.cc: public tests that run a single vclock_program node.
// The test takes the role of the node's peers.
#include "harness/base/bytes.h"
#include "harness/world/single_node.h"
#include "lab3-vclock/store_model.h"

extern "C" {
#include "dynamo/coordinator.h"
}

namespace judge
{
namespace
{

// ---- Part C ----

// Checks a put whose context already has the maximum number of entries, all
// with the timestamp `time_ms`.
void ExpectTruncated(Trial &t, uint64_t time_ms)
{
    constexpr uint64_t kNowMs = 1000; // the time on the node's clock
    const std::string rule =
        "a put whose context has VCLOCK_PAIRS_MAX entries with timestamp " +
        std::to_string(time_ms) + " ms, received at " + std::to_string(kNowMs) +
        " ms";
    const Setup setup = StoreOf("vclock", 4, 3, 2, 1);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const node_id self = replicas[0] + 1,
                  from = OthersThan(setup, replicas)[0] + 1;
    SingleNode node(t, NodeOf(setup, self));
    SiblingsModel model;
    Clock clock;
    OwnedMessage merge, forward, ask;

    for (node_id other = 1; other <= VCLOCK_PAIRS_MAX; other++)
        clock[100 + other] = {1, time_ms};
    model.Add(clock, "a");
    merge.kind = MESSAGE_MERGE;
    merge.key = forward.key = ask.key = "x";
    merge.versions = model.Bytes();
    (void)node.Ask(replicas[1] + 1, merge, rule);
    forward.kind = MESSAGE_FORWARD;
    forward.operation = 1;
    forward.value = "b";
    forward.context = ContextBytes("x", clock);
    const int code = node.Ask(from, forward, rule).code;
    const PutOutcome kept =
        OutcomesOfPut(model, clock, self, kNowMs, "b", VCLOCK_PAIRS_MAX)[0];
    ask.kind = MESSAGE_ASK_VERSIONS;
    const std::string held = node.Ask(9, ask, rule).versions;
    // If the new entry is the oldest, the put may be rejected. DYN_OK with an
    // unchanged set is also accepted (see OutcomesOfPut).
    if (time_ms > kNowMs && held == model.Bytes()) {
        t.Expect(code == DYN_EEXIST || code == DYN_OK,
                 rule + ", returns DYN_OK or DYN_EEXIST", CodeName(code));
    } else {
        t.ExpectCode(DYN_OK, code, rule);
        ExpectBytes(t, held, kept.set.Bytes(), "the set after " + rule);
    }
    node.Close();
}

// Checks that two puts forwarded by the same node are both applied if they
// arrive out of order.
void ExpectReorderedPutsApplied(Trial &t)
{
    const Setup setup = StoreOf("vclock", 5, 3, 2, 1);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const node_id from = OthersThan(setup, replicas)[0] + 1;
    SingleNode node(t, NodeOf(setup, replicas[0] + 1));
    const std::string rule =
        "a put is applied even if it arrives after a later put from the same "
        "sender";
    OwnedMessage forward;

    forward.kind = MESSAGE_FORWARD;
    forward.key = "x";
    for (const uint64_t operation : {8, 7}) {
        forward.operation = operation;
        forward.value = operation == 8 ? "later" : "overtaken";
        t.ExpectCode(DYN_OK, node.Ask(from, forward, rule).code,
                     rule + ", so operation " + std::to_string(operation));
    }
    node.Close();
}

// Applying a put twice creates a second version, which resurfaces after the
// first version has been superseded.
GRADED_WORLD(Forward, MakesOneVersionOfAPut, 3, 0,
             "A put is applied only once, even if its \"forward\" is "
             "duplicated, arrives after a later put, or is retransmitted "
             "after the coordinator crashes. The new version's clock has at "
             "most VCLOCK_PAIRS_MAX entries.")
{
    ExpectReorderedPutsApplied(t);
    Setup setup = StoreOf("vclock", 5, 3, 2, 1);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    SingleNode node(t, NodeOf(setup, replicas[0] + 1));
    const node_id from = OthersThan(setup, replicas)[0] + 1;
    const std::string rule =
        "a put that is forwarded repeatedly is applied at most once";
    OwnedMessage forward, ask;

    forward.kind = MESSAGE_FORWARD;
    forward.operation = 7;
    forward.key = ask.key = "x";
    forward.value = "a";
    ask.kind = MESSAGE_ASK_VERSIONS;
    ask.operation = 1;
    // `alternative` is a second acceptable code, for puts that were first
    // received before a crash.
    const auto expect = [&](const OwnedMessage &message, int code,
                            int alternative = 1) {
        const OwnedMessage answer = node.Ask(from, message, rule);

        t.Expect(answer.kind == MESSAGE_FORWARDED &&
                     answer.operation == message.operation &&
                     answer.key == message.key &&
                     (answer.code == code || answer.code == alternative),
                 rule + ": the reply to \"forward\" with operation " +
                     std::to_string(message.operation) +
                     " is \"forwarded\" with the same operation and " +
                     CodeName(code),
                 std::string("\"") + message_label(answer.kind) +
                     "\" with operation " + std::to_string(answer.operation) +
                     " and " + CodeName(answer.code));
    };
    const auto held = [&] { return node.Ask(from, ask, rule).versions; };

    expect(forward, DYN_OK);
    const std::string once = held();
    expect(forward, DYN_OK);
    ExpectBytes(t, held(), once,
                "the set is unchanged by a duplicate \"forward\"");
    node.CrashAndRestart();
    expect(forward, DYN_EUNAVAILABLE, DYN_OK);
    ExpectBytes(
        t, held(), once,
        "the set is unchanged by a duplicate \"forward\" after a crash");
    forward.operation = 8;
    expect(forward, DYN_OK);
    t.Expect(
        held() != once,
        "a \"forward\" with a new operation number is applied as a new put",
        "the set is unchanged");
    forward.operation = 9;
    forward.context = "damaged";
    expect(forward, DYN_ECORRUPT);
    forward.context.clear();
    // Send operation 100, and then enough later operations to fill the node's
    // deduplication window (FORWARDS_KEPT). Hold back operation 101 so that it
    // arrives late.
    for (uint64_t i = 0; i < FORWARDS_KEPT; i++) {
        forward.operation = i == 0 ? 100 : 101 + i;
        expect(forward, DYN_OK);
    }
    const std::string all = held();
    forward.operation = 100;
    expect(forward, DYN_OK);
    ExpectBytes(t, held(), all,
                "the set is unchanged when a \"forward\" is repeated after " +
                    std::to_string(FORWARDS_KEPT - 1) + " later puts");
    forward.operation = 101;
    expect(forward, DYN_OK);
    t.Expect(held() != all, "a put that arrives late is still applied",
             "the set is unchanged");
    node.Close();
    if (!CanTruncate(t))
        return;
    ExpectTruncated(t, 500);
    // Here the new entry is the oldest. If truncation dropped it, the new
    // version would not supersede the old version.
    ExpectTruncated(t, 5000);
}

void ExpectReplicaReplies(Trial &t)
{
    Setup setup = StoreOf("vclock", 3, 3, 2, 2);
    SingleNode node(t, NodeOf(setup, 1));
    const std::string rule =
        "a replica replies as specified in message.def and coordinator.h";
    SiblingsModel model, more;
    OwnedMessage ask, merge;

    ask.kind = MESSAGE_ASK_VERSIONS;
    ask.operation = 3;
    ask.key = merge.key = "x";
    merge.kind = MESSAGE_MERGE;
    merge.operation = 4;
    const auto holds = [&](const std::string &expected) {
        const OwnedMessage answer = node.Ask(9, ask, rule);

        t.Expect(answer.kind == MESSAGE_VERSIONS && answer.operation == 3 &&
                     answer.key == "x",
                 rule + ": the reply to \"versions?\" is \"versions\" with the "
                        "same operation and key",
                 std::string("\"") + message_label(answer.kind) + "\"");
        ExpectBytes(t, answer.versions, expected, "the set in \"versions\"");
    };
    const auto merged = [&](const std::string &versions) {
        merge.versions = versions;
        const OwnedMessage answer = node.Ask(2, merge, rule);

        t.Expect(answer.kind == MESSAGE_MERGED && answer.operation == 4 &&
                     answer.key == "x",
                 rule + ": the reply to \"merge\" is \"merged\" with the same "
                        "operation and key",
                 std::string("\"") + message_label(answer.kind) + "\"");
    };

    holds("");
    model.Add({{1, {1, 5}}}, "a");
    merged(model.Bytes());
    holds(model.Bytes());
    more.Add({{2, {1, 6}}}, "b");
    more.Add({{3, {1, 6}}}, std::string(1000, 'c'));
    merged(more.Bytes());
    model.Merge(more);
    holds(model.Bytes());
    more = {};
    more.Add({{1, {2, 7}}, {2, {1, 6}}}, "d");
    merged(more.Bytes());
    model.Merge(more);
    node.CrashAndRestart();
    holds(model.Bytes());
    // Once "merged" has been sent, the set must be durable, no matter where in
    // the handler the node crashes.
    more = {};
    more.Add({{4, {1, 8}}}, "e");
    merge.versions = more.Bytes();
    bool replied = false;
    for (size_t effects = 0; effects < 100 && !replied; effects++) {
        node.FailAfter(effects);
        replied = !node.Tell(2, merge).empty();
        node.CrashAndRestart();
    }
    model.Merge(more);
    holds(model.Bytes());
    merge.versions = "no set";
    t.Expect(node.Tell(2, merge).empty(),
             "a replica does not reply to a \"merge\" whose set cannot be "
             "decoded",
             "the replica replied");
    holds(model.Bytes());
    node.Close();
}

GRADED_WORLD(Replica, AnswersAsTheMessagesSay, 1, 0,
             "A replica replies to \"versions?\" with its set. It replies to "
             "\"merge\" with \"merged\" once it has stored the merged set.")
{
    ExpectReplicaReplies(t);
}

} // namespace
} // namespace judge
