// interpreter.cc: scheduling, and the commands that are neither faults nor
// operations.
#include "harness/interpreter/interpreter.h"

#include "harness/interpreter/show.h"
#include "harness/scenario/replicas.h"
#include "harness/world/trace_log.h"

#include <nlohmann/json.hpp>
#include <sstream>

namespace judge
{
namespace
{

constexpr uint64_t kUsPerMs = 1000;
constexpr uint64_t kConvergeMs = 30'000; // timeout of `settle`
constexpr uint64_t kConvergeStepMs = 100;

// Describes a node that suspects a peer or has not finished a membership
// change. Returns an empty string if there is no such node.
std::string UnsettledNode(Stage &stage)
{
    for (const node_id node : stage.Nodes()) {
        const std::string name = "node " + std::to_string(node);

        if (const auto suspects = StatusList(stage, node, "suspects");
            !suspects.empty())
            return name + " still suspects " + NodeList(suspects);
        if (!StatusList(stage, node, "rebalancing").empty())
            return name + " is still applying a membership change";
        if (StatusList(stage, node, "members") !=
            StatusList(stage, 1, "members"))
            return name + " and node 1 disagree about the members";
    }
    return "";
}

} // namespace

Interpreter::Interpreter(Stage &stage, Hooks hooks, uint64_t seed)
    : stage_(stage), hooks_(std::move(hooks)), random_(seed)
{
}

void Interpreter::At(uint64_t time_us, std::function<void()> action)
{
    schedule_.emplace(time_us, std::move(action));
}

void Interpreter::Run(const NemesisLine &source_line)
{
    CheckLine(source_line, stage_.SetupOf(1), stage_.IsSimulated());
    const NemesisLine &line = lines_.emplace_back(source_line);
    const uint64_t now_us = stage_.NowUs();

    if (NeedsSimulator(line)) {
        stage_.Follow(line);
        // Schedule an empty action, so that Finish waits until the fault is
        // over.
        At(now_us + std::max(line.at_us, line.until_us) +
               line.for_us.value_or(0),
           [] {});
        if (!line.scheduled)
            stage_.Settle();
    } else if (!line.scheduled) {
        Execute(line, 0);
    } else {
        uint64_t round = 0, time_us = line.at_us;

        do
            At(now_us + time_us,
               [this, &line, round = round++] { Execute(line, round); });
        while (line.every_us > 0 && (time_us += line.every_us) < line.until_us);
    }
}

void Interpreter::Execute(const NemesisLine &line, uint64_t round)
{
    if (line.kind == NemesisLine::Kind::Step)
        Step(line);
    else
        Fault(line, round);
}

void Interpreter::Tick()
{
    const uint64_t now_us = stage_.NowUs();
    uint64_t ms = kTickMs;

    hooks_.on_tick();
    if (!schedule_.empty()) {
        const uint64_t due_us = std::max(now_us, schedule_.begin()->first);

        ms = std::min(ms, (due_us - now_us + kUsPerMs - 1) / kUsPerMs);
    }
    stage_.Advance(static_cast<uint32_t>(ms));
    while (!schedule_.empty() && schedule_.begin()->first <= stage_.NowUs()) {
        try {
            schedule_.extract(schedule_.begin()).mapped()();
        } catch (const CommandError &error) {
            hooks_.print(std::string("skipped a scheduled command: ") +
                         error.what() + "\n");
        }
    }
    if (load_)
        load_->Tick();
    ReportFinished();
}

void Interpreter::Finish()
{
    while (!schedule_.empty() || !unreported_.empty())
        Tick();
    SetLoad(0);
    stage_.Settle();
}

void Interpreter::Wait(uint64_t us)
{
    const uint64_t until_us = stage_.NowUs() + us;

    while (stage_.NowUs() < until_us)
        Tick();
}

void Interpreter::Step(const NemesisLine &line)
{
    const ScenarioStep &step = line.step;

    switch (step.kind) {
    case ScenarioStep::Kind::Put:
    case ScenarioStep::Kind::Get:
        StartOperation(line);
        if (!line.scheduled)
            AwaitLast();
        break;
    case ScenarioStep::Kind::Expect:
        Expect(line);
        break;
    case ScenarioStep::Kind::ShowKey:
        keys_.insert(step.key);
        hooks_.print(ShowKey(stage_, step.key));
        break;
    case ScenarioStep::Kind::ShowNode:
        hooks_.print(ShowNode(stage_, step.node, {keys_.begin(), keys_.end()}));
        break;
    case ScenarioStep::Kind::ShowCluster:
        hooks_.print(ShowCluster(stage_, cuts_));
        break;
    case ScenarioStep::Kind::Wait:
        Wait(step.wait_us);
        break;
    case ScenarioStep::Kind::Settle:
        Converge();
        break;
    case ScenarioStep::Kind::Load:
        if (!load_ && step.rate.value_or(0) == 0)
            throw CommandError("no load is running; start one with 'load on'");
        SetLoad(step.rate);
        break;
    }
}

void Interpreter::Converge()
{
    std::string problem;

    for (const node_id node : stage_.Nodes())
        if (!stage_.IsRunning(node) || !cuts_.empty())
            throw CommandError(
                "replicas cannot converge during a fault; type 'heal' first");
    for (uint64_t ms = 0; ms < kConvergeMs; ms += kConvergeStepMs) {
        problem = UnsettledNode(stage_);
        if (problem.empty())
            problem = Divergence(stage_, {keys_.begin(), keys_.end()});
        if (problem.empty()) {
            hooks_.print("all hints are delivered, and the replicas agree\n");
            return;
        }
        Wait(kConvergeStepMs * kUsPerMs);
    }
    failed_expectations_++;
    hooks_.print("FAILED: after " + std::to_string(kConvergeMs / 1000) +
                 " seconds, " + problem + "\n");
}

void Interpreter::SetLoad(std::optional<uint32_t> rate)
{
    if (load_)
        hooks_.print(load_->Summary());
    if (rate == 0u)
        load_.reset();
    else if (rate)
        load_ = std::make_unique<BackgroundLoad>(
            stage_, ClientNamed("load").number, *rate);
}

std::string Interpreter::Trace()
{
    std::map<int, std::string> names;
    std::istringstream lines(stage_.Trace());
    std::string trace;

    for (const auto &[name, client] : clients_)
        names[client.number] = name.empty() ? "you" : TraceBytes(name);
    for (std::string line; std::getline(lines, line);) {
        auto event = nlohmann::ordered_json::parse(line);

        if (const auto name = names.find(event.value("client", -1));
            name != names.end())
            event["name"] = name->second;
        trace += event.dump(-1, ' ', true) + "\n";
    }
    return first_failure_ ? WithViolation(trace, *first_failure_) : trace;
}

} // namespace judge
