// masking_test.cc: hidden tests of the masking register (part C) with
// Byzantine replicas.
#include "consistency/safe.h"
#include "lab2-quorum/register_fixture.h"

namespace judge
{
namespace
{

const ByzantineMode kLies[] = {ByzantineMode::Silent, ByzantineMode::Forge,
                               ByzantineMode::Equivocate,
                               ByzantineMode::Replay};

// Catches an implementation that returns no value or a wrong value when a
// replica is Byzantine.
GRADED_WORLD(
    Masking, GetReturnsLatestPut, /*cases=*/1, /*explored=*/0,
    "If operations do not overlap, a get promptly returns the value of the "
    "last put, even if that value is empty. It returns no value if the key "
    "was never written.")
{
    const char *const rule =
        "a get that overlaps no put returns the value of the last put, or no "
        "value if the key was never written";
    for (const bool two : {false, true})
        for (const ByzantineMode lie : kLies) {
            Setup setup = two ? MaskingOf(/*n=*/9, /*quorum=*/7, /*f=*/2)
                              : MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1);
            // Corrupt the first replicas in the preference list, because a
            // coordinator is likely to contact them first.
            const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");

            setup.liars = {{replicas[0], lie}};
            if (two)
                setup.liars[replicas[1]] = lie;
            World world(t, setup);
            RegisterClient client{&world, rule, BudgetMs(setup)};
            client.ExpectGet(replicas[2], "x", std::nullopt);
            for (uint32_t i = 0; i < 6; i++) {
                const std::string value = i == 3 ? "" : ValueName(i);
                const uint32_t writer = replicas[2 + i % 3],
                               reader = replicas[2 + (i + 1) % 3];

                client.Put(writer, "x", value);
                client.ExpectGet(reader, "x", value);
                client.ExpectGet(writer, "y", std::nullopt);
            }
            world.Close();
        }
}

// Catches an implementation that waits for f + 1 replicas to report the same
// counter. After several interrupted puts, all counters differ, so no later put
// would ever complete.
GRADED_WORLD(Masking, RecoversFromInterruptedPuts, /*cases=*/4, /*explored=*/0,
             "Interrupted puts leave the replicas with different versions. "
             "The next put must still succeed, and later gets must return "
             "its value.")
{
    const char *const rule =
        "a put that reaches W correct replicas returns DYN_OK";
    Setup setup = MaskingOf(/*n=*/5, /*quorum=*/4, /*f=*/1);

    setup.liars = {{Node(5), kLies[t.Choose(4)]}};
    World world(t, setup);
    RegisterClient client{&world, rule, BudgetMs(setup)};
    client.Put(Node(1), "x", "a");
    // Use interrupted puts to leave three replicas with three different values
    // and counters.
    for (const uint32_t node : NodeRange(1, 3)) {
        for (uint32_t times = 0; times < IdOf(node); times++) {
            StartStalledPut(&world, setup, node, "x",
                            Format("broken off {}", 10 * node + times),
                            /*reached=*/{});
            world.Crash(node);
            world.Restart(node);
            for (const uint32_t to : OthersThan(setup, {node}))
                world.Join(node, to);
        }
    }
    for (const uint32_t node : NodeRange(1, 4))
        client.Put(node, "x", ValueName(IdOf(node)));
    world.Quiet(setup.retry_ms);
    world.Expect(Safe(world.Operations()));
    client.rule =
        "once all replicas hold the last put, every get returns its value";
    for (const uint32_t node : NodeRange(1, 4))
        client.ExpectGet(node, "x", "e");
    world.Close();
}

} // namespace
} // namespace judge
