#include "simulator/replay/step_recorder.h"

#include "simulator/monitors/guarantees.h"
#include "simulator/replay/replay_settings.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

constexpr size_t kMaxRecordedSteps = 200 * 1000;
constexpr size_t kMaxScenarioBytes = 1000 * 1000; // below the parser's limit
constexpr uint64_t kMaxStepUs = kMaxFaultPhaseMs * 1000;
// The last kDetailedSteps steps before the failure are always listed
// individually. The breakpoint is placed kStepsAfterBreakpoint steps before the
// failure.
constexpr size_t kDetailedSteps = 200, kStepsAfterBreakpoint = 3;

std::string RunLinesFor(uint64_t us)
{
    std::string lines;

    for (; us > 0; us -= std::min(us, kMaxStepUs))
        lines += "run " + NemesisMs(std::min(us, kMaxStepUs)) + "\n";
    return lines;
}

} // namespace

void StepRecorder::AdvanceTo(uint64_t time_us)
{
    now_us_ = time_us;
}

void StepRecorder::Add(Kind kind, const std::string &line)
{
    too_long_ = entries_.size() == kMaxRecordedSteps;
    if (too_long_)
        return;
    if (kind == Kind::Routine && setup_.order == Order::Chosen)
        kind = Kind::Handler;
    if (kind != Kind::Action) {
        handler_ = entries_.size();
        effects_ = 0;
    }
    entries_.push_back({kind, line, now_us_, trace_.Next()});
}

void StepRecorder::Start(node_id node, uint32_t incarnation, uint64_t seed)
{
    const std::string name = std::to_string(node);

    seeds_.push_back(seed);
    // In a scenario, `wipe` also restarts the node.
    if (incarnation > 1 &&
        (entries_.empty() || entries_.back().line != "wipe " + name))
        Add(Kind::Handler, "restart " + name);
}

void StepRecorder::Link(node_id from, node_id to, bool cut)
{
    const std::string start =
        Format("{}{} to ", cut ? "cut " : "reconnect ", from);

    if (from == to)
        return;
    if (!entries_.empty() && entries_.back().time_us == now_us_ &&
        entries_.back().line.starts_with(start))
        entries_.back().line += Format(" {}", to);
    else
        Add(Kind::Action, start + std::to_string(to));
}

void StepRecorder::Postpone(const std::string &description, uint64_t us)
{
    Add(Kind::Action, Format("postpone {} by {}", description,
                             NemesisMs(std::min(us, kMaxStepUs))));
}

void StepRecorder::Invoke(const std::function<bool(int op)> &is_pending)
{
    const Operation &operation = history_.back();
    const std::string base =
        operation.client < 0 ? "test" : Format("c{}", operation.client);
    std::string client = base;
    std::optional<int> last_get;

    // A scenario's client has one pending operation at a time.
    for (int i = 2; last_op_.contains(client) && is_pending(last_op_[client]);
         i++)
        client = Format("{}-{}", base, i);
    last_op_[client] = operation.id;
    clients_.push_back(client);
    for (const Operation &get : history_)
        if (!get.is_put && Succeeded(get) && get.key == operation.key &&
            clients_[get.id] == client)
            last_get = get.id;
    const auto &context = operation.context_of;
    const bool has_contexts = !Speaks(setup_.program, PROTOCOL_REGISTER);
    if (operation.is_put && has_contexts && context != last_get)
        Add(Kind::Action,
            "context " + (context ? std::to_string(*context) : "none"));
    const std::string key = ScriptWord(operation.key);
    const std::string request =
        operation.is_put ? " put " + key + " " + ScriptWord(operation.value)
                         : " get " + key;
    Add(Kind::Handler, Format("{}{} at {}", client, request, operation.node));
}

void StepRecorder::CountEffects(size_t count)
{
    effects_ += count;
}

void StepRecorder::Crash(node_id node, size_t kept)
{
    Add(Kind::Action,
        Format("crash {}{}", node, kept > 0 ? Format(" keep {}", kept) : ""));
}

