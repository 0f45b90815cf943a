#include "lab1-ring/twin_fixture.h"

#include <algorithm>
#include <set>

namespace judge
{

static std::string ShowCounts(const std::map<node_id, uint64_t> &counts)
{
    std::string text;

    for (const auto &[node, count] : counts)
        text += Format("{}{} owns {}", text.empty() ? "node " : ", node ", node,
                       count);
    return text;
}

void CheckQuotas(Trial &t, const RingModel &model, const Nodes &owners,
                 uint64_t slack)
{
    const std::map<node_id, uint64_t> counts = Count(owners);

    for (const auto &[node, count] : counts)
        t.Expect(model.Has(node), "only members own partitions",
                 Format("node {} owns {} but is not a member", node, count));
    for (const auto &[node, quota] : model.Quotas()) {
        const uint64_t count = counts.contains(node) ? counts.at(node) : 0;
        const uint64_t min = std::max(quota.least, slack + 1) - slack,
                       max = quota.most + slack;

        t.Expect(count >= min && count <= max,
                 Format("node {} owns {}{} of the {} partitions", node, min,
                        max > min ? Format(" to {}", max) : "",
                        model.Config().partitions),
                 Format("it owns {}; overall, {}", count, ShowCounts(counts)));
    }
}

std::vector<Position> AvoidWrap(const RingModel &model,
                                std::vector<Position> positions)
{
    if (model.Config().strategy != RING_TOKENS || model.Size() == 0)
        return positions;
    const Position largest = model.Tokens().back().first;

    for (Position &at : positions)
        if (largest < at)
            at = {0, 0};
    return positions;
}

Position AvoidTokens(const RingModel &model, Position at)
{
    if (model.Config().strategy != RING_TOKENS)
        return {at.hi, std::min(at.lo, UINT64_MAX - 1)};
    const auto tokens = model.Tokens();
    const auto is_close = [&](const auto &token) {
        return token.first.hi == at.hi;
    };
    const auto close = std::ranges::find_if(tokens, is_close);
    // Stay on the same side of the token, so that both sides are tested.
    const bool is_after = close != tokens.end() && close->first < at;

    while (std::ranges::any_of(tokens, is_close))
        at.hi = is_after ? at.hi + 1 : at.hi - 1;
    at = AvoidWrap(model, {at})[0];
    while (std::ranges::any_of(tokens, is_close))
        at.hi++;
    return at;
}

size_t AvoidFullList(const RingModel &model, size_t n)
{
    if (model.Size() == 0)
        return n;
    return std::min(n, model.Size() - 1);
}

// A mistake in a join or a leave first shows up as an incorrect ring walk.
static std::string TokenAdvice(const RingModel &model, const Nodes &walk)
{
    // Only the walk itself can list a node twice.
    if (model.Config().strategy != RING_TOKENS ||
        std::set(walk.begin(), walk.end()).size() < walk.size())
        return "";
    const Nodes strangers = Missing(walk, model.Members());

    if (strangers.empty())
        return kTokenOrderAdvice;
    return Format(
        ". Node {} is not a member. If it has left, check that ring_leave "
        "removes all of its tokens (handouts/lab1.html#members)",
        strangers[0]);
}

int Twin::Join(node_id node, uint32_t weight)
{
    const int expected = model.Join(node, weight),
              seen = ring.Join(node, weight);
    const std::string why = model.Why();

    // A duplicate join under strategy 3 may also leave too small a share.
    if (expected == DYN_EEXIST && seen == DYN_ERANGE &&
        model.Config().strategy == RING_PARTITIONS)
        return expected;
    t_.ExpectCode(expected, seen,
                  "ring_join" + (why.empty() ? "" : " (" + why + ")"));
    return expected;
}

int Twin::JoinAt(node_id node, const std::vector<Position> &tokens)
{
    const int expected = model.JoinAt(node, tokens);

    t_.ExpectCode(expected, ring.JoinAt(node, tokens), "ring_join_at");
    return expected;
}

int Twin::Leave(node_id node)
{
    const int expected = model.Leave(node);

    t_.ExpectCode(expected, ring.Leave(node), "ring_leave");
    return expected;
}

void Twin::CompareWalks(const std::vector<Position> &positions, size_t n)
{
    std::vector<Position> moved;

    for (const Position &at : positions)
        moved.push_back(AvoidTokens(model, at));
    n = AvoidFullList(model, n);
    if (n > 0)
        CompareWalksExactly(moved, n);
}

void Twin::CompareWalksExactly(const std::vector<Position> &positions, size_t n)
{
    const Nodes owners = Table();
    const std::vector<Nodes> lists = ring.PreferenceLists(positions, n);

    for (size_t i = 0; i < positions.size(); i++) {
        const Nodes expected = model.Walk(positions[i], n, owners);

        if (lists[i] != expected) {
            t_.Host().DropLastSteps(positions.size() - 1 - i);
            t_.Fail(Show(expected) + " for position " + Show(positions[i]) +
                        ": " + model.ExplainWalk(positions[i], owners),
                    Show(lists[i]) + TokenAdvice(model, lists[i]));
        }
    }
    // Check ring_lookup too. It may be implemented separately from
    // ring_preference_list and handle a strategy incorrectly.
    const Nodes firsts = ring.Lookups(positions);
    for (size_t i = 0; i < positions.size(); i++)
        if (firsts[i] != lists[i][0]) {
            t_.Host().DropLastSteps(positions.size() - 1 - i);
            t_.Fail(
                Format(
                    "node {}, the first node in the position's preference list",
                    lists[i][0]),
                Format("node {}", firsts[i]));
        }
}

void Twin::CompareSuccessors(Position at, size_t skip, size_t capacity)
{
    const Nodes walk = model.Size() > 0 ? model.Walk(at, Table()) : Nodes{};
    const Nodes expected(walk.begin() + std::min(skip, walk.size()),
                         walk.begin() + std::min(skip + capacity, walk.size()));
    Nodes seen;

    t_.ExpectCode(DYN_OK, ring.Successors(at, skip, capacity, &seen),
                  "ring_successors");
    t_.Expect(seen == expected, Show(expected), Show(seen));
}

Nodes Twin::Table()
{
    const bool exists =
        model.Config().strategy == RING_PARTITIONS && model.Size() > 0;

    return exists ? ring.Owners() : Nodes{};
}

void CompareEncodings(Trial &t, const RingModel &model,
                      const std::string &expected, const std::string &seen)
{
    t.Expect(seen.size() == expected.size(),
             Format("{} bytes", expected.size()),
             Format("{} bytes", seen.size()));
    for (size_t i = 0; i < expected.size(); i++)
        t.Expect(seen[i] == expected[i],
                 Format("byte {}, in {}, is {}", i, model.FieldAt(i),
                        int{expected[i]}),
                 std::to_string(seen[i]));
}

ring_config ChooseConfig(Trial &t, ring_strategy strategy)
{
    ring_config config = {};

    config.strategy = strategy;
    config.tokens = static_cast<uint32_t>(t.Between(1, 6));
    config.partitions = static_cast<uint32_t>(t.Between(1, 40));
    config.seed = t.Choose(t.Choose(2) == 0 ? 1000 : UINT64_MAX);
    return config;
}

node_id ChooseNode(Trial &t)
{
    // Usually pick a small ID, so that IDs repeat. Only robustness tests use
    // the largest ID, which a solution might reserve for "no node".
    return static_cast<node_id>(t.Choose(t.Choose(4) < 3 ? 10 : UINT32_MAX));
}

Position ChoosePosition(Trial &t)
{
    switch (t.Choose(6)) {
    case 0:
        return {0, t.Choose(16)};
    case 1:
        return {t.Choose(4) << 62, t.Choose(4)};
    case 2:
        return {UINT64_MAX - t.Choose(3), UINT64_MAX - t.Choose(3)};
    default:
        return {t.Choose(UINT64_MAX), t.Choose(UINT64_MAX)};
    }
}

std::vector<Position> ChoosePositions(Trial &t, size_t count)
{
    std::vector<Position> positions;
    const uint64_t chosen = t.Between(1, count);

    for (uint64_t i = 0; i < chosen; i++)
        positions.push_back(ChoosePosition(t));
    return positions;
}

// Moves a position far enough from the boundaries of its partition that it
// makes no difference how they are rounded.
static Position AvoidRounding(const RingModel &model, Position at)
{
    constexpr uint64_t kMargin = uint64_t{64} << 32;
    const uint32_t q = model.Config().partitions;

    if (model.Config().strategy == RING_TOKENS || (q & (q - 1)) == 0)
        return at;
    const uint32_t p = model.PartitionOf(at);
    return {std::clamp(at.hi, model.PartitionStart(p).hi + kMargin,
                       model.PartitionStart(p + 1).hi - kMargin),
            at.lo};
}

Position ChooseBoundary(Trial &t, const RingModel &model)
{
    const auto tokens = model.Tokens();
    Position at;

    if (model.Config().strategy != RING_TOKENS &&
        (tokens.empty() || t.Choose(2) == 0))
        at = model.PartitionStart(
            static_cast<uint32_t>(t.Choose(model.Config().partitions)));
    else if (!tokens.empty())
        at = tokens[t.Choose(tokens.size())].first;
    const uint64_t side = t.Choose(4);
    if (side == 2)
        at = {at.hi - (at.lo == 0), at.lo - 1};
    if (side == 3)
        at = {at.hi + (at.lo == UINT64_MAX), at.lo + 1};
    return AvoidRounding(model, at);
}

std::vector<Position> ChooseBoundaries(Trial &t, const RingModel &model,
                                       size_t count)
{
    std::vector<Position> positions;

    while (positions.size() < count)
        positions.push_back(t.Choose(4) < 3
                                ? ChooseBoundary(t, model)
                                : AvoidRounding(model, ChoosePosition(t)));
    return positions;
}

void JoinSome(Trial &t, Twin &twin, size_t min, size_t max, uint32_t max_weight)
{
    const uint64_t wanted = t.Between(min, max);
    node_id next = 0;

    for (uint64_t i = 0; i < wanted; i++) {
        node_id node = ChooseNode(t);

        while (twin.model.Has(node))
            node = next++;
        twin.Join(node, static_cast<uint32_t>(t.Between(1, max_weight)));
    }
}

ring_config ChooseAnyConfig(Trial &t)
{
    const ring_strategy strategies[] = {RING_TOKENS, RING_TOKENS_PARTITIONS,
                                        RING_PARTITIONS};

    return ChooseConfig(t, strategies[t.Choose(3)]);
}

ring_config ChoosePartitionsConfig(Trial &t)
{
    return ChooseConfig(t, t.Choose(2) == 0 ? RING_TOKENS_PARTITIONS
                                            : RING_PARTITIONS);
}

// Moves new tokens slightly, so that each differs in `hi` from all other tokens
// and from the start of every partition.
static void SeparateTokens(const RingModel &model,
                           std::vector<Position> *tokens)
{
    std::set<uint64_t> taken;

    for (const auto &[at, node] : model.Tokens())
        taken.insert(at.hi);
    if (model.Config().strategy != RING_TOKENS)
        for (uint32_t p = 0; p < model.Config().partitions; p++)
            taken.insert(model.PartitionStart(p).hi);
    // A step of 2 leaves a gap between the tokens for AvoidTokens to use.
    for (Position &token : *tokens)
        while (!taken.insert(token.hi).second)
            token.hi += 2;
}

std::vector<Position> ChooseTokens(Trial &t, const RingModel &model, Ties ties)
{
    std::vector<Position> tokens = ChooseBoundaries(t, model, t.Between(1, 4));

    if (ties != Ties::Favour)
        SeparateTokens(model, &tokens);
    return tokens;
}

void JoinAny(Trial &t, Twin &twin, Ties ties)
{
    const node_id node = ChooseNode(t);

    if (twin.model.Config().strategy != RING_PARTITIONS && t.Choose(3) > 0)
        twin.JoinAt(node, ChooseTokens(t, twin.model, ties));
    else
        twin.Join(node, static_cast<uint32_t>(t.Between(1, 3)));
}

void LeaveAny(Trial &t, Twin &twin)
{
    // Usually remove an existing member.
    if (twin.model.Size() > 0 && t.Choose(4) < 3)
        twin.Leave(twin.model.Members()[t.Choose(twin.model.Size())]);
    else
        twin.Leave(ChooseNode(t));
}

void RunTableHistory(Trial &t, uint32_t max_weight,
                     const std::function<void(const TableChange &)> &check)
{
    ring_config config = ChooseConfig(t, RING_PARTITIONS);

    config.partitions = static_cast<uint32_t>(t.Between(1, 120));
    Twin twin(t, config);
    TableChange change = {twin.model, 0, {}, {}};
    for (uint64_t i = t.Between(1, 14); i > 0; i--) {
        // Make joins more likely than leaves, so that the ring tends to grow.
        if (t.Choose(3) < 2 || twin.model.Size() == 0) {
            change.node = ChooseNode(t);
            if (!twin.model.Has(change.node))
                twin.Join(change.node,
                          static_cast<uint32_t>(t.Between(1, max_weight)));
        } else {
            change.node = twin.model.Members()[t.Choose(twin.model.Size())];
            twin.Leave(change.node);
        }
        change.before = change.after;
        // Other tests check ring_owner on a ring with a single member.
        if (twin.model.Size() == 1)
            change.after.assign(config.partitions, twin.model.Members()[0]);
        else
            change.after = twin.model.Size() > 0 ? twin.ring.Owners() : Nodes{};
        check(change);
    }
}

bool IsStrategyImplemented(Twin &twin)
{
    uint32_t partition;

    return twin.model.Config().strategy == RING_TOKENS ||
           twin.ring.Partition({0, 0}, &partition) != DYN_ETODO;
}

void CheckLeaves(Trial &t, const ring_config &config)
{
    Twin twin(t, config);

    twin.Leave(1);
    twin.Join(1, 1);
    twin.Join(2, 1);
    twin.Leave(3);
    twin.Leave(1);
    twin.Leave(1);
    twin.ring.ExpectMembers({2});
    twin.Join(1, 1);
    twin.Leave(2);
    twin.Leave(1);
    twin.ring.ExpectMembers({});
}

void CheckEmpty(Trial &t, const ring_config &config)
{
    StudentRing ring(t, config);
    node_id node;

    t.ExpectCode(DYN_ERANGE, ring.Lookup({1, 1}, &node),
                 "ring_lookup on an empty ring");
    t.ExpectCode(DYN_OK, ring.Join(1, 1), "ring_join");
    t.ExpectCode(DYN_OK, ring.Leave(1), "ring_leave");
    t.ExpectCode(DYN_ERANGE, ring.Lookup({1, 1}, &node),
                 "ring_lookup after the last node has left");
}

void CheckLengths(Trial &t, const ring_config &config)
{
    StudentRing ring(t, config);
    Nodes list;

    t.ExpectCode(DYN_OK, ring.Join(1, 1), "ring_join");
    t.ExpectCode(DYN_OK, ring.Join(2, 1), "ring_join");
    t.ExpectCode(DYN_ERANGE, ring.PreferenceList({0, 0}, 3, &list),
                 "ring_preference_list with n = 3 and 2 members");
    t.ExpectCode(DYN_OK, ring.PreferenceList({0, 0}, 2, &list),
                 "ring_preference_list with n = 2 and 2 members");
}

Nodes Missing(const Nodes &from, const Nodes &in)
{
    Nodes missing;

    for (const node_id node : from)
        if (!std::ranges::contains(in, node))
            missing.push_back(node);
    return missing;
}

} // namespace judge
