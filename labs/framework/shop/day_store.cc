#include "shop/day_store.h"

#include "base/background_operation.h"
#include "cluster/stage/real_stage.h"
#include "cluster/stage/simulated_stage.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>
#include <utility>

namespace judge
{
namespace
{

// Returns an index into kMessagePurposes.
size_t PurposeOf(std::string_view bytes)
{
    enum { kCall, kFallback, kComparison, kRepair, kGossip };
    message sent = {};

    (void)message_decode(&sent, Slice(bytes));
    const bool is_background = (sent.operation & BACKGROUND_OPERATION) != 0;

    switch (sent.kind) {
    case MESSAGE_ASK_VERSIONS:
    case MESSAGE_VERSIONS:
    case MESSAGE_MERGE:
    case MESSAGE_MERGED:
        return is_background ? kRepair : kCall;
    case MESSAGE_FORWARD:
    case MESSAGE_FORWARDED:
        return kCall;
    case MESSAGE_HINT:
    case MESSAGE_HINTED:
    case MESSAGE_STAND_IN:
        return kFallback;
    case MESSAGE_ASK_TREE:
    case MESSAGE_TREE:
    case MESSAGE_SYNC:
        return kComparison;
    default:
        return kGossip;
    }
}

// Fills in what Setup and RealSetup have in common.
template <typename AnySetup>
AnySetup StoreSetup(const shop_settings &settings)
{
    AnySetup setup;

    setup.program = "dynamo";
    setup.nodes = SHOP_NODES;
    setup.ring = {ring_strategy(settings.strategy), 64, 64, 0};
    setup.first = kJoiningNode - 1;
    setup.gossip_ms = 250;
    setup.n = settings.n;
    setup.r = settings.r;
    setup.w = settings.w;
    setup.sloppy = settings.sloppy;
    setup.retry_ms = settings.retry_ms;
    setup.give_up_ms = settings.give_up_ms;
    setup.handoff_ms = settings.handoff_ms;
    setup.sync_ms = settings.sync_ms;
    return setup;
}

class SimulatedDayStore : public DayStore
{
  public:
    SimulatedDayStore(const shop_settings &settings, uint64_t seed, bool traced)
        : trial_(nullptr, Choices(seed))
    {
        Setup setup = StoreSetup<Setup>(settings);

        setup.handler_us = kStoreHandlerUs;
        setup.sync_us = kStoreSyncUs;
        setup.faults.loss = 10;
        setup.faults.jitter_us = 500;
        setup.uses_peers = false; // that host contains the shop
        setup.event_limit = 4 * 1000 * 1000;
        setup.on_send = [this](uint32_t from, uint32_t to,
                               std::string_view bytes) {
            if (from == to)
                return;
            traffic_.messages++;
            traffic_.bytes += bytes.size();
            traffic_.by_purpose[PurposeOf(bytes)]++;
        };
        setup.on_finish = [this](int op, uint64_t at_us) {
            finished_.push_back({op, at_us});
        };
        // The monitors assume that handlers take no time, and that no two puts
        // have the same value.
        trial_.SetMonitored(false);
        if (traced)
            trial_.Trace("");
        CountedHandlers() = {};
        stage_.emplace(trial_, setup);
    }

    Stage &TheStage() override
    {
        return *stage_;
    }
    uint64_t NowUs() override
    {
        return stage_->NowUs();
    }
    uint64_t LatencyUs() const override
    {
        return kUsPerMs;
    }
    int Start(const Operation &operation, const std::string &context) override
    {
        return stage_->Invoke(operation, context);
    }
    std::vector<Finished> Run(uint64_t until_us) override
    {
        while (finished_.empty() && stage_->Simulator()->RunNext(until_us))
            continue;
        return std::exchange(finished_, {});
    }
    StoreTraffic Traffic() override
    {
        StoreTraffic traffic = traffic_;

        for (uint32_t node = 0; node < SHOP_NODES; node++)
            traffic.work_us += stage_->Simulator()->LoadOf(node).work_us;
        traffic.handlers = CountedHandlers();
        const auto [calls, messages, timers] = traffic.handlers;

        // Any busy time not spent in handlers was spent on disk syncs.
        traffic.syncs =
            (traffic.work_us - (calls + messages + timers) * kStoreHandlerUs) /
            kStoreSyncUs;
        return traffic;
    }
    size_t Queued(node_id node) override
    {
        return stage_->Simulator()->LoadOf(node - 1).queued;
    }

