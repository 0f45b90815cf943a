#include "lab4-failure/outage_cluster_model.h"

#include "judge/cases/choices.h"

#include <numeric>
#include <utility>

namespace judge
{
namespace
{

// Each kind of outage gets the same total time in every run, which keeps scores
// from varying much between seeds. Outages come in pairs whose lengths add up
// to twice the mean.
constexpr uint64_t kOutagePairs = 2; // per kind
constexpr uint64_t kMeanOutageTicks =
    OUTAGE_REQUESTS / kOutageKinds / (2 * kOutagePairs);
static_assert(kMeanOutageTicks * 2 * kOutagePairs * kOutageKinds ==
              OUTAGE_REQUESTS);

// Returns the number of nodes that an outage affects.
size_t AffectedNodes(OutageKind kind)
{
    if (kind == OutageKind::kShortCrashes)
        return OUTAGE_NODES;
    return kind == OutageKind::kSlow || kind == OutageKind::kPartition ? 4 : 3;
}

} // namespace

const char *NameOf(OutageKind kind)
{
    static const char *const names[kOutageKinds] = {
        "long crashes", "short crashes", "flapping",
        "message loss", "slowdowns",     "partitions"};

    return names[static_cast<size_t>(kind)];
}

// The standard library's distributions and std::shuffle differ between
// versions, so they would make scores depend on the machine.
class OutageCluster::Random
{
  public:
    explicit Random(uint64_t seed) : seed_(seed)
    {
    }
    uint64_t Between(uint64_t min, uint64_t max)
    {
        return min + MixSeed(seed_, draws_++) % (max - min + 1);
    }
    template <typename Items>
    void Shuffle(Items *items)
    {
        for (size_t i = items->size(); i > 1; i--)
            std::swap((*items)[i - 1], (*items)[Between(0, i - 1)]);
    }
    std::array<node_id, OUTAGE_NODES> ShuffledNodes()
    {
        std::array<node_id, OUTAGE_NODES> nodes;

        std::ranges::iota(nodes, 0);
        Shuffle(&nodes);
        return nodes;
    }

  private:
    uint64_t seed_, draws_ = 0;
};

OutageCluster::OutageCluster(const std::function<uint64_t()> &draw,
                             bool outages)
    : placement_seed_(draw()), network_seed_(draw())
{
    if (!outages)
        return;
    Random random(draw());
    std::vector<std::pair<OutageKind, uint64_t>> series;

    for (size_t i = 0; i < kOutageKinds * kOutagePairs; i++) {
        const auto kind = static_cast<OutageKind>(i % kOutageKinds);
        const uint64_t spread = random.Between(0, kMeanOutageTicks / 2);

        series.emplace_back(kind, kMeanOutageTicks - spread);
        series.emplace_back(kind, kMeanOutageTicks + spread);
    }
    random.Shuffle(&series);
    for (const auto &[kind, ticks] : series)
        AddOutage(kind, ticks, &random);
}

void OutageCluster::AddOutage(OutageKind kind, uint64_t ticks, Random *random)
{
    const size_t begin = ticks_.size(), end = begin + ticks;
    const auto set = [&](node_id node, size_t from, size_t to, Health health) {
        for (size_t i = from; i < to && i < end; i++)
            ticks_[i].nodes[node] = health;
    };
    // Makes a node alternate between being up and down, for random numbers of
    // ticks in the given ranges.
    using Range = std::pair<uint64_t, uint64_t>;
    const auto alternate = [&](node_id node, Range up, Range down) {
        for (size_t at = begin + random->Between(0, up.second); at < end;) {
            const size_t back = at + random->Between(down.first, down.second);

            set(node, at, back, Health::kDown);
            at = back + random->Between(up.first, up.second);
        }
    };
    const std::array<node_id, OUTAGE_NODES> nodes = random->ShuffledNodes();

    ticks_.resize(end, {kind, {}});
    for (size_t i = 0; i < AffectedNodes(kind); i++) {
        if (kind == OutageKind::kShortCrashes)
            alternate(nodes[i], {60, 140}, {20, 50});
        else if (kind == OutageKind::kFlapping)
            alternate(nodes[i], {3, 12}, {3, 12});
        else
            set(nodes[i], begin, end,
                kind == OutageKind::kLossy  ? Health::kLossy
                : kind == OutageKind::kSlow ? Health::kSlow
                                            : Health::kDown);
    }
}

std::array<node_id, OUTAGE_NODES> OutageCluster::ListOf(uint64_t begun_ms) const
{
    return Random(MixSeed(placement_seed_, begun_ms)).ShuffledNodes();
}

std::optional<uint64_t> OutageCluster::ReplyDelayMs(node_id node,
                                                    uint64_t now_ms,
                                                    uint64_t message) const
{
    const size_t tick = now_ms / OUTAGE_TICK_MS;
    const Health health =
        tick < ticks_.size() ? ticks_[tick].nodes.at(node) : Health::kUp;
    Random random(
        MixSeed(MixSeed(MixSeed(network_seed_, node), now_ms), message));
    const uint64_t percentile = random.Between(0, 99);

    if (health == Health::kDown ||
        (health == Health::kLossy && random.Between(0, 1) == 0))
        return std::nullopt;
    if (health == Health::kSlow)
        return 10 * random.Between(5, 15);
    return percentile < 60 ? 10 : percentile < 90 ? 20 : 30;
}

std::optional<OutageKind> OutageCluster::KindAt(uint64_t now_ms) const
{
    const size_t tick = now_ms / OUTAGE_TICK_MS;

    if (tick >= ticks_.size())
        return std::nullopt;
    return ticks_[tick].kind;
}

} // namespace judge
