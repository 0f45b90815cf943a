// ageing_public_test.cc: public tests of nodes that have served many requests
// or have restarted many times. They use the checks of the files that precede
// this one in unit_public.cc.
#include "judge/api/placement_model.h"
#include "lab3-vclock/forward_fixture.h"
#include "simulator/ageing.h"
#include "simulator/student_program.h"

namespace judge
{
namespace
{

// ---- The state of completed gets ----

constexpr int kGetsPerBurst = 20, kMaxBursts = 250;

// Runs bursts of gets while a replica is down, with a long pause after each.
// Returns whether the node's memory grows with every burst. The keys repeat and
// there are over 4,096 gets, so any state that coordinator.h lets the node keep
// reaches its maximum size.
bool MemoryKeepsGrowing(Trial &t)
{
    constexpr node_id kSelf = 1, kDown = 2;
    const NodeSetup setup =
        NodeOf(StoreOf("vclock", /*nodes=*/4, kN3R2W2), kSelf);
    const Placement placement(setup.ring, setup.members);
    const std::string set =
        VersionSet("vclock").Put({}, /*node=*/3, /*time_ms=*/5, "a").Bytes();
    StudentProgram node(t, setup);
    uint64_t keys = 0, held = 0;
    const auto next_key = [&] {
        for (;;) {
            const std::string key = Format("key{}", keys++);
            const std::vector<node_id> owners = placement.Owners(key, setup.n);

            if (std::ranges::contains(owners, kDown))
                return key;
        }
    };
    bool grows = true;

    t.ExpectCode(DYN_OK, node.Open(), "open");
    for (uint64_t burst = 1; burst <= kMaxBursts && grows; burst++) {
        keys = 0;
        for (int i = 0; i < kGetsPerBurst; i++) {
            const std::string key = next_key();
            bool succeeded = false;

            for (const auto &[to, operation] : node.BeginGets(key, /*count=*/1))
                if (to != kDown)
                    succeeded |=
                        node.Tell(to, MessageOf(MESSAGE_VERSIONS, operation,
                                                key, set)) == DYN_OK;
            t.Expect(succeeded, "a get succeeds once R replicas have replied",
                     "the get of " + Quoted(key) + " did not succeed");
        }
        node.Wait(burst * setup.give_up_ms);
        const uint64_t before = std::exchange(held, t.HeldBytes());
        grows = held > before;
    }
    node.Close();
    return grows;
}

// Catches a coordinator that frees the state of a get only after all replicas
// have replied to that get or to a later one. Such a coordinator runs out of
// memory while a replica is down.
GRADED_TEST(ReadRepair, FreesGetsWhileAReplicaIsDown,
            "A node eventually frees the state of every get, even if a replica "
            "stays down.")
{
    if (!MemoryKeepsGrowing(t))
        return;
    RunAged(t, "Node 2 never replied, and all gets succeeded without it.", [&] {
        t.Fail(
            "a node frees the state of a get even if a replica never replies",
            Format("the node's memory was still growing after {} gets, "
                   "although it had many times give_up_ms to free them",
                   kMaxBursts * kGetsPerBurst));
    });
}

// ---- Operation numbers ----

void ExpectRepliesMatchedAtAnyAge(Trial &t)
{
    constexpr int kGets = 1030;
    const Setup setup = StoreOf("vclock", /*nodes=*/2, kN1R1W1);
    const Roles roles = RolesOf(setup, "x");
    SingleNode node(t, NodeOf(setup, roles.others[0]));
    Peers peers(&node);
    const auto begin_get = [&](const std::string &key) {
        peers.Hold();
        peers.Answer(node.Get(key));
        return std::exchange(peers.held, {});
    };
    const auto expect_success = [&](const SentMessages &replies,
                                    const std::string &get) {
        peers.held = replies;
        peers.Release();
        const std::optional<int> code = std::exchange(peers.replied, {});
        t.Expect(code == DYN_OK, get + " succeeds once its replica has replied",
                 code ? CodeName(*code) : "no reply");
    };
    std::string other_key = "y";

    while (RolesOf(setup, other_key).replicas != roles.replicas)
        other_key += "y";
    const SentMessages delayed = begin_get(other_key), first = begin_get("x");
    expect_success(first, "a get");
    for (int number = 2; number <= kGets; number++) {
        const std::string get = Format("get number {} of \"x\"", number);
        const SentMessages replies = begin_get("x");

        peers.Replay(first);
        t.Guards(Harm::Unsafe);
        t.Expect(peers.replied != DYN_OK,
                 "a duplicate reply to an earlier get does not count for a "
                 "later get",
                 "the reply to the first get also completed " + get);
        t.Guards(Harm::None);
        expect_success(replies, get);
    }
    expect_success(delayed,
                   Format("a get that has waited during {} other gets", kGets));
    node.Close();
}

// Catches a table of operations that is indexed by the lower bits of their
// numbers, and numbers that wrap around.
GRADED_TEST(Get, MatchesRepliesAtAnyAge,
            "A reply counts for the get that caused it and for no later get, "
            "however many other gets have started in between.")
{
    RunAged(
        t,
        "The node's first get waited throughout. After each later get began, "
        "the node received a duplicate reply to the first get of \"x\".",
        [&] { ExpectRepliesMatchedAtAnyAge(t); });
}

// Restarts a forwarding node often enough to overflow an 8-bit counter.
void ExpectNumbersOutlastRestarts(Trial &t)
{
    constexpr int kRestarts = 260;
    Entries stored;
    uint64_t highest = 0;

    for (int restarts = 0; restarts <= kRestarts; restarts++) {
        Forwarder forwarder(t, "vclock", stored);

        forwarder.Put();
        t.Guards(Harm::Unsafe);
        t.Expect(forwarder.Highest() > highest,
                 "successive puts are forwarded with increasing numbers, even "
                 "across crashes",
                 Format("after {}, a put was forwarded as operation {}, but "
                        "the previous put was forwarded as operation {}",
                        Count(restarts, "restart"), forwarder.Highest(),
                        highest));
        t.Guards(Harm::None);
        highest = forwarder.Highest();
        stored = forwarder.Node().Stored();
        forwarder.Node().Close();
    }
}

// A restart may advance a node's operation numbers by a large step, for example
// if their upper bits count the restarts. This check uses up more numbers than
// one such step, and then restarts the node. ExpectNumbersOutlastABlock covers
// small steps.
void ExpectNumbersOutlastALargeBlock(Trial &t)
{
    constexpr uint64_t kMaxLargeBlock = 1 << 17; // larger blocks take too long
    Forwarder forwarder(t, "vclock");

    forwarder.Put();
    const uint64_t first = forwarder.Highest(),
                   block = forwarder.NumberAfterCrash() - first;
    if (block > kMaxSmallBlock && block <= kMaxLargeBlock) {
        forwarder.Get();
        forwarder.Put();
        // Gets use up numbers faster than puts, but only if both share one
        // counter.
        const bool gets = forwarder.Highest() > first + 1;
        uint64_t requests = 0;

        forwarder.Node().Repeat(
            "the node serves " + Count(block, gets ? "get" : "put"), [&] {
                gets ? forwarder.Get() : forwarder.Put();
                return ++requests < block;
            });
        forwarder.Put();
        forwarder.Crash();
        forwarder.Put();
    }
    forwarder.Node().Close();
}

// Catches operation numbers that combine a restart count and a sequence number,
// if either field has too few bits. The coordinator then mistakes a new put for
// a duplicate, and acknowledges it without applying it.
GRADED_TEST(Forward, NumbersIncreaseAtAnyAge,
            "Forwarded puts get increasing numbers, however many requests the "
            "node has served and however often it has restarted.")
{
    RunAged(t, "The node forwarded one put after each restart.",
            [&] { ExpectNumbersOutlastRestarts(t); });
    ExpectNumbersOutlastALargeBlock(t);
}

// Forwards puts whose operation numbers cross a power of two. Each sender tests
// a different power.
void ExpectLargeNumbersDistinguished(Trial &t, const std::string &program,
                                     HarmlessViolations *harmless)
{
    constexpr int kBits[] = {8, 16, 31, 32, 53, 62};
    ForwardChecker checker(t, program, /*w=*/1, harmless,
                           /*members=*/{1, 2, 3, 4, 5, 6, 7, 8, 9});

    for (const uint64_t rounds : {1, 2}) {
        for (size_t sender = 0; sender < std::size(kBits); sender++) {
            const uint64_t limit = uint64_t{1} << kBits[sender];

            for (const uint64_t number :
                 {uint64_t{1}, limit - 1, limit + 1, limit, limit - 1,
                  limit + 1, limit + 1 + rounds})
                checker.Forward(sender, number);
        }
        if (rounds == 1)
            checker.Crash();
    }
    checker.Close();
}

// Sends enough puts to overflow an 8-bit counter. Each of the last few puts is
// followed by a duplicate of the oldest put that the coordinator must still
// remember.
void ExpectLongRunDeduplicated(Trial &t, const std::string &program,
                               HarmlessViolations *harmless)
{
    constexpr uint64_t kPuts = 270;
    ForwardChecker checker(t, program, /*w=*/1, harmless);

    for (uint64_t number = 1; number <= kPuts; number++) {
        checker.Forward(kSender, number);
        if (number > kPuts - FORWARDS_KEPT)
            checker.Forward(kSender, number - FORWARDS_KEPT + 1);
    }
    checker.Forward(kSender, /*number=*/1);
    checker.Close();
}

// Catches a deduplication table that stores only the low bits of an operation
// number, or whose internal counters overflow.
GRADED_TEST(Forward, DeduplicatesAtAnyAge,
            "A forwarded put is applied exactly once, however large its "
            "number is and however many puts came before it.")
{
    RunForwardScenarios(
        t, "vclock",
        {ExpectLargeNumbersDistinguished, ExpectLongRunDeduplicated});
}

} // namespace
} // namespace judge
