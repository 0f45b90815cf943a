// interpreter_clients.cc: named clients, their gets and puts, and `expect`.
#include "harness/interpreter/interpreter.h"
#include "harness/interpreter/show.h"
#include "harness/report/stub_finder.h"

#include <algorithm>

namespace judge
{
namespace
{

// The amount by which a client's timeout exceeds the node's timeout.
constexpr uint64_t kClientMarginMs = 1000;

std::string DescribeValues(std::vector<std::string> values)
{
    constexpr size_t kShownBytes = 200;
    std::string text;

    std::sort(values.begin(), values.end());
    for (const std::string &value : values)
        text += (text.empty() ? "" : " | ") +
                ScriptWord(value.substr(0, kShownBytes)) +
                (value.size() > kShownBytes
                     ? "... (" + Count(value.size(), "byte") + ")"
                     : "");
    if (values.size() > 1)
        return Count(values.size(), "sibling") + ": " + text;
    return values.empty() ? "nothing" : text;
}

std::string DescribeError(int code)
{
    const std::string name = dyn_error_name(code);
    std::string text = name.substr(name.rfind("DYN_E", 0) == 0 ? 5 : 0) + ": " +
                       dyn_error_text(code);

    if (const Place stub = code == DYN_ETODO ? FindStubFor({}) : Place();
        !stub.function.empty())
        text += "; the first stub is " + stub.function + " in " + stub.file;
    return text;
}

} // namespace

Interpreter::Client &Interpreter::ClientNamed(const std::string &name)
{
    return clients_
        .try_emplace(name, Client{static_cast<int>(clients_.size()), 0, {}})
        .first->second;
}

// Chooses the coordinator for an operation. Without `at`, a client keeps using
// its previous coordinator for as long as that node is running.
node_id Interpreter::CoordinatorFor(const ScenarioStep &step)
{
    const node_id previous = ClientNamed(step.client).node;
    const std::string named = std::to_string(step.node);

    if (step.node != 0 && !stage_.IsUp(step.node))
        throw CommandError("node " + named +
                           " is down; use another node, or 'restart " + named +
                           "'");
    if (step.node != 0)
        return step.node;
    if (previous != 0 && stage_.IsRunning(previous))
        return previous;
    for (const node_id node : stage_.Nodes())
        if (stage_.IsRunning(node))
            return node;
    throw CommandError("no node is running; type 'heal'");
}

void Interpreter::StartOperation(const NemesisLine &line)
{
    const ScenarioStep &step = line.step;
    Client &client = ClientNamed(step.client);
    Operation operation;

    operation.client = client.number;
    operation.node = client.node = CoordinatorFor(step);
    operation.is_put = step.kind == ScenarioStep::Kind::Put;
    operation.key = step.key;
    operation.value = step.value;
    if (operation.is_put && client.last_get.count(step.key) > 0)
        operation.context_of = client.last_get[step.key];
    keys_.insert(step.key);
    last_op_ = stage_.Invoke(operation);
    unreported_[*last_op_] = &line;
}

void Interpreter::AwaitLast()
{
    while (unreported_.count(*last_op_) > 0)
        Tick();
}

void Interpreter::ReportFinished()
{
    const uint64_t timeout_us =
        (stage_.SetupOf(1).give_up_ms + kClientMarginMs) * 1000;

    for (const auto &[op, line] : std::map(unreported_)) {
        if (stage_.IsPending(op) &&
            stage_.NowUs() - stage_.Operations()[size_t(op)].invoked_us <
                timeout_us)
            continue;
        unreported_.erase(op);
        // Let the remaining replicas reply, and let read repair finish.
        if (!line->scheduled)
            stage_.Settle();
        const Operation operation = stage_.Operations()[size_t(op)];
        if (Succeeded(operation) && !operation.is_put)
            ClientNamed(line->step.client).last_get[operation.key] = op;
        hooks_.print((line->scheduled ? line->text + " -> " : "") +
                     Describe(operation) + "\n");
    }
}

std::string Interpreter::Describe(const Operation &operation)
{
    const std::string node = "node " + std::to_string(operation.node);

    if (operation.returned == kNever)
        return "no answer" +
               (stage_.IsPaused(operation.node) ? ": " + node + " is paused"
                : stage_.IsUp(operation.node)   ? " from " + node
                                                : ": " + node + " is down");
    if (operation.code != DYN_OK)
        return DescribeError(operation.code);
    return operation.is_put ? "OK, " + ShowPutLocations(stage_, operation)
                            : DescribeValues(operation.values);
}

std::string Interpreter::LastOutcome() const
{
    const Operation &operation =
        stage_.Operations().at(size_t(last_op_.value()));

    if (operation.returned == kNever)
        return "unanswered";
    if (operation.code != DYN_OK)
        return operation.code == DYN_EUNAVAILABLE ? "unavailable" : "refused";
    return operation.is_put ? "ok" : ExpectedValues(operation.values);
}

void Interpreter::Expect(const NemesisLine &line)
{
    if (!last_op_)
        throw CommandError(
            "'expect' checks the latest put or get, and there has been none");
    AwaitLast();
    const std::string &expected = line.step.expected;

    if (expected == LastOutcome() ||
        (expected == "ok" && Succeeded(stage_.Operations()[size_t(*last_op_)])))
        return;
    const Operation &operation = stage_.Operations()[size_t(*last_op_)];
    const std::string text =
        "expected " + expected + ", but got " + LastOutcome();

    if (!first_failure_) {
        first_failure_ = ViolationEvent{
            "the scenario's expectations hold", text, {*last_op_}};
        if (stage_.IsSimulated() && operation.returned != kNever)
            first_failure_->at = operation.returned;
    }
    failed_expectations_++;
    hooks_.print("FAILED: " + text + "\n");
}

} // namespace judge
