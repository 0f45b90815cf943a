// draw_faults.cc: implements DrawFaults (world.h), which chooses the fault
// rates of a run.
#include "simulator/world.h"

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

// Returns this process's fault script, or null if there is none or if it needs
// faults that `limits` does not allow.
std::shared_ptr<const Nemesis> ScriptFor(Trial &t, const Faults &limits)
{
    const std::shared_ptr<const Nemesis> script = LoadedFaultScript();
    std::string refusal;
    const auto check = [&](const NemesisLine &line) {
        const char *const unsupported = UnsupportedFault(line, limits);

        if (unsupported != nullptr && refusal.empty())
            refusal = Format("does not support {}, which {}:{} requires",
                             unsupported, script->file, line.number);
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

} // namespace

Faults DrawFaults(Trial &t, const Faults &limits)
{
    Faults drawn = limits;

    // Set each rate to 0 in a third of the runs, so that every combination of
    // faults is exercised.
    for (uint32_t *rate : {&drawn.loss, &drawn.copy, &drawn.late,
                           &drawn.jitter_us, &drawn.strike})
        if (*rate > 0 && t.Choose(3) == 0)
            *rate = 0;
        else if (*rate > 0)
            *rate = static_cast<uint32_t>(t.Choose(*rate + 1));
    if (drawn.wipes > 0)
        drawn.wipes = static_cast<uint32_t>(t.Choose(drawn.wipes + 1));
    drawn.script = ScriptFor(t, limits);
    return drawn;
}

} // namespace judge
