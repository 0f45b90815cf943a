#include "harness/world/sibling_workloads.h"

#include <algorithm>
#include <set>

namespace judge
{

Setup StoreOf(const std::string &program, uint32_t nodes, uint32_t n,
              uint32_t r, uint32_t w)
{
    Setup setup;

    setup.program = program;
    setup.nodes = nodes;
    setup.n = n;
    setup.r = r;
    setup.w = w;
    return setup;
}

void AddReadModifyWriteClients(Trial &t, World *world, const Setup &setup,
                               const ReadModifyWriteLoad &shoppers)
{
    uint64_t number = 0;

    for (int client = 0; client < shoppers.clients; client++) {
        std::vector<ClientOperation> operations;

        for (uint64_t rounds = t.Choose(shoppers.rounds + 1); rounds > 0;
             rounds--) {
            ClientOperation next;

            next.key = "x" + (shoppers.keys > 1
                                  ? std::to_string(t.Choose(shoppers.keys) + 1)
                                  : "");
            next.node = static_cast<uint32_t>(t.Choose(setup.nodes));
            next.after_ms = static_cast<uint32_t>(t.Choose(shoppers.pause_ms));
            const bool reads = shoppers.apart || t.Choose(4) != 3;
            if (reads)
                operations.push_back(next);
            next.is_put = true;
            next.value = ValueName(number++);
            next.with_context = true;
            next.after_ms = static_cast<uint32_t>(t.Choose(shoppers.pause_ms));
            if (shoppers.apart) {
                next.node =
                    ReplicasOf(setup, next.key)[static_cast<size_t>(client)];
                next.no_failover = next.requires_read = true;
            } else {
                next.node = static_cast<uint32_t>(t.Choose(setup.nodes));
            }
            operations.push_back(next);
        }
        world->Client(operations);
    }
}

void ExpectWorkloadLosesNothing(Trial &t, const Setup &setup,
                                const ReadModifyWriteLoad &shoppers,
                                const CausalRules &rules)
{
    World world(t, setup);

    AddReadModifyWriteClients(t, &world, setup, shoppers);
    world.Run();
    world.Expect(NothingIsLost(world.Operations(), rules));
    world.Close();
}

void ExpectRacingPutsLoseNothing(Trial &t, const Setup &setup)
{
    World world(t, setup);

    for (uint32_t client = 0; client < 2; client++)
        world.Client({{false, "x", "", client, 0},
                      {true, "x", ValueName(client), 2, 0, true},
                      {false, "x", "", client, 0},
                      {true, "x", ValueName(client + 2), 2, 0, true}});
    world.Run();
    world.Expect(NothingIsLost(world.Operations(), {}));
    world.Close();
}

int GetValues(World *world, uint32_t node, const std::string &key,
              std::vector<std::string> values, uint64_t ms,
              const std::string &rule, const std::vector<int> &because)
{
    const int op = world->Invoke(node, false, key, "");

    Await(world, op, ms);
    ExpectReplyCode(world, op, DYN_OK, rule);
    Operation seen = OperationOf(*world, op), expected = seen;
    std::sort(seen.values.begin(), seen.values.end());
    std::sort(values.begin(), values.end());
    expected.values = values;
    if (seen.values != values) {
        std::set<int> ops = {op};

        ops.insert(because.begin(), because.end());
        // Report the puts that wrote the missing or unexpected values. If a
        // value is missing, also report the puts that wrote the returned
        // values, since one of those puts must have overwritten the missing
        // value.
        const bool misses =
            !std::includes(seen.values.begin(), seen.values.end(),
                           values.begin(), values.end());
        for (const Operation &put : world->Operations()) {
            const auto found =
                std::count(seen.values.begin(), seen.values.end(), put.value);

            if (put.is_put && put.key == key &&
                (found != std::count(values.begin(), values.end(), put.value) ||
                 (misses && found > 0)))
                ops.insert(put.id);
        }
        world->Break(rule,
                     DescribeOperation(seen) + " returned " + Outcome(seen) +
                         "; expected " + Outcome(expected),
                     {ops.begin(), ops.end()});
    }
    return op;
}

int PutValue(World *world, uint32_t node, const std::string &key,
             const std::string &value, int get, uint64_t ms,
             const std::string &rule)
{
    const int op = get < 0 ? world->Invoke(node, true, key, value)
                           : world->PutAfter(node, key, value, get);

    Await(world, op, ms);
    ExpectReplyCode(world, op, DYN_OK, rule);
    return op;
}

} // namespace judge
