// fault_schedule.cc: schedules fault scripts, and records the faults of a
// run as a script.
#include "scenario/fault_interpreter.h"
#include "simulator/engine/simulation.h"

namespace judge::engine
{

bool Simulation::CrashArmed(uint32_t node, size_t effects, size_t *count)
{
    std::optional<uint64_t> &after = nodes[node].crash_after;

    if (!after) {
        // Crash at a random point, possibly before the first effect or after
        // the last.
        *count = effects - t.Choose(effects + 1);
        return true;
    }
    if (*after > effects) {
        *after -= effects;
        return false;
    }
    *count = *after;
    return true;
}

// ---- Running a script ----

void Simulation::ReadScript()
{
    const std::shared_ptr<const Nemesis> &script = setup.faults.script;

    t.RunBegins();
    if (script == nullptr)
        return;
    runs_script = true;
    for (const NemesisLine &line : script->lines) {
        if (line.highest_node > nodes.size())
            throw NemesisError(script->file + ":" +
                               std::to_string(line.number) + ": node " +
                               std::to_string(line.highest_node) +
                               " does not exist; this run has nodes 1 to " +
                               std::to_string(nodes.size()));
        ScheduleLine(line, 0);
    }
}

void Simulation::ScheduleLine(const NemesisLine &line, uint64_t base_us)
{
    for (uint64_t round = 0; round < line.Rounds(); round++)
        schedule.insert({base_us + line.at_us + round * line.every_us,
                         line.after_events, &line, round});
}

bool Simulation::ApplyDueFault(uint64_t until)
{
    if (schedule.empty())
        return false;
    const ScheduledFault next = *schedule.begin();
    const uint64_t event =
        queue.Scheduled().empty() ? kNever : queue.Scheduled().front().time;
    if (next.time > until || next.time > event)
        return false;
    if (next.time == event &&
        (queue.Now() == event ? queue.StepsNow() : 0) < next.after_events)
        return false;
    AdvanceTo(next.time);
    schedule.erase(schedule.begin());
    if (next.line == nullptr)
        EndScriptedFault(next.number);
    else
        ScriptedFaults().Apply(*next.line, next.number,
                               [this] { return AnyNode() + 1; });
    return true;
}

bool Simulation::ScriptMessage(uint64_t number, MessageFaults *faults)
{
    if (setup.faults.script == nullptr)
        return false;
    const auto found = setup.faults.script->messages.find(number);
    if (found == setup.faults.script->messages.end())
        return false;
    *faults = found->second;
    faulted_messages.insert(number);
    RecordMessageFaults(number, *faults);
    return true;
}

// ---- Recording faults ----

std::string Simulation::Ids(const std::vector<uint32_t> &indexes) const
{
    std::string text;

    for (const uint32_t node : indexes)
        text += (text.empty() ? "" : " ") + std::to_string(nodes[node].id);
    return text;
}

void Simulation::RecordFault(const std::string &fault,
                             std::optional<uint64_t> until, bool in_event)
{
    const uint64_t steps_now = queue.StepsNow() - (in_event ? 1 : 0);

    if (!observers.Trace().On() || healing)
        return;
    fault_log +=
        "at " + NemesisMs(queue.Now()) +
        (steps_now > 0 ? "+" + std::to_string(steps_now) : "") + " " + fault +
        (until && *until != kNever ? " for " + NemesisMs(*until - queue.Now())
                                   : "") +
        "\n";
}

void Simulation::RecordCrash(uint32_t node, size_t kept, uint64_t restart)
{
    RecordFault("crash " + Ids({node}) + " after " +
                    std::to_string(nodes[node].effects_done) +
                    (kept > 0 ? " keep " + std::to_string(kept) : ""),
                restart, true);
}

void Simulation::RecordMessageFaults(uint64_t number,
                                     const MessageFaults &faults)
{
    const std::string which = " message " + std::to_string(number);

    if (!observers.Trace().On())
        return;
    if (faults.lost)
        fault_log += "lose" + which + "\n";
    if (faults.copied_us)
        fault_log +=
            "copy" + which + " by " + NemesisMs(*faults.copied_us) + "\n";
    if (faults.late_us > 0)
        fault_log +=
            "delay" + which + " by " + NemesisMs(faults.late_us) + "\n";
}

} // namespace judge::engine
