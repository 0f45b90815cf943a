// build_case.cc: turns a list of steps into clients, a fault script and rules
// for messages.
#include "judge/support/bytes.h"
#include "judge/support/program_facts.h"
#include "simulator/generator/plan.h"
#include "simulator/node_numbers.h"

#include <algorithm>
#include <set>

namespace judge::generator
{
namespace
{

// Returns the context (coordinator.h) of a clock with a single entry.
std::string ContextWith(const std::string &key, node_id node, uint64_t counter)
{
    const std::string clock = BigEndian(/*entries=*/1, 4) + BigEndian(node, 4) +
                              BigEndian(counter, 8) +
                              BigEndian(/*time_ms=*/1, 8);
    const Digest checksum = Md5(BigEndian(key.size(), 4) + key + clock);

    return clock + std::string(checksum.begin(), checksum.end());
}

class CaseBuilder
{
  public:
    CaseBuilder(const Preset &preset, const Environment &environment)
        : preset_(preset), environment_(environment),
          program_(FactsOf(environment.setup.program)), case_{environment.setup}
    {
        if (environment.old_counter > 0)
            AgeFirstKey();
    }

    void Add(const Step &step)
    {
        now_ms_ = std::min(now_ms_ + step.gap_ms, kMaxFaultPhaseMs - 1);
        if (!IsAllowed(preset_, step.kind))
            return;
        if (step.kind <= Step::Update)
            AddRequest(step);
        else if (step.kind <= Step::Copy)
            AddMessageRule(step);
        else if (step.kind == Step::MembershipChange)
            AddMembershipChange(step);
        else if (const std::string fault = FaultOf(step); !fault.empty())
            script_ += Format("at {} {}\n", now_ms_, fault);
    }

    RandomCase Finish()
    {
        setup_.faults.planned =
            std::make_shared<Nemesis>(ParseNemesis(script_, ""));
        setup_.final_readers = values_.size() > 2 ? 1 : setup_.nodes;
        setup_.checks_latency = setup_.order == Order::Timed;
        return case_;
    }

  private:
    bool Has(Feature feature) const
    {
        return (preset_.features | preset_.always) & feature;
    }
    bool HasContexts() const
    {
        return protocol_has_contexts(program_.protocol);
    }
    uint32_t NodeAt(uint64_t number) const
    {
        return uint32_t(number % setup_.nodes);
    }

    // ---- Requests ----

    // Clients are numbered in the order of their first request.
    void Issue(const std::string &client, ClientOperation operation)
    {
        const auto [found, is_new] =
            clients_.try_emplace(client, case_.clients.size());

        if (is_new)
            case_.clients.emplace_back();
        operation.not_before_ms = uint32_t(now_ms_);
        case_.clients[found->second].push_back(std::move(operation));
    }

    std::string NextValue(const std::string &key, uint64_t style)
    {
        // This limit keeps a key's siblings well below STORE_VALUE_MAX.
        constexpr size_t kMaxLargeBytes = 100 * 1000;
        std::vector<std::string> &values = values_[key];
        std::string value = ValueName(puts_++);
        const size_t size = style == Huge ? 70 * 1000 : 1500;

        // The check that a wipe is safe needs unique values (Setup::held).
        if (style == Repeated && Has(kRepeatedValues) && !values.empty() &&
            preset_.faults.wipes == 0)
            value = values[values.size() - 1 - puts_ % 2 % values.size()];
        else if (!Has(kUnusualValues))
            style = Short;
        if (style == Empty && !std::ranges::contains(values, ""))
            value.clear();
        if (style == Binary)
            value.insert(0, "\0\xff", 2);
        // Large values differ only at their end.
        if (style >= Large && large_bytes_ + size <= kMaxLargeBytes) {
            large_bytes_ += size;
            value.insert(0, size, '.');
        }
        return values.emplace_back(value);
    }

    // Returns the only client that may put `key` through `node`.
    std::string WriterOf(const std::string &key, uint32_t node) const
    {
        return Format("writer {} {}",
                      environment_.has_single_writers ? 0 : node, key);
    }

    void AddRequest(const Step &step)
    {
        const std::string &key =
            environment_.keys[Has(kSeveralKeys) ? step.key : 0];
        std::string client = std::to_string(step.client);

        if (step.kind == Step::Get) {
            values_.try_emplace(key);
            return Issue(client, GetVia(NodeAt(step.node), key));
        }
        ClientOperation put = PutVia(
            NodeAt(step.node), key, NextValue(key, step.detail % kValueStyles));
        if (!HasContexts())
            return Issue(client, put);
        const bool is_careful = program_.plain_clocks || !Has(kCarelessPuts);
        const bool may_forward = program_.plain_clocks
                                     ? environment_.has_single_writers
                                     : Has(kForwarding);
        if (!may_forward) {
            const std::vector<uint32_t> replicas = ReplicasOf(setup_, key);

            if (!std::ranges::contains(replicas, put.node))
                put.node = replicas[put.node % replicas.size()];
            put.no_failover = true;
        }
        if (program_.plain_clocks && !Has(kSharedCoordinators))
            client = WriterOf(key, put.node);
        if (is_careful || step.kind == Step::Update)
            Issue(client, GetVia(NodeAt(step.others), key));
        put.requires_read = is_careful;
        Issue(client, put.WithContext());
    }

