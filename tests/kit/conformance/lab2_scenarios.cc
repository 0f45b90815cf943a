// lab2_scenarios.cc: conformance scenarios for the registers of lab 2.
#include "kit/conformance/scenario_run.h"

namespace judge
{
namespace
{

// Runs a put or get through `node`, and checks its result.
void RunAt(ScenarioRun &run, const std::string &command, size_t node,
           const std::string &expected = "ok")
{
    run.Run(Format("{} at {}\nexpect {}", command, node, expected));
}

// ---- No faults ----

constexpr char kMissingDiffersFromEmpty[] = R"(
    get x at 1
    expect nothing
    get x at 3
    expect nothing
    put x "" at 2
    get x at 1
    expect ""
    get x at 3
    expect ""
    get y at 3
    expect nothing
)";

void OverwriteAtEachNode(ScenarioRun &run)
{
    const size_t nodes = run.stage.Nodes().size();

    for (size_t i = 0; i < 2 * nodes; i++) {
        const std::string value = Format("v{}", i);

        RunAt(run, "put x " + value, 1 + i % nodes);
        RunAt(run, "get x", 1 + (i + 1) % nodes, value);
        RunAt(run, "get x", 1 + (i + 2) % nodes, value);
    }
}

void WriteManyKeys(ScenarioRun &run)
{
    constexpr size_t kNodes = 5, kKeys = 24;
    const auto key = [](size_t i) { return Format("key{}", i); };

    for (size_t i = 0; i < kKeys; i++)
        RunAt(run, Format("put {} old-{}", key(i), key(i)), 1 + i % kNodes);
    for (size_t i = 0; i < kKeys; i += 3)
        RunAt(run, "put " + key(i) + " new-" + key(i), 1 + (i + 1) % kNodes);
    for (size_t i = 0; i < kKeys; i++)
        RunAt(run, "get " + key(i), 1 + (i + 2) % kNodes,
              (i % 3 == 0 ? "new-" : "old-") + key(i));
    RunAt(run, "get key", 1, "nothing");
    RunAt(run, "get " + key(kKeys), 2, "nothing");
}

// ---- Invalid and borderline requests ----

void SendRequestsAtTheLimits(ScenarioRun &run)
{
    const std::string key(KEY_SIZE_MAX, 'k'), value(VALUE_SIZE_MAX, 'v');

    // Only real nodes can receive requests that exceed the limits.
    if (!run.stage.IsSimulated()) {
        for (const std::string &invalid : {std::string(), key + "k"}) {
            run.Send(GetRequest(1, invalid), DYN_EINVAL);
            run.Send(PutRequest(2, invalid, "a"), DYN_EINVAL);
        }
        run.Send(PutRequest(3, "x", value + "v"), DYN_EINVAL);
    }
    RunAt(run, "get x", 1, "nothing");
    run.Send(PutRequest(1, key, value), DYN_OK); // too long for a scenario
    RunAt(run, "get " + key, 2);
    if (run.stage.Operations().back().values != std::vector{value})
        run.Fail("the longest value was not returned");
    RunAt(run, "put " + key + " a", 3);
    RunAt(run, "get " + key, 1, "a");
}

constexpr char kAnyBytes[] = R"(
    put "\x00" one at 2
    put "\x00\x00" two at 3
    get "\x00" at 1
    expect one
    get "\x00\x00" at 1
    expect two
    put "\x0d\x0a" "$1\x0d\x0a" at 3
    get "\x0d\x0a" at 2
    expect "$1\x0d\x0a"
)";

void WriteEveryByte(ScenarioRun &run)
{
    std::string bytes;

    for (int i = 0; i < 256; i++)
        bytes += static_cast<char>(i);
    const std::string word = ScriptWord(bytes);
    RunAt(run, Format("put {} {}", word, word), 1);
    RunAt(run, "get " + word, 2, word);
}

// ---- Node failures ----

// Node 3 misses the put of b, and must not return its stale value.
constexpr char kOneNodeDown[] = R"(
    put x a at 1
    crash 3
    get x at 2
    expect a
    put x b at 1
    get x at 2
    expect b
    restart 3
    crash 1
    get x at 3
    expect b
    put x c at 3
    restart 1
    get x at 1
    expect c
)";

constexpr char kTwoNodesDown[] = R"(
    put x a at 3
    crash 2 3
    get x at 1
    expect unavailable
    put y b at 1
    expect unavailable
    restart 2
    get x at 1
    expect a
    put x c at 2
    restart 3
    get x at 3
    expect c
)";

constexpr char kAllNodesDown[] = R"(
    put x a at 1
    put y b at 2
    put x c at 3
    crash all
    restart all
    get x at 2
    expect c
    get y at 3
    expect b
    get z at 1
    expect nothing
)";

// If a node restarted its put counter at 1 after a crash, its new puts would be
// mistaken for old ones.
void RestartRepeatedly(ScenarioRun &run)
{
    for (const std::string round : {"1", "2", "3", "4"}) {
        RunAt(run, "put x before" + round, 1);
        run.Run("crash 1\nrestart 1");
        RunAt(run, "get x", 1, "before" + round);
        RunAt(run, "put x after" + round, 1);
        RunAt(run, "get x", 2, "after" + round);
    }
}

