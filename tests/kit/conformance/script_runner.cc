#include "kit/conformance/script_runner.h"

#include "cluster/stage/replicas.h"
#include "cluster/stage/simulated_stage.h"
#include "judge/support/violation.h"

#include <deque>
#include <nlohmann/json.hpp>
#include <set>

namespace judge
{
namespace
{

// Simulated time to wait after each action; much longer than a message takes.
constexpr uint32_t kSettleMs = 200;
constexpr uint32_t kJitterUs = 3000; // maximum jitter of a simulated message
constexpr uint64_t kConvergenceTimeoutUs = 300'000'000;

// Returns true if the key and value sizes are valid. A real node rejects other
// requests before they reach the program.
bool HasValidSizes(const Action &action)
{
    return !action.key.empty() && action.key.size() <= KEY_SIZE_MAX &&
           action.value.size() <= VALUE_SIZE_MAX;
}

class ScriptRunner
{
  public:
    ScriptRunner(Stage &stage, Transcript *transcript)
        : stage_(stage), transcript_(transcript)
    {
    }

    void Do(const Action &action)
    {
        switch (action.kind) {
        case Action::Kind::Put:
        case Action::Kind::Get:
            Request(action);
            break;
        case Action::Kind::Take:
            if (pending_.empty())
                throw InfraError(
                    "the script calls Take, but no operation is pending");
            transcript_->results.push_back(AwaitResult(pending_.front()));
            pending_.pop_front();
            break;
        case Action::Kind::Crash:
            stage_.Crash(action.node);
            break;
        case Action::Kind::RestartEmpty:
            stage_.Wipe(action.node);
            [[fallthrough]];
        case Action::Kind::Restart:
            stage_.Restart(action.node);
            break;
        case Action::Kind::Pause:
            stage_.Pause(action.node);
            break;
        case Action::Kind::Resume:
            stage_.Resume(action.node);
            break;
        case Action::Kind::Cut:
        case Action::Kind::Join:
            stage_.SetCut(action.node, action.to,
                          action.kind == Action::Kind::Cut);
            break;
        case Action::Kind::AwaitConvergence:
            AwaitConvergence(action.key);
            break;
        }
        stage_.Settle();
    }

  private:
    void Request(const Action &action)
    {
        Operation operation;

        if (!HasValidSizes(action) && stage_.IsSimulated()) {
            transcript_->results.push_back(Rejected());
            return;
        }
        operation.client = -1;
        operation.node = action.node;
        operation.is_put = action.kind == Action::Kind::Put;
        operation.key = action.key;
        operation.value = action.value;
        if (operation.is_put && !action.context.empty() &&
            action.context != kNoContext)
            operation.context_of = gets_.at(action.context);
        const int op = stage_.Invoke(
            operation, action.context == kNoContext ? kNoContext : "");
        if (!operation.is_put)
            gets_[action.context] = op;
        else if (HasValidSizes(action))
            keys_.insert(action.key);
        if (action.asynchronous) {
            pending_.push_back(op);
            return;
        }
        const Result result = AwaitResult(op);
        transcript_->results.push_back(
            !HasValidSizes(action) && result == Code(DYN_EINVAL) ? Rejected()
                                                                 : result);
    }

    Result AwaitResult(int op)
    {
        // An operation ends within give_up_ms. The margin is for slow machines.
        const uint64_t deadline_us =
            stage_.NowUs() +
            (stage_.SetupOf(1).give_up_ms + uint64_t{60'000}) * 1000;

        while (stage_.IsPending(op) && stage_.NowUs() < deadline_us)
            stage_.Advance(kTickMs);
        const Operation &operation = stage_.Operations().at(size_t(op));
        if (operation.returned == kNever)
            return NoReply();
        if (operation.code != DYN_OK)
            return Code(operation.code);
        if (operation.is_put)
            return Done();
        return operation.values.empty() ? Nothing() : Values(operation.values);
    }

    void AwaitConvergence(const std::string &key)
    {
        const uint64_t deadline_us = stage_.NowUs() + kConvergenceTimeoutUs;
        const std::vector<std::string> keys =
            key.empty() ? std::vector(keys_.begin(), keys_.end())
                        : std::vector{key};

        for (std::string problem;
             !(problem = Divergence(stage_, keys)).empty();) {
            if (stage_.NowUs() > deadline_us)
                throw Violation{
                    ViolationKind::Expectation,
                    "all hints are delivered, and all replicas agree", problem};
            stage_.Advance(kSettleMs);
        }
    }

    Stage &stage_;
    Transcript *transcript_;
    std::deque<int> pending_;
    std::map<std::string, int> gets_; // operation numbers, by context name
    std::set<std::string> keys_;      // all keys that have been written
};

} // namespace

Transcript RunSimulated(const Script &script, uint64_t seed)
{
    Trial trial(nullptr, Choices(seed));
    Setup setup = script.Cluster();
    std::optional<SimulatedStage> stage;

    setup.faults.jitter_us = kJitterUs;
    return RunScript(
        script,
        [&]() -> Stage & { return stage.emplace(trial, setup, kSettleMs); },
        [&] { stage->Close(); });
}

Transcript RunScript(const Script &script,
                     const std::function<Stage &()> &create,
                     const std::function<void()> &finish)
{
    Transcript transcript;
    std::string at = "cluster startup";

    try {
        ScriptRunner runner(create(), &transcript);

        for (const Action &action : script.Actions()) {
            at = action.Show();
            runner.Do(action);
        }
        at = "cluster shutdown";
        finish();
    } catch (const Violation &violation) {
        transcript.error =
            at + ": " + KindName(violation.kind) + ": " + violation.expected +
            (violation.expected.empty() ? "" : "; ") + violation.seen;
    } catch (const std::exception &error) {
        transcript.error = at + ": " + error.what();
    }
    return transcript;
}

// ---- Serialisation ----

std::string Encode(const Transcript &transcript)
{
    const nlohmann::json line = {{"results", transcript.results},
                                 {"error", transcript.error}};

    return line.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace) +
           "\n";
}

Transcript Decode(const std::string &line)
{
    try {
        const nlohmann::json read = nlohmann::json::parse(line);
        Transcript transcript;

        read.at("results").get_to(transcript.results);
        read.at("error").get_to(transcript.error);
        return transcript;
    } catch (const nlohmann::json::exception &error) {
        throw InfraError("the child process printed an invalid transcript: " +
                         std::string(error.what()));
    }
}

} // namespace judge
