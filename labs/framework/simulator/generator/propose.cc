// propose.cc: draws the rates of a case, and generates its steps from them.
//
// Independent steps rarely line up, so some moves generate several steps that
// belong together, such as a put and a crash while that put is in progress.
#include "judge/support/program_facts.h"
#include "simulator/generator/plan.h"

#include <algorithm>

namespace judge::generator
{
namespace
{

// Moves that generate several steps. Their values follow those of Step::Kind.
enum Move : uint64_t {
    PartialRequest = Step::kKinds,
    CrashDuringRequest,
    RacingPuts,
    Burst,
    RepeatedOutage,
    kMoves
};

// The orders of magnitude for gaps between steps and for durations of faults.
enum Scale { Instant, Messages, Retries, Timeout, ManyTimeouts };

class Proposer
{
  public:
    Proposer(Trial &t, const Preset &preset, Features on,
             const Environment &environment)
        : t_(t), preset_(preset), on_(on), environment_(environment),
          setup_(environment.setup)
    {
        const uint64_t rarity = OneOf({2, 4, 6});

        for (uint64_t move = Step::Lose; move < kMoves; move++)
            if (IsPossible(move) &&
                (IsCommon(move) ? Roll(3) < 2 : Roll(rarity) == 0))
                moves_.insert(moves_.end(), OneOf({1, 1, 3}), move);
        for (const Scale scale : {Instant, Messages, Retries, Retries, Timeout})
            if (Roll(2) == 0)
                gaps_.push_back(scale);
        for (const Scale scale : {Messages, Retries, Timeout, Timeout})
            if (Roll(2) == 0)
                outages_.push_back(scale);
        if (on_ & kLongOutages)
            outages_.push_back(ManyTimeouts);
    }

    std::vector<Step> Run()
    {
        // Anti-entropy makes idle time expensive.
        const uint64_t horizon_ms = setup_.sync_ms > 0 ? 4000 : 15000;
        const uint64_t max = t_.Scaled(preset_.steps);
        const uint64_t count = max - Roll(max / 2 + 1);

        while (steps_.size() < count && now_ms_ < horizon_ms) {
            const uint64_t node = RandomNode(), key = Roll(keys_);

            if (!moves_.empty() && Chance(fault_percent_))
                AddMove(moves_[Roll(moves_.size())], node, key);
            else
                AddRequest(node, key, Chance(put_percent_));
            // Bugs often surface just after a fault ends.
            gap_ms_ += Roll(8) == 0 && fault_end_ms_ > now_ms_
                           ? fault_end_ms_ - now_ms_
                           : Span(gaps_);
            gap_ms_ =
                std::min(gap_ms_, horizon_ms - std::min(now_ms_, horizon_ms));
        }
        // Often end with a wipe, so that no later request can hide a missing
        // repair.
        if (IsAllowed(preset_, Step::Wipe) && Roll(3) < 2) {
            gap_ms_ = Span(outages_);
            AddFault(Step::Wipe, RandomNode());
        }
        if (preset_.faults.joins)
            InsertMembershipChanges();
        return steps_;
    }

  private:
    uint64_t Roll(uint64_t bound)
    {
        return t_.Unrecorded(bound);
    }
    bool Chance(uint64_t percent)
    {
        return Roll(100) < percent;
    }
    uint64_t OneOf(std::initializer_list<uint64_t> values)
    {
        return values.begin()[Roll(values.size())];
    }
    uint64_t Span(const std::vector<Scale> &scales)
    {
        const uint64_t timeout_ms =
            std::max(setup_.give_up_ms, preset_.faults.strike_ms / 2);
        const uint64_t longest[] = {0, 8, 3 * setup_.retry_ms, 2 * timeout_ms,
                                    15 * timeout_ms};
        const uint64_t ms = longest[scales[Roll(scales.size())]];

        return Roll(std::min(ms + 1, kMaxFaultPhaseMs));
    }
    uint64_t RandomNode()
    {
        return Chance(hot_percent_) ? hot_node_ : Roll(setup_.nodes);
    }
    // These three functions return sets of nodes, as bit masks.
    uint64_t AllNodes() const
    {
        return (1u << setup_.nodes) - 1;
    }
    uint64_t RandomNodes()
    {
        return OneOf(
            {AllNodes(), 1u << Roll(setup_.nodes), Roll(AllNodes() + 1)});
    }
    uint64_t ReplicaSet(uint64_t key) const
    {
        uint64_t set = 0;

        for (const uint32_t node : ReplicasOf(setup_, environment_.keys[key]))
            set |= 1u << node;
        return set;
    }

