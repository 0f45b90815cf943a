#include "shop/play_day.h"

#include "cluster/stage/replicas.h"
#include "judge/support/bytes.h"
#include "scenario/fault_interpreter.h"
#include "shop/item_checker.h"
#include "shop/storefront.h"

#include <list>

namespace judge
{
namespace
{

constexpr uint64_t kUsPerSecond = 1000 * kUsPerMs;
// How long the last requests may take before they count as unanswered.
constexpr uint64_t kDrainUs = 3 * kUsPerSecond;
// The day is cut short if this many requests are unanswered at once.
constexpr size_t kCollapseUnanswered = 500;
constexpr size_t kCollapseCallsPerRequest = 12; // see DayRules::spare_calls

// Derives a seed for env_random, from which a shop cannot recover the day's
// seed.
uint64_t InstanceSeed(const SalesDay &day, uint64_t number)
{
    const Digest digest = Md5(BigEndian(day.seed, 8) + BigEndian(number, 8));

    return FromBigEndian(std::string(digest.begin(), digest.begin() + 8));
}

class DayPlayer
{
  public:
    DayPlayer(const SalesDay &day, StoreMode mode, bool traced)
        : day_(day), checker_(day)
    {
        std::vector<ShopInstance> instances;

        ReuseCrashedHosts();
        for (uint32_t i = 0; i < SHOP_INSTANCES; i++)
            instances.emplace_back(InstanceSeed(day, i));
        record_.day = day;
        record_.mode = mode;
        record_.settings =
            SettingsWithout(day.ablation, instances[0].Settings());
        record_.replies.resize(day.requests.size());
        store_ = DayStore::Open(mode, record_.settings, day.seed, traced);
        CheckCoordinator(store_->TheStage(), 1);
        front_.emplace(day, *store_, std::move(instances), members_,
                       DayObservers());
        for (DayFault &fault : record_.day.faults)
            ScheduleFault(&fault);
        for (size_t i = 0; i < day.requests.size(); i++)
            front_->At(day.requests[i].due_us, [this, i] {
                record_.max_lag_us =
                    std::max(record_.max_lag_us,
                             store_->NowUs() - day_.requests[i].due_us);
                front_->Submit(i, day_.requests[i]);
            });
    }

    DayRecord Play(const std::function<void(uint64_t)> &progress)
    {
        for (uint64_t us = kUsPerSecond; us <= day_.closing_us;
             us += kUsPerSecond)
            front_->At(us, [this, us, &progress] {
                SampleUtilisation();
                if (progress)
                    progress(us);
            });
        RunUntil(day_.closing_us + kDrainUs);
        // After a long suspension, the remaining requests are never submitted.
        if (store_->NowUs() > day_.closing_us + kDrainUs + kUsPerSecond)
            record_.max_lag_us =
                std::max(record_.max_lag_us, store_->NowUs() - day_.closing_us);
        if (HasCollapsed())
            record_.collapsed_us = store_->NowUs();
        record_.calls = front_->Calls();
        record_.notes = front_->Notes();
        record_.traffic = store_->Traffic();
        front_->Close();
        front_.reset();
        if (!record_.collapsed_us) {
            AwaitConvergence();
            ReadEveryKey();
        }
        record_.items = checker_.Findings(!record_.collapsed_us);
        DescribeLostDisks();
        return std::move(record_);
    }

    std::string Trace(const std::vector<Period> &periods)
    {
        World &world = *store_->TheStage().Simulator();
        uint64_t last_us = 0;
        int open_periods = 0;

        world.SetTracing(false);
        for (const Period &period : periods) {
            front_->At(period.begin_us,
                       [&] { world.SetTracing(++open_periods > 0); });
            front_->At(period.end_us + 1,
                       [&] { world.SetTracing(--open_periods > 0); });
            last_us = std::max(last_us, period.end_us + 1);
        }
        RunUntil(last_us);
        return world.Trace().Text();
    }

  private:
    Storefront::Observers DayObservers()
    {
        return {[this](const ShopActions::Reply &reply) { OnReply(reply); },
                [this](const StoreCall &call, const auto &values) {
                    checker_.OnStored(call, values);
                },
                [this](const ShopActions::Call &put) {
                    if (armed_ != nullptr &&
                        checker_.AddsLastingItem(put.key, put.value)) {
                        fatal_put_key_ = put.key;
                        LoseDisk(put.node);
                    }
                }};
    }