    // In a store with siblings, each replica's first put carries the context of
    // an old version from that replica. At that point, no other put can have
    // used the replica's counters.
    void AgeFirstKey()
    {
        const std::string &key = environment_.keys[0];

        if (program_.protocol == PROTOCOL_REGISTER && setup_.liars.empty()) {
            case_.old_counter = environment_.old_counter;
            case_.old_key = key;
        }
        if (!HasContexts() || setup_.gossip_ms > 0 ||
            (program_.plain_clocks && environment_.has_single_writers))
            return;
        for (const uint32_t node : ReplicasOf(setup_, key)) {
            ClientOperation put = PutVia(node, key, NextValue(key, Short));

            put.context =
                ContextWith(key, IdOf(node), environment_.old_counter);
            Issue(Format("writer {} {}", node, key), put);
        }
        now_ms_ = kRoundMs;
    }

    // ---- Faults ----

    void AddMessageRule(const Step &step)
    {
        const bool lasts = step.kind == Step::Lose || step.kind == Step::Hold;
        MessageRule rule = {
            .fate = step.kind == Step::Lose    ? MessageRule::Lost
                    : step.kind == Step::Hold  ? MessageRule::Held
                    : step.kind == Step::Delay ? MessageRule::Delayed
                                               : MessageRule::Copied,
            .senders = 1u << NodeAt(step.node),
            .receivers = uint32_t(step.others),
            .kinds = uint32_t(step.detail % kInbound),
            .from_ms = now_ms_,
            .until_ms = now_ms_ + (lasts ? DurationMs(step) : kRoundMs),
            .delay_ms = DurationMs(step)};

        if (step.detail & kInbound)
            std::swap(rule.senders, rule.receivers);
        setup_.faults.rules.push_back(rule);
    }

    // Each node joins or leaves at most once, and N initial members remain.
    void AddMembershipChange(const Step &step)
    {
        const uint32_t who = NodeAt(step.others);
        const bool joins = who >= setup_.first;

        if ((!joins && leaves_ + setup_.n >= setup_.first) ||
            !changed_.insert(who).second)
            return;
        leaves_ += !joins;
        case_.commands.push_back(
            {now_ms_, NodeAt(step.node), IdOf(who), joins ? 1u : 0u});
    }

    uint64_t DurationMs(const Step &step) const
    {
        return std::clamp<uint64_t>(step.duration_ms, 1,
                                    kMaxFaultPhaseMs - now_ms_);
    }

    // Returns the IDs of the nodes in a bit set, each preceded by a space.
    std::string IdsIn(uint64_t set) const
    {
        std::string ids;

        for (const uint32_t node : AllNodes(setup_))
            if (set >> node & 1)
                ids += Format(" {}", IdOf(node));
        return ids;
    }

    // Returns the step's line of the fault script, without its time, or an
    // empty string if the step has no effect.
    std::string FaultOf(const Step &step)
    {
        const uint32_t index = NodeAt(step.node);
        const std::string &preferred = preset_.faults.prefer;
        const std::string node = step.node == setup_.nodes && !preferred.empty()
                                     ? preferred
                                     : std::to_string(IdOf(index));
        const std::string others = IdsIn(step.others & ~(1u << index));
        const std::string duration = Format(" for {}", DurationMs(step));

        switch (step.kind) {
        case Step::Crash:
            return "crash " + node + duration;
        case Step::CrashInHandler:
            return Format("crash {} after {} keep {}{}", node,
                          1 + step.detail % 4, step.detail / 4 % 3, duration);
        case Step::PowerFailure:
            return Format("crash all for {}",
                          std::min(DurationMs(step), kRoundMs));
        case Step::Isolate:
            return "cut " + node + " from others" + duration;
        case Step::Partition:
            return IdsIn(step.others).empty() || IdsIn(~step.others).empty()
                       ? ""
                       : "cut" + IdsIn(step.others) + " from others" + duration;
        case Step::OneWayCut:
            return others.empty() ? ""
                   : step.detail & kInbound
                       ? "cut" + others + " to " + node + duration
                       : "cut " + node + " to" + others + duration;
        case Step::PermanentCut:
            if (case_.cut_off)
                return "";
            case_.cut_off = index;
            return Format("cut {} from others", IdOf(index));
        case Step::Pause:
            return "pause " + node + duration;
        case Step::Slow:
            return Format("slow {} by {}{}", node, 2 + step.detail % 30,
                          duration);
        case Step::Skew:
            // A skew replaces the offset, which would stop that clock for good.
            return setup_.ahead_ms.contains(index)
                       ? ""
                       : Format("skew {} by {}", IdOf(index),
                                5 * int64_t(step.detail) - 1000);
        case Step::FullDisk:
            return "fill " + node + duration;
        case Step::WriteError:
            return "fail " + node;
        case Step::Wipe:
            case_.may_wipe = true;
            return wipes_++ < preset_.faults.wipes
                       ? Format("wipe {}", IdOf(index))
                       : "";
        default:
            return "";
        }
    }

    const Preset &preset_;
    const Environment &environment_;
    const program_facts &program_;
    RandomCase case_;
    Setup &setup_ = case_.setup;

    std::string script_;
    std::map<std::string, size_t> clients_; // their indexes, by name
    std::map<std::string, std::vector<std::string>> values_; // by key
    std::set<uint32_t> changed_; // the nodes that join or leave
    uint64_t now_ms_ = 0, puts_ = 0, large_bytes_ = 0;
    uint32_t leaves_ = 0, wipes_ = 0;
};

} // namespace

RandomCase BuildCase(const Preset &preset, const Environment &environment,
                     const std::vector<Step> &steps)
{
    CaseBuilder builder(preset, environment);

    for (const Step &step : steps)
        builder.Add(step);
    return builder.Finish();
}

} // namespace judge::generator