void StepRecorder::CrashInHandler()
{
    if (too_long_)
        return;
    entries_.back().line += Format(" after {}", effects_);
    entries_.back().event = entries_[handler_].event;
    std::rotate(entries_.begin() + static_cast<std::ptrdiff_t>(handler_),
                entries_.end() - 1, entries_.end());
}

void StepRecorder::BeginDemo()
{
    demo_ = entries_.size();
    Add(Kind::Action,
        "# The following steps expose the bug. Until it is fixed, "
        "the judge runs them\n# as part of the previous step.");
}

void StepRecorder::Fail(const std::string &rule, bool repeats)
{
    if (!rule_.empty())
        return;
    rule_ = rule;
    std::ranges::replace(rule_, '\n', ' ');
    repeats_ = repeats;
}

void StepRecorder::Expect(int op, const std::string &outcome)
{
    const bool is_last = op == history_.back().id;
    // Let the operation finish first, because correct code may reply later than
    // the buggy code did. Do not wait if the failure was a missed deadline.
    const bool waits = outcome != "unanswered" &&
                       (history_[op].returned != kNever || !is_last);

    if (waits && last_op_[clients_[op]] == op)
        ending_ = Format("finish {}\nexpect {}\n", clients_[op], outcome);
    else if (is_last)
        ending_ = "expect " + outcome + "\n";
}

void StepRecorder::ExpectGuarantees()
{
    const Finding finding = CheckGuarantees(NodeOf(setup_, 1), history_, {});

    if (finding.verdict == Finding::Verdict::Broken && finding.at)
        failed_at_ = *finding.at;
    else if (Speaks(setup_.program, PROTOCOL_DYNAMO))
        ExpectRecovery();
}

void StepRecorder::ExpectRecovery()
{
    ending_ = "verify\n";
}

std::string StepRecorder::Header() const
{
    std::string text =
        Format("cluster program {} nodes {}", setup_.program, setup_.nodes);

    // A `first` setting would enable gossip, even with the value 0.
#define CONFIG_VALUE(name, least, most, usual, help)                           \
    text += " " #name " " + std::to_string(setup_.name);
#define CONFIG_VALUE_LAB4(name, least, most, usual, help)                      \
    if (Speaks(setup_.program, PROTOCOL_DYNAMO) &&                             \
        (setup_.name != 0 || std::string(#name) != "first"))                   \
    CONFIG_VALUE(name, least, most, usual, help)
#include "dynamo/config.def"
    return text + FormatReplaySettings(setup_, seeds_) + "\nhold\nlenient\n";
}

std::string StepRecorder::Body() const
{
    size_t end = 0;
    // The timestamps at which every step is listed individually.
    std::set<uint64_t> detailed;
    std::string text;
    uint64_t time_us = 0;

    while (end < entries_.size() && entries_[end].event <= failed_at_)
        end++;
    const size_t failure = std::min(end, demo_);

    for (size_t i = 0; i < end; i++)
        if (entries_[i].kind != Kind::Routine || i + kDetailedSteps >= end)
            detailed.insert(entries_[i].time_us);
    for (size_t i = 0; i < end; i++) {
        if (!detailed.contains(entries_[i].time_us))
            continue;
        text += RunLinesFor(entries_[i].time_us - time_us);
        time_us = entries_[i].time_us;
        if (i == failure - std::min(failure, kStepsAfterBreakpoint))
            text += "breakpoint\n";
        text += entries_[i].line + "\n";
    }
    return failed_at_ == kNever ? text + RunLinesFor(now_us_ - time_us) : text;
}

std::string StepRecorder::Scenario() const
{
    std::string text = Header() + Body() + ending_;

    if (!rule_.empty())
        text += "# The test expected: " + rule_ + "\n";
    if (!repeats_ && ending_.empty() && failed_at_ == kNever)
        text += "# No command expresses the test's final check, so these steps "
                "may pass despite the bug.\n";
    return too_long_ || text.size() > kMaxScenarioBytes ? "" : text;
}

} // namespace judge
