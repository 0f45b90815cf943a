// interpreter_clients.cc: named clients, their gets and puts, `expect` and
// `load`.
#include "cluster/stage/replicas.h"
#include "judge/support/printable.h"
#include "launcher/interpreter/interpreter.h"
#include "launcher/interpreter/show.h"
#include "runner/output/stub_finder.h"
#include "simulator/node_host.h"
#include "trace/escapes.h"
#include "trace/event_text.h"

#include <algorithm>
#include <utility>

namespace judge
{
namespace
{

// The amount by which a client's timeout exceeds the node's timeout.
constexpr uint64_t kClientMarginMs = 1000;
// A give_up_ms above kMaxTimerMs disables the nodes' timeout. The client then
// uses its own timeout.
constexpr uint64_t kOwnTimeoutMs = 60'000;
constexpr uint32_t kDefaultLoadRate = 20; // operations per second
constexpr char kNoLoad[] = "no load is running; start one with 'load on'";

std::string DescribeValues(std::vector<std::string> values)
{
    constexpr size_t kShownBytes = 200;
    std::string text;

    std::ranges::sort(values);
    for (const std::string &value : values)
        text += (text.empty() ? "" : " | ") +
                ScriptWord(Utf8Prefix(value, kShownBytes)) +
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
    std::string text = name.substr(name.starts_with("DYN_E") ? 5 : 0) + ": " +
                       dyn_error_text(code);

    if (const Place stub = code == DYN_ETODO ? FindStubFor({}) : Place();
        !stub.function.empty())
        text += "; the first stub is " + stub.function + " in " + stub.file;
    return text;
}

} // namespace

std::string OutcomeOf(const Operation &operation)
{
    if (operation.returned == kNever)
        return "unanswered";
    if (operation.code != DYN_OK)
        return operation.code == DYN_EUNAVAILABLE ? "unavailable" : "refused";
    return operation.is_put ? "ok" : ExpectedValues(operation.values);
}

Interpreter::Client &Interpreter::ClientNamed(const std::string &name)
{
    return clients_
        .try_emplace(name, Client{static_cast<int>(clients_.size()), 0, {}})
        .first->second;
}

std::string Interpreter::ClientName(int number) const
{
    for (const auto &[name, client] : clients_)
        if (client.number == number && !name.empty())
            return name;
    return "you";
}

std::string Interpreter::WithClientNames(std::string text) const
{
    for (const auto &[name, client] : clients_) {
        const std::string numbered =
            Format(" by client {} at n", client.number);
        const std::string named =
            " by " + Readable(TraceBytes(ClientName(client.number))) + " at n";

        for (size_t at = text.find(numbered); at != text.npos;
             at = text.find(numbered, at + named.size()))
            text.replace(at, numbered.size(), named);
    }
    return text;
}

// Chooses the coordinator for an operation. Without `at`, a client keeps using
// its previous coordinator for as long as that node is running.
node_id Interpreter::CoordinatorFor(const NemesisLine &line)
{
    const node_id previous = ClientNamed(line.client).node;
    const node_id requested = NodeAfter("at", line);
    const std::string named = std::to_string(requested);

    if (requested != 0 && !stage_.IsUp(requested))
        throw CommandError(
            Format("node {} is down; use another node, or 'restart {}'", named,
                   named));
    if (requested != 0)
        return requested;
    if (previous != 0 && stage_.IsRunning(previous))
        return previous;
    for (const node_id node : stage_.Nodes())
        if (stage_.IsRunning(node))
            return node;
    throw CommandError("no node is running; type 'heal'");
}

void Interpreter::RunPut(const NemesisLine &line)
{
    RunOperation(line);
}

void Interpreter::RunGet(const NemesisLine &line)
{
    RunOperation(line);
}

void Interpreter::RunOperation(const NemesisLine &line)
{
    Client &client = ClientNamed(line.client);
    Operation operation;

    if (IsHeld() && !line.scheduled)
        RequireIdle(client);
    operation.client = client.number;
    operation.node = client.node = CoordinatorFor(line);
    operation.is_put = line.Has("put");
    operation.key = line.key;
    operation.value = line.value;
    if (operation.is_put && client.last_get.contains(line.key))
        operation.context_of = client.last_get[line.key];
    if (operation.is_put && next_context_) {
        const std::optional<int> get =
            *std::exchange(next_context_, std::nullopt);

        if (get && stage_.Operations()[size_t(*get)].key != line.key)
            throw CommandError("'context' named a get of another key");
        operation.context_of = get;
    }
    keys_.insert(line.key);
    const int op = stage_.Invoke(operation);

    last_op_ = client.last_op = op;
    if (&line == last_op_line_)
        op_of_last_line_ = op;
    if (line.scheduled || IsHeld()) {
        unreported_[op] = &line;
        if (!IsHeld())
            stage_.Settle(); // a node's messages to itself take no time
        return;
    }
    try {
        AwaitLast();
        FinishCommand(); // lets the other replicas and read repair finish
    } catch (...) {
        unreported_[op] = &line; // the operation continues in the background
        throw;
    }
    last_op_ = op; // a scheduled operation may have started meanwhile
    Report(op, line);
}

uint64_t Interpreter::ClientTimeoutUs() const
{
    const uint64_t give_up_ms = stage_.SetupOf(1).give_up_ms;

    return kMicrosPerMs * (give_up_ms <= kMaxTimerMs
                               ? give_up_ms + kClientMarginMs
                               : kOwnTimeoutMs);
}

bool Interpreter::IsFinished(int op) const
{
    const uint64_t timeout_us = IsHeld() ? kNever : ClientTimeoutUs();

    return !stage_.IsPending(op) ||
           NowUs() - stage_.Operations()[size_t(op)].invoked_us >= timeout_us;
}

// Waits for the latest operation to finish. Time advances in whole ticks, so
// that simulated and real clusters wait equally long.
void Interpreter::AwaitLast()
{
    const int op = *last_op_;

    do
        Wait(kTickMs * kMicrosPerMs);
    while (!IsFinished(op));
}

void Interpreter::Report(int op, const NemesisLine &line)
{
    const Operation operation = stage_.Operations()[size_t(op)];
    const bool is_late = line.scheduled || &line != &lines_.back();

    if (Succeeded(operation) && !operation.is_put)
        ClientNamed(line.client).last_get[operation.key] = op;
    hooks_.print((is_late ? Printable(line.text) + " -> " : "") +
                 Describe(operation) + "\n");
}

void Interpreter::ReportFinished()
{
    for (const auto &[op, line] : std::map(unreported_))
        if (IsFinished(op)) {
            unreported_.erase(op);
            Report(op, *line);
        }
}

std::string Interpreter::Describe(const Operation &operation)
{
    const std::string node = Format("node {}", operation.node);

    if (operation.returned == kNever)
        return "no answer" +
               (stage_.IsPaused(operation.node) ? ": " + node + " is paused"
                : stage_.IsUp(operation.node)   ? " from " + node
                                                : ": " + node + " is down");
    if (operation.code != DYN_OK)
        return DescribeError(operation.code);
    if (operation.is_put && (IsHeld() || !CanInspectReplicas(stage_)))
        return "OK";
    return operation.is_put ? "OK, " + ShowPutLocations(stage_, operation)
                            : DescribeValues(operation.values);
}

// ---- Expectations ----

const Operation &Interpreter::LastOperation() const
{
    return stage_.Operations().at(size_t(last_op_.value()));
}

std::string Interpreter::LastOutcome() const
{
    return OutcomeOf(LastOperation());
}

bool Interpreter::IsLatestOfClient(int op) const
{
    return std::ranges::any_of(clients_, [&](const auto &client) {
        return client.second.last_op == op;
    });
}

// Returns the result that an `expect` line requires. An uppercase word such as
// "OK" is treated as a value rather than a status if a client has written it.
std::string Interpreter::Expectation(const NemesisLine &line) const
{
    const std::string &word = line.words[0];
    const std::string outcome = FoldCase(word);
    bool is_outcome = outcome != "expect" && line.Has(outcome);

    if (is_outcome && word != outcome && !LastOperation().is_put)
        for (const Operation &operation : stage_.Operations())
            is_outcome = is_outcome && operation.value != word;
    return is_outcome ? outcome : ExpectedValues(line.words);
}

// Returns the latest operation. A reader assumes that this is the put or get
// above the `expect` line, so an earlier one must not silently take its place.
int Interpreter::OperationToCheck(const NemesisLine &line)
{
    if (!line.scheduled && last_op_line_ != nullptr && !op_of_last_line_ &&
        (last_op_ || last_op_line_->scheduled))
        throw CommandError(Format(
            "'{}' has not started, so 'expect' cannot check it{}",
            Printable(last_op_line_->text),
            last_op_line_->scheduled ? "; add a 'wait' before 'expect'" : ""));
    if (!last_op_)
        throw CommandError(
            "'expect' checks the latest put or get, and there has been none");
    if (!line.scheduled && !IsHeld() && last_op_ != op_of_last_line_)
        hooks_.print(Format("'expect' checks the most recent operation, which "
                            "is the {} of {} on an earlier line\n",
                            LastOperation().is_put ? "put" : "get",
                            ScriptWord(LastOperation().key)));
    return *last_op_;
}

void Interpreter::RunExpect(const NemesisLine &line)
{
    const int op = OperationToCheck(line);
    const std::string expected = Expectation(line);

    if (unreported_.contains(op) && !IsHeld())
        AwaitLast();
    if (!line.scheduled)
        last_op_ = op; // a scheduled operation may have started meanwhile
    const Operation &operation = stage_.Operations()[size_t(op)];
    if (expected == OutcomeOf(operation) ||
        (expected == "ok" && Succeeded(operation)))
        return;
    const std::string text =
        Format("expected {}, but got {}", expected, OutcomeOf(operation));

    if (!first_failure_) {
        first_failure_ =
            ViolationEvent{"the scenario's expectations hold", text, {op}};
        if (stage_.IsSimulated() && operation.returned != kNever)
            first_failure_->at = operation.returned;
    }
    Fail(line.number, text);
}

// ---- Background load ----

void Interpreter::SetLoad(uint32_t rate)
{
    if (load_)
        hooks_.print(load_->Summary());
    load_.reset();
    if (rate > 0)
        load_ = std::make_unique<BackgroundLoad>(
            stage_, ClientNamed("load").number, rate);
}

void Interpreter::RunShowLoad(const NemesisLine &)
{
    if (!load_)
        throw CommandError(kNoLoad);
    hooks_.print(load_->Summary());
}

void Interpreter::RunStartLoad(const NemesisLine &line)
{
    const auto rate = uint32_t(line.Number("load"));

    if (!load_ && rate == 0)
        throw CommandError(kNoLoad);
    SetLoad(rate);
}

void Interpreter::RunSwitchLoad(const NemesisLine &line)
{
    if (!load_ && line.Has("off"))
        throw CommandError(kNoLoad);
    SetLoad(line.Has("on") ? kDefaultLoadRate : 0);
}

} // namespace judge
