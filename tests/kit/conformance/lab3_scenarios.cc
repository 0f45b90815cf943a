// lab3_scenarios.cc: conformance scenarios for siblings and contexts. The
// client "blind" never reads, so its puts have no context.
#include "kit/conformance/scenario_run.h"

namespace judge
{
namespace
{

constexpr char kReplaceWhatWasRead[] = R"(
    get x at 1
    expect nothing
    put x "" at 1
    get x at 2
    expect ""
    get y at 3
    expect nothing
    put x b at 3
    get x at 1
    expect b
    put x c at 2
    get x at 1
    expect c
    get x at 2
    expect c
    get x at 3
    expect c
)";

// Sends two puts with the same context, through node `first` and node 2.
std::string PutsWithOneContext(const std::string &first)
{
    return R"(
        put x a at 1
        get x at 3
        expect a
        put x b at )" +
           first + R"(
        put x c at 2
        get x at 1
        expect b c
        get x at 3
        expect b c
        get x at 2
        expect b c
        put x d at 3
        get x at 1
        expect d
    )";
}

// Puts without a context all become siblings, even if their values are equal.
constexpr char kBlindPuts[] = R"(
    blind put x a at 1
    blind put x b at 1
    blind put x c at 2
    blind put x a at 3
    get x at 1
    expect a a b c
    get x at 2
    expect a a b c
    blind put x late at 3
    put x d at 1
    get x at 2
    expect d late
)";

void SendBadContexts(ScenarioRun &run)
{
    Operation other_key = PutRequest(3, "y", "b");

    run.Send(PutRequest(1, "x", "a"), DYN_ECORRUPT, "rubbish");
    run.Run(R"(
        get x at 2
        expect nothing
        blind put x a at 1
        alice get x at 2
        expect a
    )");
    other_key.context_of = run.stage.Operations().back().id;
    run.Send(other_key, DYN_ECORRUPT);
    run.Send(PutRequest(3, "x", "b"), DYN_ECORRUPT, "rubbish");
    run.Run(R"(
        get y at 1
        expect nothing
        get x at 1
        expect a
        alice put x c at 1
        get x at 2
        expect c
    )");
}

constexpr char kVersionsOneNodeDown[] = R"(
    put x a at 1
    get x at 2
    expect a
    crash 3
    put x b at 1
    put x c at 2
    get x at 1
    expect b c
    restart 3
    get x at 3
    expect b c
    crash 1
    get x at 3
    expect b c
    put x d at 3
    restart 1
    crash 2
    get x at 1
    expect d
)";

constexpr char kVersionsTwoOfThreeDown[] = R"(
    put x a at 1
    crash 2 3
    get x at 1
    expect unavailable
    restart 2
    get x at 1
    expect a
    get x at 2
    expect a
    put x b at 2
    get x at 1
    expect b
)";

// Each side of the partition accepts a put, and both values survive when the
// partition heals.
constexpr char kVersionsTwoSidesOfACut[] = R"(
    put x a at 1
    get x at 2
    expect a
    cut 1 from others
    put x b at 1
    put x c at 2
    heal
    get x at 3
    expect b c
    put x d at 1
    get x at 2
    expect d
)";

// The coordinator must continue from the counter that it stored.
constexpr char kVersionsAllNodesDown[] = R"(
    put x a at 1
    get x at 2
    expect a
    put x b at 2
    put x c at 2
    crash all
    restart all
    put x d at 2
    get x at 1
    expect b c d
)";

// The replicas of x are 5, 1 and 2, so nodes 3 and 4 forward their puts.
constexpr char kForwardedPuts[] = R"(
    get x at 3
    expect nothing
    put x a at 3
    get x at 4
    expect a
    crash 3
    put x b at 4
    restart 3
    get x at 3
    expect b
    put x c at 3
    get x at 4
    expect c
)";

void ForwardABadContext(ScenarioRun &run)
{
    run.Send(PutRequest(3, "x", "d"), DYN_ECORRUPT, "rubbish");
    run.Run(R"(
        crash 1
        get x at 4
        expect c
        put x e at 4
        get x at 5
        expect e
    )");
}

} // namespace

std::vector<ConformanceScenario> Lab3Scenarios()
{
    const Setup clocks = ConformanceCluster("vclock", 3, 2, 2);
    const Setup dots = ConformanceCluster("dvv", 3, 2, 2);

    return {
        {"ClocksReplaceWhatWasRead", clocks, kReplaceWhatWasRead},
        {"DotsReplaceWhatWasRead", dots, kReplaceWhatWasRead},
        {"ClocksOfTwoCoordinators", clocks, PutsWithOneContext("1")},
        {"DotsOfTwoCoordinators", dots, PutsWithOneContext("1")},
        {"DotsOfOneCoordinator", dots, PutsWithOneContext("2")},
        {"BlindPuts", dots, kBlindPuts},
        {"ClocksRefuseBadContexts", clocks, "", SendBadContexts},
        {"DotsRefuseBadContexts", dots, "", SendBadContexts},
        {"VersionsOneNodeDown", dots, kVersionsOneNodeDown},
        {"VersionsTwoOfThreeDown", dots, kVersionsTwoOfThreeDown},
        {"VersionsTwoSidesOfACut", ConformanceCluster("dvv", 3, 3, 1),
         kVersionsTwoSidesOfACut},
        {"VersionsAllNodesDown", dots, kVersionsAllNodesDown},
        {"ClocksOfForwardedPuts", ConformanceCluster("vclock", 5, 2, 2),
         kForwardedPuts, ForwardABadContext},
        {"DotsOfForwardedPuts", ConformanceCluster("dvv", 5, 2, 2),
         kForwardedPuts, ForwardABadContext},
    };
}

} // namespace judge