    void OnReply(const ShopActions::Reply &reply)
    {
        const uint64_t now_us = store_->NowUs();

        if (reply.request >= day_.requests.size()) // a repeated removal
            return;
        const CustomerRequest &request = day_.requests[reply.request];

        record_.replies[reply.request] = {now_us, reply.code};
        if (reply.code != DYN_OK)
            return;
        if (request.action != SHOP_VIEW) {
            checker_.OnChange(reply.request, now_us);
            return;
        }
        for (const size_t removal :
             checker_.OnPage(reply.request, now_us, reply.carts))
            if (day_.rules->repeats_removals)
                RepeatRemoval(removal, request.instance);
    }

    // A customer who is shown a removed item removes it again, so an item that
    // a merge has brought back spoils only a few pages. These requests add
    // load, but their latency is not scored.
    void RepeatRemoval(size_t removal, uint32_t instance)
    {
        constexpr size_t kMaxRepeats = 8;
        constexpr uint64_t kMinIntervalUs = 100 * kUsPerMs;
        const uint64_t now_us = store_->NowUs();
        std::vector<uint64_t> &times = repeats_[removal];
        CustomerRequest request = day_.requests[removal];

        if (times.size() == kMaxRepeats ||
            (!times.empty() && now_us < times.back() + kMinIntervalUs))
            return;
        times.push_back(now_us);
        request.instance = instance;
        // Concurrent removals from one cart would undo each other again.
        uint64_t &due_us = next_repeat_us_[request.keys[0]];

        due_us = std::max(due_us + kMinIntervalUs / 4, now_us);
        front_->At(due_us, [this, request] {
            front_->Submit(next_request_++, request);
        });
    }

    void ScheduleFault(DayFault *fault)
    {
        constexpr uint64_t kMaxArmedUs = kUsPerSecond;

        if (fault->kind == FaultKind::LostDisk) {
            front_->At(fault->begin_us, [this, fault] { armed_ = fault; });
            front_->At(fault->begin_us + kMaxArmedUs, [this, fault] {
                if (armed_ == fault)
                    LoseDisk(fault->nodes[0]);
            });
            return;
        }
        front_->At(fault->begin_us, [this, fault] { ApplyFault(*fault); });
        if (fault->kind == FaultKind::Join)
            front_->At(fault->end_us,
                       [this] { front_->AnnounceMembers(++members_); });
    }

    // The node has time to acknowledge a put, but cannot replicate it.
    void LoseDisk(node_id node)
    {
        constexpr uint64_t kIsolatedUs = 20 * kUsPerMs;
        DayFault &fault = *std::exchange(armed_, nullptr);
        const uint64_t now_us = store_->NowUs();

        fault.end_us += now_us + kIsolatedUs - fault.begin_us;
        fault.begin_us = now_us + kIsolatedUs;
        fault.nodes = {node};
        ApplyFault({FaultKind::Partition, now_us, fault.end_us, {node}});
        front_->At(fault.begin_us, [this, &fault] { ApplyFault(fault); });
    }

    void ApplyFault(const DayFault &fault)
    {
        FaultInterpreter &faults = store_->TheStage().ScriptedFaults();
        NemesisLine &line =
            lines_.emplace_back(ParseNemesis(fault.Command(), "").lines.at(0));

        // The duration may exceed the maximum that the script parser accepts.
        if (fault.kind != FaultKind::Join)
            line.for_us = fault.end_us - fault.begin_us;
        faults.Apply(line, 0, {});
        for (const FaultInterpreter::Problem &problem : faults.TakeProblems())
            throw Violation{ViolationKind::Expectation,
                            "the store carries out '" + line.text + "'",
                            problem.text};
    }

    // Annotates the example of a lost item with the disk faults that may
    // explain the loss.
    void DescribeLostDisks()
    {
        Offences &lost = record_.items.lost;

        if (lost.requests.empty() || record_.collapsed_us)
            return;
        const CustomerRequest &change = day_.requests[lost.requests[0]];
        std::vector<node_id> intact =
            OwnersOf(store_->TheStage(), ShopKeyName(change.keys[0]));

        for (const DayFault &fault : record_.day.faults) {
            if (fault.kind == FaultKind::LostDisk &&
                fatal_put_key_ == change.keys[0] &&
                fault.Overlaps(change.due_us,
                               change.due_us + SHOP_DEADLINE_MS * kUsPerMs)) {
                lost.example += Format(
                    ". Node {} coordinated the put, and lost its disk at {}",
                    NodeList(fault.nodes), DayTime(fault.begin_us));
                return;
            }
            if (fault.kind == FaultKind::NewDisk &&
                fault.begin_us > change.due_us)
                std::erase(intact, fault.nodes[0]);
        }
        if (intact.empty() && !record_.convergence_us)
            lost.example += ". All of its replicas got new disks during the "
                            "night, and the store did not converge";
    }