  private:
    Trial trial_;
    StoreTraffic traffic_;
    std::vector<Finished> finished_;
    std::optional<SimulatedStage> stage_;
};

RealSetup RealStoreSetup(const shop_settings &settings, bool stepped)
{
    RealSetup setup = StoreSetup<RealSetup>(settings);

    setup.stepped = stepped;
    if (stepped)
        setup.log_mb = 1; // as in RealTestSetup
    return setup;
}

class RealDayStore : public DayStore
{
  public:
    RealDayStore(const shop_settings &settings, bool stepped)
        : stage_(RealStoreSetup(settings, stepped)), stepped_(stepped),
          opened_us_(stage_.NowUs())
    {
    }

    Stage &TheStage() override
    {
        return stage_;
    }
    uint64_t NowUs() override
    {
        return stage_.NowUs() - opened_us_;
    }
    uint64_t LatencyUs() const override
    {
        return 0; // the network is real
    }
    int Start(const Operation &operation, const std::string &context) override
    {
        pending_.push_back(stage_.Invoke(operation, context));
        is_settled_ = false;
        return pending_.back();
    }
    std::vector<Finished> Run(uint64_t until_us) override
    {
        const uint64_t wait_us = until_us - std::min(until_us, NowUs());

        if (!stepped_)
            return Poll(wait_us);
        if (wait_us > 0 && !std::exchange(is_settled_, true))
            stage_.Settle();
        else if (wait_us > 0)
            stage_.Advance(kTickMs);
        return TakeFinished();
    }
    StoreTraffic Traffic() override
    {
        StoreTraffic traffic;

        for (const node_id from : stage_.Nodes())
            for (const node_id to : stage_.Nodes())
                if (from != to)
                    traffic.messages +=
                        stage_.Cluster().Counts(from, to).arrived;
        return traffic;
    }
    size_t Queued(node_id) override
    {
        return 0;
    }

  private:
    // Polling visits every call in flight. Doing so before each overdue event
    // would make the harness the bottleneck of a flash sale.
    std::vector<Finished> Poll(uint64_t wait_us)
    {
        constexpr uint64_t kMinIntervalUs = 2 * kUsPerMs;

        if (wait_us == 0 && NowUs() < polled_us_ + kMinIntervalUs)
            return {};
        stage_.Advance(uint32_t(
            std::min<uint64_t>(kTickMs, (wait_us + kUsPerMs - 1) / kUsPerMs)));
        polled_us_ = NowUs();
        return TakeFinished();
    }

    std::vector<Finished> TakeFinished()
    {
        const auto done = std::stable_partition(
            pending_.begin(), pending_.end(),
            [this](int op) { return stage_.IsPending(op); });
        std::vector<Finished> finished;

        for (auto op = done; op != pending_.end(); ++op)
            finished.push_back({*op, NowUs()});
        pending_.erase(done, pending_.end());
        return finished;
    }

    RealStage stage_;
    const bool stepped_;
    const uint64_t opened_us_;
    uint64_t polled_us_ = 0;
    std::vector<int> pending_;
    bool is_settled_ = true; // no operation has started since the last Settle
};

} // namespace

std::unique_ptr<DayStore> DayStore::Open(StoreMode mode,
                                         const shop_settings &settings,
                                         uint64_t seed, bool traced)
{
    if (mode == StoreMode::Simulated)
        return std::make_unique<SimulatedDayStore>(settings, seed, traced);
    return std::make_unique<RealDayStore>(settings, mode == StoreMode::Stepped);
}

} // namespace judge
