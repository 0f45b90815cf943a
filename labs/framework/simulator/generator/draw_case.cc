// draw_case.cc: draws the features, the cluster and the steps of a case.
#include "simulator/colliding_keys.h"
#include "simulator/generator/plan.h"

#include <algorithm>

namespace judge
{
namespace generator
{
namespace
{

// Draws the settings that depend on features. Each call records exactly one
// choice, so that shrinking can reset a setting without shifting the others.
class Settings
{
  public:
    Settings(Trial &t, const Preset &preset)
        : t_(t), allowed_(preset.features | preset.always),
          on_(preset.always | (preset.features & t.Unrecorded(1u << 31)))
    {
        // These features make a failure harder to read, so the small cases at
        // the start of a test omit them.
        if (t.Scaled(preset.steps) < preset.steps)
            on_ &=
                ~(kUnusualKeys | kUnusualValues | kOldCounters | kClockOffsets);
    }

    Features On() const
    {
        return on_;
    }
    // Returns a number from 1 to `max` if the feature is on, and otherwise 0.
    uint32_t Number(Features feature, uint32_t max)
    {
        const uint64_t number =
            t_.ChooseAs(max + 1, on_ & feature ? 1 + t_.Unrecorded(max) : 0);

        return allowed_ & feature ? uint32_t(number) : 0;
    }
    template <typename T>
    T OneOf(Features feature, T usual, std::initializer_list<T> others)
    {
        const uint32_t number = Number(feature, uint32_t(others.size()));

        return number == 0 ? usual : others.begin()[number - 1];
    }

