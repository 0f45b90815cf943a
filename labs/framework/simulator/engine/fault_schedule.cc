// fault_schedule.cc: schedules fault scripts, and records the faults of a
// run as a script.
#include "scenario/fault_interpreter.h"
#include "simulator/engine/simulation.h"

namespace judge
{
namespace
{

// If the line uses a kind of fault that `limits` does not allow, returns its
// name. Otherwise returns NULL.
const char *UnsupportedFault(const NemesisLine &line, const Faults &limits)
{
    const bool strikes = limits.strike > 0;
    const bool one_way = line.Has("cut") && line.Has("to");
    const struct {
        const char *name;
        bool needed, supported;
    } faults[] = {
        {"crashes", line.Has("crash"), strikes && limits.crashes},
        {"cuts", line.Has("cut") && !one_way, strikes && limits.cuts},
        {"one-way cuts", one_way || line.Has("one-way"),
         strikes && limits.one_way_cuts},
        {"pauses", line.Has("pause"), strikes && limits.pauses},
        {"slow nodes", line.Has("slow"), strikes && limits.slow},
        {"skewed clocks", line.Has("skew"), strikes && limits.skew},
        {"wiped disks", line.Has("wipe"), limits.wipes > 0},
        {"full disks", line.Has("fill"), limits.full_disks},
        {"failing disks", line.Has("fail"), limits.write_errors},
        {"the 'lie' command", line.Has("lie"), false},
        {"joins and leaves", line.Has("join") || line.Has("leave"),
         limits.joins},
        {"lost messages", line.Number("lose") > 0, limits.loss > 0},
        {"duplicated messages", line.Number("copy") > 0, limits.copy > 0},
        {"delayed messages", line.Number("delay") + line.Number("jitter") > 0,
         limits.late > 0 || limits.jitter_us > 0},
    };

    for (const auto &fault : faults)
        if (fault.needed && !fault.supported)
            return fault.name;
    return nullptr;
}

} // namespace

bool World::State::CrashArmed(uint32_t node, size_t effects, size_t *count)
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

std::shared_ptr<const Nemesis> ScriptFor(Trial &t, const Faults &limits)
{
    const std::shared_ptr<const Nemesis> script = LoadedFaultScript();
    std::string refusal;
    const auto check = [&](const NemesisLine &line) {
        const char *const unsupported = UnsupportedFault(line, limits);

        if (unsupported != nullptr && refusal.empty())
            refusal = std::string("does not support ") + unsupported +
                      ", which " + script->file + ":" +
                      std::to_string(line.number) + " requires";
    };

    if (script != nullptr) {
        for (const NemesisLine &line : script->lines)
            check(line);
        for (const auto &[number, faults] : script->messages) {
            NemesisLine line;

            line.number = faults.line;
            line.keywords = {{"lose", faults.lost},
                             {"copy", faults.copied_us.has_value()},
                             {"delay", faults.late_us > 0}};
            check(line);
        }
    }
    t.DrewFaults(refusal);
    return refusal.empty() ? script : nullptr;
}

void World::State::ReadScript()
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

void World::State::ScheduleLine(const NemesisLine &line, uint64_t base_us)
{
    for (uint64_t round = 0; round < line.Rounds(); round++)
        schedule.insert({base_us + line.at_us + round * line.every_us,
                         line.after_events, &line, round});
}

void World::Follow(const NemesisLine &line)
{
    state_->ScheduleLine(line, state_->now);
}

bool World::State::ApplyDueFault(uint64_t until)
{
    if (schedule.empty())
        return false;
    const ScheduledFault next = *schedule.begin();
    const uint64_t event = queue.empty() ? kNever : queue.top().time;
    if (next.time > until || next.time > event)
        return false;
    if (next.time == event &&
        (now == event ? StepsNow() : 0) < next.after_events)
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

bool World::HasFaultedMessage(uint64_t number) const
{
    return state_->faulted_messages.count(number) > 0;
}

bool World::State::ScriptMessage(uint64_t number, MessageFaults *faults)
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

std::string World::State::Ids(const std::vector<uint32_t> &indexes) const
{
    std::string text;

    for (const uint32_t node : indexes)
        text += (text.empty() ? "" : " ") + std::to_string(nodes[node].id);
    return text;
}

void World::State::RecordFault(const std::string &fault,
                               std::optional<uint64_t> until, bool in_event)
{
    const uint64_t steps_now = StepsNow() - (in_event ? 1 : 0);

    if (!trace.On() || healing)
        return;
    fault_log +=
        "at " + NemesisMs(now) +
        (steps_now > 0 ? "+" + std::to_string(steps_now) : "") + " " + fault +
        (until && *until != kNever ? " for " + NemesisMs(*until - now) : "") +
        "\n";
}

void World::State::RecordCrash(uint32_t node, size_t kept, uint64_t restart)
{
    RecordFault("crash " + Ids({node}) + " after " +
                    std::to_string(nodes[node].effects_done) +
                    (kept > 0 ? " keep " + std::to_string(kept) : ""),
                restart, true);
}

void World::State::RecordMessageFaults(uint64_t number,
                                       const MessageFaults &faults)
{
    const std::string which = " message " + std::to_string(number);

    if (!trace.On())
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

} // namespace judge
