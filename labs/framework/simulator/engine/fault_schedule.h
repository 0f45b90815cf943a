// fault_schedule.h: decides which faults occur and when, either at random or
// from a fault script (scenario/fault_script.h).
//
// The schedule does not inject faults itself. Per-message faults are injected
// by network.h, other random faults (see Strike) by random_faults.h, and
// scripted faults by script_target.h.
#pragma once

#include "judge/api/graded_test.h"
#include "simulator/engine/event_queue.h"
#include "simulator/trace_log.h"

#include <set>
#include <tuple>

namespace judge::engine
{

// A kind of random fault that affects a node, a disk or a group of links.
enum class Strike {
    Crash,
    Cut,
    OneWayCut,
    Pause,
    SlowNode,
    Skew,
    FullDisk,
    WriteError,
    Wipe
};

// The scheduled start or end of a scripted fault. At equal times, ends sort
// before starts.
struct ScheduledFault {
    uint64_t time = 0, after_events = 0;
    const NemesisLine *line = nullptr; // null for the end of a fault
    // The iteration number of `line` or, if `line` is null, the ID of the
    // fault to end.
    uint64_t number = 0;

    bool operator<(const ScheduledFault &other) const
    {
        return std::tuple(time, after_events, line != nullptr) <
               std::tuple(other.time, other.after_events,
                          other.line != nullptr);
    }
};

class FaultSchedule
{
  public:
    FaultSchedule(Trial &t, const Faults &faults, EventQueue &queue,
                  const TraceLog &trace);

    // Schedules the script, or the first FaultTick event. Throws a NemesisError
    // if the script names a node that does not exist.
    void BeginFaultPhase(uint32_t nodes);
    // Cancels all future faults.
    void BeginHealingPhase()
    {
        healing_ = true;
        scheduled_.clear();
    }
    bool IsHealing() const
    {
        return healing_;
    }

    // ---- Faults of single messages ----

    // Returns the faults to apply to a message, which come from the script, the
    // rates and the rules.
    MessageFaults OfMessage(uint64_t number, uint32_t from, uint32_t to,
                            std::string_view bytes);
    // See World::HasFaultedMessage.
    bool HasFaultedMessage(uint64_t number) const
    {
        return faulted_messages_.contains(number);
    }

    // ---- Random faults ----

    // Handles a FaultTick event, and returns the fault to inject, if any.
    std::optional<Strike> Tick();
    uint32_t MaxWipes() const
    {
        return random_.wipes;
    }
    // These two functions set the random fault rates from a line of a fault
    // script. Passing null turns the corresponding faults off.
    void SetRandomMessageFaults(const NemesisLine *line);
    void SetStrikes(const NemesisLine *line);

    // ---- Scripted faults ----

    // Schedules every occurrence of `line`, with times relative to `base_us`.
    void ScheduleLine(const NemesisLine &line, uint64_t base_us);
    void ScheduleEnd(uint64_t fault, uint64_t time)
    {
        scheduled_.insert({time, 0, nullptr, fault});
    }
    bool HasScheduledFaults() const
    {
        return !scheduled_.empty();
    }
    // Removes and returns the next fault, provided that it is due by `until`
    // and no event has to run before it.
    std::optional<ScheduledFault> TakeDue(uint64_t until);
    // Returns true once BeginFaultPhase has scheduled a script.
    bool RunsScript() const
    {
        return runs_script_;
    }
    bool RunsPlannedFaults() const
    {
        return random_.planned != nullptr;
    }
    bool ReplaysRandomFaults() const
    {
        return script_ != nullptr && script_->ReplaysRandomFaults();
    }

    // ---- Recording the faults of a run as a script ----

    // Appends a line to the script, if tracing is on. If `in_event` is true,
    // the line's timestamp is just before the current event.
    void Record(const std::string &fault, std::optional<uint64_t> until = {},
                bool in_event = false);
    const std::string &Recorded() const
    {
        return recorded_;
    }

  private:
    MessageFaults DrawMessageFaults();
    void RecordMessageFaults(uint64_t number, const MessageFaults &faults);

    Trial &t_;
    EventQueue &queue_;
    const TraceLog &trace_;
    const std::shared_ptr<const Nemesis> script_;
    Faults random_;
    uint32_t strikes_ = 0;
    bool healing_ = false, ticking_ = false, runs_script_ = false;
    std::multiset<ScheduledFault> scheduled_;
    std::set<uint64_t> faulted_messages_;
    std::string recorded_;
};

} // namespace judge::engine