  private:
    Trial &t_;
    const Features allowed_;
    Features on_;
};

void DrawQuorums(Settings *settings, Setup *setup)
{
    constexpr Features kEither = kQuorums | kWeakQuorums;
    constexpr uint32_t kMultiple = 420; // of every N
    const uint32_t n = std::min(
        settings->OneOf(kEither, setup->n, {3u, 3u, 2u, 1u, 4u, 5u, 5u, 7u}),
        setup->gossip_ms > 0 ? setup->first : UINT32_MAX);
    const uint32_t r = settings->Number(kEither, kMultiple);
    const uint32_t strong = settings->Number(kQuorums, kMultiple);
    const uint32_t weak = settings->Number(kWeakQuorums, kMultiple);

    if (n == setup->n && r == 0)
        return;
    setup->n = n;
    setup->r = r == 0 ? n / 2 + 1 : 1 + (r - 1) % n;
    // The smallest W with R + W > N is the most likely to expose a bug.
    setup->w = weak > 0          ? 1 + (weak - 1) % std::max(n - setup->r, 1u)
               : strong % 3 == 2 ? n - strong / 3 % setup->r
                                 : n + 1 - setup->r;
}

void DrawByzantineNodes(Trial &t, Setup *setup)
{
    constexpr ByzantineMode kModes[] = {
        ByzantineMode::Silent, ByzantineMode::Forge, ByzantineMode::Equivocate,
        ByzantineMode::Replay};
    const uint64_t usual = t.Unrecorded(std::size(kModes));

    for (uint32_t i = 0; i < setup->f; i++) {
        auto node = uint32_t(t.Choose(setup->nodes));
        // Byzantine nodes are most dangerous if they behave alike.
        const uint64_t mode = t.ChooseAs(
            std::size(kModes),
            t.Unrecorded(4) < 3 ? usual : t.Unrecorded(std::size(kModes)));

        while (setup->liars.contains(node))
            node = (node + 1) % setup->nodes;
        setup->liars[node] = kModes[mode];
    }
}

Setup DrawSetup(Trial &t, Settings *settings, Setup setup)
{
    const uint32_t timeout = setup.give_up_ms / setup.retry_ms;

    DrawQuorums(settings, &setup);
    // Nodes are never removed, because a fault script may refer to them.
    setup.nodes = std::max(setup.nodes, setup.n) +
                  settings->OneOf(kSpareNodes, 0u, {1u, 1u, 2u, 2u, 3u});
    setup.ring.tokens = settings->OneOf(kTimers, setup.ring.tokens, {1u, 3u});
    setup.retry_ms = settings->OneOf(kTimers, setup.retry_ms, {20u, 10u, 100u});
    setup.give_up_ms =
        setup.retry_ms * settings->OneOf(kTimers, timeout, {8u, 8u, 12u, 20u});
    const uint32_t node = settings->Number(kClockOffsets, 2 * kMaxNodes);
    // The simulator's clocks start at 1,000 ms.
    if (node > 0 && node <= setup.nodes)
        setup.ahead_ms[node - 1] = (int64_t{1} << (31 + node % 2)) - 1100;
    DrawByzantineNodes(t, &setup);
    return setup;
}

std::vector<std::string> DrawKeys(Settings *settings)
{
    using namespace std::string_literals;
    // A node might use these keys for its own records.
    const std::string reserved[] = {"\0"s, "\xf1",    "\xf2",  "\xf3", "\xff",
                                    "kx",  "counter", "epoch", "boot", "meta"};
    const auto pairs = uint32_t(CollidingPairs().size());
    const uint32_t style = settings->Number(kUnusualKeys, pairs + 4);
    std::vector<std::string> keys = CollidingKeys(kMaxKeys);

    if (style == 0)
        for (uint32_t i = 0; i < kMaxKeys; i++)
            keys[i] = i == 0 ? "x" : Format("x{}", i);
    else if (style <= pairs)
        std::rotate(keys.begin(), keys.begin() + 2 * (style - 1), keys.end());
    else
        for (size_t i = 0; i < std::size(reserved); i++)
            keys[i] = reserved[(3 * style + i) % std::size(reserved)];
    return keys;
}

// Records the proposed steps as choices. In a replay, the choices override
// them.
std::vector<Step> ChooseSteps(Trial &t, std::vector<Step> proposed, size_t max)
{
    std::vector<Step> steps;

    proposed.emplace_back();
    while (steps.size() < max) {
        Step step = proposed[std::min(steps.size(), proposed.size() - 1)];

        t.BeginStep();
        step.kind = t.ChooseAs(Step::kKinds, step.kind);
        if (step.kind == Step::End)
            break;
        step.gap_ms = t.ChooseAs(kMaxFaultPhaseMs, step.gap_ms);
        step.node = t.ChooseAs(kMaxNodes + 1, step.node);
        step.others = t.ChooseAs(1 << kMaxNodes, step.others);
        step.key = t.ChooseAs(kMaxKeys, step.key);
        step.client = t.ChooseAs(kMaxClients, step.client);
        step.duration_ms = t.ChooseAs(kMaxFaultPhaseMs, step.duration_ms);
        step.detail = t.ChooseAs(kMaxDetail, step.detail);
        steps.push_back(step);
    }
    return steps;
}

} // namespace

bool IsAllowed(const Preset &preset, uint64_t kind)
{
    const Faults &faults = preset.faults;
    const bool strikes = faults.strike > 0;

    switch (kind) {
    case Step::Lose:
        return faults.loss > 0;
    case Step::Hold:
    case Step::Delay:
        return faults.late > 0;
    case Step::Copy:
        return faults.copy > 0;
    case Step::Crash:
    case Step::CrashInHandler:
    case Step::PowerFailure:
        return strikes && faults.crashes;
    case Step::Isolate:
    case Step::Partition:
        return strikes && faults.cuts;
    case Step::PermanentCut:
        return strikes && faults.cuts &&
               (preset.features | preset.always) & kLongOutages;
    case Step::OneWayCut:
        return strikes && faults.one_way_cuts;
    case Step::Pause:
        return strikes && faults.pauses;
    case Step::Slow:
        return strikes && faults.slow;
    case Step::Skew:
        return strikes && faults.skew;
    case Step::FullDisk:
        return faults.full_disks;
    case Step::WriteError:
        return faults.write_errors;
    case Step::Wipe:
        return faults.wipes > 0;
    case Step::MembershipChange:
        return faults.joins;
    default:
        return true;
    }
}

} // namespace generator

RandomCase DrawCase(Trial &t, const Preset &preset)
{
    using namespace generator;
    Settings settings(t, preset);
    Environment environment = {DrawSetup(t, &settings, preset.setup)};

    environment.keys = DrawKeys(&settings);
    const uint32_t bits =
        settings.OneOf(kOldCounters, 0u, {8u, 16u, 31u, 32u, 53u, 0u, 0u, 0u});
    environment.old_counter = bits == 0 ? 0 : (uint64_t{1} << bits) - 2;
    environment.has_single_writers = settings.Number(kForwarding, 1) == 1;
    RandomCase drawn = BuildCase(
        preset, environment,
        ChooseSteps(t, ProposeSteps(t, preset, settings.On(), environment),
                    2 * preset.steps));

    // Random message faults disturb the timing of the steps, so half of the
    // cases have none, unless the preset allows nothing but jitter.
    const bool is_noisy =
        t.ChooseAs(2, preset.faults.loss > 0 ? t.Unrecorded(2) : 1) == 1;
    const auto script = LoadedFaultScript();
    const bool is_users_own = script != nullptr && script->drawn.empty();
    Faults limits = preset.faults;

    if (is_users_own)
        limits.wipes = 0; // the script's wipes may lose acknowledged puts
    const Faults rates = DrawFaults(t, limits);
    Faults &faults = drawn.setup.faults;

    if (is_noisy) {
        faults.loss = rates.loss;
        faults.copy = rates.copy;
        faults.late = rates.late;
        faults.late_ms = rates.late_ms;
        faults.jitter_us = rates.jitter_us;
    }
    faults.script = rates.script;
    if (faults.script != nullptr && is_users_own)
        drawn.cut_off.reset();
    return drawn;
}

} // namespace judge
