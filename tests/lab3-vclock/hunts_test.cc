// hunts_test.cc: searches for runs in which the Dynamo paper's vector clocks
// fail. Students run these searches against their own part C with `make
// search-lab3`.
//
// Each search violates exactly one of the preconditions of vclock_program's
// guarantees.
#include "lab3-vclock/store_fixture.h"
#include "simulator/generator.h"

namespace judge
{
namespace
{

// Runs a random case, and reports it as a match if its first consistency
// violation is of the kind `pattern`.
void Search(Trial &t, const Preset &preset, const std::string &pattern)
{
    const RandomCase drawn = DrawCase(t, preset);
    World world(t, drawn.setup);

    drawn.Run(&world);
    if (const Finding finding = drawn.Check(world.Operations());
        finding.pattern == pattern) {
        t.Hit();
        world.Expect(finding);
    }
    world.Close();
}

HUNT(Race, LosesAWrite, /*cases=*/16, /*explored=*/3000, "race",
     "If two clients put through the same coordinator, every acknowledged "
     "put is either returned by later gets or superseded by a client that "
     "had read it.")
{
    Setup setup = StoreOf("vclock", /*nodes=*/1, /*n=*/1, /*r=*/1, /*w=*/1);

    setup.read_at_the_end = false;
    Search(t,
           {.setup = setup,
            .features = kQuorums,
            .always = kSharedCoordinators,
            .steps = 12},
           "lost write");
}

// Each of twelve replicas has its own client, so clocks get truncated. Some
// replicas miss puts, and node 1's physical clock is `slow_ms` behind.
void SearchTruncation(Trial &t, const std::string &pattern, int64_t slow_ms)
{
    Setup setup = StoreOf("vclock", /*nodes=*/12, /*n=*/12, /*r=*/7, /*w=*/6);

    // Short timers keep the whole run within about a second.
    setup.retry_ms = 5;
    setup.give_up_ms = 50;
    if (slow_ms > 0)
        setup.ahead_ms[Node(1)] = -slow_ms;
    Search(
        t,
        {.setup = setup, .faults = {.strike = 1, .cuts = true}, .steps = 100},
        pattern);
}

HUNT(TruncatedStore, MakesAFalseConflict, /*cases=*/4, /*explored=*/3000,
     "part-d",
     "A get never returns a value together with a value that supersedes it.")
{
    SearchTruncation(t, "kept too long", /*slow_ms=*/0);
}

// This search succeeds only if truncation drops the new version's own entry,
// which siblings.h forbids.
HUNT(TruncatedStore, LosesAWrite, /*cases=*/4, /*explored=*/600, "part-d",
     "Every acknowledged put is either returned by later gets or superseded "
     "by a client that had read it.")
{
    SearchTruncation(t, "lost write", /*slow_ms=*/1000);
}

} // namespace
} // namespace judge
