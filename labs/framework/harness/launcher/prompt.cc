// prompt.cc: the interactive prompt of `make cluster`. It adds help, save,
// page, reset and quit to the commands of scenario/interpreter.h.
#include "harness/interpreter/interpreter.h"
#include "harness/launcher/commands.h"
#include "harness/launcher/console.h"
#include "harness/launcher/line_editor.h"
#include "harness/launcher/persistent_stage.h"
#include "harness/report/failure_files.h"
#include "harness/script/fault_script.h"
#include "harness/script/line_reader.h"

#include <algorithm>

namespace judge
{
namespace
{

// A saved scenario has a `wait` wherever the user paused between commands. This
// is the maximum duration of such a wait.
constexpr uint64_t kSavedWaitMaxMs = 3000;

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
  reset                      delete all data and restart the nodes
  quit                       stop the nodes and keep their data (or press
                             Ctrl-C or Ctrl-D)
)";

class Prompt
{
  public:
    Prompt(const LaunchOptions &options, const RealSetup &setup,
           DataFolder &folder)
        : options_(options), setup_(setup), folder_(folder),
          editor_(setup.data / "history",
                  [this] { Guarded([this] { interpreter_->Tick(); }); })
    {
        Start();
    }

    void Run()
    {
        while (const auto line = editor_.ReadLine()) {
            if (*line == "quit" || *line == "exit")
                return;
            if (*line == "reset")
                // If the nodes cannot start, the error ends the session.
                Reset();
            else
                Guarded([&] { Handle(*line); });
            if (StopSignal() != 0)
                break;
        }
        Print("\n");
    }

  private:
    void Start()
    {
        stage_ = std::make_unique<PersistentStage>(
            setup_, folder_, [this](node_id node, const std::string &lines) {
                editor_.PrintAbove(lines + "Node " + std::to_string(node) +
                                   " is down. 'restart " +
                                   std::to_string(node) +
                                   "' starts it again.\n");
            });
        interpreter_ = std::make_unique<Interpreter>(
            *stage_,
            Interpreter::Hooks{
                [this](const std::string &lines) { editor_.PrintAbove(lines); },
                ThrowIfInterrupted},
            1);
        saved_.clear();
        Print("Your store (" + setup_.program + ") is running on " +
              Count(setup_.nodes, "node") + ", with N=" +
              std::to_string(setup_.n) + " R=" + std::to_string(setup_.r) +
              " W=" + std::to_string(setup_.w) +
              ". Redis ports: " + std::to_string(setup_.first_port) + " to " +
              std::to_string(setup_.first_port + setup_.nodes - 1) +
              ". Type help.\n");
        if (!folder_.WasEmpty())
            Print("It still has the data of an earlier run, in " +
                  setup_.data.string() + ". Type reset to start empty.\n");
    }

    void Reset()
    {
        interpreter_.reset();
        stage_.reset();
        folder_.Erase();
        Start();
    }

    // Runs `action`. If it fails, prints the error and lets the session
    // continue.
    void Guarded(const std::function<void()> &action)
    {
        try {
            action();
        } catch (const Interrupted &) {
            // Run() checks for the signal and ends the session.
        } catch (const Violation &violation) {
            editor_.PrintAbove(DescribeFailure(violation));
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
        else if (!in.Ended())
            RunLine(ParseNemesis(text, no_file));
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

    void RunLine(const Nemesis &script)
    {
        if (script.lines.empty())
            throw CommandError("this line only works in a scenario file");
        const NemesisLine &line = script.lines.front();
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
        if (!folder_.WasEmpty())
            Print("A scenario starts with an empty store. This session did "
                  "not, so its results "
                  "may differ.\n");
    }

    void WritePage(std::filesystem::path path)
    {
        if (path.extension() == ".html")
            path.replace_extension();
        Print(WriteTracePage(interpreter_->Trace(), path, options_.Root()) +
              "\n");
        if (stage_->Cluster().IsTraceTruncated())
            Print("The session is too long, so the page omits the later events "
                  "of "
                  "some nodes.\n");
    }

    const LaunchOptions &options_;
    const RealSetup setup_;
    DataFolder &folder_;
    LineEditor editor_;
    std::unique_ptr<PersistentStage> stage_;
    std::unique_ptr<Interpreter> interpreter_;
    std::string saved_;      // the session so far, as a scenario
    std::string last_saved_; // the most recently saved scenario file
    uint64_t idle_since_us_ = 0;
    bool has_scheduled_ = false;
};

} // namespace

int RunPrompt(const LaunchOptions &options, const RealSetup &setup,
              DataFolder &folder)
{
    Prompt(options, setup, folder).Run();
    Print("Stopped. The data stays in " + setup.data.string() + ".\n");
    return 0;
}

} // namespace judge
