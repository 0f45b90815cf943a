// register_counters_public_test.cc: tests the register (part B) with counters
// and times that overflow narrow integer types. Version counters get this large
// after long use, or immediately if a node initializes its counter from the
// wall clock.
#include "lab2-quorum/script_fixture.h"

#include <algorithm>

namespace judge
{
namespace
{

// ---- Part B ----

// Catches a replica that truncates a counter, in memory or on its disk.
GRADED_TEST(Replica, OrdersLargeCounters,
            "A replica compares and stores all 64 bits of a counter.")
{
    const Setup setup = RegisterOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);
    SingleNode node(t, NodeOf(setup, /*self=*/1));
    uint64_t operation = 0;

    for (const auto &[low, high] : BoundaryVersions(/*low=*/2, /*high=*/3)) {
        const std::string key = Format("x{}", operation);
        const auto store = [&](version stamp, const std::string &value) {
            node.Tell(stamp.writer,
                      {MESSAGE_STORE, ++operation, key, stamp, value});
        };

        store(low, "old");
        store(high, "new");
        store(low, "old");
        ExpectHolds(t, &node, /*from=*/2, key, {high, "new"});
        Restart(&node);
        store(low, "old");
        ExpectHolds(t, &node, /*from=*/2, key, {high, "new"});
    }
    node.Close();
}

// Gives `copy` to the replica `holder`, and runs a get that reaches only that
// replica and `other`. The get must return the copy, and write it back.
void ExpectGetWritesBack(Trial &t, ScriptedOperation *get, const Setup &setup,
                         node_id holder, node_id other, const Copy &copy)
{
    const std::string versions =
        Format("{} had version {}, and {} had version {}", NodeName(holder),
               VersionText(copy.stamp), NodeName(other),
               VersionText(get->CopyOf(other).stamp));

    get->Store(holder, copy);
    get->Begin(/*is_put=*/false);
    get->ReachOnly({holder, other});
    get->Run(BudgetMs(setup));
    get->ExpectLatest(t, copy.value, "Before the get, " + versions);
    const version written = get->CopyOf(other).stamp;
    t.Guards(Harm::Unsafe);
    t.Expect(IsSame(written, copy.stamp),
             "a get returns a value only after N - R + 1 replicas are known to "
             "hold it, so that no later get can miss it",
             Format("before the get, {}. Afterwards, {} had version {}",
                    versions, NodeName(other), VersionText(written)));
    t.Guards(Harm::None);
}

// Catches a get that packs a version into one number, or that compares or
// caches only the low bits of a counter.
GRADED_TEST(Register, GetWritesBackLargeCounters,
            "A get uses all 64 bits of a counter, both to choose its result "
            "and to decide whether to write it back.")
{
    const Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<node_id> ids = IdsOf(ReplicasOf(setup, "x"));
    const auto [first, second] = std::minmax(ids[0], ids[1]);

    for (const auto &[low, high] : BoundaryVersions(first, second))
        for (const size_t holder : {0, 1}) {
            SingleNode node(t, NonReplicaOf(setup));
            ScriptedOperation get(&node);

            for (const Copy &copy : {Copy{low, "old"}, Copy{high, "new"}})
                ExpectGetWritesBack(t, &get, setup, ids[holder],
                                    ids[1 - holder], copy);
            node.Close();
        }
}

// Catches a coordinator that truncates its counter, in memory or on its disk.
GRADED_TEST(Register, NeverReusesVersionsWithLargeCounters,
            "A put's version is unique and higher than the replicas' versions, "
            "however large their counters are.")
{
    const Setup setup = SingleReplicaOf(/*nodes=*/3);
    const uint32_t self = OthersThan(setup, ReplicasOf(setup, "x"))[0];
    const std::vector<node_id> writers = IdsOf(OthersThan(setup, {self}));

    for (const auto &[low, high] : BoundaryVersions(writers[0], writers[1])) {
        SingleNode node(t, NodeOf(setup, IdOf(self)));
        std::vector<version> used;
        const auto put = [&](version held) {
            const version stamp = RunScriptedPut(
                t, &node, setup, "x", ValueName(used.size()),
                {held, "of " + VersionText(held)}, /*is_lost=*/true);

            for (const version earlier : used)
                ExpectNewVersion(t, earlier, stamp,
                                 "The replicas held version " +
                                     VersionText(held));
            used.push_back(stamp);
        };

        for (const version held : {low, high}) {
            put(held);
            (void)node.Wait(setup.give_up_ms + 2 * setup.retry_ms);
            put(held);
            Restart(&node);
        }
        put(high);
        node.Close();
    }
}

// Catches a coordinator that stores times in 32 bits, which overflows after 25
// days (signed) or 50 days (unsigned).
GRADED_WORLD(Register, TimesOutOnTimeAfterALongUptime, /*cases=*/1,
             /*explored=*/0,
             "Requests are retried and time out as usual while the node's "
             "clock passes 2^31 and 2^32 milliseconds.")
{
    const char *const rule = "a request that cannot complete fails with "
                             "DYN_EUNAVAILABLE give_up_ms after it arrived";
    constexpr int64_t kLeadMs = 1100; // the clocks start at 1,000 ms
    Setup setup = RegisterOf(/*nodes=*/3, /*n=*/3, /*r=*/2, /*w=*/2);

    t.AssumeNoCrashes();
    setup.give_up_ms = 8 * setup.retry_ms;
    for (const int bits : {31, 32}) {
        setup.ahead_ms[Node(1)] = (int64_t{1} << bits) - kLeadMs;
        World world(t, setup);

        // The first put spans the overflow, and the second begins after it.
        for (const char *value : {"a", "b"}) {
            CutFromAll(&world, Node(1));
            const int put = world.BeginPut(Node(1), "x", value);
            world.Quiet(setup.give_up_ms - 2 * kSlackMs);
            ExpectPending(&world, put, rule);
            world.Quiet(3 * kSlackMs + 2 * setup.retry_ms);
            ExpectReplyCode(&world, put, DYN_EUNAVAILABLE, rule);
        }
        const int put = world.BeginPut(Node(1), "x", "c");
        world.Quiet(kSlackMs);
        JoinAll(&world);
        Await(&world, put, BudgetMs(setup, kSlackMs));
        ExpectReplyCode(&world, put, DYN_OK,
                        "an operation completes soon after the network "
                        "recovers");
        world.Close();
    }
}

} // namespace
} // namespace judge