    // Prefers a node that has to forward puts of the first key.
    uint64_t ChooseHotNode()
    {
        const uint64_t node = Roll(setup_.nodes);

        return ReplicaSet(0) >> node & 1 ? Roll(setup_.nodes) : node;
    }

    bool IsPossible(uint64_t move) const
    {
        switch (move) {
        case PartialRequest:
        case RacingPuts:
            return IsAllowed(preset_, Step::Lose);
        case CrashDuringRequest:
            return IsAllowed(preset_, Step::Crash);
        case Burst:
            return on_ & kBursts;
        case RepeatedOutage:
            return IsAllowed(preset_, Step::Partition);
        case Step::PermanentCut:
            return IsAllowed(preset_, move) && on_ & kLongOutages;
        case Step::MembershipChange:
            return false; // see InsertMembershipChanges
        default:
            return IsAllowed(preset_, move);
        }
    }
    static bool IsCommon(uint64_t move)
    {
        return move >= Step::kKinds || move == Step::Wipe;
    }

    void Add(Step step)
    {
        step.gap_ms = std::exchange(gap_ms_, 0);
        now_ms_ += step.gap_ms;
        fault_end_ms_ = std::max(fault_end_ms_, now_ms_ + step.duration_ms);
        steps_.push_back(step);
    }

    void AddRequest(uint64_t node, uint64_t key, bool is_put)
    {
        Step step = {.kind = Step::Get, .node = node, .key = key};

        step.client =
            clients_ == 0 ? requests_++ % kMaxClients : Roll(clients_);
        if (is_put) {
            step.kind = Chance(careless_percent_) ? Step::Put : Step::Update;
            step.others = Roll(2) == 0 ? node : Roll(setup_.nodes);
            if (on_ & kUnusualValues && Roll(3) == 0)
                step.detail = OneOf({Empty, Binary, Large, Large, Huge});
            if (on_ & kRepeatedValues && Roll(2) == 0)
                step.detail = Repeated;
        }
        Add(step);
    }

    // Adds a single fault.
    void AddFault(uint64_t kind, uint64_t node)
    {
        Step step = {.kind = kind, .node = node, .others = RandomNodes()};

        if (!preset_.faults.prefer.empty() && Roll(4) < 3)
            step.node = setup_.nodes;
        step.duration_ms = Span(outages_);
        step.detail = Roll(kMaxDetail);
        // A message fault affects all kinds of message, one kind, or several.
        if (kind <= Step::Copy)
            step.detail &= kInbound | OneOf({0, 1u << Roll(8), kInbound - 1});
        Add(step);
    }

    // Adds a request whose messages, or only its writes, reach only some nodes.
    // This lasts for one round, a random time, or until the request times out.
    // A put may be left incomplete, because its coordinator crashes.
    void AddPartialRequest(uint64_t node, uint64_t key, bool is_put)
    {
        const uint64_t writes = Speaks(setup_.program, PROTOCOL_REGISTER)
                                    ? KindBit(MESSAGE_STORE)
                                    : KindBit(MESSAGE_MERGE);
        const uint64_t timeout_ms = setup_.give_up_ms + 2 * setup_.retry_ms;
        const uint64_t ms = Chance(timeout_percent_)
                                ? timeout_ms + Roll(timeout_ms)
                                : OneOf({kRoundMs, kRoundMs, Span(outages_)});
        const uint64_t missed = Roll(1u << setup_.nodes);

        if (ms >= timeout_ms && Roll(2) == 0) // delay the first phase too
            Add({.kind = Step::Lose,
                 .node = node,
                 .others = AllNodes(),
                 .duration_ms = Roll(setup_.give_up_ms)});
        Add({.kind = Step::Lose,
             .node = node,
             .others =
                 missed | OneOf({0, Roll(1u << setup_.nodes), AllNodes()}),
             .duration_ms = ms,
             .detail = is_put || Roll(2) == 0 ? writes : 0});
        AddRequest(node, key, is_put);
        gap_ms_ = OneOf({kRoundMs, kRoundMs, ms});
        if (is_put && IsAllowed(preset_, Step::Crash) && Roll(3) == 0)
            Add({.kind = Step::Crash, .node = node});
    }

    // Adds a request, and crashes either its node or the nodes that serve it.
    void AddCrashDuringRequest(uint64_t node, uint64_t key)
    {
        const uint64_t victims = OneOf({1u << node, 1u << Roll(setup_.nodes),
                                        ReplicaSet(key) & ~(1u << node)});
        const uint64_t kind = OneOf({Step::Crash, Step::CrashInHandler});
        const uint64_t ms = OneOf({1, Span(outages_)});

        AddRequest(node, key, Roll(4) < 3);
        gap_ms_ = Roll(kRoundMs);
        for (uint64_t victim = 0; victim < setup_.nodes; victim++)
            if (victims >> victim & 1)
                Add({.kind = kind,
                     .node = victim,
                     .duration_ms = ms,
                     .detail = Roll(kMaxDetail)});
        gap_ms_ = kRoundMs;
    }

