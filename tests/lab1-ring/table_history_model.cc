#include "lab1-ring/table_history_model.h"

#include <optional>
#include <random>

namespace judge
{
namespace
{

struct Change {
    node_id node;
    uint32_t weight; // 0 for a leave
};

Nodes TableOf(Twin &twin)
{
    return twin.model.Size() > 0 ? twin.ring.Owners() : Nodes{};
}

Change ChooseChange(Trial &t, const RingModel &model, uint32_t max_weight)
{
    // Make joins more likely than leaves, so that the ring tends to grow.
    if (t.Choose(5) < 3 || model.Size() == 0)
        return {ChooseNode(t), static_cast<uint32_t>(t.Between(1, max_weight))};
    return {model.Members()[t.Choose(model.Size())], 0};
}

void ApplyChange(Twin &twin, Change change, Nodes *table,
                 const ChangeCheck &check)
{
    const Nodes before = *table;

    if (change.weight > 0)
        twin.Join(change.node, change.weight);
    else
        twin.Leave(change.node);
    *table = TableOf(twin);
    check(twin.model, before, *table);
}

// Returns whether a change must move a partition that neither the joining node
// gains nor the leaving node loses.
bool MovesBetweenMembers(RingModel model, const Nodes &table, Change change)
{
    std::map<node_id, uint64_t> owned = Count(table);

    if ((change.weight > 0 ? model.Join(change.node, change.weight)
                           : model.Leave(change.node)) != DYN_OK)
        return false;
    return model.FewestMoves(owned) > (change.weight > 0
                                           ? model.Quotas()[change.node].most
                                           : owned[change.node]);
}

// Returns the changes that must move a partition between existing members.
std::vector<Change> HardChanges(const RingModel &model, const Nodes &table)
{
    std::vector<Change> hard, candidates;
    node_id unused = 0;

    for (const node_id node : model.Members()) {
        candidates.push_back({node, 0});
        unused += node == unused;
    }
    for (const uint32_t weight : {4, 6, 9})
        candidates.push_back({unused, weight});
    for (const Change &change : candidates)
        if (model.Size() > 2 && MovesBetweenMembers(model, table, change))
            hard.push_back(change);
    return hard;
}

// Gives an empty twin the members of `model` and its skewed table. Does nothing
// unless ring_decode works, because other tests cover that function.
void StartSkewed(Trial &t, Twin &twin, const RingModel &model)
{
    const Nodes table = model.SkewedTable();
    std::optional<StudentRing> decoded;

    if (StudentRing::Decode(t, model.Encoding(table), &decoded) == DYN_OK &&
        decoded->Owners() == table) {
        twin.ring = *decoded;
        twin.model = model;
    }
}

} // namespace

void RunEqualHistory(Trial &t, const ChangeCheck &check)
{
    ring_config config = ChooseConfig(t, RING_PARTITIONS);

    config.partitions = static_cast<uint32_t>(t.Between(1, 60));
    Twin twin(t, config);
    Nodes table;
    for (uint64_t i = t.Between(1, 14); i > 0; i--)
        ApplyChange(twin, ChooseChange(t, twin.model, 1), &table, check);
}

void RunWeightedHistory(Trial &t, const ChangeCheck &check)
{
    // Searching for a ring that allows a hard change is much cheaper in the
    // model than in the host.
    const bool skewed = t.Choose(2) == 1;
    ring_config config = ChooseConfig(t, RING_PARTITIONS);
    std::mt19937_64 random(t.Choose(1000000));
    std::optional<RingModel> start;

    for (int tries = 0; skewed && tries < 50; tries++) {
        config.partitions = static_cast<uint32_t>(20 + random() % 40);
        start.emplace(config);
        for (node_id node = 0; node < 9; node++)
            start->Join(node, static_cast<uint32_t>(4 + random() % 13));
        if (!HardChanges(*start, start->SkewedTable()).empty())
            break;
    }
    Twin twin(t, config);
    if (start)
        StartSkewed(t, twin, *start);
    Nodes table = TableOf(twin);
    const uint32_t max_weight = skewed || t.Choose(2) == 1 ? 16 : 3;
    for (uint64_t i = t.Between(1, table.empty() ? 14 : 4); i > 0; i--) {
        const std::vector<Change> hard = HardChanges(twin.model, table);

        ApplyChange(twin,
                    hard.empty() ? ChooseChange(t, twin.model, max_weight)
                                 : hard[t.Choose(hard.size())],
                    &table, check);
    }
}

} // namespace judge
