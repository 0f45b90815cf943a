// store_hidden_test.cc: hidden tests of vclock_program and dvv_program.
#include "harness/api/contract_checks.h"
#include "harness/world/single_node.h"
#include "harness/world/student_program.h"
#include "lab3-vclock/store_model.h"

#include <set>

namespace judge
{
namespace
{

// ---- Parts C and E ----

void ExpectOpenRefuses(Trial &t, const std::string &program)
{
    const NodeSetup setup = NodeOf(StoreOf(program, 4, 3, 2, 2), 2);

    ExpectOpenValidatesConfig(t, setup);
    t.ExpectCode(DYN_ECORRUPT, CodeOfOpen(setup, {{"?", "rubbish"}}),
                 "open with a local store that contains only the value "
                 "\"rubbish\" under the key \"?\"");
}

// A program, together with version sets encoded in that program's format.
struct Sets {
    std::string program;
    // Encodes a set of `count` concurrent versions that all have the given
    // value.
    std::function<std::string(uint32_t count, const std::string &value)> encode;
    // An encoded set with one version of VALUE_SIZE_MAX bytes, which is
    // concurrent with all versions that `encode` generates.
    std::string large_sibling;
};

Sets SetsOfVclock()
{
    const auto encode = [](uint32_t count, const std::string &value) {
        SiblingsModel model;

        for (uint32_t i = 1; i <= count; i++)
            model.Add({{100 + i, {1, i}}}, value);
        return model.Bytes();
    };
    SiblingsModel large_sibling;

    large_sibling.Add({{9999, {1, 1}}}, std::string(VALUE_SIZE_MAX, 'v'));
    return {"vclock", encode, large_sibling.Bytes()};
}

Sets SetsOfDvv()
{
    const auto encode = [](uint32_t count, const std::string &value) {
        DvvModel model;

        for (uint32_t i = 1; i <= count; i++)
            model.Put({}, 100, i, value);
        return model.Bytes();
    };
    DvvModel large_sibling;

    large_sibling.Put({}, 200, 1, std::string(VALUE_SIZE_MAX, 'v'));
    return {"dvv", encode, large_sibling.Bytes()};
}

void ExpectStoreSurvivesAllocationFailures(Trial &t, const Sets &sets)
{
    const Setup setup = StoreOf(sets.program, 4, 3, 2, 2);
    OwnedMessage ask, merge, forward;
    int keys = 0;

    ask.kind = MESSAGE_ASK_VERSIONS;
    merge.kind = MESSAGE_MERGE;
    merge.versions = sets.encode(1, "b");
    forward.kind = MESSAGE_FORWARD;
    forward.value = "c";
    // Returns a new key that the node replicates if `held` is true, and does
    // not replicate otherwise.
    const auto next_key = [&](bool held) {
        for (;;) {
            const std::string key = "x" + std::to_string(++keys);

            if ((OthersThan(setup, ReplicasOf(setup, key))[0] != 0) == held)
                return key;
        }
    };
    ask.key = merge.key = forward.key = next_key(true);
    for (const bool held : {true, false})
        ExpectSurvivesAllocationFailures(
            t, NodeOf(setup, 1), [&] { return next_key(held); },
            held ? std::vector<OwnedMessage>{ask, merge, forward}
                 : std::vector<OwnedMessage>{},
            {DYN_EUNAVAILABLE});
}

// Checks that a get fails if the replies contain one more version than
// REPLY_VALUES_MAX.
void ExpectOversizedGetFails(Trial &t, const Sets &sets)
{
    const std::string rule =
        "a get that finds more than REPLY_VALUES_MAX versions returns "
        "DYN_ERANGE";
    const Setup setup = StoreOf(sets.program, 3, 3, 2, 1);
    SingleNode node(t, NodeOf(setup, 1));
    const std::string versions = sets.encode(REPLY_VALUES_MAX + 1, "v");
    std::optional<int> code;

    for (const auto &[to, query] : node.Get("x")) {
        OwnedMessage answer;

        if (to == 1 || query.kind != MESSAGE_ASK_VERSIONS || code)
            continue;
        answer.kind = MESSAGE_VERSIONS;
        answer.operation = query.operation;
        answer.key = "x";
        answer.versions = versions;
        node.Tell(to, answer);
        code = node.Replied();
    }
    t.Expect(code == DYN_ERANGE, rule, code ? CodeName(*code) : "no reply");
    node.Close();
}

// Fills a key with as many maximum-size values as fit in STORE_VALUE_MAX. Then
// checks that neither a put nor a "merge" can add another.
void ExpectRejectedWhenFull(Trial &t, const Sets &sets)
{
    const Setup setup = StoreOf(sets.program, 4, 3, 2, 1);
    const std::string three = sets.encode(3, std::string(VALUE_SIZE_MAX, 'v'));
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const node_id from = OthersThan(setup, replicas)[0] + 1,
                  other = replicas[1] + 1;
    SingleNode node(t, NodeOf(setup, replicas[0] + 1));
    const std::string rule = "a " + sets.program +
                             " node that holds three values of "
                             "VALUE_SIZE_MAX bytes";
    OwnedMessage merge, forward, ask;

    merge.kind = MESSAGE_MERGE;
    merge.key = forward.key = ask.key = "x";
    merge.versions = three;
    node.Ask(other, merge, rule);
    forward.kind = MESSAGE_FORWARD;
    forward.operation = 1;
    forward.value = std::string(VALUE_SIZE_MAX, 'd');
    t.ExpectCode(DYN_ERANGE, node.Ask(from, forward, rule).code,
                 "putting a fourth value on " + rule);
    ask.kind = MESSAGE_ASK_VERSIONS;
    ExpectBytes(t, node.Ask(9, ask, rule).versions, three,
                "the set is unchanged by the rejected put");
    merge.versions = sets.large_sibling;
    t.Expect(node.Tell(other, merge).empty(),
             "a replica does not reply to a \"merge\" if the result would "
             "encode to more than STORE_VALUE_MAX bytes",
             "the replica replied");
    ExpectBytes(t, node.Ask(9, ask, rule).versions, three,
                "the set is unchanged by the oversized \"merge\"");
    node.Close();
}

// Sends a put to a node that holds `count` versions, and expects the result
// `code`.
void ExpectPutToMany(Trial &t, const Sets &sets, uint32_t count, int code)
{
    const Setup setup = StoreOf(sets.program, 5, 3, 2, 1);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const node_id from = OthersThan(setup, replicas)[0] + 1;
    SingleNode node(t, NodeOf(setup, replicas[0] + 1));
    const std::string versions = sets.encode(count, "v"),
                      rule = "a " + sets.program + " put on a set of " +
                             std::to_string(count) +
                             " versions with REPLY_VALUES_MAX = " +
                             std::to_string(REPLY_VALUES_MAX);
    OwnedMessage merge, forward, ask;

    merge.kind = MESSAGE_MERGE;
    merge.key = forward.key = ask.key = "x";
    merge.versions = versions;
    node.Ask(replicas[1] + 1, merge, rule);
    forward.kind = MESSAGE_FORWARD;
    forward.operation = 1;
    forward.value = "one more";
    t.ExpectCode(code, node.Ask(from, forward, rule).code, rule);
    ask.kind = MESSAGE_ASK_VERSIONS;
    if (code != DYN_OK)
        ExpectBytes(t, node.Ask(from, ask, rule).versions, versions,
                    "the set is unchanged by the rejected put");
    node.Close();
}

// If a key had more versions than fit in a reply, it could never be read again.
// If a node acknowledged a put that does not fit in its local store, the put
// would be lost.
void ExpectLimits(Trial &t, const Sets &sets)
{
    ExpectOversizedGetFails(t, sets);
    ExpectPutToMany(t, sets, REPLY_VALUES_MAX - 1, DYN_OK);
    ExpectPutToMany(t, sets, REPLY_VALUES_MAX, DYN_ERANGE);
    ExpectRejectedWhenFull(t, sets);
}

// Generates a setup with random quorum sizes that satisfy R + W > N.
Setup DrawOverlapping(Trial &t, const std::string &program, uint32_t nodes)
{
    struct {
        uint32_t n, r, w;
    } const sizes[] = {{3, 2, 2}, {3, 1, 3}, {3, 3, 1},
                       {5, 2, 4}, {5, 3, 3}, {4, 3, 2}};
    const auto &size = sizes[t.Choose(6)];

    return StoreOf(program, nodes, size.n, size.r, size.w);
}

// ---- Part C ----

GRADED_TEST(StoreOpen, RefusesWhatItCannotRun,
            "open returns DYN_EINVAL for an out-of-range configuration, and "
            "DYN_ECORRUPT for a local store written by another program.")
{
    ExpectOpenRefuses(t, "vclock");
}

// Catches an implementation that crashes, and so drops all pending requests,
// when one request runs out of memory.
GRADED_TEST(Store, BearsThatThereIsNoMemory,
            "When an allocation fails, a node either replies DYN_ENOMEM or "
            "completes the request anyway. It keeps running and leaks "
            "nothing.")
{
    ExpectStoreSurvivesAllocationFailures(t, SetsOfVclock());
}

// Checks that replies from non-replicas do not count towards a quorum. Such a
// reply can come from a node that was a replica until recently.
void ExpectNonReplicasIgnored(Trial &t)
{
    const Setup setup = StoreOf("vclock", 5, 3, 1, 2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x"),
                                others = OthersThan(setup, replicas);
    const node_id other = others[1] + 1;

    for (const bool put : {false, true}) {
        const node_id self = (put ? replicas[0] : others[0]) + 1;
        SingleNode node(t, NodeOf(setup, self));
        const std::string description =
                              put ? "a put with W = 2" : "a get with R = 1",
                          reply_label = put ? "\"merged\"" : "\"versions\"";
        OwnedMessage answer;

        answer.kind = put ? MESSAGE_MERGED : MESSAGE_VERSIONS;
        answer.key = "x";
        const auto sent = put ? node.Put("x", "a") : node.Get("x");
        for (const bool counts : {false, true}) {
            std::optional<int> code;

            for (const auto &[to, request] : sent) {
                if (to == self || code)
                    continue;
                answer.operation = request.operation;
                node.Tell(counts ? to : other, answer);
                code = node.Replied();
            }
            t.Expect(code == (counts ? std::optional(DYN_OK) : std::nullopt),
                     counts ? description +
                                  " returns DYN_OK when a replica replies " +
                                  reply_label
                            : description +
                                  " keeps waiting when a node that is not a "
                                  "replica replies " +
                                  reply_label,
                     code ? CodeName(*code) : "no reply to the client");
        }
        node.Close();
    }
}

void ExpectOneReplicaSuffices(Trial &t, const std::string &rule)
{
    World world(t, StoreOf("vclock", 3, 1, 1, 1));
    int get = GetValues(&world, 0, "x", {}, 60, rule);

    for (uint32_t node = 0; node < 3; node++) {
        const std::string value = "a" + std::to_string(node);

        PutValue(&world, node, "x", value, get, 60, rule);
        get = GetValues(&world, node, "x", {value}, 60, rule);
    }
    world.Close();
}

// Catches an implementation that stores a key on the wrong nodes, or that
// counts a non-replica coordinator towards a quorum.
GRADED_WORLD(StorePlacement, KeepsToThePreferenceList, 4, 0,
             "A key is stored on the first N nodes of its preference list. "
             "No other node is needed, no matter which node the client "
             "contacts.")
{
    const std::string rule =
        "an operation needs only its coordinator and the key's replicas";
    const Setup setup = StoreOf("vclock", 6, 3, 2, 2);

    ExpectNonReplicasIgnored(t);
    ExpectOneReplicaSuffices(t, rule);
    World world(t, setup);

    for (uint64_t i = 0; i < 4; i++) {
        const std::string key =
            "key" + std::to_string(1000 * i + t.Choose(1000));
        const std::vector<uint32_t> replicas = ReplicasOf(setup, key),
                                    others = OthersThan(setup, replicas);
        const uint32_t other = others[t.Choose(others.size())];

        for (const uint32_t node : others)
            CutFromAll(&world, node);
        int get = GetValues(&world, replicas[t.Choose(3)], key, {}, 60, rule);
        PutValue(&world, replicas[t.Choose(3)], key, "a" + std::to_string(i),
                 get, 60, rule);
        JoinTo(&world, other, replicas);
        get =
            GetValues(&world, other, key, {"a" + std::to_string(i)}, 60, rule);
        PutValue(&world, other, key, "b" + std::to_string(i), get, 60, rule);
        GetValues(&world, replicas[t.Choose(3)], key, {"b" + std::to_string(i)},
                  60, rule);
        // The coordinator is not a replica and can now reach only one replica.
        CutFrom(&world, other, {replicas[0], replicas[1]});
        const int few = world.Invoke(other, false, key, "");
        world.Quiet(300);
        ExpectPending(&world, few, "a get waits for R replicas");
        world.Quiet(setup.give_up_ms);
        JoinAll(&world);
    }
    world.Close();
}

GRADED_WORLD(StoreSizes, MayBeAny, 20, 0,
             "If R + W > N, no acknowledged put is lost. Otherwise, a get "
             "may miss a put, but it still returns only values that were "
             "written, and none of them is duplicated or superseded by "
             "another returned value.")
{
    const bool overlap = t.Choose(2) == 0;
    Setup setup = overlap ? DrawOverlapping(t, "vclock", 5)
                          : StoreOf("vclock", 4, 3, 1,
                                    static_cast<uint32_t>(t.Between(1, 2)));
    ReadModifyWriteLoad shoppers;

    shoppers.apart = true;
    setup.faults = DrawFaults(t, Everything());
    ExpectWorkloadLosesNothing(t, setup, shoppers,
                               overlap ? CausalRules{} : CausalRules{kNever});
}

GRADED_WORLD(ReadRepair, MakesReplicasAgree, 10, 0,
             "Once all nodes are up and a key has been read, all its replicas "
             "hold the same versions.")
{
    Setup setup = StoreOf("vclock", 4, 3, 1, 1);
    ReadModifyWriteLoad shoppers;

    shoppers.apart = true;
    setup.faults = DrawFaults(t, Everything());
    World world(t, setup);
    AddReadModifyWriteClients(t, &world, setup, shoppers);
    world.Run(); // ends by reading every key through every node
    world.Quiet(setup.give_up_ms + 100);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    for (uint32_t node = 0; node < setup.nodes; node++)
        CutFromAll(&world, node);
    std::set<std::string> first;
    for (size_t i = 0; i < replicas.size(); i++) {
        const int get = world.Invoke(replicas[i], false, "x", "");

        world.Quiet(20);
        ExpectReplyCode(&world, get, DYN_OK,
                        "with R = 1, an isolated replica can serve a get by "
                        "itself");
        const Operation &seen = OperationOf(world, get);
        const std::set<std::string> values(seen.values.begin(),
                                           seen.values.end());
        if (i == 0)
            first = values;
        else if (values != first)
            world.Break("all replicas hold the same versions after read repair",
                        DescribeOperation(seen) + " returned " + Outcome(seen) +
                            ", but the previous replica returned different "
                            "values",
                        {get, get - 1});
    }
    world.Close();
}

GRADED_WORLD(Forward, MakesEachPutOnce, 6, 0,
             "\"forward\" messages may be reordered or duplicated, and may "
             "come from several nodes. A put that returns DYN_OK is applied "
             "exactly once, and a rejected put is never applied.")
{
    Setup setup = StoreOf("vclock", 5, 3, 2, 1);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x"),
                                others = OthersThan(setup, replicas);
    const node_id self = replicas[0] + 1;
    SingleNode node(t, NodeOf(setup, self));
    const std::string rule =
        "a put that is forwarded repeatedly is applied at most once";
    std::map<std::pair<node_id, uint64_t>, int> first_codes;
    // Track each sender's highest operation number. After a crash, the node may
    // be unable to tell whether it applied a put whose number is at most
    // `before_crash`.
    std::map<node_id, uint64_t> highest, before_crash;
    OwnedMessage ask;

    ask.kind = MESSAGE_ASK_VERSIONS;
    ask.operation = 1;
    ask.key = "x";
    const auto held_now = [&] {
        return node.Ask(others[0] + 1, ask, rule).versions;
    };

    for (uint64_t i = 0; i < 40; i++) {
        OwnedMessage forward;
        const node_id from = others[t.Choose(2)] + 1;

        if (t.Choose(12) == 11) {
            node.CrashAndRestart();
            before_crash = highest;
        }
        forward.kind = MESSAGE_FORWARD;
        forward.operation = t.Between(1, 15);
        forward.key = "x";
        forward.value =
            std::to_string(from) + "." + std::to_string(forward.operation);
        const std::string held = held_now();
        const OwnedMessage answer = node.Ask(from, forward, rule);
        const bool made = answer.code == DYN_OK;
        int &before =
            first_codes.try_emplace({from, forward.operation}, 1).first->second;

        if (forward.operation > highest[from]) {
            t.Expect(made,
                     "DYN_OK, because the operation number is higher than "
                     "any earlier number from this sender, so the put is new",
                     CodeName(answer.code));
            highest[from] = forward.operation;
        }
        t.Expect(made || answer.code == DYN_EUNAVAILABLE,
                 rule + ", and returns DYN_OK or DYN_EUNAVAILABLE",
                 CodeName(answer.code));
        t.Expect(made || before != 1 || forward.operation <= before_crash[from],
                 "DYN_OK, because a put is applied even if it arrives after "
                 "a later put from the same sender",
                 CodeName(answer.code));
        // `before` is 1 if this put has not been forwarded before.
        t.Expect(before == 1 || !made || before == DYN_OK,
                 rule + ", and a rejected put is never applied later",
                 "DYN_OK for operation " + std::to_string(forward.operation));
        // Every new version gets its own counter, so applying a put twice would
        // change the encoded set.
        if (made && before == 1)
            t.Expect(held_now().find(forward.value) != std::string::npos,
                     "the set contains the value of a put that returned "
                     "DYN_OK",
                     ShowBytes(held_now()));
        else
            ExpectBytes(t, held_now(), held,
                        "the set is unchanged by a rejected or duplicate "
                        "\"forward\"");
        if (before == 1)
            before = answer.code;
    }
    // Crash after 0, 1, 2, ... side effects, until the node manages to reply.
    // If the new version survives the crash, the put's deduplication record
    // must survive too. If the node sends the set to itself as a message, the
    // reply comes from a later handler call.
    bool replied = false;
    for (size_t effects = 0; effects < 30 && !replied; effects++) {
        OwnedMessage forward;

        forward.kind = MESSAGE_FORWARD;
        forward.operation = 100 + effects;
        forward.key = "x";
        forward.value = "cut short";
        const std::string before = held_now();
        node.FailAfter(effects);
        for (const auto &[to, message] : node.Tell(others[0] + 1, forward))
            replied = replied || message.kind == MESSAGE_FORWARDED;
        node.CrashAndRestart();
        const std::string once = held_now();
        (void)node.Ask(others[0] + 1, forward, rule);
        if (once != before)
            ExpectBytes(t, held_now(), once,
                        "if the new version survived a crash, a "
                        "retransmitted \"forward\" leaves the set unchanged");
    }
    node.Close();
}

GRADED_WORLD(
    Forward, IsAnsweredWhenWHoldIt, 1, 0,
    "Like any other put, a forwarded put is acknowledged once W replicas "
    "have stored it.")
{
    const std::string rule = "a forwarded put is acknowledged once W replicas "
                             "have stored it, and no sooner";
    Setup setup = StoreOf("vclock", 4, 3, 2, 2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t other = OthersThan(setup, replicas)[0];
    World world(t, setup);

    for (const uint32_t node : replicas)
        CutFrom(&world, node, replicas);
    const int put = world.Invoke(other, true, "x", "a");
    world.Quiet(400);
    ExpectPending(&world, put, rule);
    JoinAll(&world);
    world.Quiet(setup.retry_ms + 20);
    ExpectReplyCode(&world, put, DYN_OK, rule);
    world.Close();
}

GRADED_WORLD(StoreLimits, RefuseWhatAReplyCannotCarry, 1, 0,
             "A put is rejected and changes nothing if the set would exceed "
             "REPLY_VALUES_MAX versions or STORE_VALUE_MAX bytes. A get that "
             "finds too many versions also fails, and an oversized \"merge\" "
             "gets no reply.")
{
    ExpectLimits(t, SetsOfVclock());
}

// If a node reuses an operation number, the coordinator treats the new put as a
// duplicate of an earlier put and never applies it.
GRADED_WORLD(Forward, NumbersPutsAnewInEveryLife, 1, 0,
             "After a restart, a node never reuses the operation number of a "
             "put that it forwarded earlier.")
{
    const std::string rule = "a put that returns DYN_OK has been applied, even "
                             "if the forwarding node has restarted";
    Setup setup = StoreOf("vclock", 4, 3, 2, 2);
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t other = OthersThan(setup, replicas)[0];
    World world(t, setup);
    int get = -1;

    for (uint64_t life = 0; life < 3; life++) {
        PutValue(&world, other, "x", ValueName(life), get, 60, rule);
        get = GetValues(&world, replicas[0], "x", {ValueName(life)}, 20, rule);
        world.Crash(other);
        world.Restart(other);
    }
    world.Close();
}

// ---- Part E ----

GRADED_WORLD(DottedStore, RefusesWhatItCannotCarry, 1, 0,
             "dvv_program rejects the same configurations, local stores, "
             "puts, gets and sets as vclock_program, and survives allocation "
             "failures.")
{
    ExpectOpenRefuses(t, "dvv");
    ExpectStoreSurvivesAllocationFailures(t, SetsOfDvv());
    ExpectLimits(t, SetsOfDvv());
}

GRADED_WORLD(DottedStore, LosesNothingOnManyNodes, 10, 0,
             "With six nodes, three keys, five clients, any R + W > N and "
             "every kind of fault, no put is lost or duplicated.")
{
    Setup setup = DrawOverlapping(t, "dvv", 6);
    ReadModifyWriteLoad shoppers;

    shoppers.clients = 5;
    shoppers.keys = 3;
    setup.faults = DrawFaults(t, Everything());
    ExpectWorkloadLosesNothing(t, setup, shoppers);
}

GRADED_SCHEDULES(DottedStore, LosesNothingWhereverItIsStruck, 1, 3000, 0, 0,
                 "No acknowledged put is lost or duplicated, no matter which "
                 "message is delayed or lost, or when a node crashes.")
{
    Setup setup = StoreOf("dvv", 3, 3, 2, 2);

    setup.order = Order::Chosen;
    setup.max_losses = 1;
    setup.max_crashes = 1;
    ExpectRacingPutsLoseNothing(t, setup);
}

} // namespace
} // namespace judge
