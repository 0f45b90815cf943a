// interpreter.cc: validates, schedules and dispatches script commands.
#include "launcher/interpreter/interpreter.h"

#include "judge/support/printable.h"
#include "scenario/fault_interpreter.h"
#include "simulator/world.h"

#include <nlohmann/json.hpp>
#include <sstream>

namespace judge
{
namespace
{

// How long to wait after a put, get or fault. A message takes 1 ms.
constexpr uint64_t kAfterCommandMs = 20;
// The maximum amount of node output that is shown for one command.
constexpr size_t kMaxPrintedBytes = 8000;

constexpr char kSimulatorAdvice[] =
    " exists only in the simulator; start the prompt with SIMULATED=1, or run "
    "the scenario without REAL=1";

bool NeedsSimulator(const NemesisLine &line)
{
    return line.command->Has(kSimulatorOnly) || line.after_events > 0;
}

void CheckSelector(const std::string &selector, const NodeSetup &setup)
{
    if (const std::string problem = SelectorProblem(setup.program, selector);
        !problem.empty())
        throw CommandError(problem);
}

CommandError ErrorAt(const Nemesis &script, size_t line,
                     const std::string &text)
{
    return CommandError(Format("{}:{}: {}", script.file, line, text));
}

uint64_t RoundUpToMs(uint64_t us)
{
    return (us + kMicrosPerMs - 1) / kMicrosPerMs;
}

} // namespace

void CheckLine(const NemesisLine &line, const NodeSetup &setup, bool simulated)
{
    const CommandSpec &command = *line.command;
    const std::string noun =
        command.kind == CommandKind::Fault ? "this fault" : "this command";

    if ((command.Has(kLab4Only) || command.Has(kLab2Only)) &&
        Speaks(setup.program, PROTOCOL_OWN))
        throw CommandError(Format("{} relies on the messages of lab {}, which "
                                  "this program does not use",
                                  QuoteWord(command.names[0]),
                                  command.Has(kLab4Only) ? "4" : "2"));
    if (command.Has(kLab4Only) && !Speaks(setup.program, PROTOCOL_DYNAMO))
        throw CommandError(QuoteWord(command.names[0]) +
                           " is for lab 4; this store has a fixed membership "
                           "and no background repair");
    if (command.Has(kLab2Only) && !Speaks(setup.program, PROTOCOL_REGISTER))
        throw CommandError(QuoteWord(command.names[0]) +
                           " is for lab 2's programs, register and masking");
    if (line.highest_node > setup.members.size())
        throw CommandError(Format("there is no node {}; the nodes are 1 to {}",
                                  line.highest_node, setup.members.size()));
    for (const NemesisNodes *group : {&line.nodes, &line.others})
        if (group->who == NemesisNodes::Who::Matching)
            CheckSelector(group->selector, setup);
    for (const auto &[keyword, selector] : line.node_selectors)
        CheckSelector(selector, setup);
    if (!simulated && NeedsSimulator(line))
        throw CommandError(noun + kSimulatorAdvice);
    if (command.Has(kNeedsGossip) && setup.gossip_ms == 0)
        throw CommandError(
            "this cluster has a fixed membership; start it with an option "
            "such as FIRST=4, which sets the number of initial members");
}

void CheckScript(const Nemesis &script, const NodeSetup &setup, bool simulated)
{
    if (!script.drawn.empty())
        throw CommandError(script.file +
                           ": the 'drawn' line replays a test; remove it, or "
                           "pass the file to that test with NEMESIS=");
    if (!simulated && !script.messages.empty())
        throw ErrorAt(script, script.messages.begin()->second.line,
                      std::string("this fault") + kSimulatorAdvice);
    for (const NemesisLine &line : script.lines) {
        try {
            CheckLine(line, setup, simulated);
        } catch (const CommandError &error) {
            throw ErrorAt(script, line.number, error.what());
        }
    }
}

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
    const NemesisLine &line = lines_.emplace_back(source_line);

