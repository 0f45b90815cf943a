#include "launcher/saved_session.h"

#include "cluster/stage/replicas.h"
#include "cluster/stage/simulated_stage.h"
#include "launcher/commands.h"
#include "launcher/console.h"
#include "runner/output/failure_files.h"

#include <fstream>

namespace judge
{
namespace
{

using SessionEntries = std::vector<SavedSession::Entry>;

// Caps on the idle time between commands, not counting time in which a timed
// command is active. They are tried in order until the replay succeeds within
// the simulator's limits.
constexpr uint64_t kIdleLimitsMs[] = {30'000, 3000, 0};

struct SavedScenario {
    std::string text;
    size_t unchecked = 0; // the number of lines and results commented out
    std::string failure;  // set on a node failure or a violation
};

// Returns the start time of each entry in the replay, relative to the previous
// entry.
std::vector<uint64_t> StartIntervalsUs(const SessionEntries &entries,
                                       bool has_background_work,
                                       uint64_t idle_limit_ms)
{
    std::vector<uint64_t> intervals = {0};
    bool time_matters = has_background_work;
    uint64_t busy_until_us = 0;

    for (size_t i = 0; i + 1 < entries.size(); i++) {
        const NemesisLine &line = entries[i].line;
        const uint64_t start_us = entries[i].start_us;

        time_matters |= line.scheduled || line.Has("load") ||
                        line.command->kind == CommandKind::Fault;
        busy_until_us = std::max(busy_until_us, start_us + line.EndUs());
        const uint64_t next_us =
            std::min(entries[i + 1].start_us,
                     busy_until_us + idle_limit_ms * kMicrosPerMs);
        intervals.push_back(time_matters ? next_us - start_us : 0);
    }
    return intervals;
}

// Writes a scenario while running each of its lines as `make scenario` would.
class SessionReplay
{
  public:
    explicit SessionReplay(const RealSetup &setup) : trial_(nullptr, Choices(1))
    {
        trial_.Trace("");
        Guarded([&] {
            stage_.emplace(trial_, SimulatedSetup(setup, Nemesis()));
            CheckCoordinator(*stage_, 1);
            interpreter_.emplace(
                *stage_, Interpreter::Hooks{[](auto &) {}, ThrowIfInterrupted},
                1);
        });
    }

    // Replays the entries. If any of them fail, marks those as omitted and
    // returns nullopt.
    std::optional<SavedScenario> Run(SessionEntries &entries,
                                     const std::vector<uint64_t> &intervals_us)
    {
        uint64_t due_us = 0;

        for (size_t i = 0; i < entries.size(); i++) {
            due_us = std::max(due_us + intervals_us[i], now_us_);
            WaitUntil(due_us);
            entries[i].line.number = i;
            Add(entries[i]);
        }
        Guarded([&] {
            interpreter_->Finish();
            for (const size_t number : interpreter_->FailedLines())
                failed_.insert(number);
            if (failed_.empty() && interpreter_->FirstFailure())
                scenario_.failure = interpreter_->FirstFailure()->text + "\n";
        });
        for (const size_t number : failed_)
            entries.at(number).omitted = true;
        return failed_.empty() ? std::optional(scenario_) : std::nullopt;
    }

  private:
    // Runs `action` unless a node has already failed. After a failure, the
    // remaining lines are saved but not executed.
    void Guarded(const std::function<void()> &action)
    {
        if (!scenario_.failure.empty())
            return;
        try {
            action();
            now_us_ = stage_->NowUs();
        } catch (const Violation &violation) {
            scenario_.failure = DescribeFailure(violation);
        }
    }

    void Append(const NemesisLine &line)
    {
        scenario_.text += line.text + "\n";
        try {
            Guarded([&] { interpreter_->Run(line); });
        } catch (const CommandError &) {
            failed_.insert(line.number);
        }
    }

    void WaitUntil(uint64_t due_us)
    {
        for (uint64_t left_ms = (due_us - now_us_) / kMicrosPerMs;
             left_ms >= kTickMs;) {
            const uint64_t ms = std::min(left_ms, kMaxFaultPhaseMs);

            left_ms -= ms;
            now_us_ += ms * kMicrosPerMs;
            Append(ParseNemesis(Format("wait {}", ms), "").lines[0]);
        }
    }

    void Add(const SavedSession::Entry &entry)
    {
        if (entry.omitted) {
            scenario_.text += "# This line fails: " + entry.line.text + "\n";
            scenario_.unchecked++;
            return;
        }
        Append(entry.line);
        if (entry.outcome.empty() || !failed_.empty())
            return;
        if (!scenario_.failure.empty() ||
            entry.outcome == interpreter_->LastOutcome()) {
            scenario_.text += "expect " + entry.outcome + "\n";
            return;
        }
        if (entry.succeeded && Succeeded(interpreter_->LastOperation()))
            scenario_.text += "expect ok   ";
        scenario_.text += "# The result at the prompt: " + entry.outcome + "\n";
        scenario_.unchecked++;
    }

    Trial trial_;
    std::optional<SimulatedStage> stage_;
    std::optional<Interpreter> interpreter_;
    SavedScenario scenario_;
    std::set<size_t> failed_; // indexes of entries
    uint64_t now_us_ = 0;
};

SavedScenario ScenarioOf(const RealSetup &setup, const SessionEntries &session)
{
    std::optional<SavedScenario> first;

    for (const uint64_t limit_ms : kIdleLimitsMs) {
        SessionEntries entries = session;
        const auto intervals =
            StartIntervalsUs(entries, setup.HasHints(), limit_ms);
        std::optional<SavedScenario> scenario;

        // Omitting a line can change later results, so start over.
        while (!scenario)
            scenario = SessionReplay(setup).Run(entries, intervals);
        if (scenario->failure.empty())
            return *scenario;
        if (!first)
            first = scenario;
    }
    return *first;
}

bool FileHolds(const std::string &path, const std::string &text)
{
    std::ifstream file(path, std::ios::binary);

    return std::equal(text.begin(), text.end(),
                      std::istreambuf_iterator<char>(file), {});
}

} // namespace

void SavedSession::Run(Interpreter &interpreter, const NemesisLine &line)
{
    Entry entry{line, interpreter.NowUs()};
    const size_t failures = interpreter.FailedExpectations();
    const CommandId id = line.command->id;

    try {
        interpreter.Run(line);
    } catch (const Violation &) {
        entries_.push_back(entry);
        throw;
    } catch (const Interrupted &) {
        // An interrupted wait need not be recorded, because the next entry's
        // start time includes the time that elapsed.
        if (!line.command->Has(kBlocks))
            entries_.push_back(entry);
        throw;
    }
    // While the network is held, a put or get returns immediately without a
    // result.
    const bool awaited =
        !line.scheduled && interpreter.NowUs() > entry.start_us;
    if ((id == CommandId::Put || id == CommandId::Get) && awaited) {
        entry.outcome = interpreter.LastOutcome();
        entry.succeeded = Succeeded(interpreter.LastOperation());
    }
    entry.omitted =
        id == CommandId::Expect && interpreter.FailedExpectations() > failures;
    entries_.push_back(entry);
}

void SavedSession::RecordRestart(const Stage &stage)
{
    for (const char *text : {"crash all   # reload", "restart all"})
        entries_.push_back({ParseNemesis(text, "").lines[0], stage.NowUs()});
}

std::string SavedSession::Save(const NemesisLine &line)
{
    std::string path = line.words[0];

    // Forcing the extension also prevents a mistake such as "save
    // starter/ring.c" from overwriting the user's work.
    if (std::filesystem::path(path).extension() != ".scenario")
        path += ".scenario";
    const bool exists = std::filesystem::exists(path);
    const bool is_ours =
        written_.contains(path) && FileHolds(path, written_[path]);
    if (exists && !is_ours && !line.Has("overwrite"))
        throw CommandError(path + " already exists; choose another name, or "
                                  "add 'overwrite' after it");
    const SavedScenario scenario = ScenarioOf(setup_, entries_);
    const std::string text = "# Saved at the prompt of make cluster.\n" +
                             ClusterLine(setup_) + "\n" + scenario.text;

    ParseNemesis(text, path); // rejects a session that is too large for a file
    WriteFile(path, text);
    written_[path] = text;
    std::string message =
        exists ? "Saved, replacing the earlier file." : "Saved.";
    message +=
        " Run it with: make scenario SCENARIO=" + ScriptWord(path) + "\n";
    if (scenario.unchecked > 0)
        message += "The file has comments in place of " +
                   Count(scenario.unchecked, "line") +
                   " that would fail. Results can depend on\nmessage order, "
                   "other clients or older data.\n";
    if (!scenario.failure.empty())
        message += "The scenario reproduces a failure:\n" + scenario.failure;
    return message;
}

} // namespace judge
