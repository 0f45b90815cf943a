// masking_public_test.cc: public tests of the masking register (part C) with
// Byzantine replicas.
#include "consistency/safe.h"
#include "lab2-quorum/script_fixture.h"
#include "simulator/power_failure.h"
#include "simulator/single_node.h"

#include <set>

namespace judge
{
namespace
{

// Catches an implementation that accepts quorum sizes that let Byzantine nodes
// outvote or block the correct nodes.
GRADED_TEST(MaskingOpen, RejectsInvalidQuorumSizes,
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
        Setup setup = MaskingOf(c.n, /*quorum=*/c.r, c.f);

        setup.w = c.w;
        t.ExpectCode(c.code, CodeOfOpen(NodeOf(setup, /*self=*/1)),
                     Format("open with N = {}, R = {}, W = {}, f = {}", c.n,
                            c.r, c.w, c.f));
    }
}

// Runs a get whose first R replies all differ.
void ExpectSecondQuery(Trial &t, ByzantineMode lie)
{
    const char *const rule = "a get completes once no put is in progress, even "
                             "if its first R replies vouched for no value";
    Setup setup = MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1);
    const std::vector<uint32_t> writers = NodeRange(1, 3);
    const uint32_t reader = Node(4), liar = Node(5);
    std::vector<int> puts;

    // Leave enough time for a get before the puts are retried.
    setup.retry_ms = 1000;
    setup.give_up_ms = 40000;
    setup.liars = {{liar, lie}};
    World world(t, setup);
    RegisterClient client{&world,
                          "a put that reaches W correct replicas succeeds",
                          BudgetMs(setup)};
    client.Put(Node(1), "x", "a");
    // Start three concurrent puts that each need one more version reply, from
    // the reader. Cut their outgoing links before that reply arrives. Each
    // coordinator then stores only its own value, so all correct replicas
    // disagree.
    CutFrom(&world, liar, writers);
    world.Pause(reader);
    for (const uint32_t node : writers)
        puts.push_back(world.BeginPut(node, "x", ValueName(IdOf(node))));
    world.Quiet(setup.retry_ms + kSlackMs);
    for (const uint32_t node : writers)
        for (const uint32_t to : OthersThan(setup, {liar}))
            if (node != to)
                world.Cut(node, to);
    world.Resume(reader);
    world.Quiet(kSlackMs);
    for (const uint32_t node : writers)
        world.Join(node, reader);
    const int get = world.BeginGet(reader, "x");
    world.Quiet(kSlackMs);
    JoinAll(&world);
    for (const int put : puts) {
        Await(&world, put, setup.give_up_ms);
        ExpectReplyCode(&world, put, DYN_OK,
                        "a put completes once the network recovers");
    }
    Await(&world, get, setup.give_up_ms);
    ExpectReplyCode(&world, get, DYN_OK, rule);
    world.Expect(Safe(world.Operations()));
    world.Close();
}

// Catches an implementation that, after R inconclusive replies, waits only for
// the remaining replica. That replica may be Byzantine and never reply.
GRADED_WORLD(Masking, RetriesInconclusiveReads, /*cases=*/1, /*explored=*/0,
             "If no value is vouched for by f + 1 replicas, a get keeps "
             "querying, and completes once enough of them agree.")
{
    for (const ByzantineMode lie : {ByzantineMode::Silent, ByzantineMode::Forge,
                                    ByzantineMode::Equivocate})
        ExpectSecondQuery(t, lie);
}

// Runs a get during which the correct replicas first disagree and then all hold
// a version with this counter. The Byzantine replica is silent, or keeps
// sending higher versions.
void ExpectGetSeesAgreement(Trial &t, uint64_t counter, bool liar_is_silent)
{
    Setup setup = MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1);
    setup.nodes = 7;
    const std::vector<uint32_t> owners = ReplicasOf(setup, "x");
    const node_id liar = IdOf(owners[0]);
    // The nodes that can have coordinated a put, in ascending order.
    const std::vector<node_id> writers =
        IdsOf(OthersThan(setup, {owners[0], OthersThan(setup, owners)[0]}));
    const version agreed = {counter,
                            counter == 2 ? writers.back() : writers.front()};
    const uint64_t agreed_ms = 2 * setup.retry_ms;
    SingleNode node(t, NonReplicaOf(setup));
    ScriptedOperation get(&node, /*is_put=*/false);
    std::optional<OwnedMessage> query; // the latest that the liar received
    const auto lie = [&] {
        if (query && !liar_is_silent)
            get.Deliver(liar,
                        ReplyTo(*query, {{9 + get.elapsed_ms, 1}, "lie"}));
    };

    for (size_t i = 1; i < owners.size(); i++)
        get.Store(IdOf(owners[i]), {{2, writers[i - 1]}, ValueName(i)});
    get.drops = [&](node_id to, const OwnedMessage &request) {
        if (to == liar)
            query = request;
        return to == liar;
    };
    get.Run(agreed_ms, lie);
    get.StoreOn(IdsOf(owners), {agreed, "new"});
    get.Run(BudgetMs(setup, agreed_ms), lie);
    get.ExpectResult(t, DYN_OK,
                     "a get completes soon after all correct replicas hold the "
                     "same version and value");
    node.Close();
}

// Catches an implementation that keeps a replica's old reply although the new
// one has a higher version, or that lets a Byzantine node postpone its retries.
GRADED_TEST(Masking, UsesNewerRepliesAfterARetry,
            "While no value is vouched for, a get keeps querying, and uses the "
            "newer replies.")
{
    // The initial versions have the counter 2.
    for (const uint64_t counter : {2, 3})
        for (const bool liar_is_silent : {true, false})
            ExpectGetSeesAgreement(t, counter, liar_is_silent);
}

} // namespace
} // namespace judge