    // If the operation is rejected, `expect` must not check an earlier one.
    if (line.command->Has(kTakesClient)) {
        last_op_line_ = &line;
        op_of_last_line_.reset();
        if (!line.scheduled && (lenient_ || !IsHeld()))
            last_op_.reset();
    }
    CheckLine(line, stage_.SetupOf(1), stage_.IsSimulated());
    printed_bytes_ = 0;
    // This empty action makes Finish wait until the line's faults are over.
    if (line.scheduled || line.for_us)
        At(NowUs() + line.EndUs(), [] {});
    if (line.scheduled)
        Schedule(line);
    else
        ExecuteOrSkip(line);
    ReportPrinted();
    if (IsHeld())
        ReportFinished();
    ReportVerdict();
}

void Interpreter::RunScript(const Nemesis &script)
{
    size_t number = 0;

    try {
        ReportPrinted();
        for (const NemesisLine &line : script.lines) {
            number = line.number;
            if (line.command->id != CommandId::Expect)
                hooks_.print("> " + Printable(line.text) + "\n");
            Run(line);
        }
        Finish();
    } catch (const CommandError &error) {
        throw ErrorAt(script, number, error.what());
    } catch (Violation &violation) {
        violation.seen = WithClientNames(violation.seen);
        ReportPrinted();
        throw;
    }
    for (const auto &[message, faults] : script.messages)
        if (!lenient_ && !stage_.Simulator()->HasFaultedMessage(message))
            Fail(faults.line, Format("line {} had no effect, because no "
                                     "message {} travelled between two nodes",
                                     faults.line, message));
}

void Interpreter::Schedule(const NemesisLine &line)
{
    // Only the simulator can start a fault between two particular events.
    if (line.command->kind == CommandKind::Fault && NeedsSimulator(line)) {
        stage_.Simulator()->Follow(line);
        return;
    }
    for (uint64_t round = 0; round < line.Rounds(); round++)
        At(NowUs() + line.at_us + round * line.every_us, [this, &line, round] {
            try {
                Execute(line, round);
            } catch (const CommandError &error) {
                Fail(line.number, Printable(line.text) + ": " + error.what());
            }
        });
}

void Interpreter::Execute(const NemesisLine &line, uint64_t round)
{
    switch (line.command->id) {
#define STEP(id, ...)                                                          \
    case CommandId::id:                                                        \
        return Run##id(line);
#include "scenario/commands.def"
    default:
        if (line.command->kind != CommandKind::Fault)
            throw CommandError("this command works only at the prompt");
        RunFault(line, round);
    }
}

node_id Interpreter::NodeAfter(const std::string &keyword,
                               const NemesisLine &line) const
{
    const auto selector = line.node_selectors.find(keyword);
    std::vector<node_id> matching;

    if (selector == line.node_selectors.end())
        return node_id(line.Number(keyword));
    for (const node_id node : stage_.Nodes())
        if (MatchesSelector(stage_.ValuesOf(node), selector->second))
            matching.push_back(node);
    if (matching.empty())
        throw CommandError("no node reports " + QuoteWord(selector->second));
    if (matching.size() > 1)
        throw CommandError("several nodes report " +
                           QuoteWord(selector->second) +
                           ", so choose one by its number");
    return matching[0];
}

void Interpreter::ExecuteOrSkip(const NemesisLine &line)
{
    try {
        Execute(line, 0);
    } catch (const CommandError &error) {
        if (!lenient_ || line.Has("expect") || line.Has("settle") ||
            line.command->kind == CommandKind::Session)
            throw;
        skipped_steps_++;
        hooks_.print(std::string("skipped: ") + error.what() + "\n");
    }
}

void Interpreter::RunFault(const NemesisLine &line, uint64_t round)
{
    FaultInterpreter &faults = stage_.ScriptedFaults();
    std::string error;

    faults.Apply(line, round, [this] {
        return node_id(random_() % stage_.Nodes().size() + 1);
    });
    for (const auto &[cause, text, is_redundant] : faults.TakeProblems())
        if (is_redundant)
            hooks_.print(text + "\n");
        else if (cause == &line)
            error = text;
        else if (!lenient_)
            Fail(cause->number, Printable(cause->text) + ": " + text);
    if (!error.empty())
        throw CommandError(error);
    if (!stage_.IsSimulated())
        stage_.Settle(); // lets a resumed process catch up before time advances
    if (!line.scheduled)
        FinishCommand();
}

