#include "lab1-ring/ring_model.h"

#include "judge/support/bytes.h"

#include <algorithm>
#include <set>
#include <stdexcept>

namespace judge
{
namespace
{

std::string Md5Bytes(const std::string &bytes)
{
    const Digest digest = Md5(bytes);

    return {digest.begin(), digest.end()};
}

} // namespace

std::string Sealed(const std::string &bytes)
{
    return bytes + Md5Bytes(bytes);
}

Position PositionOf(const std::string &key)
{
    const std::string digest = Md5Bytes(key);

    return {FromBigEndian(digest.substr(0, 8)),
            FromBigEndian(digest.substr(8))};
}

Position TokenOf(uint64_t seed, node_id node, uint32_t index)
{
    return PositionOf(BigEndian(seed, 8) + BigEndian(node, 4) +
                      BigEndian(index, 4));
}

int RingModel::Join(node_id node, uint32_t weight)
{
    const bool table = config_.strategy == RING_PARTITIONS;
    const uint64_t tokens = uint64_t{config_.tokens} * weight;
    ModelMember member;

    why_.clear();
    if (weight == 0 || weight > RING_WEIGHT_MAX) {
        why_ = Format("the weight must be 1 to {}", RING_WEIGHT_MAX);
        return DYN_EINVAL;
    }
    if (!table && tokens > RING_TOKENS_MAX) {
        why_ = Format("{} * {} = {} tokens, which exceeds {}", weight,
                      config_.tokens, tokens, RING_TOKENS_MAX);
        return DYN_EINVAL;
    }
    if (Has(node))
        return DYN_EEXIST;
    member.weight = weight;
    if (!table)
        for (uint32_t i = 0; i < tokens; i++)
            member.tokens.push_back(TokenOf(config_.seed, node, i));
    members_[node] = member;
    if (table) {
        const uint64_t sum = TotalWeight();

        for (const auto &[id, other] : members_)
            if (uint64_t{config_.partitions} * other.weight < sum) {
                why_ = Format("the share of node {} would be {} * {} / {}, "
                              "which is below 1",
                              id, config_.partitions, other.weight, sum);
                members_.erase(node);
                return DYN_ERANGE;
            }
    }
    return DYN_OK;
}

int RingModel::JoinAt(node_id node, const std::vector<Position> &tokens)
{
    if (config_.strategy == RING_PARTITIONS || tokens.empty() ||
        tokens.size() > RING_TOKENS_MAX)
        return DYN_EINVAL;
    if (Has(node))
        return DYN_EEXIST;
    members_[node] = {1, tokens};
    return DYN_OK;
}

int RingModel::Leave(node_id node)
{
    return members_.erase(node) > 0 ? DYN_OK : DYN_ENOENT;
}

Nodes RingModel::Members() const
{
    Nodes nodes;

    for (const auto &[node, member] : members_)
        nodes.push_back(node);
    return nodes;
}

std::vector<std::pair<Position, node_id>> RingModel::Tokens() const
{
    std::vector<std::pair<Position, node_id>> tokens;

    for (const auto &[node, member] : members_)
        for (const Position &at : member.tokens)
            tokens.push_back({at, node});
    std::ranges::sort(tokens);
    return tokens;
}

uint32_t RingModel::PartitionOf(Position at) const
{
    const uint64_t top = at.hi >> 32;

    return static_cast<uint32_t>(top * config_.partitions /
                                 (uint64_t{1} << 32));
}

Position RingModel::PartitionStart(uint32_t partition) const
{
    const uint64_t q = config_.partitions;
    const uint64_t top = ((uint64_t{partition} << 32) + q - 1) / q;

    return {top << 32, 0};
}

Nodes RingModel::Walk(Position at, size_t n, const Nodes &owners) const
{
    Nodes order, walk; // `order` lists the token or partition owners clockwise
    size_t first = 0;
    std::set<node_id> visited;

    if (config_.strategy == RING_PARTITIONS) {
        order = owners;
        first = PartitionOf(at);
    } else {
        at = WalkStart(at);
        for (const auto &[token, node] : Tokens()) {
            order.push_back(node);
            first += token < at;
        }
    }
    for (size_t i = 0; i < order.size() && walk.size() < n; i++) {
        const node_id node = order[(first + i) % order.size()];

        if (visited.insert(node).second)
            walk.push_back(node);
    }
    return walk;
}

Nodes RingModel::Walk(Position at, const Nodes &owners) const
{
    return Walk(at, SIZE_MAX, owners);
}

// Abbreviates a position. The first eight hex digits are enough to distinguish
// random positions.
static std::string Brief(const Position &at)
{
    if (at.lo < 256 && (at.hi & 0xffffffff) < 256)
        return Show(at);
    return Format("0x{:08x}..", at.hi >> 32);
}

Position RingModel::WalkStart(Position at) const
{
    return config_.strategy == RING_TOKENS_PARTITIONS
               ? PartitionStart(PartitionOf(at) + 1)
               : at;
}

std::string RingModel::ExplainWalk(Position at, const Nodes &owners) const
{
    std::string text;
    int shown = 0;

    if (config_.strategy == RING_PARTITIONS) {
        const uint32_t q = config_.partitions, first = PartitionOf(at);

        text = Format("the position is in partition {}; owners, starting with "
                      "that partition:",
                      first);
        for (uint32_t i = 0; i < q && shown < 6; i++, shown++)
            text += Format(" {}", owners.at((first + i) % q));
        return text;
    }
    const auto tokens = Tokens();
    const Position start = WalkStart(at);
    if (config_.strategy == RING_TOKENS_PARTITIONS)
        text = Format("its partition, {}, ends at {}; ", PartitionOf(at),
                      Show(start));
    text += "next tokens clockwise:";
    for (int turn = 0; turn < 2; turn++)
        for (const auto &[token, node] : tokens)
            if ((turn == 0) == !(token < start) && shown++ < 5)
                text += Format(" node {} at {}{}", node, Brief(token),
                               shown < 5 ? "," : " ...");
    if (text.back() == ',')
        text.pop_back();
    return text;
}

std::string RingModel::FieldAt(size_t offset) const
{
    const size_t owners = 20 + 8 * members_.size();
    const size_t digest =
        owners + (members_.empty() ? 0 : 4 * size_t{config_.partitions});

    if (offset < 4)
        return "the magic string DYR3";
    if (offset < 8)
        return "Q";
    if (offset < 16)
        return "the seed";
    if (offset < 20)
        return "the number of members";
    if (offset < owners)
        return Format("{} of member {}",
                      (offset - 20) % 8 < 4 ? "the node ID" : "the weight",
                      (offset - 20) / 8);
    if (offset < digest)
        return Format("the owner of partition {}", (offset - owners) / 4);
    return "the MD5 checksum";
}

std::vector<double> RingModel::Shares(size_t n, const Nodes &owners) const
{
    std::map<node_id, long double> share;
    std::vector<double> shares;
    const long double circle = 18446744073709551616.0L; // 2^64
    const auto add = [&](Position at, long double width) {
        for (const node_id node : Walk(at, n, owners))
            share[node] += width;
    };

    if (config_.strategy == RING_TOKENS) {
        const auto tokens = Tokens();
        Position before = tokens.back().first;
        bool whole = true; // true if all tokens have the same position

        for (const auto &[at, node] : tokens)
            whole = whole && at == tokens.front().first;
        for (const auto &[at, node] : tokens) {
            const uint64_t lo = at.lo - before.lo;
            const uint64_t hi = at.hi - before.hi - (at.lo < before.lo ? 1 : 0);

            add(at, hi / circle + lo / circle / circle);
            before = at;
        }
        if (whole)
            add(tokens.front().first, 1.0L);
    } else {
        const uint64_t q = config_.partitions;

        for (uint64_t p = 0; p < q; p++) {
            const uint64_t from = ((p << 32) + q - 1) / q;
            const uint64_t to = (((p + 1) << 32) + q - 1) / q;

            add({from << 32, 0}, (to - from) / 4294967296.0L);
        }
    }
    for (const auto &[node, member] : members_)
        shares.push_back(static_cast<double>(share[node]));
    return shares;
}

uint64_t RingModel::Metadata() const
{
    uint64_t tokens = 0;

    for (const auto &[node, member] : members_)
        tokens += member.tokens.size();
    return config_.strategy == RING_PARTITIONS ? config_.partitions : tokens;
}

uint64_t RingModel::TotalWeight() const
{
    uint64_t sum = 0;

    for (const auto &[node, member] : members_)
        sum += member.weight;
    return sum;
}

std::map<node_id, Quota> RingModel::Quotas() const
{
    std::map<node_id, Quota> quotas;
    const uint64_t sum = TotalWeight();

    for (const auto &[node, member] : members_) {
        const uint64_t product = uint64_t{config_.partitions} * member.weight;

        quotas[node] = {product / sum, (product + sum - 1) / sum};
    }
    return quotas;
}

std::string RingModel::Encoding(const Nodes &owners) const
{
    std::string bytes = "DYR3" + BigEndian(config_.partitions, 4) +
                        BigEndian(config_.seed, 8) +
                        BigEndian(members_.size(), 4);

    for (const auto &[node, member] : members_)
        bytes += BigEndian(node, 4) + BigEndian(member.weight, 4);
    if (!members_.empty())
        for (const node_id owner : owners)
            bytes += BigEndian(owner, 4);
    return Sealed(bytes);
}

ring_config Tokens(uint32_t tokens, uint64_t seed)
{
    return {RING_TOKENS, tokens, 0, seed};
}

ring_config Partitions(uint32_t partitions, uint64_t seed)
{
    return {RING_PARTITIONS, 0, partitions, seed};
}

std::map<node_id, uint64_t> Count(const Nodes &owners)
{
    std::map<node_id, uint64_t> count;

    for (const node_id owner : owners)
        count[owner]++;
    return count;
}

} // namespace judge
