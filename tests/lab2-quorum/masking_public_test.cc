// masking_public_test.cc: public tests of the masking register (part C) with
// Byzantine replicas.
#include "check/quorum_sizes.h"
#include "check/safe.h"
#include "harness/world/single_node.h"
#include "lab2-quorum/worlds_model.h"

#include <map>

namespace judge
{
namespace
{

const ByzantineMode kLies[] = {ByzantineMode::Silent, ByzantineMode::Forge,
                               ByzantineMode::Equivocate,
                               ByzantineMode::Replay};

// Catches an implementation that trusts a single replica, or that waits for the
// Byzantine replica to reply.
GRADED_WORLD(Masking, IsSafeAmongLiars, 8, 100,
             "No matter what a Byzantine replica does, a get that overlaps "
             "no put succeeds and returns the value of the last put.")
{
    Setup setup = MaskingOf(5, 4, 1);
    Load load;

    load.pause_ms = 40;
    setup.liars = {{static_cast<uint32_t>(t.Choose(5)), kLies[t.Choose(4)]}};
    setup.faults.jitter_us = 10000;
    World world(t, setup);
    AddClients(t, &world, load);
    world.Run();
    world.Expect(Safe(world.Operations(), GetFailurePolicy::UnlessOverlapped));
    world.Close();
}

// Catches an implementation that hard-codes f = 1, or that trusts a value
// reported by only f replicas.
GRADED_WORLD(Masking, IsSafeAmongTwoLiars, 12, 0,
             "Nine replicas tolerate two Byzantine nodes, just as five "
             "replicas tolerate one.")
{
    Setup setup = MaskingOf(9, 7, 2);
    const uint32_t first = static_cast<uint32_t>(t.Choose(9));
    const uint32_t second = (first + 1 + uint32_t(t.Choose(8))) % 9;
    // Usually make both Byzantine nodes behave the same way.
    const ByzantineMode lie = kLies[t.Choose(4)];

    setup.liars = {{first, lie},
                   {second, t.Choose(4) < 3 ? lie : kLies[t.Choose(4)]}};
    setup.faults.loss = 150;
    setup.faults.late = 150;
    setup.faults.jitter_us = 10000;
    setup.faults = DrawFaults(t, setup.faults);
    setup.final_reads_must_succeed = false;
    World world(t, setup);
    AddClients(t, &world, Load{});
    world.Run();
    world.Expect(Safe(world.Operations()));
    world.Close();
}

// Catches an implementation that is safe only as long as every correct replica
// replies.
GRADED_WORLD(Masking, IsSafeWhileCorrectNodesFail, 8, 300,
             "A get that overlaps no put returns the value of the last put, "
             "even with a Byzantine replica, lost messages and crashes of "
             "correct replicas.")
{
    Setup setup = MaskingOf(5, 4, 1);

    setup.liars = {{static_cast<uint32_t>(t.Choose(5)), kLies[t.Choose(4)]}};
    // A put that is interrupted by a crash overlaps all later operations, so
    // later gets need not succeed.
    setup.final_reads_must_succeed = false;
    setup.faults = DrawFaults(t, Everything());
    World world(t, setup);
    AddClients(t, &world, Load{});
    world.Run();
    world.Expect(Safe(world.Operations()));
    world.Close();
}

// Catches an implementation that accepts quorum sizes that let Byzantine nodes
// outvote or block the correct nodes.
GRADED_TEST(MaskingOpen, RefusesSizesThatAreNotSafeAndLive,
            "open returns DYN_EINVAL unless N, R, W and f satisfy both "
            "masking_safe and masking_live.")
{
    struct {
        uint32_t n, r, w, f;
        int code;
    } const cases[] = {{5, 4, 4, 1, DYN_OK},     {9, 7, 7, 2, DYN_OK},
                       {6, 5, 5, 1, DYN_OK},     {6, 4, 5, 1, DYN_OK},
                       {3, 2, 2, 0, DYN_OK},     {3, 1, 3, 0, DYN_OK},
                       {5, 4, 3, 1, DYN_EINVAL}, // overlap is 2, but must be 3
                       {5, 3, 4, 1, DYN_EINVAL}, {3, 2, 2, 1, DYN_EINVAL},
                       {3, 1, 2, 0, DYN_EINVAL}, // quorums may be disjoint
                       {5, 5, 5, 1, DYN_EINVAL}, // safe, but not live
                       {5, 5, 4, 1, DYN_EINVAL}, {5, 4, 5, 1, DYN_EINVAL},
                       {4, 4, 4, 1, DYN_EINVAL}, {8, 7, 7, 2, DYN_EINVAL}};

    for (const auto &c : cases) {
        Setup setup = MaskingOf(c.n, c.r, c.f);

        setup.w = c.w;
        t.ExpectCode(c.code, CodeOfOpen(NodeOf(setup, 1)),
                     "open with N = " + std::to_string(c.n) + ", R = " +
                         std::to_string(c.r) + ", W = " + std::to_string(c.w) +
                         ", f = " + std::to_string(c.f));
    }
}

// Runs a get whose first R replies all differ.
void ExpectSecondQuery(Trial &t, ByzantineMode lie)
{
    const char *const rule =
        "if no value is vouched for, a get queries all replicas again, "
        "including those that have already replied";
    Setup setup = MaskingOf(5, 4, 1);
    const uint32_t reader = 3, liar = 4;
    std::vector<int> puts;

    // Leave enough time for a get before the puts are retried.
    setup.retry_ms = 1000;
    setup.give_up_ms = 20000;
    setup.liars = {{liar, lie}};
    World world(t, setup);
    PutNow(&world, 0, "x", "a", 2 * setup.retry_ms + 10,
           "a put that reaches W correct replicas succeeds");
    // Start three concurrent puts that each need one more version reply, from
    // the reader. Cut their outgoing links before that reply arrives. Each
    // coordinator then stores only its own value, so all correct replicas
    // disagree.
    CutFrom(&world, liar, {0, 1, 2});
    world.Pause(reader);
    for (uint32_t node = 0; node < 3; node++)
        puts.push_back(world.Invoke(node, true, "x", ValueName(node + 1)));
    world.Quiet(setup.retry_ms + 10);
    for (uint32_t node = 0; node < 3; node++)
        for (uint32_t to = 0; to < 4; to++)
            if (node != to)
                world.Cut(node, to);
    world.Resume(reader);
    world.Quiet(10);
    for (uint32_t node = 0; node < 3; node++)
        world.Join(node, reader);
    const int get = world.Invoke(reader, false, "x", "");
    world.Quiet(10);
    JoinAll(&world);
    world.Quiet(4 * setup.retry_ms);
    for (const int put : puts)
        ExpectReplyCode(&world, put, DYN_OK,
                        "a put completes once the network recovers");
    ExpectReplyCode(&world, get, DYN_OK, rule);
    world.Expect(Safe(world.Operations()));
    world.Close();
}

// Catches an implementation that, after R inconclusive replies, waits only for
// the remaining replica. That replica may be Byzantine and never reply.
GRADED_WORLD(Masking, AsksAllAgainWhereNothingIsVouchedFor, 1, 0,
             "If no value is vouched for by f + 1 replicas, a get queries "
             "all replicas again, and completes once enough of them agree.")
{
    for (const ByzantineMode lie : {ByzantineMode::Silent, ByzantineMode::Forge,
                                    ByzantineMode::Equivocate})
        ExpectSecondQuery(t, lie);
}

// A Byzantine replica keeps sending higher versions while no value is vouched
// for. That must not postpone the get's repeated queries.
void ExpectLiarCannotPostponeQueries(Trial &t, const Setup &setup, node_id self)
{
    SingleNode node(t, NodeOf(setup, self));
    const SentMessages first = node.Get("x");
    const auto reply = [&](const auto &query, uint64_t counter) {
        return node.Tell(query.first, {MESSAGE_VALUE,
                                       query.second.operation,
                                       "x",
                                       {counter, query.first},
                                       ValueName(query.first)});
    };
    size_t queries = 0;

    for (const auto &query : first)
        (void)reply(query, 2);
    for (uint64_t step = 1; step <= 8 && !first.empty(); step++)
        queries += node.Wait(setup.retry_ms / 2).size() +
                   reply(first[0], 2 + step).size();
    t.Expect(queries > 0,
             "if no value is vouched for, a get queries all N replicas again "
             "every retry_ms, even while replies keep arriving",
             "the node sent nothing for four retry intervals");
    node.Close();
}

// Catches an implementation that omits a replica when it queries again, or that
// keeps a replica's old reply although the new one has a higher version.
GRADED_TEST(Masking, UsesTheRepliesToRepeatedQueries,
            "While no value is vouched for, a get keeps querying all N "
            "replicas, and a replica's newer reply replaces its older one.")
{
    Setup setup = MaskingOf(5, 4, 1);

    setup.nodes = 6;
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const node_id self = OthersThan(setup, replicas)[0] + 1;
    ExpectLiarCannotPostponeQueries(t, setup, self);
    // Each of these is higher than the versions 2.1 to 2.6 of the first round.
    for (const version agreed : {version{2, 7}, version{3, 1}})
        for (const uint32_t silent : {replicas.front(), replicas.back()}) {
            SingleNode node(t, NodeOf(setup, self));
            std::map<node_id, uint64_t> queries; // node -> operation number
            const auto await_queries = [&](SentMessages sent,
                                           const char *rule) {
                queries.clear();
                for (int step = 0; step <= 2; step++) {
                    for (const auto &[to, message] : sent)
                        if (message.kind == MESSAGE_READ)
                            queries[to] = message.operation;
                    if (queries.size() == setup.n)
                        return;
                    sent = node.Wait(setup.retry_ms);
                }
                t.Fail(rule, "only " + Count(queries.size(), "replica") +
                                 " of 5 received a query within two retry "
                                 "intervals");
            };

            await_queries(node.Get("x"), "a get queries all N replicas");
            for (int round = 0; round < 2; round++) {
                SentMessages sent;

                for (const auto &[to, operation] : queries)
                    if (to != silent + 1)
                        for (auto &message : node.Tell(to, {MESSAGE_VALUE,
                                                            operation,
                                                            "x",
                                                            {2, to},
                                                            ValueName(to)}))
                            sent.push_back(message);
                await_queries(sent, "if no value is vouched for, a get queries "
                                    "all N replicas again");
            }
            for (const auto &[to, operation] : queries)
                if (to != silent + 1 && !node.Replied())
                    for (const auto &[target, store] :
                         node.Tell(to, {MESSAGE_VALUE, operation, "x", agreed,
                                        "new"}))
                        // A write-back is allowed, but not required.
                        if (store.kind == MESSAGE_STORE && !node.Replied())
                            (void)node.Tell(target,
                                            {MESSAGE_STORED, store.operation,
                                             "x", store.version});
            t.Expect(node.Replied() == DYN_OK,
                     "a get completes once enough replicas agree",
                     "R replicas replied with version " +
                         std::to_string(agreed.counter) + "." +
                         std::to_string(agreed.writer) +
                         ", but the get did not succeed");
            node.Close();
        }
}

// Runs a put during which one replica forges the version in every reply. The
// put must not adopt the forged counter, and must still reach all replicas.
void ExpectPutIgnoresForgery(Trial &t, SingleNode *node, const Setup &setup,
                             const std::string &value)
{
    SentMessages sent = node->Put("x", value);
    const node_id liar = ReplicasOf(setup, "x")[0] + 1;
    std::set<node_id> recipients;

    for (uint64_t ms = 0; ms <= setup.give_up_ms; ms += setup.retry_ms) {
        for (size_t i = 0; i < sent.size() && i < 100; i++) {
            const auto [to, request] = sent[i];
            OwnedMessage reply = ReplyTo(request);

            if (request.kind == MESSAGE_STORE) {
                recipients.insert(to);
                t.Expect(request.version.counter < 1000,
                         "Byzantine nodes cannot make counters grow faster "
                         "than puts do",
                         "a \"store\" has the counter " +
                             std::to_string(request.version.counter));
            }
            if (to == liar)
                reply.version = {5000, to};
            for (const auto &next : node->Tell(to, reply))
                sent.push_back(next);
        }
        sent = node->Wait(setup.retry_ms);
    }
    t.Expect(recipients.size() == setup.n,
             "a put is sent to all N replicas, even to one that reported a "
             "higher version",
             "only " + Count(recipients.size(), "replica") +
                 " of 5 received a \"store\"");
}

void ExpectPutsIgnoreForgeries(Trial &t)
{
    Setup setup = MaskingOf(5, 4, 1);

    setup.nodes = 6;
    SingleNode node(
        t, NodeOf(setup, OthersThan(setup, ReplicasOf(setup, "x"))[0] + 1));
    for (const char *value : {"a", "b"})
        ExpectPutIgnoresForgery(t, &node, setup, value);
    node.Close();
}

// Catches an implementation that adopts the highest counter in any reply. Its
// counter overflows when a Byzantine node reports 2^64 - 1.
GRADED_WORLD(Masking, GivesLiarsNoSayInCounters, 4, 0,
             "A Byzantine replica cannot inflate a put's counter by "
             "reporting a forged version, and the put still waits for W "
             "replicas.")
{
    EnableTracing(t);
    ExpectPutsIgnoreForgeries(t);
    // Use different values for R and W, so that a coordinator that confuses
    // them replies too early.
    Setup setup = MaskingOf(6, 4, 1);
    const ByzantineMode lies[] = {ByzantineMode::Forge,
                                  ByzantineMode::Equivocate};
    const uint32_t liar = static_cast<uint32_t>(t.Choose(6));
    QuorumSetting sizes;

    setup.w = 5;
    setup.liars = {{liar, lies[t.Choose(2)]}};
    setup.faults.jitter_us = 5000;
    World world(t, setup);
    AddClients(t, &world, Load{});
    world.Run();
    sizes.liars = {world.Nodes()[liar]};
    world.Expect(QuorumSizes(ReadTrace(world.Trace().Text()), sizes));
    world.Expect(Safe(world.Operations(), GetFailurePolicy::UnlessOverlapped));
    ExpectNoForgedCounters(&world);
    world.Close();
}

} // namespace
} // namespace judge
