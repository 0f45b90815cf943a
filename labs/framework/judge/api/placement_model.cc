#include "judge/api/placement_model.h"

#include <algorithm>

namespace judge
{
namespace
{

// Returns the position at which the next partition begins.
Digest EndOfPartition(uint64_t partition, uint64_t count)
{
    const uint64_t top = (((partition + 1) << 32) + count - 1) / count;
    Digest position = {};

    for (size_t i = 0; i < 4; i++)
        position[i] = static_cast<uint8_t>(top >> (24 - 8 * i));
    return position;
}

uint64_t PartitionAt(const Digest &position, uint64_t count)
{
    uint64_t top = 0;

    for (size_t i = 0; i < 4; i++)
        top = top << 8 | position[i];
    return top * count >> 32;
}

} // namespace

Placement::Placement(const ring_config &ring, const std::vector<node_id> &nodes,
                     const std::vector<uint32_t> &weights)
    : partitions_(ring.strategy == RING_TOKENS_PARTITIONS ? ring.partitions : 0)
{
    for (size_t at = 0; at < nodes.size(); at++) {
        const uint32_t weight = weights.empty() ? 1 : weights.at(at);

        for (uint32_t i = 0; i < ring.tokens * weight; i++)
            tokens_.emplace_back(Md5(BigEndian(ring.seed, 8) +
                                     BigEndian(nodes[at], 4) + BigEndian(i, 4)),
                                 nodes[at]);
    }
    std::ranges::sort(tokens_);
}

// Strategy 3 walks like strategy 2 with one token at the end of each partition.
Placement Placement::OfPartitions(const std::vector<node_id> &owners)
{
    Placement placement({RING_TOKENS_PARTITIONS, 0, uint32_t(owners.size()), 0},
                        {});

    for (size_t i = 0; i < owners.size(); i++)
        placement.tokens_.emplace_back(EndOfPartition(i, owners.size()),
                                       owners[i]);
    std::ranges::sort(placement.tokens_);
    return placement;
}

std::vector<node_id> Placement::Owners(const std::string &key, size_t n) const
{
    std::vector<node_id> owners;
    Digest position = Md5(key);

    if (partitions_ > 0)
        position =
            EndOfPartition(PartitionAt(position, partitions_), partitions_);
    const auto first =
        std::ranges::lower_bound(tokens_, std::make_pair(position, node_id(0)));
    const size_t start = static_cast<size_t>(first - tokens_.begin());

    for (size_t i = 0; i < tokens_.size() && owners.size() < n; i++) {
        const node_id node = tokens_[(start + i) % tokens_.size()].second;

        if (!std::ranges::contains(owners, node))
            owners.push_back(node);
    }
    return owners;
}

} // namespace judge