    bool HasCollapsed() const
    {
        return front_->Unanswered() > kCollapseUnanswered ||
               record_.HasStalled() ||
               front_->Calls().size() >
                   kCollapseCallsPerRequest * day_.requests.size() +
                       day_.rules->spare_calls;
    }

    void RunUntil(uint64_t until_us)
    {
        front_->Run(until_us, [this] {
            return HasCollapsed() || (store_->NowUs() > day_.closing_us &&
                                      front_->Unanswered() == 0);
        });
    }

    void SampleUtilisation()
    {
        const uint64_t work_us = store_->Traffic().work_us;

        record_.utilisation.push_back(double(work_us - sampled_work_us_) /
                                      double(members_ * kUsPerSecond));
        sampled_work_us_ = work_us;
    }

    // Comparing the replicas is slow, so the interval grows with the wait.
    void AwaitConvergence()
    {
        std::vector<std::string> keys;

        for (const uint32_t key : checker_.UnconfirmedKeys())
            keys.push_back(ShopKeyName(key));
        for (uint64_t wait_us = 100 * kUsPerMs;;
             wait_us += std::max(100 * kUsPerMs, wait_us / 4)) {
            wait_us = std::min(wait_us, kMaxConvergenceUs);
            if (store_->NowUs() > day_.closing_us + wait_us &&
                wait_us < kMaxConvergenceUs)
                continue;
            while (store_->NowUs() < day_.closing_us + wait_us)
                store_->Run(day_.closing_us + wait_us);
            if (Divergence(store_->TheStage(), keys).empty())
                record_.convergence_us = wait_us;
            if (record_.convergence_us || wait_us == kMaxConvergenceUs)
                return;
        }
    }

    // A store that has not converged may hide an item from one get, but read
    // repair reveals it to the next. Each round therefore starts a new shop
    // instance, which has no cache, and reads the keys that are still in doubt.
    void ReadEveryKey()
    {
        constexpr int kRounds = 3;

        for (int i = 0; i < kRounds && !checker_.UnconfirmedKeys().empty(); i++)
            ReadKeys(checker_.UnconfirmedKeys());
    }

    void ReadKeys(std::vector<uint32_t> keys)
    {
        constexpr uint64_t kIntervalUs = 5 * kUsPerMs,
                           kRepairUs = 50 * kUsPerMs;
        std::vector<ShopInstance> instances;
        std::vector<CustomerRequest> pages;
        uint64_t due_us = store_->NowUs() + kRepairUs;

        if (keys.size() % 2 != 0) // a page has at least two distinct keys
            keys.push_back((keys.back() + 1) % SHOP_PARTITIONS);
        for (size_t i = 0; i < keys.size(); i += 2, due_us += kIntervalUs)
            pages.push_back({due_us, SHOP_VIEW, {keys[i], keys[i + 1]}, "", 0});
        const auto on_reply = [&](const ShopActions::Reply &reply) {
            for (size_t i = 0; i < 2 && reply.code == DYN_OK; i++)
                checker_.OnFinalCart(pages[reply.request].keys[i],
                                     reply.carts[i]);
        };

        instances.emplace_back(InstanceSeed(day_, due_us));
        Storefront front(day_, *store_, std::move(instances), members_,
                         {on_reply, [](const StoreCall &, const auto &) {}});

        for (size_t i = 0; i < pages.size(); i++)
            front.At(pages[i].due_us, [&, i] { front.Submit(i, pages[i]); });
        front.Run(due_us, [] { return false; });
        front.Run(due_us + kDrainUs, [&] { return front.Unanswered() == 0; });
        front.Close();
    }

    const SalesDay &day_;
    DayRecord record_;
    ItemChecker checker_;
    std::list<NemesisLine> lines_; // must outlive the store
    std::unique_ptr<DayStore> store_;
    std::optional<Storefront> front_;
    uint32_t members_ = kJoiningNode - 1;
    uint64_t sampled_work_us_ = 0;
    DayFault *armed_ = nullptr; // a LostDisk fault that is waiting for a put
    std::optional<uint32_t> fatal_put_key_; // of the put that triggered it
    // The times at which each removal was repeated, by request.
    std::map<size_t, std::vector<uint64_t>> repeats_;
    std::map<uint32_t, uint64_t> next_repeat_us_; // by key
    size_t next_request_ = day_.requests.size();
};

} // namespace

DayRecord PlayDay(const SalesDay &day, StoreMode mode,
                  const std::function<void(uint64_t)> &progress)
{
    return DayPlayer(day, mode, false).Play(progress);
}

std::string TraceOfDay(const SalesDay &day, const std::vector<Period> &periods)
{
    return DayPlayer(day, StoreMode::Simulated, true).Trace(periods);
}

} // namespace judge