// A scheduled request does not wait for its reply.
constexpr char kPausedNode[] = R"(
    put x a at 3
    pause 3
    put x b at 1
    get x at 2
    expect b
    at 0 put y late at 3
    wait 10
    get y at 1
    expect nothing
    at 0 get x at 3
    wait 10
    resume 3
    expect b
    get y at 1
    expect late
    get x at 3
    expect b
)";

constexpr char kPausedNodeThatCrashes[] = R"(
    put x a at 3
    pause 3
    at 0 get x at 3
    at 0 put x never at 3
    wait 10
    crash 3
    expect unanswered
    get x at 1
    expect a
    restart 3
    get x at 3
    expect a
)";

// ---- Network failures ----

constexpr char kMinorityAndMajority[] = R"(
    put x a at 1
    cut 1 from others
    get x at 1
    expect unavailable
    put y b at 1
    expect unavailable
    put x c at 2
    get x at 3
    expect c
    heal
    get x at 1
    expect c
)";

// First node 1 can send but not receive, and then it can receive but not send.
constexpr char kOneWayPartitions[] = R"(
    put x a at 1
    cut 2 3 to 1
    get x at 1
    expect unavailable
    put x b at 2
    get x at 3
    expect b
    heal
    get x at 1
    expect b
    cut 1 to 2 3
    get x at 1
    expect unavailable
    put x c at 3
    get x at 2
    expect c
    heal
    get x at 1
    expect c
)";

void WriteAndReadEverywhere(ScenarioRun &run)
{
    for (const node_id writer : run.stage.Nodes()) {
        const std::string value = Format("v{}", writer);

        RunAt(run, "put x " + value, writer);
        for (const node_id reader : run.stage.Nodes())
            RunAt(run, "get x", reader, value);
    }
}

// ---- Quorum sizes and placement ----

// With R + W <= N, a partitioned node returns its own stale value.
constexpr char kSmallQuorumsMiss[] = R"(
    put x a at 1
    cut 1 from others
    put x b at 2
    get x at 3
    expect b
    get x at 1
    expect a
)";

constexpr char kWriteToAllReplicas[] = R"(
    put x a at 1
    crash 3
    put y b at 1
    expect unavailable
    restart 3
    put x c at 2
    get x at 3
    expect c
)";

// Any node can coordinate a request, and the result depends only on the key's
// replicas. Those of x are 5, 1 and 2, and those of y are 2, 5 and 4.
constexpr char kFiveNodesThreeReplicas[] = R"(
    put x a at 3
    get x at 4
    expect a
    crash 3 4
    get x at 5
    expect a
    put x b at 1
    restart 3 4
    crash 5
    get x at 3
    expect b
    crash 1
    get x at 3
    expect unavailable
    get x at 2
    expect unavailable
    put y c at 4
    get y at 3
    expect c
    restart 5
    get x at 4
    expect b
)";

} // namespace

std::vector<ConformanceScenario> Lab2Scenarios()
{
    const Setup plain = ConformanceCluster("register", 3, 2, 2);
    const Setup five = ConformanceCluster("register", 5, 2, 2);
    Setup masking = ConformanceCluster("masking", 5, 4, 4);

    masking.n = 5;
    masking.f = 1;
    return {
        {"MissingDiffersFromEmpty", plain, kMissingDiffersFromEmpty},
        {"MaskingMissingDiffersFromEmpty", masking, kMissingDiffersFromEmpty},
        {"OverwrittenAtAnotherNode", plain, "", OverwriteAtEachNode},
        {"MaskingOverwrittenAtAnotherNode", masking, "", OverwriteAtEachNode},
        {"ManyKeys", five, "", WriteManyKeys},
        {"BadRequests", plain, "", SendRequestsAtTheLimits},
        {"AnyBytes", plain, kAnyBytes, WriteEveryByte},
        {"OneNodeDown", plain, kOneNodeDown},
        {"MaskingOneNodeDown", masking, kOneNodeDown},
        {"TwoOfThreeDown", plain, kTwoNodesDown},
        {"MaskingTwoOfFiveDown", masking, kTwoNodesDown},
        {"AllNodesDown", plain, kAllNodesDown},
        {"MaskingAllNodesDown", masking, kAllNodesDown},
        {"RepeatedRestarts", plain, "", RestartRepeatedly},
        {"PausedNode", plain, kPausedNode},
        {"MaskingPausedNode", masking, kPausedNode},
        {"PausedNodeThatCrashes", plain, kPausedNodeThatCrashes},
        {"MinorityAndMajority", plain, kMinorityAndMajority},
        {"MaskingMinorityAndMajority", masking, kMinorityAndMajority},
        {"OneWayPartitions", plain, kOneWayPartitions},
        {"OneLinkCut", plain, "cut 1 to 2", WriteAndReadEverywhere},
        {"SmallQuorumsMiss", ConformanceCluster("register", 3, 1, 1),
         kSmallQuorumsMiss},
        {"WriteToAllReplicas", ConformanceCluster("register", 3, 1, 3),
         kWriteToAllReplicas},
        {"FiveNodesThreeReplicas", five, kFiveNodesThreeReplicas},
    };
}

} // namespace judge
