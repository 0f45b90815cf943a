// queries.cc: runs function calls or a simulated scenario on a host, and prints
// the outcome as JSON. Check-off sheets (labs/framework/checkoff_questions) use
// these commands to find out what a student's code does.
#include "cluster/stage/replicas.h"
#include "cluster/stage/simulated_stage.h"
#include "judge/calls/session.h"
#include "judge/support/json_text.h"
#include "judge/support/lab_file.h"
#include "launcher/commands.h"
#include "launcher/console.h"
#include "launcher/interpreter/interpreter.h"
#include "shop/shop_instance.h"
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
    Print(JsonText(outcome, JsonCharset::Ascii) + "\n");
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

json AddItemToShop(const json &outcomes)
{
    constexpr size_t kMaxEvents = 1000;
    const Placement placement({RING_TOKENS, 64, 64, 0}, {1, 2, 3, 4, 5, 6, 7});
    ShopInstance shop(0);
    std::multimap<uint64_t, std::function<ShopActions()>>
        agenda; // by time in ms
    std::set<uint64_t> cancelled;
    json actions = json::array();
    uint64_t now_us = 0;

    agenda.emplace(0, [&] {
        return shop.OnView(0, placement, shop.Settings().n, SHOP_NODES);
    });
    agenda.emplace(0, [&] {
        return shop.OnRequest(0, 0, {0, SHOP_ADD, {200}, "tea100-10000"});
    });
    for (size_t i = 0;
         i < kMaxEvents && actions.size() < kMaxEvents && !agenda.empty() &&
         agenda.begin()->first <= SHOP_DEADLINE_MS;
         i++) {
        const uint64_t ms = agenda.begin()->first;

        now_us = ms * kUsPerMs;
        const ShopActions done = agenda.extract(agenda.begin()).mapped()();
        for (const ShopActions::Call &call : done.calls) {
            const json &outcome =
                outcomes.at(std::min(actions.size(), outcomes.size() - 1));
            const int code =
                outcome.at(0).get<bool>() ? DYN_OK : DYN_EUNAVAILABLE;
            const CallResult result = {call.node, call.tag, now_us, call.is_put,
                                       call.key,  code,     {},     ""};

            agenda.emplace(ms + outcome.at(1).get<uint64_t>(), [&, result] {
                return shop.OnResult(now_us, result);
            });
            actions.push_back(
                {{"ms", ms}, {"call", call.is_put ? "put" : "get"}});
        }
        for (const ShopActions::Timer &timer : done.timers)
            if (timer.after_ms <= SHOP_DEADLINE_MS)
                agenda.emplace(ms + timer.after_ms, [&, timer] {
                    return cancelled.contains(timer.id)
                               ? ShopActions{}
                               : shop.OnTimer(now_us, timer);
                });
        cancelled.insert(done.cancelled.begin(), done.cancelled.end());
        if (!done.replies.empty()) {
            actions.push_back({{"ms", ms}, {"code", done.replies[0].code}});
            break;
        }
    }
    return {{"actions", actions}};
}

// Runs a query that takes a list from standard input.
int QueryHost(const LaunchOptions &options, json (*query)(const json &))
{
    if (options.hosts.size() != 1)
        throw UsageError("specify one host program, as in --host=lab1=FILE");
    UseHostOfLab(options, options.hosts.begin()->first);
    try {
        return PrintOutcome([&] { return query(json::parse(std::cin)); });
    } catch (const json::exception &error) {
        throw UsageError(std::string("the input is not a list of calls: ") +
                         error.what());
    }
}

} // namespace

int QueryCalls(const LaunchOptions &options)
{
    return QueryHost(options, MakeCalls);
}

int QueryShop(const LaunchOptions &options)
{
    return QueryHost(options, AddItemToShop);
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