// ---- Time ----

void Interpreter::Tick(uint64_t ms)
{
    const uint64_t now_us = NowUs();

    hooks_.on_tick();
    if (!schedule_.empty()) {
        const uint64_t due_us = std::max(now_us, schedule_.begin()->first);

        ms = std::min(ms, RoundUpToMs(due_us - now_us));
    }
    stage_.Advance(static_cast<uint32_t>(ms));
    RunDueActions();
}

uint64_t Interpreter::NextActionUs() const
{
    const uint64_t load_us = load_ ? NowUs() + kTickMs * kMicrosPerMs : kNever;

    return std::min(load_us,
                    schedule_.empty() ? kNever : schedule_.begin()->first);
}

void Interpreter::RunDueActions()
{
    while (!schedule_.empty() && schedule_.begin()->first <= NowUs())
        schedule_.extract(schedule_.begin()).mapped()();
    if (load_)
        load_->Tick();
    ReportPrinted();
    ReportFaultProblems();
    ReportFinished();
}

void Interpreter::Wait(uint64_t us)
{
    const uint64_t until_us = NowUs() + us;

    for (uint64_t now_us = NowUs(); now_us < until_us; now_us = NowUs())
        Tick(std::min<uint64_t>(kTickMs, RoundUpToMs(until_us - now_us)));
}

void Interpreter::RunWait(const NemesisLine &line)
{
    Wait(line.Number("wait"));
}

void Interpreter::FinishCommand()
{
    if (IsHeld())
        return;
    Wait(kAfterCommandMs * kMicrosPerMs);
    stage_.Settle(); // real nodes on a busy machine may need longer
}

void Interpreter::Finish()
{
    while (!schedule_.empty() || (!unreported_.empty() && !IsHeld()))
        Tick();
    SetLoad(0);
    FinishCommand();
    stage_.ScriptedFaults().CheckTriggered();
    ReportFaultProblems();
    ReportVerdict();
}

// ---- Output ----

void Interpreter::Fail(size_t line_number, const std::string &text)
{
    if (!first_failure_)
        first_failure_ = {"the scenario's expectations hold", text};
    failed_lines_.push_back(line_number);
    hooks_.print("FAILED: " + text + "\n");
}

void Interpreter::ReportFaultProblems()
{
    for (const auto &problem : stage_.ScriptedFaults().TakeProblems())
        if (!lenient_)
            Fail(problem.line->number,
                 Printable(problem.line->text) + ": " + problem.text);
}

void Interpreter::ReportPrinted()
{
    std::istringstream lines(stage_.TakePrinted());

    for (std::string line;
         printed_bytes_ < kMaxPrintedBytes && std::getline(lines, line);) {
        hooks_.print(line + "\n");
        printed_bytes_ += line.size();
        if (printed_bytes_ >= kMaxPrintedBytes)
            hooks_.print("(the page has the rest of this command's output)\n");
    }
}

std::string Interpreter::Trace()
{
    std::map<int, std::string> names;
    std::istringstream lines(stage_.Trace());
    std::string trace;

    for (const auto &[name, client] : clients_)
        names[client.number] = name.empty() ? "you" : TraceBytes(name);
    for (std::string line; std::getline(lines, line);) {
        // Parsing every line would take longer than the run itself.
        if (!line.contains("\"client\":") && !line.contains("\\u")) {
            trace.append(line).push_back('\n');
            continue;
        }
        auto event = nlohmann::ordered_json::parse(line);

        if (const auto name = names.find(event.value("client", -1));
            name != names.end())
            event["name"] = name->second;
        trace += event.dump(-1, ' ', true) + "\n";
    }
    return first_failure_ ? WithViolation(trace, *first_failure_) : trace;
}

} // namespace judge
