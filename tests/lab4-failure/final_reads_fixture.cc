#include "lab4-failure/final_reads_fixture.h"

#include "lab4-failure/gossip_fixture.h"

#include <algorithm>
#include <set>

namespace judge
{

namespace
{

const char *const kHealedRule =
    "operations succeed once all nodes are up and the network has healed";

std::vector<std::string> KeysPut(const World &world)
{
    std::set<std::string> keys;

    for (const Operation &operation : world.Operations())
        if (operation.is_put && operation.returned != kNever &&
            operation.code == DYN_OK)
            keys.insert(operation.key);
    return {keys.begin(), keys.end()};
}

// Reads every key. Returns the start time of the first get.
uint64_t ReadAll(World *world, const Setup &setup)
{
    uint64_t began = kNever;
    uint32_t node = 0;
    std::set<std::string> keys;

    for (const Operation &operation : world->Operations())
        keys.insert(operation.key);
    for (const std::string &key : keys)
        for (uint32_t i = std::min(setup.nodes, setup.final_readers); i > 0;
             i--) {
            const int get = world->BeginGet(node, key);

            node = NodeAfter(setup, node);
            Await(world, get, FailoverMs(setup, setup.nodes));
            ExpectReplyCode(world, get, DYN_OK, kHealedRule);
            began = std::min(began, OperationOf(*world, get).invoked);
        }
    return began;
}

// Waits until the nodes have stopped suspecting each other. Otherwise they
// would read from fallback nodes.
void AwaitDetectors(World *world, const Setup &setup)
{
    // A clock that is set back delays probes by up to this much.
    constexpr uint64_t kSetBackMs = 3000;
    const Faults &faults = setup.faults;
    const bool skews = std::ranges::any_of(
        (faults.script ? faults.script : faults.planned)->lines,
        [](const NemesisLine &line) { return line.Has("skew"); });

    world->Quiet((skews ? kSetBackMs : 0) + RecoveryDetectionMs(setup));
}

void ExpectRepairsWithout(World *world, const Setup &setup, uint32_t down)
{
    const std::vector<std::string> keys = KeysPut(*world);

    CutFromAll(world, down);
    AwaitDetectors(world, setup);
    if (setup.sloppy)
        ExpectHintsDelivered(world, setup, 30 * setup.handoff_ms, down);
    if (setup.sync_ms > 0)
        ExpectReplicasAgree(world, setup, keys, down);
    JoinAll(world);
}

} // namespace

uint64_t RunFinalReads(World *world, const Setup &setup)
{
    if (setup.sync_ms == 0 && setup.gossip_ms == 0)
        (void)ReadAll(world, setup);
    return ReadAll(world, setup);
}

void ExpectNothingIsLostInTheEnd(Trial &t, Preset preset)
{
    constexpr uint64_t kHandoffTimeoutMs = 60 * 1000;

    preset.setup.read_at_the_end = false;
    const RandomCase drawn = DrawCase(t, preset);
    const Setup &setup = drawn.setup;
    World world(t, setup);
    drawn.Run(&world);
    if (drawn.cut_off && setup.gossip_ms == 0)
        ExpectRepairsWithout(&world, setup, *drawn.cut_off);
    AwaitDetectors(&world, setup);
    PutValue(&world, Node(1), kFinalWriteKey, "new", kWithoutContext,
             FailoverMs(setup, setup.nodes), kHealedRule);
    if (setup.gossip_ms > 0) {
        ExpectSettled(&world, setup, KeysPut(world));
    } else {
        ExpectHintsDelivered(&world, setup, kHandoffTimeoutMs);
        if (setup.sync_ms > 0)
            ExpectReplicasAgree(&world, setup, KeysPut(world));
    }
    const uint64_t converged = RunFinalReads(&world, setup);
    world.Expect(drawn.Check(world.Operations(), converged));
    world.Close();
}

} // namespace judge
