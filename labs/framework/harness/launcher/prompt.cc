// prompt.cc: the interactive prompt of `make cluster`. It adds help, save,
// page, reload, reset and quit to the commands of the interpreter.
#include "harness/base/printable.h"
#include "harness/interpreter/interpreter.h"
#include "harness/launcher/commands.h"
#include "harness/launcher/console.h"
#include "harness/launcher/line_editor.h"
#include "harness/launcher/persistent_stage.h"
#include "harness/launcher/running_code.h"
#include "harness/report/failure_files.h"
#include "harness/scenario/replicas.h"
#include "harness/scenario/simulated_stage.h"
#include "harness/script/fault_script.h"
#include "harness/script/line_reader.h"

#include <algorithm>
#include <poll.h>

namespace judge
{
namespace
{

// A saved scenario has a `wait` wherever the user paused between commands. This
// is the maximum duration of such a wait.
constexpr uint64_t kSavedWaitMaxMs = 3000;

const char kNotRunning[] = "the cluster is not running; type reload or reset";

const char kPromptHelp[] = R"(Clients. Any word names a client.
A client's put carries the context from its last get of that key.
  alice put cart milk at 2   put through node 2; name and "at 2" are optional
  alice get cart at 3        get through node 3
  expect milk eggs           check the last result: values, ok, nothing or
                             unavailable
  load on | load off | load  start or stop background traffic, or show its
                             statistics
Inspect
  show cart                  the key's preference list, and every copy of it
  show node 3                the node's copies, hints and suspected peers
  show                       which nodes are up, and which links are cut
Faults. Append "for 500" to undo a fault after 500 ms.
  crash 3 | restart 3        kill the process; restart it from its disk
  pause 3 | resume 3         suspend the process; resume it
  wipe 3                     restart the node with an empty disk
  cut 1 2 from 3 4 5         partition the network
  cut 1 to 2                 drop messages in one direction
  slow 3 by 200              make the node's messages take 200 ms
  heal                       clear all faults
  wait 500                   wait for 500 ms
)";

const char kLab4Help[] =
    "  settle                     wait until all hints are delivered and the\n"
    "                             replicas agree\n"
    "  join 5 | leave 2           add or remove a member, in a cluster that\n"
    "                             was started with FIRST=4\n";

const char kSessionHelp[] = R"(Session
  save FILE                  save the commands so far, for make scenario
  page                       render the session as a web page
  reload                     rebuild your code, and restart the nodes
  reset                      delete all data and restart the nodes
  quit                       stop the nodes and keep their data (or press
                             Ctrl-C or Ctrl-D)
)";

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
                   [](const std::string &) { return std::set<std::string>(); }})
    {
    }

    // Returns the exit status.
    int Run()
    {
        Start();
        while (!quit_) {
            const std::optional<std::string> line = editor_.ReadLine();

            if (!line)
                Print("\n");
            if (!IsSimulated())
                folder_->CheckInPlace();
            if (!line)
                break;
            Guarded([&] { Handle(*line); });
            // A Ctrl-C that was too late for the command must not end the
            // session.
            editor_.TakeInterrupt();
            if (!quit_)
                Guarded([this] { ReportEdits(); });
        }
        if (real_ && !real_->Stop())
            return 1;
        if (!IsSimulated())
            Print("Stopped. The data stays in " + setup_.data.string() + ".\n");
        return 0;
    }

  private:
    bool IsSimulated() const
    {
        return folder_ == nullptr;
    }

    // ---- Starting and restarting ----

    void Start()
    {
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
        saved_.clear();
        PrintBanner();
    }

    Stage *StartSimulated()
    {
        trial_.emplace(nullptr, Choices(seed_));
        trial_->Trace(",\"test\":\"make cluster\"");
        simulated_.emplace(*trial_, SimulatedSetup(setup_, {}),
                           kSimulatedSettleMs);
        CheckCoordinator(*simulated_, 1);
        return &*simulated_;
    }

    // Returns null if old data may be what keeps the nodes from starting.
    Stage *StartReal()
    {
        try {
            return &real_.emplace(
                setup_, *folder_,
                [this](node_id node, const std::string &lines) {
                    editor_.PrintAbove(lines + "Node " + std::to_string(node) +
                                       " is down. 'restart " +
                                       std::to_string(node) +
                                       "' starts it again.\n");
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
            IsSimulated()
                ? "Time passes only during commands"
                : "Redis ports: " + std::to_string(setup_.first_port) + " to " +
                      std::to_string(setup_.first_port + setup_.nodes - 1);

        Print("Your store (" + setup_.program + ") is running on " +
              Count(setup_.nodes, IsSimulated() ? "simulated node" : "node") +
              ", with N=" + std::to_string(setup_.n) + " R=" +
              std::to_string(setup_.r) + " W=" + std::to_string(setup_.w) +
              ". " + access + ". Type help.\n");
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

    // Real nodes restart with their data. A simulation starts over, and repeats
    // the session's commands.
    void Reload()
    {
        code_.Rebuild([this] {
            CheckForInterrupt();
            Idle();
        });
        if (!real_)
            DestroyCluster();
        code_.UseLatestBuild();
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
                RunLine(line);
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
            editor_.PrintAbove(DescribeFailure(violation));
            if (IsSimulated()) {
                stage_ = nullptr;
                Print("The simulation has stopped. Fix your code and type "
                      "reload, or type reset.\n");
            }
        } catch (const std::runtime_error &error) {
            editor_.PrintAbove(std::string("error: ") + error.what() + "\n");
        }
    }

    void Handle(const std::string &text)
    {
        const std::string no_file;
        LineReader in(no_file, 0, text);

        if (in.Take("help") || in.Take("?"))
            Print(std::string(kPromptHelp) +
                  (setup_.HasHints() ? kLab4Help : "") + kSessionHelp);
        else if (in.Take("save"))
            Save(FileName(in, "save", ""));
        else if (in.Take("page"))
            WritePage(FileName(in, "page", setup_.data / "session"));
        else if (in.Take("quit") || in.Take("exit"))
            quit_ = true;
        else if (text == "reset")
            Reset();
        else if (text == "reload")
            Reload();
        else if (!in.Ended())
            RunTyped(ParseNemesis(text, no_file));
    }

    static std::string FileName(LineReader &in, const std::string &command,
                                const std::string &fallback)
    {
        const std::string name = in.Ended() ? fallback : in.Next();

        if (name.empty() || !in.Ended())
            throw CommandError("'" + command +
                               "' takes one file name, as in '" + command +
                               " mine'");
        return name;
    }

    void RunTyped(const Nemesis &script)
    {
        if (script.lines.empty())
            throw CommandError("this line only works in a scenario file");
        if (stage_ == nullptr)
            throw CommandError(kNotRunning);
        commands_.push_back(script.lines.front());
        try {
            RunLine(commands_.back());
        } catch (const CommandError &) {
            commands_.pop_back();
            throw;
        }
    }

    void RunLine(const NemesisLine &line)
    {
        const uint64_t idle_ms = (stage_->NowUs() - idle_since_us_) / 1000;

        interpreter_->Run(line);
        SuggestShowNode(line.step);
        // The time between commands matters only if there is background work or
        // a scheduled command.
        if ((setup_.HasHints() || has_scheduled_) && !saved_.empty() &&
            idle_ms >= 100)
            saved_ +=
                "wait " +
                std::to_string(std::min(idle_ms, kSavedWaitMaxMs) / 100 * 100) +
                "\n";
        saved_ += line.text + "\n";
        if (line.kind == NemesisLine::Kind::Step && !line.scheduled &&
            (line.step.kind == ScenarioStep::Kind::Put ||
             line.step.kind == ScenarioStep::Kind::Get))
            saved_ += "expect " + interpreter_->LastOutcome() + "\n";
        has_scheduled_ = has_scheduled_ || line.scheduled || line.for_us;
        idle_since_us_ = stage_->NowUs();
    }

    // "show 3" shows the key "3", but the user probably meant node 3.
    void SuggestShowNode(const ScenarioStep &step)
    {
        if (step.kind != ScenarioStep::Kind::ShowKey)
            return;
        for (const node_id node : stage_->Nodes())
            if (step.key == std::to_string(node))
                Print("This is the key " + step.key +
                      ". To see the node, type: show node " + step.key + "\n");
    }

    // Forcing the extension also prevents a mistake such as "save
    // starter/ring.c" from overwriting the user's work.
    void Save(std::string path)
    {
        if (std::filesystem::path(path).extension() != ".scenario")
            path += ".scenario";
        if (std::filesystem::exists(path) && path != last_saved_)
            throw CommandError(path + " already exists; choose another name");
        WriteFile(path, "# Saved at the prompt of make cluster.\n" +
                            ClusterLine(setup_) + "\n" + saved_);
        last_saved_ = path;
        Print("Saved. Run it with: make scenario SCENARIO=" + ScriptWord(path) +
              "\n");
        if (HasOldData())
            Print("A scenario starts with an empty store. This session did "
                  "not, so its results "
                  "may differ.\n");
    }

    void WritePage(std::filesystem::path path)
    {
        if (!interpreter_)
            throw CommandError(kNotRunning);
        if (path.extension() == ".html")
            path.replace_extension();
        Print(WriteTracePage(interpreter_->Trace(), path, options_.Root()) +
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
    bool quit_ = false;
    std::vector<NemesisLine> commands_; // since the last reset
    std::optional<Trial> trial_;
    std::optional<SimulatedStage> simulated_;
    std::optional<PersistentStage> real_;
    Stage *stage_ = nullptr; // one of the two, or null if commands cannot run
    std::unique_ptr<Interpreter> interpreter_;
    std::string saved_;      // the session so far, as a scenario
    std::string last_saved_; // the most recently saved scenario file
    uint64_t idle_since_us_ = 0;
    bool has_scheduled_ = false;
};

} // namespace

int RunPrompt(const LaunchOptions &options, const RealSetup &setup,
              DataFolder *folder)
{
    return Prompt(options, setup, folder).Run();
}

} // namespace judge
