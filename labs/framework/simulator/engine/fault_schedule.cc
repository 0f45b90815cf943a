#include "simulator/engine/fault_schedule.h"

#include "consistency/history.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>
#include <utility>

namespace judge::engine
{
namespace
{

bool Matches(const MessageRule &rule, uint64_t now_us, uint32_t from,
             uint32_t to, std::string_view bytes)
{
    message decoded = {};

    return now_us >= rule.from_ms * kMs && now_us < rule.until_ms * kMs &&
           (rule.senders >> from & 1) && (rule.receivers >> to & 1) &&
           (rule.kinds == 0 ||
            (message_decode(&decoded, Slice(bytes)) == DYN_OK &&
             rule.kinds & KindBit(decoded.kind)));
}

void Apply(const MessageRule &rule, uint64_t now_us, MessageFaults *faults)
{
    if (faults->lost || rule.fate == MessageRule::Lost)
        *faults = {.lost = true, .copied_us = {}};
    else if (rule.fate == MessageRule::Copied)
        faults->copied_us = rule.delay_ms * kMs;
    else
        faults->late_us = rule.fate == MessageRule::Held
                              ? rule.until_ms * kMs - now_us
                              : rule.delay_ms * kMs;
}

} // namespace

FaultSchedule::FaultSchedule(Trial &t, const Faults &faults, EventQueue &queue,
                             const TraceLog &trace)
    : t_(t), queue_(queue), trace_(trace),
      script_(faults.script != nullptr ? faults.script : faults.planned),
      // A script replaces the random faults.
      random_(faults.script != nullptr ? Faults{} : faults)
{
}

void FaultSchedule::BeginFaultPhase(uint32_t nodes)
{
    t_.RunBegins(script_ != nullptr && !script_->ReplaysRandomFaults());
    if (random_.strike > 0)
        queue_.At(random_.tick_ms * kMs, EventKind::FaultTick, 0, 0);
    if (script_ == nullptr)
        return;
    runs_script_ = true;
    for (const NemesisLine &line : script_->lines) {
        if (line.highest_node > nodes)
            throw NemesisError(Format(
                "{}:{}: node {} does not exist; this run has nodes 1 to {}",
                script_->file, line.number, line.highest_node, nodes));
        ScheduleLine(line, 0);
    }
}

// ---- Faults of single messages ----

MessageFaults FaultSchedule::OfMessage(uint64_t number, uint32_t from,
                                       uint32_t to, std::string_view bytes)
{
    if (healing_)
        return {};
    const bool is_scripted =
        script_ != nullptr && script_->messages.contains(number);
    MessageFaults faults =
        is_scripted ? script_->messages.at(number) : DrawMessageFaults();

    if (is_scripted)
        faulted_messages_.insert(number);
    for (const MessageRule &rule : random_.rules)
        if (Matches(rule, queue_.Now(), from, to, bytes))
            Apply(rule, queue_.Now(), &faults);
    RecordMessageFaults(number, faults);
    return faults;
}

MessageFaults FaultSchedule::DrawMessageFaults()
{
    const uint64_t chances = random_.loss + random_.copy + random_.late;
    MessageFaults result;

    if (chances > 0) {
        // Invert the choice, so that 0 means no fault.
        const uint64_t drawn = 999 - std::min<uint64_t>(t_.Choose(1000), 999);

        if (drawn < random_.loss)
            result.lost = true;
        else if (drawn < random_.loss + random_.copy)
            result.copied_us = t_.Choose(random_.late_ms * kMs + 1);
        else if (drawn < chances)
            result.late_us = 1 + t_.Choose(random_.late_ms * kMs);
    }
    if (random_.jitter_us > 0 && !result.lost)
        result.late_us += t_.Choose(random_.jitter_us + 1);
    return result;
}

// ---- Random faults ----

std::optional<Strike> FaultSchedule::Tick()
{
    if (healing_ || random_.strike == 0 || strikes_ >= random_.max_strikes) {
        ticking_ = false;
        return std::nullopt;
    }
    queue_.At(queue_.Now() + random_.tick_ms * kMs, EventKind::FaultTick, 0, 0);
    const uint64_t drawn = 999 - std::min<uint64_t>(t_.Choose(1000), 999);
    if (drawn >= random_.strike)
        return std::nullopt;
    strikes_++;
    std::vector<Strike> kinds;
    if (random_.crashes)
        kinds.push_back(Strike::Crash);
    if (random_.cuts)
        kinds.push_back(Strike::Cut);
    if (random_.one_way_cuts)
        kinds.push_back(Strike::OneWayCut);
    if (random_.pauses)
        kinds.push_back(Strike::Pause);
    if (random_.slow)
        kinds.push_back(Strike::SlowNode);
    if (random_.skew)
        kinds.push_back(Strike::Skew);
    if (random_.full_disks)
        kinds.push_back(Strike::FullDisk);
    if (random_.write_errors)
        kinds.push_back(Strike::WriteError);
    if (random_.wipes > 0)
        kinds.push_back(Strike::Wipe);
    if (kinds.empty())
        return std::nullopt;
    return kinds[t_.Choose(kinds.size())];
}

void FaultSchedule::SetRandomMessageFaults(const NemesisLine *line)
{
    const NemesisLine rates = line != nullptr ? *line : NemesisLine();

    random_.loss = uint32_t(rates.Number("lose"));
    random_.copy = uint32_t(rates.Number("copy"));
    random_.late = uint32_t(rates.Number("delay"));
    random_.late_ms = uint32_t(rates.Number("by", Faults().late_ms));
    random_.jitter_us = uint32_t(rates.Number("jitter"));
}

void FaultSchedule::SetStrikes(const NemesisLine *line)
{
    const NemesisLine kinds = line != nullptr ? *line : NemesisLine();

    random_.strike = uint32_t(kinds.Number("strike"));
    random_.max_strikes = UINT32_MAX;
    random_.crashes = kinds.Has("crash");
    random_.cuts = kinds.Has("cut");
    random_.one_way_cuts = kinds.Has("one-way");
    random_.pauses = kinds.Has("pause");
    random_.slow = kinds.Has("slow");
    random_.skew = kinds.Has("skew");
    if (line != nullptr && !std::exchange(ticking_, true))
        queue_.At(queue_.Now() + random_.tick_ms * kMs, EventKind::FaultTick, 0,
                  0);
}

// ---- Scripted faults ----

void FaultSchedule::ScheduleLine(const NemesisLine &line, uint64_t base_us)
{
    for (uint64_t round = 0; round < line.Rounds(); round++)
        scheduled_.insert({base_us + line.at_us + round * line.every_us,
                           line.after_events, &line, round});
}

std::optional<ScheduledFault> FaultSchedule::TakeDue(uint64_t until)
{
    if (scheduled_.empty())
        return std::nullopt;
    const ScheduledFault next = *scheduled_.begin();
    const uint64_t event =
        queue_.Scheduled().empty() ? kNever : queue_.Scheduled().front().time;
    if (next.time > until || next.time > event)
        return std::nullopt;
    if (next.time == event &&
        (queue_.Now() == event ? queue_.StepsNow() : 0) < next.after_events)
        return std::nullopt;
    scheduled_.erase(scheduled_.begin());
    return next;
}

// ---- Recording faults ----

void FaultSchedule::Record(const std::string &fault,
                           std::optional<uint64_t> until, bool in_event)
{
    const uint64_t steps_now = queue_.StepsNow() - (in_event ? 1 : 0);

    if (!trace_.On() || healing_)
        return;
    recorded_ +=
        "at " + NemesisMs(queue_.Now()) +
        (steps_now > 0 ? Format("+{}", steps_now) : "") + " " + fault +
        (until && *until != kNever ? " for " + NemesisMs(*until - queue_.Now())
                                   : "") +
        "\n";
}

void FaultSchedule::RecordMessageFaults(uint64_t number,
                                        const MessageFaults &faults)
{
    if (!trace_.On())
        return;
    if (faults.lost)
        recorded_ += Format("lose message {}\n", number);
    if (faults.copied_us)
        recorded_ += Format("copy message {} by {}\n", number,
                            NemesisMs(*faults.copied_us));
    if (faults.late_us > 0)
        recorded_ += Format("delay message {} by {}\n", number,
                            NemesisMs(faults.late_us));
}

} // namespace judge::engine
