// hunts_test.cc: searches for runs in which the Dynamo paper's vector clocks
// fail. Students run these searches against their own part C with `make
// search-lab3`.
//
// Each search violates exactly one of the preconditions of vclock_program's
// guarantees. Smaller random choices produce smaller workloads, so the runs
// that are found shrink well.
#include "lab3-vclock/store_fixture.h"

namespace judge
{
namespace
{

// Reports the run as a match if its first consistency violation is of the kind
// `pattern`.
void ReportIfFound(Trial &t, World *world, const std::string &pattern)
{
    const Finding finding = NothingIsLost(world->Operations(), {});

    if (finding.pattern != pattern)
        return;
    t.Hit();
    world->Expect(finding);
}

HUNT(Race, LosesAWrite, /*cases=*/16, /*explored=*/3000, "race",
     "If two clients put through the same coordinator, every acknowledged "
     "put is either returned by later gets or superseded by a client that "
     "had read it.")
{
    const auto n = static_cast<uint32_t>(t.Between(1, 3));
    Setup setup =
        StoreOf("vclock", /*nodes=*/n, n, /*r=*/n / 2 + 1, /*w=*/n / 2 + 1);

    setup.order = Order::Chosen;
    setup.read_at_the_end = false;
    World world(t, setup);
    uint64_t number = 0;
    for (int client = 0; client < 2; client++) {
        std::vector<ClientOperation> operations;

        for (uint64_t left = t.Choose(5); left > 0; left--) {
            ClientOperation next;

            next.key = "x";
            next.is_put = t.Choose(2) == 0;
            next.with_context = next.requires_read = next.is_put;
            if (next.is_put)
                next.value = ValueName(number++);
            else
                next.node = DrawNode(t, setup);
            operations.push_back(next);
        }
        world.Client(operations);
    }
    world.Run();
    ReportIfFound(t, &world, "lost write");
    world.Close();
}

// ---- Truncation: twelve replicas, each with its own client ----

constexpr uint32_t kReplicas = 12;

// Returns 0 half of the time, and otherwise a number from `min` to `max`.
uint64_t ZeroOrBetween(Trial &t, uint64_t min, uint64_t max)
{
    const bool is_zero = t.Choose(2) == 0;
    const uint64_t number = t.Between(min, max);

    return is_zero ? 0 : number;
}

// Runs a random number of rounds. In each round, some clients get the key
// concurrently, and then each client puts the key through a different node. One
// node may be isolated for several rounds. After the last round, reads the key
// through each node in turn until the violation appears.
void RunRounds(Trial &t, World *world, const std::string &pattern)
{
    const uint64_t rounds = t.Choose(kReplicas + 2);
    // The ID of the node to isolate, or 0 for none.
    const uint64_t away = ZeroOrBetween(t, 1, kReplicas);
    const uint64_t leaves = t.Choose(4);
    const uint64_t rejoins = leaves + t.Choose(kReplicas);
    uint64_t number = 0;

    for (uint64_t round = 0; round < rounds; round++) {
        const uint64_t first = t.Choose(kReplicas);
        const uint64_t clients = 1 + ZeroOrBetween(t, 0, kReplicas - 1);
        std::vector<std::pair<uint32_t, int>> gets;

        if (away > 0 && round == leaves)
            CutFromAll(world, Node(away));
        if (away > 0 && round == rejoins)
            JoinAll(world);
        for (uint64_t i = 0; i < clients; i++) {
            const auto node = static_cast<uint32_t>((first + i) % kReplicas);

            gets.emplace_back(node, world->BeginGet(node, "x"));
        }
        world->Quiet(/*ms=*/5);
        for (const auto &[node, get] : gets)
            if (Succeeded(OperationOf(*world, get)))
                world->PutAfter(node, "x", ValueName(number++), get);
        world->Quiet(/*ms=*/5);
    }
    JoinAll(world);
    for (const uint32_t node : NodeRange(1, kReplicas)) {
        ReportIfFound(t, world, pattern);
        world->BeginGet(node, "x");
        world->Quiet(/*ms=*/5);
    }
    ReportIfFound(t, world, pattern);
}

// Searches for a violation caused by truncation. One node's clock may be one
// second slow.
void SearchTruncation(Trial &t, const std::string &pattern)
{
    Setup setup = StoreOf("vclock", kReplicas, kReplicas, /*r=*/7, /*w=*/6);

    if (const uint64_t late = ZeroOrBetween(t, 1, kReplicas))
        setup.ahead_ms[Node(late)] = -1000;
    World world(t, setup);
    RunRounds(t, &world, pattern);
    world.Close();
}

HUNT(TruncatedStore, MakesAFalseConflict, /*cases=*/4, /*explored=*/3000,
     "part-d",
     "A get never returns a value together with a value that supersedes it.")
{
    SearchTruncation(t, "kept too long");
}

// This search succeeds only if truncation drops the new version's own entry,
// which siblings.h forbids. With that bug, between one run in 50 and one in 300
// loses a write.
HUNT(TruncatedStore, LosesAWrite, /*cases=*/4, /*explored=*/600, "part-d",
     "Every acknowledged put is either returned by later gets or superseded "
     "by a client that had read it.")
{
    SearchTruncation(t, "lost write");
}

} // namespace
} // namespace judge
