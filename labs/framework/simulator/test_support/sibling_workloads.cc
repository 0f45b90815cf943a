#include "simulator/sibling_workloads.h"

#include "simulator/node_numbers.h"
#include "simulator/replay/step_recorder.h"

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

void ExpectRacingPutsLoseNothing(Trial &t, const Setup &setup, uint32_t rounds)
{
    World world(t, setup);

    for (uint32_t client = 0; client < 2; client++) {
        std::vector<ClientOperation> operations;

        for (uint32_t round = 0; round < rounds; round++) {
            operations.push_back(GetVia(Node(1 + client), "x"));
            operations.push_back(
                PutVia(Node(3), "x", ValueName(client + 2 * round))
                    .WithContext());
        }
        world.Client(operations);
    }
    world.Run();
    world.Expect(NothingIsLost(world.Operations(), {}));
    world.Close();
}

// Runs an operation at the node `entry`, and crashes the node `victim` after
// `effects` effects. Returns false if the victim has fewer effects than that.
static bool RunWithCrash(Trial &t, const Setup &setup, bool is_put,
                         uint32_t entry, uint32_t victim, uint64_t effects)
{
    const std::string rule = "requests succeed again after a node has "
                             "crashed and restarted";
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const uint32_t a = replicas[0], b = replicas[1], c = replicas[2],
                   other = OthersThan(setup, replicas)[0];
    const uint64_t wait_ms = 3 * setup.retry_ms;
    // All writes survive. Losing the last write is equivalent to crashing
    // before it.
    const Nemesis crash = ParseNemesis(
        Format("at 0 crash {} after {} keep 1000", IdOf(victim), effects), "");
    World world(t, setup);
    const auto get = [&](uint32_t node) {
        const int op = world.BeginGet(node, "x");

        Await(&world, op, wait_ms);
        ExpectReplyCode(&world, op, DYN_OK, rule);
        return op;
    };

    // Node a misses the first put. It coordinates all later puts, and needs
    // node b for a quorum.
    CutFrom(&world, a, {c});
    CutFrom(&world, other, {b, c});
    PutValue(&world, c, "x", "old", kWithoutContext, wait_ms, rule);
    int context = get(c);
    world.Follow(crash.lines.at(0));
    world.Quiet(1);
    // A node that polls may crash in a timer handler, before any request.
    if (!world.IsUp(victim)) {
        world.Close();
        return true;
    }
    const int op = is_put ? world.PutAfter(entry, "x", "a", context)
                          : world.BeginGet(entry, "x");
    for (int ms = 0; ms < 10 && world.IsUp(victim); ms++)
        world.Quiet(1);
    if (world.IsUp(victim)) {
        world.Close();
        return false;
    }
    world.Restart(victim);
    if (victim != entry)
        Await(&world, op, setup.give_up_ms + wait_ms);
    // After a failed put, the client tries again with the same context.
    if (is_put && Succeeded(OperationOf(world, op)))
        context = get(c);
    PutValue(&world, entry, "x", "b", context, wait_ms, rule);
    get(c);
    get(a);
    world.Expect(NothingIsLost(world.Operations(), {}));
    world.Close();
    return true;
}

void ExpectSurvivesCrashAfterEachEffect(Trial &t, const Setup &setup,
                                        NodeRole role)
{
    constexpr uint64_t kMaxEffects = 100; // limits the running time
    const std::vector<uint32_t> replicas = ReplicasOf(setup, "x");
    const bool forwarded = role == NodeRole::ForwardingNode ||
                           role == NodeRole::ForwardedCoordinator;
    const uint32_t entry =
        forwarded ? OthersThan(setup, replicas)[0] : replicas[0];
    const uint32_t victim = role == NodeRole::ForwardingNode ? entry
                            : role == NodeRole::Replica      ? replicas[1]
                                                             : replicas[0];

    for (uint64_t effects = 1; effects <= kMaxEffects; effects++)
        if (!RunWithCrash(t, setup, role != NodeRole::GetCoordinator, entry,
                          victim, effects))
            break;
}

// Implements GetValues. If `guarded` is not NULL, unexpected values are
// declared as harmful.
static int GetAndCompare(Trial *guarded, World *world, uint32_t node,
                         const std::string &key,
                         std::vector<std::string> values, uint64_t ms,
                         const std::string &rule,
                         const std::vector<int> &because)
{
    const int op = world->BeginGet(node, key);

    Await(world, op, ms);
    ExpectReplyCode(world, op, DYN_OK, rule);
    Operation seen = OperationOf(*world, op), expected = seen;
    std::ranges::sort(seen.values);
    std::ranges::sort(values);
    expected.values = values;
    if (seen.values != values) {
        std::set<int> ops = {op};

        ops.insert(because.begin(), because.end());
        // Report the puts that wrote the missing or unexpected values. If a
        // value is missing, also report the puts that wrote the returned
        // values, since one of those puts must have overwritten the missing
        // value.
        const bool misses = !std::ranges::includes(seen.values, values);
        for (const Operation &put : world->Operations()) {
            const auto found = std::ranges::count(seen.values, put.value);

            if (put.is_put && put.key == key &&
                (found != std::ranges::count(values, put.value) ||
                 (misses && found > 0)))
                ops.insert(put.id);
        }
        if (world->Recorder() != nullptr)
            world->Recorder()->Expect(op, ExpectedValues(values));
        if (guarded != nullptr)
            guarded->Guards(misses ? Harm::LostWrite : Harm::Unsafe);
        world->Break(rule,
                     DescribeOperation(seen) + " returned " + Outcome(seen) +
                         "; expected " + Outcome(expected),
                     {ops.begin(), ops.end()});
    }
    return op;
}

int GetValues(World *world, uint32_t node, const std::string &key,
              std::vector<std::string> values, uint64_t ms,
              const std::string &rule, const std::vector<int> &because)
{
    return GetAndCompare(nullptr, world, node, key, std::move(values), ms, rule,
                         because);
}

int GetLatestValues(Trial &t, World *world, uint32_t node,
                    const std::string &key, std::vector<std::string> values,
                    uint64_t ms, const std::string &rule,
                    const std::vector<int> &because)
{
    return GetAndCompare(&t, world, node, key, std::move(values), ms, rule,
                         because);
}

int PutValue(World *world, uint32_t node, const std::string &key,
             const std::string &value, int get, uint64_t ms,
             const std::string &rule)
{
    const int op = get < 0 ? world->BeginPut(node, key, value)
                           : world->PutAfter(node, key, value, get);

    Await(world, op, ms);
    ExpectReplyCode(world, op, DYN_OK, rule);
    return op;
}

} // namespace judge
