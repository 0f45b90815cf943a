// prompt.cc: the interactive prompt of `make cluster`. It adds help, save,
// page, reload, reset and quit to the commands of the interpreter.
#include "cluster/stage/replicas.h"
#include "cluster/stage/simulated_stage.h"
#include "judge/support/printable.h"
#include "launcher/commands.h"
#include "launcher/console.h"
#include "launcher/interpreter/interpreter.h"
#include "launcher/line_editor.h"
#include "launcher/persistent_stage.h"
#include "launcher/running_code.h"
#include "launcher/saved_session.h"
#include "runner/output/failure_files.h"

#include <algorithm>
#include <poll.h>
#include <unistd.h>

namespace judge
{
namespace
{

const char kNotRunning[] = "the cluster is not running; type reload or reset";

class Prompt
{
  public:
    Prompt(const LaunchOptions &options, const RealSetup &setup,
           DataFolder *folder)
        : options_(options), setup_(setup), folder_(folder),
          seed_(options.Number("seed", 1, 0, UINT64_MAX)),
          code_(options, setup.program),
          editor_(setup.data / "history",
                  {[this] { Guarded([this] { Idle(); }); },
                   [this](bool suspended) {
                       if (real_)
                           real_->SetSuspended(suspended);
                   },
                   [this](const std::string &text) {
                       const auto words = Completions(Scope(), text);

                       return std::set(words.begin(), words.end());
                   }}),
          saved_(setup)
    {
    }

    // Returns the exit status.
    int Run()
    {
        Start();
        while (!quit_) {
            const std::optional<std::string> line = editor_.ReadLine();

            if (!line && !piped_)
                Print("\n");
            if (!IsSimulated())
                folder_->CheckInPlace();
            if (!line)
                break;
            if (piped_ && !line->empty())
                Print("> " + Printable(*line) + "\n");
            Guarded([&] { Handle(*line); });
            // Discard any Ctrl-C that arrived just as the command finished, so
            // that it does not exit the prompt.
            editor_.TakeInterrupt();
            if (!quit_)
                Guarded([this] { ReportEdits(); });
        }
        if (piped_ && !quit_ && stage_ != nullptr)
            Guarded([this] { interpreter_->Finish(); });
        if (real_ && !real_->Stop())
            return 1;
        if (!IsSimulated())
            Print("Stopped. The data stays in " + setup_.data.string() + ".\n");
        return piped_ && HasFailed() ? 1 : 0;
    }

  private:
    bool IsSimulated() const
    {
        return folder_ == nullptr;
    }

    bool HasFailed() const
    {
        return failed_ ||
               (interpreter_ && interpreter_->FailedExpectations() > 0);
    }

    CommandScope Scope() const
    {
        return {IsSimulated(), setup_.HasHints(), false,
                Speaks(setup_.program, PROTOCOL_REGISTER)};
    }

    // ---- Starting and restarting ----

    void Start()
    {
        CheckWeights(NodeOf(SimulatedSetup(setup_, {}), 1));
        Stage *const stage = IsSimulated() ? StartSimulated() : StartReal();

        if (stage == nullptr)
            return;
        interpreter_ = std::make_unique<Interpreter>(
            *stage,
            Interpreter::Hooks{
                [this](const std::string &lines) { editor_.PrintAbove(lines); },
                [this] { CheckForInterrupt(); }},
            seed_);
        stage_ = stage;
        saved_ = SavedSession(setup_);
        PrintBanner();
    }

    Stage *StartSimulated()
    {
        trial_.emplace(nullptr, Choices(seed_));
        trial_->Trace(",\"test\":\"make cluster\"");
        simulated_.emplace(*trial_, SimulatedSetup(setup_, {}));
        CheckCoordinator(*simulated_, 1);
        return &*simulated_;
    }

    // Starts the real nodes. Returns null if they fail to start and existing
    // data may be the cause.
    Stage *StartReal()
    {
        try {
            return &real_.emplace(
                setup_, *folder_,
                [this](node_id node, const std::string &lines) {
                    editor_.PrintAbove(Format(
                        "{}Node {} is down. 'restart {}' starts it again.\n",
                        lines, node, node));
                });
        } catch (const UsageError &error) {
            if (folder_->WasEmpty())
                throw;
            Print(std::string("error: ") + error.what() + ".\n");
            OfferReset();
            return nullptr;
        }
    }

    void OfferReset() const
    {
        Print("Type reset to delete the data in " + setup_.data.string() +
              " and start empty, or reload to try again.\n");
    }

    void PrintBanner() const
    {
        const std::string access =
            IsSimulated() ? "Time passes only during commands"
                          : Format("Redis ports: {} to {}", setup_.first_port,
                                   setup_.first_port + setup_.nodes - 1);

        Print("Your store (" + setup_.program + ") is running on " +
              Count(setup_.nodes, IsSimulated() ? "simulated node" : "node") +
              QuorumText(setup_, ", with ") + ". " + access + ". Type help.\n");
        if (HasOldData())
            Print("It still has the data of an earlier run, in " +
                  setup_.data.string() + ". Type reset to start empty.\n");
    }

