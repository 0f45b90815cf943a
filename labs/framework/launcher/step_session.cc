// step_session.cc: reads scenario commands from standard input, and writes a
// one-line JSON response for each. session.md describes the protocol.
#include "judge/support/json_text.h"
#include "launcher/commands.h"
#include "launcher/console.h"
#include "launcher/session_state.h"
#include "scenario/commands.h"

#include <iostream>
#include <utility>

namespace judge
{
namespace
{

using nlohmann::json;

enum class SessionLine { Cluster, Setting, Command };

SessionLine ClassifyLine(const std::string &text)
{
    LineReader words("", 1, WithoutPrompt(text));
    SessionLine kind = SessionLine::Command;

    if (words.Take("cluster"))
        kind = SessionLine::Cluster;
    else if (words.Take("drawn") || words.Take("scripted"))
        kind = SessionLine::Setting;
    else if (words.Take("lose") || words.Take("copy") || words.Take("delay"))
        kind = words.Is("message") ? SessionLine::Setting : kind;
    // Any word can name a client.
    return words.Is("put") || words.Is("get") ? SessionLine::Command : kind;
}

bool IsBareCluster(const std::string &text)
{
    LineReader words("", 1, text);

    return words.Take("cluster") && words.Ended();
}

class StepSession
{
  public:
    explicit StepSession(const LaunchOptions &options) : options_(options)
    {
    }

    json Answer(const std::string &input)
    {
        const bool brief = input.starts_with('-');
        json reply = {{"error", nullptr},        {"skipped", false},
                      {"events", json::array()}, {"pending", json::array()},
                      {"cuts", json::array()},   {"now_us", 0},
                      {"held", false},           {"history", nullptr},
                      {"ended", json::array()},  {"selected", nullptr},
                      {"last_key", nullptr},     {"limitation", nullptr},
                      {"lab", nullptr}};

        try {
            if (input.starts_with('?'))
                Preview(input.substr(1));
            else
                reply["skipped"] = !Execute(input.substr(brief ? 1 : 0));
        } catch (const Violation &violation) {
            Stop(violation);
        } catch (const InfraError &) {
            throw;
        } catch (const std::runtime_error &error) {
            reply["error"] = error.what();
        }
        NoteFailedCheck();
        if (!brief)
            AddNodes(&reply);
        if (state_)
            state_->AddProgress(&reply);
        reply["output"] = std::exchange(output_, "");
        reply["cluster"] = cluster_line_;
        reply["violation"] = violation_;
        reply["stopped"] = stopped_;
        return reply;
    }

  private:
    void Preview(const std::string &quoted_key)
    {
        const json key = json::parse(quoted_key, nullptr, false);

        if (!key.is_string() || key.get<std::string>().empty())
            throw UsageError("'?' must be followed by a key, as a JSON string");
        if (state_)
            state_->Preview(key);
    }

    // Returns false if the line was skipped.
    bool Execute(const std::string &text)
    {
        const SessionLine kind = ClassifyLine(text);

        if (kind == SessionLine::Command)
            return RunCommands(ParseNemesis(text, ""));
        if (kind == SessionLine::Cluster)
            Start(IsBareCluster(text) ? "" : text);
        else if (!has_run_commands_) // nodes may send messages as they start
            Start(settings_ + "\n" + text);
        else
            throw UsageError("this line must come before all commands; for a "
                             "message in flight, use drop or duplicate");
        return true;
    }

    bool RunCommands(const Nemesis &script)
    {
        if (script.lines.empty())
            return true;
        if (cluster_line_.empty())
            Start("");
        has_run_commands_ = true;
        if (stopped_)
            throw UsageError("the run has stopped; go back to an earlier step");
        const size_t skipped = run_->interpreter.SkippedSteps();
        for (const NemesisLine &line : script.lines)
            run_->interpreter.Run(line);
        return run_->interpreter.SkippedSteps() == skipped;
    }

    void Start(const std::string &settings)
    {
        // The parser accepts settings only in files, so pass a dummy file name.
        const Nemesis script = ParseNemesis(settings, "settings");
        const ScenarioCluster cluster(options_, script);

        CheckScript(script, NodeOf(cluster.simulated, 1), true);
        settings_ = settings;
        has_run_commands_ = false;
        state_.reset();
        run_.reset();
        violation_ = nullptr;
        code_failed_ = false;
        stopped_ = true; // cleared once the nodes have started
        cluster_line_ = cluster.line;
        run_.emplace(options_, cluster,
                     [this](const std::string &text) { output_ += text; });
        run_->interpreter.SetChecking(true);
        state_.emplace(*run_);
        stopped_ = false;
    }

    // Stops the run. The violation takes precedence over any earlier failed
    // check.
    void Stop(const Violation &violation)
    {
        code_failed_ = violation.kind != ViolationKind::Expectation;
        stopped_ = true;
        violation_ = {
            {"kind", code_failed_ ? KindName(violation.kind) : "rule"},
            {"rule", violation.expected},
            {"text", DescribeFailure(violation)}};
    }

    void NoteFailedCheck()
    {
        if (!run_ || !violation_.is_null() || !run_->interpreter.FirstFailure())
            return;
        const ViolationEvent &failure = *run_->interpreter.FirstFailure();
        const bool in_history =
            failure.rule == run_->interpreter.HistoryVerdict().rule;

        StepControl(*run_->stage.Simulator()).Mark(failure);
        violation_ = {{"kind", in_history ? "history" : "expect"},
                      {"rule", failure.rule},
                      {"text", failure.text}};
    }

    void AddNodes(json *reply)
    {
        (*reply)["nodes"] = json::array();
        (*reply)["owners"] = json::object();
        if (!state_)
            return;
        try {
            if (!code_failed_)
                state_->UpdateValues();
        } catch (const Violation &violation) {
            Stop(violation);
        }
        try {
            state_->AddNodes(reply, !code_failed_);
        } catch (const Violation &violation) {
            // The stores are decoded only for display, so report the error
            // without stopping the run.
            output_ +=
                "cannot decode the stores: " + DescribeFailure(violation);
            code_failed_ = true;
            state_->AddNodes(reply, false);
        }
    }

    const LaunchOptions &options_;
    std::string settings_, cluster_line_, output_;
    std::optional<SimulatedRun> run_;
    std::optional<SessionState> state_;
    json violation_;
    bool stopped_ = false, code_failed_ = false, has_run_commands_ = false;
};

} // namespace

int RunSession(const LaunchOptions &options)
{
    StepSession session(options);
    std::string line;

    while (StopSignal() == 0 && std::getline(std::cin, line)) {
        const json reply = session.Answer(line);

        Print(JsonText(reply, JsonCharset::Ascii) + "\n");
    }
    ThrowIfInterrupted();
    return 0;
}

} // namespace judge
