#include "lab4-failure/final_reads_fixture.h"

#include "lab4-failure/gossip_fixture.h"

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

// Reads every key through every node. Returns the start time of the first get.
uint64_t ReadAll(World *world, const Setup &setup)
{
    uint64_t began = kNever;
    std::set<std::string> keys;

    for (const Operation &operation : world->Operations())
        keys.insert(operation.key);
    for (const std::string &key : keys)
        for (const uint32_t node : AllNodes(setup)) {
            const int get = world->BeginGet(node, key);

            Await(world, get, FailoverMs(setup, setup.nodes));
            ExpectReplyCode(world, get, DYN_OK, kHealedRule);
            began = std::min(began, OperationOf(*world, get).invoked);
        }
    return began;
}

} // namespace

void ExpectFinalReadsLoseNothing(World *world, const Setup &setup)
{
    if (setup.sync_ms == 0 && setup.gossip_ms == 0)
        (void)ReadAll(world, setup);
    const uint64_t agreed = ReadAll(world, setup);
    world->Expect(NothingIsLost(world->Operations(), {agreed}));
}

void ExpectNothingIsLostInTheEnd(Trial &t, Setup setup,
                                 const ReadModifyWriteLoad &shoppers,
                                 const std::vector<AdminCommand> &commands)
{
    constexpr uint64_t kHandoffTimeoutMs = 60 * 1000;
    // The maximum amount by which a clock can be set back (see StrikeSkew).
    // Setting a clock back delays probes by the same amount.
    constexpr uint64_t kSetBackMs = 3000;

    setup.read_at_the_end = false;
    World world(t, setup);
    AddReadModifyWriteClients(t, &world, setup, shoppers);
    world.Administrator(commands);
    world.Run();
    // A node that was partitioned for a long time still suspects other nodes,
    // and would read from their fallback nodes.
    world.Quiet(kSetBackMs + RecoveryDetectionMs(setup));
    PutValue(&world, Node(1), kFinalWriteKey, "new", kWithoutContext,
             FailoverMs(setup, setup.nodes), kHealedRule);
    if (setup.gossip_ms > 0) {
        ExpectSettled(&world, setup, KeysPut(world));
    } else {
        ExpectHintsDelivered(&world, setup, kHandoffTimeoutMs);
        if (setup.sync_ms > 0)
            ExpectReplicasAgree(&world, setup, KeysPut(world));
    }
    ExpectFinalReadsLoseNothing(&world, setup);
    world.Close();
}

} // namespace judge