    bool HasOldData() const
    {
        return !IsSimulated() && !folder_->WasEmpty();
    }

    void DestroyCluster()
    {
        failed_ = HasFailed();
        stage_ = nullptr;
        interpreter_.reset();
        real_.reset();
        simulated_.reset();
    }

    void Reset()
    {
        DestroyCluster();
        commands_.clear();
        if (!IsSimulated())
            folder_->Erase();
        Start();
    }

    // Rebuilds the student's code. Real nodes then restart and keep their data,
    // whereas a simulation is reset and replays the session's commands.
    void Reload()
    {
        code_.Rebuild([this] {
            CheckForInterrupt();
            Idle();
        });
        if (!real_)
            DestroyCluster();
        code_.UseLatestBuild();
        if (real_) {
            CheckWeights(real_->SetupOf(1));
            saved_.RecordRestart(*real_);
        }
        if (IsSimulated())
            Replay();
        else if (!real_ && HasOldData())
            Start();
        else if (!real_)
            Reset(); // a failed start may have created stores
        else if (real_->RestartAll())
            Print("Restarted all nodes with the new code. They have kept their "
                  "data.\n");
        else
            OfferReset();
    }

    void Replay()
    {
        Start();
        for (const NemesisLine &line : commands_) {
            Print("> " + Printable(line.text) + "\n");
            try {
                saved_.Run(*interpreter_, line);
            } catch (const CommandError &error) {
                Print(std::string("error: ") + error.what() + "\n");
            }
        }
    }

    void ReportEdits()
    {
        if (const auto names = code_.TakeEdits(); !names.empty())
            Print("The nodes do not have your changes to " +
                  Printable(Listed(names)) + ". Type reload to run them.\n");
    }

    // ---- Running commands ----

    void Idle()
    {
        if (real_)
            interpreter_->Tick();
        else
            poll(nullptr, 0, kTickMs);
    }

    void CheckForInterrupt()
    {
        ThrowIfInterrupted();
        if (editor_.TakeInterrupt())
            throw Interrupted{};
    }

    // Runs `action`. If it fails, prints the error and lets the session
    // continue.
    void Guarded(const std::function<void()> &action)
    {
        try {
            action();
        } catch (const Interrupted &) {
            if (StopSignal() == 0)
                Print("^C\n");
        } catch (const Violation &violation) {
            failed_ = true;
            editor_.PrintAbove(DescribeFailure(violation));
            if (IsSimulated()) {
                stage_ = nullptr;
                Print("The simulation has stopped. Fix your code and type "
                      "reload, or type reset.\n");
            }
        } catch (const std::runtime_error &error) {
            failed_ = true;
            editor_.PrintAbove(std::string("error: ") + error.what() + "\n");
        }
    }

    void Handle(const std::string &text)
    {
        for (const NemesisLine &line : ParseNemesis(text, "").lines)
            Dispatch(line);
    }

    void Dispatch(const NemesisLine &line)
    {
        const std::string argument = line.words.empty() ? "" : line.words[0];

        switch (line.command->id) {
        case CommandId::Help:
            return Print(CommandHelp(Scope(), argument));
        case CommandId::Save:
            return Print(saved_.Save(line));
        case CommandId::Page:
            return WritePage(argument);
        case CommandId::Reload:
            return Reload();
        case CommandId::Reset:
            return Reset();
        case CommandId::Quit:
            quit_ = true;
            return;
        default:
            return RunTyped(line);
        }
    }

    void RunTyped(const NemesisLine &line)
    {
        if (stage_ == nullptr)
            throw CommandError(kNotRunning);
        commands_.push_back(line);
        try {
            saved_.Run(*interpreter_, line);
        } catch (const CommandError &) {
            commands_.pop_back();
            throw;
        }
    }

    void WritePage(std::filesystem::path path)
    {
        if (!interpreter_)
            throw CommandError(kNotRunning);
        if (path.empty())
            path = setup_.data / "session";
        if (path.extension() == ".html")
            path.replace_extension();
        Print(WriteTracePage(interpreter_->Trace(), path, options_.Root(),
                             options_.PageEvents()) +
              "\n");
        if (real_ && real_->Cluster().IsTraceTruncated())
            Print("The session is too long, so the page omits the later events "
                  "of "
                  "some nodes.\n");
    }

    const LaunchOptions &options_;
    const RealSetup setup_;
    DataFolder *const folder_;
    const uint64_t seed_;
    RunningCode code_;
    LineEditor editor_;
    const bool piped_ = !isatty(STDIN_FILENO);
    bool quit_ = false, failed_ = false;
    std::vector<NemesisLine> commands_; // since the last reset
    std::optional<Trial> trial_;
    std::optional<SimulatedStage> simulated_;
    std::optional<PersistentStage> real_;
    // Points to simulated_ or real_. Null if the cluster is not running.
    Stage *stage_ = nullptr;
    std::unique_ptr<Interpreter> interpreter_;
    SavedSession saved_;
};

} // namespace

int RunPrompt(const LaunchOptions &options, const RealSetup &setup,
              DataFolder *folder)
{
    return Prompt(options, setup, folder).Run();
}

} // namespace judge
