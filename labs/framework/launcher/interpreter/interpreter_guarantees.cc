// interpreter_guarantees.cc: checks the lab's guarantees (`check`, `verify`).
#include "cluster/stage/replicas.h"
#include "consistency/value_tracking.h"
#include "launcher/interpreter/interpreter.h"
#include "simulator/trace_log.h"
#include "trace/format.h"

#include <algorithm>
#include <nlohmann/json.hpp>
#include <sstream>
#include <utility>

namespace judge
{
namespace
{

constexpr uint64_t kLateMessagesMs = 1000; // the maximum latency of `slow`
constexpr uint64_t kHandoffTimeoutMs = 60'000, kHandoffStepMs = 100;
// With longer intervals, anti-entropy and gossip get too few rounds to converge
// before `verify` stops waiting.
constexpr uint32_t kMaxRepairIntervalMs = 3000;
// A shorter give_up_ms may expire during the round trips of a healthy get.
constexpr uint32_t kMinGiveUpMs = 20;

// Collects the facts about a run that its history does not record.
RunConditions ConditionsOf(Stage &stage)
{
    const StepControl steps(*stage.Simulator());
    RunConditions conditions;

    for (const node_id node : stage.Nodes()) {
        conditions.wiped |= stage.SetupOf(node).disk > 1;
        if (steps.IsByzantine(node))
            conditions.byzantine.insert(node);
    }
    if (Speaks(stage.SetupOf(1).program, PROTOCOL_DYNAMO))
        return conditions; // skip the trace, which is long and irrelevant
    std::istringstream trace(stage.Simulator()->Trace().Text());

    for (std::string line; std::getline(trace, line);) {
        // Parsing every line would take longer than the run itself.
        if (!line.contains("\"forward\"") && !line.contains(kStartsLying))
            continue;
        const auto event = nlohmann::json::parse(line);

        if (event.value("text", "") == kStartsLying)
            conditions.byzantine.insert(event["n"].get<node_id>());
        if (event["e"] != "send" || event["kind"] != "forward")
            continue;
        for (const Operation &put : stage.Operations())
            if (put.is_put && event["n"] == put.node &&
                event.value("key", "") == TraceBytes(put.key) &&
                event.value("value", "") == TraceBytes(put.value))
                conditions.forwarded_to[put.id] = event["to"];
    }
    return conditions;
}

// Returns whether a masking get of `key` may fail because too few replies
// agree.
bool MayLackAgreement(const std::string &key, Stage &stage)
{
    const NodeSetup setup = stage.SetupOf(1);
    const RunConditions conditions = ConditionsOf(stage);

    for (const Operation &operation : stage.Operations())
        if (operation.is_put && operation.key == key && !Succeeded(operation))
            return true;
    return conditions.wiped || !conditions.byzantine.empty() ||
           setup.r + setup.w <= setup.n + 2 * uint64_t{setup.f};
}

// Returns the limitation, if any, that lets `get` fail or stay pending even
// though the code is correct and no fault is active. Always returns nullopt for
// a put.
std::optional<Limitation> ExcuseFailure(const Operation &get, Stage &stage)
{
    const NodeSetup setup = stage.SetupOf(1);
    const History &history = stage.Operations();
    const auto is_put_of_key = [&](const Operation &operation) {
        return operation.is_put && operation.key == get.key;
    };

    if (get.is_put)
        return std::nullopt;
    if (get.code == DYN_EUNAVAILABLE && setup.give_up_ms < kMinGiveUpMs)
        return Limitation{"timeout",
                          "give_up_ms is too short for the round trips that a "
                          "get may need.",
                          {}};
    if (FactsOf(setup.program).masks_faults && MayLackAgreement(get.key, stage))
        return Limitation{"masking",
                          "A masking get fails unless f + 1 replies agree. "
                          "They may never agree after an interrupted put, a "
                          "lie or a wipe, or if the quorums are too small.",
                          {}};
    if (get.code == DYN_ERANGE &&
        std::ranges::count_if(history, is_put_of_key) > REPLY_VALUES_MAX)
        return Limitation{"siblings",
                          "A get returns at most " +
                              Count(REPLY_VALUES_MAX, "sibling") + ".",
                          {}};
    return std::nullopt;
}

// Describes a node that is down, still holds a hint or still suspects a peer.
// Returns an empty string if there is no such node.
std::string UnfinishedHandoff(Stage &stage, bool hands_off)
{
    for (const node_id node : stage.Nodes()) {
        const std::string name = Format("node {}", node);

        if (!stage.IsRunning(node))
            return name + " is not running";
        if (hands_off && !HintsAt(stage, node).empty())
            return name + " still holds a hint";
        if (!StatusList(stage, node, "suspects").empty())
            return name + " still suspects a peer";
    }
    return "";
}

} // namespace

void Interpreter::RunCheck(const NemesisLine &line)
{
    SetChecking(line.Has("on"));
}

void Interpreter::UpdateVerdict(uint64_t converged_from)
{
    if (verdict_.verdict == Finding::Verdict::Broken)
        return;
    const NodeSetup setup = stage_.SetupOf(1);
    RunConditions conditions = ConditionsOf(stage_);

    conditions.converged_from = converged_from;
    verdict_ = CheckGuarantees(setup, stage_.Operations(), conditions);
    verdict_.text = WithClientNames(verdict_.text);
    if (limitation_ || verdict_.verdict == Finding::Verdict::Broken)
        return;
    if (const auto found =
            FindLimitation(setup, stage_.Operations(), conditions))
        NoteLimitation(*found, Explain(found->anomaly));
}

void Interpreter::NoteLimitation(Limitation limitation, const std::string &text)
{
    limitation.anomaly.text = WithClientNames(text);
    if (!limitation_)
        limitation_ = std::move(limitation);
}

// Returns the text of the finding. If the finding reports a missing value,
// appends an explanation of what happened to that value.
std::string Interpreter::Explain(const Finding &finding)
{
    const std::string holders = DescribeHolders(stage_.Trace(), finding);

    return finding.text + (holders.empty() ? "" : ". ") + holders;
}

const Finding &Interpreter::HistoryVerdict()
{
    const History &history = stage_.Operations();
    const auto succeeded = size_t(std::ranges::count_if(history, Succeeded));

    if (std::exchange(checked_operations_, succeeded) != succeeded)
        UpdateVerdict(kNever);
    return verdict_;
}

void Interpreter::ReportVerdict()
{
    if (!checking_.value_or(false))
        return;
    const Finding::Verdict verdict = HistoryVerdict().verdict;

    if (limitation_ && !std::exchange(has_reported_limitation_, true))
        hooks_.print(Format(
            "{}\nThis is a limitation of the protocol, not a failure. {}\n",
            limitation_->anomaly.text, limitation_->reason));
    if (std::exchange(reported_verdict_, verdict) == verdict)
        return;
    if (verdict_.verdict == Finding::Verdict::Undecided)
        hooks_.print("not checked: " + verdict_.text + "\n");
    if (verdict_.verdict != Finding::Verdict::Broken)
        return;
    const std::string text = Explain(verdict_);

    if (!first_failure_)
        first_failure_ = {verdict_.rule, text, verdict_.operations,
                          verdict_.at};
    hooks_.print("FAILED: " + text + "\n");
}

bool Interpreter::AwaitRepairs(const NemesisLine &line)
{
    const NodeSetup setup = stage_.SetupOf(1);
    const bool hands_off = setup.handoff_ms <= kHandoffTimeoutMs / 10;
    const bool converges = hands_off || !setup.sloppy;

    for (uint64_t ms = 0;; ms += kHandoffStepMs) {
        const std::string problem = UnfinishedHandoff(stage_, hands_off);

        if (problem.empty())
            break;
        if (ms >= kHandoffTimeoutMs) {
            Fail(line.number,
                 Format("after {} seconds, {}", ms / 1000, problem));
            return converges;
        }
        Wait(kHandoffStepMs * kMicrosPerMs);
    }
    if (!converges || setup.sync_ms == 0)
        return converges && setup.gossip_ms == 0;
    const std::string problem = AwaitConvergence();

    if (problem.empty()) {
        hooks_.print("all hints are delivered, and the replicas agree\n");
    } else if (std::max(setup.sync_ms, setup.gossip_ms) <=
               kMaxRepairIntervalMs) {
        Fail(line.number, problem);
    } else {
        NoteLimitation({"interval",
                        "With such a long sync_ms or gossip_ms, the replicas "
                        "may need more time to converge.",
                        {}},
                       problem);
        return setup.gossip_ms == 0;
    }
    return true;
}

bool Interpreter::ReadEverywhere(const NemesisLine &line)
{
    bool has_read_all = true;

    for (const std::string &key : Keys())
        for (const node_id node : stage_.Nodes()) {
            if (!stage_.IsUp(node))
                continue; // a Byzantine node serves no clients
            const int op = stage_.Simulator()->Invoke(node - 1, false, key, "");

            do
                Tick();
            while (!IsFinished(op));
            const Operation get = stage_.Operations()[size_t(op)];

            if (Succeeded(get))
                continue;
            const std::string text =
                DescribeOperation(get) +
                " failed without any fault: " + Describe(get);

            if (const auto excuse = ExcuseFailure(get, stage_)) {
                NoteLimitation(*excuse, text);
                has_read_all = false;
                continue;
            }
            Fail(line.number, text);
            return false;
        }
    return has_read_all;
}

void Interpreter::RunVerify(const NemesisLine &line)
{
    const bool held = IsHeld();

    checking_ = checking_.value_or(true);
    Steps().SetHeld(false);
    SetLoad(0);
    while (!schedule_.empty()) // faults must not disturb the final reads
        Tick();
    RunFault(lines_.emplace_back(ParseNemesis("heal", "").lines[0]), 0);
    Wait(kLateMessagesMs * kMicrosPerMs);
    for (int op = 0; op < int(stage_.Operations().size()); op++) {
        FinishOperation(op);
        if (!stage_.IsPending(op))
            continue;
        const Operation pending = stage_.Operations()[size_t(op)];
        const std::string text =
            WithClientNames(DescribeOperation(pending)) + " never got a reply";

        if (const auto excuse = ExcuseFailure(pending, stage_))
            NoteLimitation(*excuse, text);
        else
            Fail(line.number, text);
    }
    // The first round of reads triggers read repair.
    const bool converged = Speaks(stage_.SetupOf(1).program, PROTOCOL_DYNAMO) &&
                           AwaitRepairs(line) && ReadEverywhere(line);
    const uint64_t position = stage_.Simulator()->Trace().Next();

    ReadEverywhere(line);
    UpdateVerdict(converged ? position : kNever);
    ReportVerdict();
    if (FailedExpectations() == 0 &&
        verdict_.verdict == Finding::Verdict::Holds)
        hooks_.print(limitation_ ? "no bug was found\n"
                                 : "the guarantees hold\n");
    Steps().SetHeld(held);
}

} // namespace judge
