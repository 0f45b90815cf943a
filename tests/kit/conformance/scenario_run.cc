#include "kit/conformance/scenario_run.h"

#include "cluster/stage/simulated_stage.h"

namespace judge
{
namespace
{

// Simulated time to wait after each command; much longer than a message takes.
constexpr uint32_t kSettleMs = 200;
constexpr uint32_t kJitterUs = 3000; // maximum jitter of a simulated message

// The client used for requests that bypass the interpreter.
constexpr int kTestClient = -1;

std::string ResultOf(const Operation &operation)
{
    if (operation.returned == kNever)
        return "unanswered";
    if (operation.code != DYN_OK || operation.is_put)
        return dyn_error_name(operation.code);
    const std::string values = ExpectedValues(operation.values);

    // The hash keeps long values distinct.
    return values.size() <= 60
               ? values
               : Format("hash {}", std::hash<std::string>()(values));
}

} // namespace

ScenarioRun::ScenarioRun(Stage &on)
    : stage(on), interpreter_(on, {[](const std::string &) {}, [] {}}, 0)
{
}

void ScenarioRun::Run(const std::string &commands)
{
    const std::vector<NemesisLine> lines =
        ParseNemesis(commands, "scenario").lines;

    for (size_t i = 0; i < lines.size(); i++) {
        const NemesisLine &line = lines[i];
        const size_t failed = interpreter_.FailedExpectations();
        const bool has_expect = i + 1 < lines.size() &&
                                lines[i + 1].command->id == CommandId::Expect;

        interpreter_.Run(line);
        if (interpreter_.FailedExpectations() > failed ||
            (line.command->id == CommandId::Put && !line.scheduled &&
             !has_expect && interpreter_.LastOutcome() != "ok"))
            Fail(Format("line {}: {}", line.number, line.text));
    }
}

void ScenarioRun::Send(Operation request, int code, const std::string &context)
{
    request.client = kTestClient;
    const int op = stage.Invoke(request, context);

    for (uint32_t ms = 0; ms < kSettleMs; ms += kTickMs)
        stage.Advance(kTickMs);
    if (const Operation &sent = stage.Operations().at(size_t(op));
        sent.returned == kNever || sent.code != code)
        Fail(Format("{}: expected {}, but got {}", DescribeOperation(sent),
                    dyn_error_name(code), ResultOf(sent)));
}

void ScenarioRun::Fail(const std::string &text)
{
    failures_ += Format("{}: {}\n", kFailedCheck, text);
}

std::string ScenarioRun::Replies() const
{
    std::string text;

    for (const Operation &operation : stage.Operations())
        if (operation.client != kTestClient)
            text += Format(
                "{}{} at {}: {}\n", operation.is_put ? "put " : "get ",
                Quoted(operation.key), operation.node, ResultOf(operation));
    return text + failures_;
}

Operation GetRequest(node_id node, const std::string &key)
{
    Operation get;

    get.node = node;
    get.key = key;
    return get;
}

Operation PutRequest(node_id node, const std::string &key,
                     const std::string &value)
{
    Operation put = GetRequest(node, key);

    put.is_put = true;
    put.value = value;
    return put;
}

Setup ConformanceCluster(const char *program, uint32_t nodes, uint32_t r,
                         uint32_t w)
{
    Setup setup;

    setup.program = program;
    setup.nodes = nodes;
    setup.n = 3;
    setup.r = r;
    setup.w = w;
    setup.ring = {RING_TOKENS, 8, 64, 0};
    return setup;
}

std::string RepliesOn(Stage &stage, const ConformanceScenario &scenario)
{
    ScenarioRun run(stage);

    run.Run(scenario.commands);
    if (scenario.then != nullptr)
        scenario.then(run);
    return run.Replies();
}

std::string SimulatedReplies(const ConformanceScenario &scenario, uint64_t seed)
{
    Trial trial(nullptr, Choices(seed));
    Setup setup = scenario.cluster;

    setup.faults.jitter_us = kJitterUs;
    SimulatedStage stage(trial, setup, kSettleMs);
    const std::string replies = RepliesOn(stage, scenario);

    stage.Close();
    return replies;
}

} // namespace judge