    // Adds many requests at one node, either at once or as a steady stream.
    void AddBurst(uint64_t node, uint64_t key)
    {
        const uint64_t interval_ms = OneOf({0, 0, setup_.retry_ms * 3 / 4});

        if (IsAllowed(preset_, Step::Lose) && Roll(2) == 0)
            AddPartialRequest(node, key, Roll(2) == 0);
        for (uint64_t i = 2 + Roll(preset_.steps / 2); i > 0; i--) {
            gap_ms_ = interval_ms;
            AddRequest(node, (key + i) % keys_, Chance(put_percent_));
        }
    }

    // Repeatedly isolates a group of nodes, and sends requests to one of them,
    // which may restart between the outages. The group is either a single node,
    // or all nodes that do not own the key.
    void AddRepeatedOutage(uint64_t node, uint64_t key)
    {
        uint64_t side = ~ReplicaSet(key) & AllNodes();

        if (side == 0 || Roll(3) == 0)
            side = 1u << node;
        while (!(side >> node & 1))
            node = (node + 1) % setup_.nodes;
        for (uint64_t rounds = 1 + Roll(3); rounds > 0; rounds--) {
            const uint64_t ms = setup_.retry_ms * (4 + Roll(12));

            Add({.kind = Step::Partition, .others = side, .duration_ms = ms});
            for (uint64_t i = 0; i < std::min<uint64_t>(keys_, 4); i++)
                AddRequest(node, (key + i) % keys_, /*is_put=*/true);
            gap_ms_ = ms + Roll(2 * ms);
            if (IsAllowed(preset_, Step::Crash) && Roll(3) == 0) {
                Add({.kind = Step::Crash, .node = node});
                gap_ms_ = kRoundMs;
            }
        }
    }

    void AddMove(uint64_t move, uint64_t node, uint64_t key)
    {
        switch (move) {
        case PartialRequest:
            return AddPartialRequest(node, key, Roll(2) == 0);
        case CrashDuringRequest:
            return AddCrashDuringRequest(node, key);
        case RacingPuts: // the two puts get equal counters, and one stalls
            AddRequest(node, key, /*is_put=*/true);
            AddPartialRequest(Roll(setup_.nodes), key, /*is_put=*/true);
            return AddRequest(node, key, /*is_put=*/false);
        case Burst:
            return AddBurst(node, key);
        case RepeatedOutage:
            return AddRepeatedOutage(node, key);
        default:
            AddFault(move, node);
            // A fault is most likely to expose a bug if it affects a request.
            if (Roll(2) == 0)
                AddRequest(node, key, Chance(put_percent_));
        }
    }

    // Most nodes outside the initial membership join, and some others leave.
    void InsertMembershipChanges()
    {
        for (uint32_t who = 0; who < setup_.nodes; who++)
            if (Chance(who >= setup_.first ? 80 : 25)) {
                const Step step = {.kind = Step::MembershipChange,
                                   .node = Roll(setup_.nodes),
                                   .others = who};

                steps_.insert(steps_.begin() + long(Roll(steps_.size() + 1)),
                              step);
            }
    }

    Trial &t_;
    const Preset &preset_;
    const Features on_;
    const Environment &environment_;
    const Setup &setup_;

    // The case's rates.
    const uint64_t fault_percent_ = OneOf({20, 40, 60});
    const uint64_t put_percent_ = OneOf({35, 50, 75});
    const uint64_t careless_percent_ =
        on_ & kCarelessPuts ? OneOf({25, 60}) : 0;
    const uint64_t timeout_percent_ = OneOf({0, 20, 60});
    const uint64_t hot_node_ = ChooseHotNode();
    const uint64_t hot_percent_ = OneOf({0, 50, 90});
    const uint64_t keys_ =
        on_ & kSeveralKeys ? OneOf({2, 2, 3, 6, kMaxKeys}) : 1;
    // With 0, each request has its own client, so it never has to wait.
    const uint64_t clients_ = OneOf({0, 0, 3, 6});
    std::vector<uint64_t> moves_; // each repeated according to its weight
    std::vector<Scale> gaps_ = {Messages}, outages_ = {Retries};

    std::vector<Step> steps_;
    uint64_t now_ms_ = 0, gap_ms_ = 0, fault_end_ms_ = 0, requests_ = 0;
};

} // namespace

std::vector<Step> ProposeSteps(Trial &t, const Preset &preset, Features on,
                               const Environment &environment)
{
    return Proposer(t, preset, on, environment).Run();
}

} // namespace judge::generator
