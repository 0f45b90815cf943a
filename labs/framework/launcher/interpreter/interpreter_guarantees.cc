// interpreter_guarantees.cc: checks the lab's guarantees (`check`, `verify`).
#include "cluster/stage/replicas.h"
#include "consistency/value_tracking.h"
#include "launcher/interpreter/interpreter.h"
#include "simulator/monitors/guarantees.h"

#include <algorithm>
#include <utility>

namespace judge
{
namespace
{

constexpr uint64_t kLateMessagesMs = 1000; // the maximum latency of `slow`
constexpr uint64_t kHandoffTimeoutMs = 60'000, kHandoffStepMs = 100;

// Describes a node that is down, still holds a hint or still suspects a peer.
// Returns an empty string if there is no such node.
std::string UnfinishedHandoff(Stage &stage, bool hands_off)
{
    for (const node_id node : stage.Nodes()) {
        const std::string name = "node " + std::to_string(node);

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
    RunConditions conditions{false, converged_from};

    if (verdict_.verdict == Finding::Verdict::Broken)
        return;
    for (const node_id node : stage_.Nodes())
        conditions.wiped |= stage_.SetupOf(node).disk > 1;
    verdict_ =
        CheckGuarantees(stage_.SetupOf(1), stage_.Operations(), conditions);
    verdict_.text = WithClientNames(verdict_.text);
}

const Finding &Interpreter::HistoryVerdict()
{
    const History &history = stage_.Operations();
    const auto succeeded =
        size_t(std::count_if(history.begin(), history.end(), Succeeded));

    if (std::exchange(checked_operations_, succeeded) != succeeded)
        UpdateVerdict(kNever);
    return verdict_;
}

void Interpreter::ReportVerdict()
{
    if (!checking_.value_or(false) ||
        HistoryVerdict().verdict == reported_verdict_)
        return;
    reported_verdict_ = verdict_.verdict;
    if (verdict_.verdict == Finding::Verdict::Undecided)
        hooks_.print("not checked: " + verdict_.text + "\n");
    if (verdict_.verdict != Finding::Verdict::Broken)
        return;
    const std::string holders = DescribeHolders(stage_.Trace(), verdict_);
    const std::string text =
        verdict_.text + (holders.empty() ? "" : ". ") + holders;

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
                 "after " + std::to_string(ms / 1000) + " seconds, " + problem);
            return converges;
        }
        Wait(kHandoffStepMs * kMicrosPerMs);
    }
    if (setup.sync_ms > 0 && converges)
        RunSettle(line);
    return converges && (setup.sync_ms > 0 || setup.gossip_ms == 0);
}

bool Interpreter::ReadEverywhere(const NemesisLine &line)
{
    for (const std::string &key : Keys())
        for (const node_id node : stage_.Nodes()) {
            if (!stage_.IsUp(node))
                continue; // a Byzantine node serves no clients
            const int op = stage_.Simulator()->Invoke(node - 1, false, key, "");

            do
                Tick();
            while (!IsFinished(op));
            const Operation get = stage_.Operations()[size_t(op)];
            // A masking read may fail forever after an interrupted put.
            if (Succeeded(get) ||
                FactsOf(stage_.SetupOf(1).program).masks_faults)
                continue;
            Fail(line.number,
                 DescribeOperation(get) +
                     " failed without any fault: " + Describe(get));
            return false;
        }
    return true;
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
        if (stage_.IsPending(op))
            Fail(line.number, WithClientNames(DescribeOperation(
                                  stage_.Operations()[size_t(op)])) +
                                  " never got a reply");
    }
    // The first round of reads triggers read repair.
    const bool converged = Speaks(stage_.SetupOf(1).program, PROTOCOL_DYNAMO) &&
                           AwaitRepairs(line) && ReadEverywhere(line);
    const uint64_t position = stage_.Simulator()->Trace().Next();

    ReadEverywhere(line);
    UpdateVerdict(converged ? position : kNever);
    if (FailedExpectations() == 0 &&
        verdict_.verdict == Finding::Verdict::Holds)
        hooks_.print("the guarantees hold\n");
    Steps().SetHeld(held);
}

} // namespace judge
