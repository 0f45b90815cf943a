// queries.cc: runs function calls or a simulated scenario on a host, and prints
// the outcome as JSON. Check-off sheets (labs/framework/checkoff_questions) use
// these commands to find out what a student's code does.
#include "cluster/launcher/commands.h"
#include "cluster/launcher/console.h"
#include "cluster/stage/replicas.h"
#include "cluster/stage/simulated_stage.h"
#include "judge/calls/session.h"
#include "judge/support/lab_file.h"
#include "scenario/interpreter/interpreter.h"
#include "simulator/monitors/monitor_list.h"

#include <iostream>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

using nlohmann::json;

// Prints the result of `query`, or {"failure": text} if the student's code
// crashes, hangs or reaches a stub.
int PrintOutcome(const std::function<json()> &query)
{
    json outcome;

    try {
        outcome = query();
    } catch (const Violation &violation) {
        outcome = {{"failure", DescribeFailure(violation)}};
    }
    Print(outcome.dump(-1, ' ', true, json::error_handler_t::replace) + "\n");
    return 0;
}

void ConvertByteStrings(json &value)
{
    if (value.is_object())
        value = json::binary(value.at("bytes").get<std::vector<uint8_t>>());
    else if (value.is_array())
        for (json &element : value)
            ConvertByteStrings(element);
}

json MakeCalls(const json &calls)
{
    Session session(TheLab().limits);
    json replies = json::array();

    for (const json &call : calls) {
        const std::string function = call.at(0);
        json arguments(call.begin() + 1, call.end());

        ConvertByteStrings(arguments);
        replies.push_back(session.Call(function, function, arguments));
        if (session.EndsWithUnimplemented())
            throw Violation{ViolationKind::Expectation, "",
                            function + " is not implemented yet"};
    }
    return {{"replies", replies}};
}

json DescribeNode(Stage &stage, node_id node, const std::string &key)
{
    const KeyCopy replica = ReplicasAt(stage, node, {key})[0];
    json hints = json::array();

    for (const StoredHint &hint : HintsAt(stage, node))
        if (hint.key == key)
            hints.push_back(
                {{"owner", hint.owner}, {"values", hint.replica.values}});
    return {
        {"values", replica.values}, {"text", replica.text}, {"hints", hints}};
}

json Simulate(const Setup &setup, const Nemesis &script, const std::string &key)
{
    Trial trial(nullptr, Choices(1));

    trial.Trace("");
    SimulatedStage stage(trial, setup);
    CheckCoordinator(stage, 1);
    Interpreter interpreter(stage, {[](auto &) {}, ThrowIfInterrupted}, 1);
    json nodes = json::array();

    interpreter.RunScript(script);
    for (const node_id node : stage.Nodes())
        nodes.push_back(DescribeNode(stage, node, key));
    return {{"owners", OwnersOf(stage, key)},
            {"nodes", nodes},
            {"trace", interpreter.Trace()}};
}

} // namespace

int QueryCalls(const LaunchOptions &options)
{
    if (options.hosts.size() != 1)
        throw UsageError("specify one host program, as in --host=lab1=FILE");
    UseHostOfLab(options, options.hosts.begin()->first);
    try {
        return PrintOutcome([] { return MakeCalls(json::parse(std::cin)); });
    } catch (const json::exception &error) {
        throw UsageError(std::string("the input is not a list of calls: ") +
                         error.what());
    }
}

int QueryScenario(LaunchOptions options)
{
    if (!options.Has("scenario") || !options.Has("key"))
        throw UsageError("specify --scenario=FILE and --key=KEY");
    const Nemesis script = ReadNemesis(options.Text("scenario"));

    for (const auto &[setting, value] : script.cluster)
        options.AddSetting(setting, value);
    const Setup setup = SimulatedSetup(ClusterOf(options), script);

    UseHostOf(options, setup.program);
    DisableMonitors(); // the run must go on even if a node breaks the protocol
    return PrintOutcome(
        [&] { return Simulate(setup, script, options.Text("key")); });
}

} // namespace judge
