// world_fault_scripts.cc: executes fault scripts, and records the faults of a
// run as a script.
#include "harness/world/world_state.h"

#include <algorithm>
#include <cassert>
#include <stdexcept>
#include <utility>

namespace judge
{
namespace
{

// A script stops wiping a node once its disk number reaches this value, which
// is below the limits of the node programs.
constexpr uint32_t kMaxDisks = 200;

// Returns `name` if the fault is unsupported, or NULL if it is supported.
const char *NameIfUnsupported(bool supported, const char *name)
{
    return supported ? nullptr : name;
}

const char *UnsupportedMessageFault(const NemesisLine &line,
                                    const Faults &limits)
{
    if (line.lose > 0 && limits.loss == 0)
        return "lost messages";
    if (line.copy > 0 && limits.copy == 0)
        return "duplicated messages";
    return NameIfUnsupported((line.delay == 0 && line.jitter_us == 0) ||
                                 limits.late > 0 || limits.jitter_us > 0,
                             "delayed messages");
}

const char *UnsupportedJoins(const NemesisLine &, const Faults &limits)
{
    return NameIfUnsupported(limits.joins, "joins and leaves");
}

const char *AlwaysSupported(const NemesisLine &, const Faults &)
{
    return nullptr;
}

const char *UnsupportedStrike(NemesisStrike kind, const Faults &limits)
{
    switch (kind) {
    case NemesisStrike::Crash:
        return NameIfUnsupported(limits.strike > 0 && limits.crashes,
                                 "crashes");
    case NemesisStrike::Cut:
        return NameIfUnsupported(limits.strike > 0 && limits.cuts, "cuts");
    case NemesisStrike::OneWay:
        return NameIfUnsupported(limits.strike > 0 && limits.one_way_cuts,
                                 "one-way cuts");
    case NemesisStrike::Pause:
        return NameIfUnsupported(limits.strike > 0 && limits.pauses, "pauses");
    case NemesisStrike::Slow:
        return NameIfUnsupported(limits.strike > 0 && limits.slow,
                                 "slow nodes");
    case NemesisStrike::Skew:
        return NameIfUnsupported(limits.strike > 0 && limits.skew,
                                 "skewed clocks");
    }
    return nullptr;
}

} // namespace

// ---- Verbs ----

struct World::State::FaultVerb {
    const char *name;
    void (State::*apply)(const ScheduledFault &fault);
    const char *(*unsupported)(const NemesisLine &line, const Faults &limits);
};

const World::State::FaultVerb &World::State::VerbOf(const NemesisLine &line)
{
    static const FaultVerb verbs[] = {
        {"crash", &State::ScriptCrash,
         [](const NemesisLine &, const Faults &limits) {
             return UnsupportedStrike(NemesisStrike::Crash, limits);
         }},
        {"cut", &State::ScriptCut,
         [](const NemesisLine &line, const Faults &limits) {
             return UnsupportedStrike(line.one_way ? NemesisStrike::OneWay
                                                   : NemesisStrike::Cut,
                                      limits);
         }},
        {"pause", &State::ScriptPause,
         [](const NemesisLine &, const Faults &limits) {
             return UnsupportedStrike(NemesisStrike::Pause, limits);
         }},
        {"slow", &State::ScriptSlow,
         [](const NemesisLine &, const Faults &limits) {
             return UnsupportedStrike(NemesisStrike::Slow, limits);
         }},
        {"skew", &State::ScriptSkew,
         [](const NemesisLine &, const Faults &limits) {
             return UnsupportedStrike(NemesisStrike::Skew, limits);
         }},
        {"wipe", &State::ScriptWipe,
         [](const NemesisLine &, const Faults &limits) {
             return NameIfUnsupported(limits.wipes > 0, "wiped disks");
         }},
        {"fill", &State::ScriptFill,
         [](const NemesisLine &, const Faults &limits) {
             return NameIfUnsupported(limits.full_disks, "full disks");
         }},
        {"fail", &State::ScriptFail,
         [](const NemesisLine &, const Faults &limits) {
             return NameIfUnsupported(limits.write_errors, "failing disks");
         }},
        {"join", &State::ScriptJoin, UnsupportedJoins},
        {"leave", &State::ScriptLeave, UnsupportedJoins},
        {"restart", &State::ScriptRestart, AlwaysSupported},
        {"resume", &State::ScriptResume, AlwaysSupported},
        {"heal", &State::ScriptHeal, AlwaysSupported},
    };

    for (const FaultVerb &verb : verbs)
        if (std::string(verb.name) == line.verb->name)
            return verb;
    throw std::logic_error(
        std::string("the simulator does not implement the verb ") +
        line.verb->name);
}

void World::State::ScriptCrash(const ScheduledFault &fault)
{
    const NemesisLine &line = *fault.line;
    const uint64_t restart = line.for_us ? now + *line.for_us : kNever;

    for (const uint32_t node : fault.nodes) {
        Node &state = nodes[node];

        if (state.host == nullptr)
            continue;
        if (line.after) {
            state.crash_armed = true;
            state.crash_after = line.after;
            state.crash_keep = line.keep;
            state.restart_at = restart;
            continue;
        }
        const size_t kept = std::min<size_t>(line.keep, state.undo.size());
        RecordFault("crash " + Ids({node}) +
                        (kept > 0 ? " keep " + std::to_string(kept) : ""),
                    restart);
        Die(node, kept);
        if (restart != kNever)
            At(restart, EventKind::Restart, node, 0, state.incarnation);
    }
}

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

void World::State::ScriptCut(const ScheduledFault &fault)
{
    const NemesisLine &line = *fault.line;

    CutApart(fault.nodes, SelectNodes(line.others, fault), line.one_way,
             line.for_us ? now + *line.for_us : kNever);
}

void World::State::ScriptPause(const ScheduledFault &fault)
{
    const NemesisLine &line = *fault.line;

    for (const uint32_t node : fault.nodes)
        if (nodes[node].host != nullptr && !nodes[node].paused)
            PauseUntil(node, line.for_us ? now + *line.for_us : kNever);
}

void World::State::ScriptSlow(const ScheduledFault &fault)
{
    for (const uint32_t node : fault.nodes)
        SlowBy(node, fault.ends ? 1 : static_cast<uint32_t>(fault.line->by));
    if (!fault.ends)
        EndLater(fault);
}

void World::State::ScriptSkew(const ScheduledFault &fault)
{
    const int64_t ms = fault.ends ? 0 : fault.line->by;

    for (const uint32_t node : fault.nodes) {
        RecordFault("skew " + Ids({node}) + " by " + std::to_string(ms));
        SkewBy(node, ms);
    }
    if (!fault.ends)
        EndLater(fault);
}

void World::State::ScriptWipe(const ScheduledFault &fault)
{
    const uint64_t restart = now + fault.line->for_us.value_or(0);

    for (const uint32_t node : fault.nodes) {
        if (nodes[node].lie == ByzantineMode::None &&
            nodes[node].disk < kMaxDisks)
            WipeUntil(node, restart);
    }
}

void World::State::ScriptFill(const ScheduledFault &fault)
{
    for (const uint32_t node : fault.nodes)
        if (nodes[node].lie == ByzantineMode::None && !nodes[node].full)
            FillUntil(node,
                      fault.line->for_us ? now + *fault.line->for_us : kNever);
}

void World::State::ScriptFail(const ScheduledFault &fault)
{
    for (const uint32_t node : fault.nodes)
        if (nodes[node].lie == ByzantineMode::None)
            FailNextWrite(node);
}

void World::State::ScriptJoin(const ScheduledFault &fault)
{
    ScriptCommand(fault, true);
}

void World::State::ScriptLeave(const ScheduledFault &fault)
{
    ScriptCommand(fault, false);
}

// Sends each command to the node that is joining or leaving. If that node is
// down, the next node receives the command.
void World::State::ScriptCommand(const ScheduledFault &fault, bool joins)
{
    joins = joins != fault.ends;
    for (const uint32_t node : fault.nodes) {
        RecordFault((joins ? "join " : "leave ") + Ids({node}));
        ScheduleCommand({0, node, nodes[node].id, joins ? 1u : 0u, true});
    }
    if (!fault.ends)
        EndLater(fault);
}

void World::State::ScriptRestart(const ScheduledFault &fault)
{
    for (const uint32_t node : fault.nodes)
        if (nodes[node].lie == ByzantineMode::None &&
            nodes[node].host == nullptr) {
            RecordFault("restart " + Ids({node}));
            Start(node);
        }
}

void World::State::ScriptResume(const ScheduledFault &fault)
{
    RecordFault("resume " + Ids(fault.nodes));
    for (const uint32_t node : fault.nodes)
        ResumeNow(node);
}

void World::State::ScriptHeal(const ScheduledFault &)
{
    RecordFault("heal");
    Heal();
}

// ---- Running a script ----

std::shared_ptr<const Nemesis> ScriptFor(Trial &t, const Faults &limits)
{
    const std::shared_ptr<const Nemesis> script = LoadedFaultScript();
    std::string refusal;
    const auto reject = [&](const NemesisLine *line, const char *unsupported) {
        if (unsupported != nullptr && refusal.empty())
            refusal =
                std::string("does not support ") + unsupported + ", which " +
                script->file +
                (line != nullptr ? ":" + std::to_string(line->number) : "") +
                " requires";
    };

    if (script != nullptr) {
        for (const NemesisLine &line : script->lines) {
            if (line.kind == NemesisLine::Kind::Act)
                reject(&line, World::UnsupportedFault(line, limits));
            if (line.kind == NemesisLine::Kind::Chances)
                reject(&line, UnsupportedMessageFault(line, limits));
            for (const NemesisStrike kind : line.strikes)
                reject(&line, UnsupportedStrike(kind, limits));
        }
        for (const auto &[number, faults] : script->messages) {
            NemesisLine line;

            line.lose = faults.lost;
            line.copy = faults.copied_us.has_value();
            line.jitter_us = faults.late_us;
            reject(nullptr, UnsupportedMessageFault(line, limits));
        }
    }
    t.DrewFaults(refusal);
    return refusal.empty() ? script : nullptr;
}

const char *World::UnsupportedFault(const NemesisLine &line,
                                    const Faults &limits)
{
    return State::VerbOf(line).unsupported(line, limits);
}

void World::State::ReadScript()
{
    const std::shared_ptr<const Nemesis> &script = setup.faults.script;

    t.RunBegins();
    if (script == nullptr)
        return;
    for (const NemesisLine &line : script->lines) {
        for (const NemesisNodes *side : {&line.nodes, &line.others})
            for (const uint32_t node : side->listed)
                if (node > nodes.size())
                    throw NemesisError(
                        script->file + ":" + std::to_string(line.number) +
                        ": node " + std::to_string(node) +
                        " does not exist; this run has nodes 1 to " +
                        std::to_string(nodes.size()));
        ScheduleLine(line, 0);
    }
    std::stable_sort(schedule.begin(), schedule.end());
}

void World::State::ScheduleLine(const NemesisLine &line, uint64_t base_us)
{
    ScheduledFault fault;

    fault.line = &line;
    fault.time = base_us + line.at_us;
    fault.after_events = line.after_events;
    schedule.push_back(fault);
    for (fault.time += line.every_us;
         line.every_us > 0 && fault.time < base_us + line.until_us;
         fault.time += line.every_us) {
        fault.round++;
        schedule.push_back(fault);
    }
    if (line.kind != NemesisLine::Kind::Act) {
        fault.time = base_us + line.until_us;
        fault.ends = true;
        schedule.push_back(fault);
    }
}

void World::Follow(const NemesisLine &line)
{
    auto &schedule = state_->schedule;

    state_->ScheduleLine(line, state_->now);
    std::stable_sort(schedule.begin() +
                         static_cast<std::ptrdiff_t>(state_->next_fault),
                     schedule.end());
}

void World::State::EndLater(const ScheduledFault &fault)
{
    ScheduledFault end = fault;

    if (!fault.line->for_us)
        return;
    end.time = now + *fault.line->for_us;
    end.after_events = 0;
    end.ends = true;
    const auto rest =
        schedule.begin() + static_cast<std::ptrdiff_t>(next_fault);
    schedule.insert(std::upper_bound(rest, schedule.end(), end), end);
}

bool World::State::ApplyDueFault(uint64_t until)
{
    assert(next_fault <= schedule.size());
    if (next_fault == schedule.size())
        return false;
    const ScheduledFault &next = schedule[next_fault];
    const uint64_t event = queue.empty() ? kNever : queue.top().time;
    if (next.time > until || next.time > event)
        return false;
    if (next.time == event &&
        (now == event ? StepsNow() : 0) < next.after_events)
        return false;
    AdvanceTo(next.time);
    ScheduledFault fault = next;
    next_fault++;
    ApplyScheduledFault(&fault);
    return true;
}

void World::State::ApplyScheduledFault(ScheduledFault *fault)
{
    const NemesisLine &line = *fault->line;
    Faults &faults = setup.faults;
    const auto strikes_with = [&](NemesisStrike kind) {
        return !fault->ends &&
               std::count(line.strikes.begin(), line.strikes.end(), kind) > 0;
    };

    switch (line.kind) {
    case NemesisLine::Kind::Act:
        if (!fault->ends)
            fault->nodes = SelectNodes(line.nodes, *fault);
        (this->*VerbOf(line).apply)(*fault);
        break;
    case NemesisLine::Kind::Step: // rejected by LoadNemesis
        break;
    case NemesisLine::Kind::Chances:
        faults.loss = fault->ends ? 0 : line.lose;
        faults.copy = fault->ends ? 0 : line.copy;
        faults.late = fault->ends ? 0 : line.delay;
        faults.late_ms = static_cast<uint32_t>(line.delay_by_ms);
        faults.jitter_us =
            fault->ends ? 0 : static_cast<uint32_t>(line.jitter_us);
        break;
    case NemesisLine::Kind::Strikes:
        faults.strike = fault->ends ? 0 : line.strike;
        faults.max_strikes = UINT32_MAX;
        faults.crashes = strikes_with(NemesisStrike::Crash);
        faults.cuts = strikes_with(NemesisStrike::Cut);
        faults.one_way_cuts = strikes_with(NemesisStrike::OneWay);
        faults.pauses = strikes_with(NemesisStrike::Pause);
        faults.slow = strikes_with(NemesisStrike::Slow);
        faults.skew = strikes_with(NemesisStrike::Skew);
        faults.full_disks = faults.write_errors = false;
        faults.wipes = 0;
        if (!fault->ends && !std::exchange(ticking, true))
            At(now + faults.tick_ms * kMs, EventKind::FaultTick, 0, 0);
        break;
    }
}

std::vector<uint32_t> World::State::SelectNodes(const NemesisNodes &selector,
                                                const ScheduledFault &fault)
{
    std::vector<uint32_t> chosen;

    switch (selector.who) {
    case NemesisNodes::Who::Listed:
        for (const uint32_t node : selector.listed)
            chosen.push_back(node - 1);
        break;
    case NemesisNodes::Who::Any:
        chosen.push_back(AnyNode());
        break;
    case NemesisNodes::Who::Each:
        chosen.push_back(static_cast<uint32_t>(fault.round % nodes.size()));
        break;
    case NemesisNodes::Who::All:
    case NemesisNodes::Who::Others:
        for (uint32_t node = 0; node < nodes.size(); node++)
            if (selector.who == NemesisNodes::Who::All ||
                std::count(fault.nodes.begin(), fault.nodes.end(), node) == 0)
                chosen.push_back(node);
        break;
    }
    return chosen;
}

bool World::State::ScriptMessage(uint64_t number, MessageFaults *faults)
{
    if (setup.faults.script == nullptr)
        return false;
    const auto found = setup.faults.script->messages.find(number);
    if (found == setup.faults.script->messages.end())
        return false;
    *faults = found->second;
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
