#include "kit/conformance/play.h"

#include "harness/base/violation.h"
#include "harness/scenario/replicas.h"
#include "harness/scenario/simulated_stage.h"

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
constexpr uint64_t kRestUs = 300'000'000;

// Returns true if the key and value sizes are valid. A real node rejects other
// requests before they reach the program.
bool HasValidSizes(const Action &action)
{
    return !action.key.empty() && action.key.size() <= KEY_SIZE_MAX &&
           action.value.size() <= VALUE_SIZE_MAX;
}

class Player
{
  public:
    Player(Stage &stage, Transcript *transcript)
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
            if (begun_.empty())
                throw InfraError("the script takes an answer to nothing");
            transcript_->told.push_back(Answer(begun_.front()));
            begun_.pop_front();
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
        case Action::Kind::Rest:
            Rest(action.key);
            break;
        }
        stage_.Settle();
    }

  private:
    void Request(const Action &action)
    {
        Operation operation;

        if (!HasValidSizes(action) && stage_.IsSimulated()) {
            transcript_->told.push_back(Refused());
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
        if (action.begun_only) {
            begun_.push_back(op);
            return;
        }
        const Result result = Answer(op);
        transcript_->told.push_back(
            !HasValidSizes(action) && result == Code(DYN_EINVAL) ? Refused()
                                                                 : result);
    }

    Result Answer(int op)
    {
        // An operation ends within give_up_ms. The margin is for slow machines.
        const uint64_t deadline_us =
            stage_.NowUs() +
            (stage_.SetupOf(1).give_up_ms + uint64_t{60'000}) * 1000;

        while (stage_.IsPending(op) && stage_.NowUs() < deadline_us)
            stage_.Advance(kTickMs);
        const Operation &operation = stage_.Operations().at(size_t(op));
        if (operation.returned == kNever)
            return NoAnswer();
        if (operation.code != DYN_OK)
            return Code(operation.code);
        if (operation.is_put)
            return Done();
        return operation.values.empty() ? Nothing() : Values(operation.values);
    }

    void Rest(const std::string &key)
    {
        const uint64_t deadline_us = stage_.NowUs() + kRestUs;
        const std::vector<std::string> keys =
            key.empty() ? std::vector(keys_.begin(), keys_.end())
                        : std::vector{key};

        for (std::string problem;
             !(problem = Divergence(stage_, keys)).empty();) {
            if (stage_.NowUs() > deadline_us)
                throw Violation{
                    ViolationKind::Expectation,
                    "all hints to be delivered, and all replicas to agree",
                    problem};
            stage_.Advance(kSettleMs);
        }
    }

    Stage &stage_;
    Transcript *transcript_;
    std::deque<int> begun_;
    std::map<std::string, int> gets_; // operation numbers, by context name
    std::set<std::string> keys_;      // all keys that have been written
};

} // namespace

Transcript PlaySimulated(const Script &script, uint64_t seed)
{
    Trial trial(nullptr, Choices(seed));
    Setup setup = script.Cluster();
    std::optional<SimulatedStage> stage;

    setup.faults.jitter_us = kJitterUs;
    return Play(
        script,
        [&]() -> Stage & { return stage.emplace(trial, setup, kSettleMs); },
        [&] { stage->Close(); });
}

Transcript Play(const Script &script, const std::function<Stage &()> &create,
                const std::function<void()> &finish)
{
    Transcript transcript;
    std::string at = "the cluster begins";

    try {
        Player player(create(), &transcript);

        for (const Action &action : script.Actions()) {
            at = action.Show();
            player.Do(action);
        }
        at = "the cluster ends";
        finish();
    } catch (const Violation &violation) {
        transcript.broke =
            at + ": " + KindName(violation.kind) + ": " + violation.expected +
            (violation.expected.empty() ? "" : "; ") + violation.seen;
    } catch (const std::exception &error) {
        transcript.broke = at + ": " + error.what();
    }
    return transcript;
}

// ---- Serialisation ----

std::string Encode(const Transcript &transcript)
{
    const nlohmann::json line = {{"told", transcript.told},
                                 {"broke", transcript.broke}};

    return line.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace) +
           "\n";
}

Transcript Decode(const std::string &line)
{
    try {
        const nlohmann::json read = nlohmann::json::parse(line);
        Transcript transcript;

        read.at("told").get_to(transcript.told);
        read.at("broke").get_to(transcript.broke);
        return transcript;
    } catch (const nlohmann::json::exception &error) {
        throw InfraError("what the other program said is no transcript: " +
                         std::string(error.what()));
    }
}

} // namespace judge
