// lab4_scenarios.cc: conformance scenarios for fallback nodes, hints, lost
// disks and anti-entropy. The keys x3, x12 and x15 have the owners 2, 1 and 3.
// The client "blind" never reads, so its puts have no context.
#include "kit/conformance/scenario_run.h"

namespace judge
{
namespace
{

Setup Strict(uint32_t nodes, uint32_t r, uint32_t w)
{
    Setup setup = ConformanceCluster("dynamo", nodes, r, w);

    setup.handoff_ms = 100;
    return setup;
}

Setup Sloppy(uint32_t nodes, uint32_t r, uint32_t w)
{
    Setup setup = Strict(nodes, r, w);

    setup.sloppy = 1;
    return setup;
}

Setup WithAntiEntropy(Setup setup)
{
    setup.sync_ms = 100;
    return setup;
}

// Two of the three owners are down, and W is 2. Puts and gets succeed because
// both go to the same fallback nodes.
constexpr char kOthersStandIn[] = R"(
    put x3 a at 2
    crash 1 3
    put x12 b at 2
    get x12 at 2
    expect b
    get x12 at 4
    expect b
    blind put x12 c at 5
    get x12 at 4
    expect b c
    restart 1 3
    settle
    get x3 at 1
    expect a
    get x3 at 2
    expect a
    get x3 at 3
    expect a
    get x12 at 1
    expect b c
    get x12 at 2
    expect b c
    get x12 at 3
    expect b c
    get x12 at 4
    expect b c
    get x12 at 5
    expect b c
)";

constexpr char kStrictRefuses[] = R"(
    put x3 a at 2
    crash 1 3
    put x12 b at 2
    expect unavailable
    get x12 at 2
    expect unavailable
    get x12 at 4
    expect unavailable
    restart 1 3
    get x3 at 1
    expect a
    get x3 at 2
    expect a
    get x3 at 3
    expect a
)";

// Three fallback nodes accept the puts, and later hand them off to the owners.
constexpr char kAllOwnersDown[] = R"(
    crash 1 2 3
    put x3 a at 4
    get x3 at 5
    expect a
    get x3 at 6
    expect a
    put x3 b at 5
    restart 1 2 3
    settle
    crash 4 5 6
    get x3 at 1
    expect b
    get x3 at 2
    expect b
    get x3 at 3
    expect b
)";

// With R = 1, an isolated node returns its local data.
constexpr char kOwnerComesBack[] = R"(
    put x3 a at 2
    settle
    crash 3
    get x3 at 2
    expect a
    get x12 at 2
    expect nothing
    get x15 at 2
    expect nothing
    put x3 b at 1
    put x12 b at 1
    put x15 b at 1
    restart 3
    settle
    cut 3 from others
    get x3 at 3
    expect b
    get x12 at 3
    expect b
    get x15 at 3
    expect b
)";

// A fallback node accepts the put on behalf of the paused owner.
constexpr char kOwnerIsPaused[] = R"(
    put x3 a at 2
    settle
    get x3 at 2
    expect a
    pause 1
    put x3 b at 3
    resume 1
    settle
    cut 1 from others
    get x3 at 1
    expect b
)";

// Each side of the partition has enough nodes for a sloppy quorum. After
// handoff, the two sides' puts are siblings.
constexpr char kTwoSidesOfACut[] = R"(
    put x3 a at 2
    settle
    get x3 at 1
    expect a
    cut 2 4 5 from others
    put x3 b at 2
    put x3 c at 1
    heal
    settle
    get x3 at 1
    expect b c
    get x3 at 3
    expect b c
    get x3 at 4
    expect b c
    get x3 at 5
    expect b c
    get x3 at 6
    expect b c
    get x3 at 2
    expect b c
    put x3 d at 1
    get x3 at 4
    expect d
)";

// Hinted handoff restores only the puts that an owner missed while it was down.
// The replicas of x3 never agree, so `settle` would fail.
constexpr char kHintsAfterALostDisk[] = R"(
    put x3 a at 2
    settle
    crash 3
    put x12 b at 2
    wipe 3
    wait 2000
    cut 3 from others
    get x3 at 3
    expect nothing
    get x12 at 3
    expect b
)";

// Anti-entropy also restores the earlier contents of the disk.
constexpr char kAllAfterALostDisk[] = R"(
    put x3 a at 2
    settle
    crash 3
    put x12 b at 2
    wipe 3
    settle
    cut 3 from others
    get x3 at 3
    expect a
    get x12 at 3
    expect b
)";

// A node that loses its disk also loses its counter. If it kept its old actor
// ID, it would count from 1 again, and its new puts would collide with its
// earlier ones.
constexpr char kCoordinatesWithoutItsDisk[] = R"(
    blind put x a at 1
    blind put x b at 1
    settle
    wipe 1
    blind put x c at 1
    settle
    get x at 2
    expect a b c
    put x d at 1
    get x at 3
    expect d
    settle
    wipe 1
    blind put x e at 1
    settle
    get x at 1
    expect d e
    get x at 2
    expect d e
    get x at 3
    expect d e
)";

} // namespace

std::vector<ConformanceScenario> Lab4Scenarios()
{
    return {
        {"FailureOthersStandIn", Sloppy(5, 2, 2), kOthersStandIn},
        {"FailureStrictRefuses", Strict(5, 2, 2), kStrictRefuses},
        {"FailureAllOwnersDown", Sloppy(6, 2, 2), kAllOwnersDown},
        {"FailureHintedHandoff", Sloppy(5, 1, 2), kOwnerComesBack},
        {"FailureAntiEntropyAlone", WithAntiEntropy(Strict(5, 1, 2)),
         kOwnerComesBack},
        {"FailureOwnerIsPaused", Sloppy(5, 1, 3), kOwnerIsPaused},
        {"FailureTwoSidesOfACut", Sloppy(6, 2, 2), kTwoSidesOfACut},
        {"FailureHintsAfterALostDisk", Sloppy(5, 1, 2), kHintsAfterALostDisk},
        {"FailureAllAfterALostDisk", WithAntiEntropy(Strict(5, 1, 2)),
         kAllAfterALostDisk},
        {"FailureCoordinatesWithoutItsDisk", WithAntiEntropy(Strict(3, 2, 2)),
         kCoordinatesWithoutItsDisk},
    };
}

} // namespace judge
