// sales_day.cc: see sales_day.h. The generator uses only integer arithmetic, so
// a seed gives the same day on every machine.
#include "shop/sales_day.h"

#include "judge/cases/choices.h"

#include <algorithm>
#include <charconv>
#include <deque>
#include <numeric>

namespace judge
{
namespace
{

using FaultKind = DayFault::Kind;

// Each customer has a cart and a wish list. Gift lists are shared.
constexpr uint32_t kCustomers = 300, kGiftLists = 20;
static_assert(2 * kCustomers + kGiftLists == SHOP_PARTITIONS);

constexpr uint64_t kPeriodUs = 2000 * kUsPerMs; // stands for one hour
constexpr uint64_t kRushRequests = 80, kRushUs = 20 * kUsPerMs;
constexpr uint64_t kRecoveryUs = 5000 * kUsPerMs; // after all nodes have paused
constexpr size_t kMaxItemsPerKey = 6;
// An item is removed no sooner than this after it was added.
constexpr uint64_t kMinItemAgeUs = 500 * kUsPerMs;

// Item names end in "-N", where N is this number plus the request's index. All
// of a day's numbers have the same length, so no name is a prefix of another.
size_t FirstItemNumber(size_t requests)
{
    size_t first = 10000;

    while (first + requests > 10 * first)
        first *= 10;
    return first;
}

// A fault whose nodes, and exact start time, depend on the seed.
struct FaultPlan {
    FaultKind kind;
    uint32_t begin_ms, length_ms, nodes = 1;
};

// The mix of requests, in percent.
struct Mix {
    uint32_t changes = 20; // the rest are pages
    // The changes after which another shop instance changes the same key at the
    // same time.
    uint32_t repeats = 5;
    bool removals = true;
};

struct DayPlan {
    std::string name;
    uint32_t requests;
    std::vector<uint32_t> load; // the relative request rate in each period
    std::vector<FaultPlan> faults;
    // Flash sales, at each of which kRushRequests arrive almost at once.
    std::vector<uint32_t> rushes_ms = {};
    Mix mix = {};
};

const std::vector<DayPlan> &DayPlans()
{
    static const std::vector<DayPlan> plans = {
        {"full",
         kFullDayRequests,
         {2, 2, 2, 2, 2, 2, 3, 3,  4,  4, 4, 5,
          5, 4, 4, 4, 5, 6, 9, 14, 14, 7, 3, 2},
         {{FaultKind::Pause, 3000, 600},
          {FaultKind::Crash, 6000, 2000},
          {FaultKind::Pause, 10000, 900},
          {FaultKind::Join, 13000, 1000},
          {FaultKind::Slow, 17000, 3000},
          {FaultKind::Pause, 22500, 500},
          {FaultKind::Crash, 25000, 2500, 2},
          {FaultKind::Partition, 30000, 2000, 2},
          {FaultKind::Pause, 34500, 700},
          {FaultKind::Pause, 39000, 400},
          {FaultKind::Pause, 43500, 600},
          {FaultKind::Crash, 45000, 3000}},
         {38000, 40500}},
        {"crashes",
         1200,
         {1, 1, 1},
         {{FaultKind::Crash, 1000, 1500}, {FaultKind::Crash, 4500, 1500}}},
        {"stalls",
         1500,
         {1, 1, 1, 1},
         {{FaultKind::Pause, 1000, 900},
          {FaultKind::Pause, 2500, 700},
          {FaultKind::Pause, 4000, 900},
          {FaultKind::Slow, 6000, 2000}}},
        {"outage",
         1500,
         {1, 1, 1, 1},
         {{FaultKind::Partition, 1500, 2000, 2},
          {FaultKind::Crash, 5500, 2500, 2}}},
        {"blackout",
         600,
         {1, 1, 1, 1, 1, 1},
         {{FaultKind::Pause, 1000, 2000, kJoiningNode - 1},
          {FaultKind::Crash, 9000, 3000}},
         {},
         {15, 65, false}},
        {"changes",
         150,
         {1},
         {{FaultKind::Partition, 0, 400, 2}, {FaultKind::Crash, 800, 1200}},
         {},
         {100, 25, true}},
    };

    return plans;
}

// Picks an index with a probability proportional to its weight.
class WeightedPicker
{
  public:
    explicit WeightedPicker(const std::vector<uint32_t> &weights)
        : sums_(weights.size())
    {
        std::partial_sum(weights.begin(), weights.end(), sums_.begin());
    }

    uint32_t Pick(Choices &random) const
    {
        const auto found = std::upper_bound(sums_.begin(), sums_.end(),
                                            random.Choose(sums_.back()));

        return static_cast<uint32_t>(found - sums_.begin());
    }

  private:
    std::vector<uint32_t> sums_;
};

// Returns a Zipf-Mandelbrot distribution over `count` ranks.
WeightedPicker Skewed(uint32_t count)
{
    std::vector<uint32_t> weights;

    for (uint32_t rank = 0; rank < count; rank++)
        weights.push_back(1000 * 1000 / (rank + 4));
    return WeightedPicker(weights);
}

class RequestGenerator
{
  public:
    RequestGenerator(const DayPlan &plan, Choices &random,
                     std::vector<CustomerRequest> *requests)
        : mix_(plan.mix), first_item_(FirstItemNumber(plan.requests)),
          random_(random), requests_(*requests)
    {
    }

    // Appends a request that is due at `due_us`. A repeat is due with its
    // predecessor instead.
    void Append(uint64_t due_us)
    {
        CustomerRequest request;

        request.due_us = due_us;
        request.instance = uint32_t(random_.Choose(SHOP_INSTANCES));
        if (repeat_) {
            const CustomerRequest &previous = requests_.back();

            request.due_us = previous.due_us;
            request.instance = (previous.instance + 1) % SHOP_INSTANCES;
            MakeChange(previous.keys[0], &request);
        } else if (random_.Choose(100) < mix_.changes) {
            const std::vector<uint32_t> keys = KeysOfPage();

            MakeChange(keys[random_.Choose(2) * random_.Choose(keys.size())],
                       &request);
        } else {
            request.keys = KeysOfPage();
        }
        repeat_ =
            request.action != SHOP_VIEW && random_.Choose(100) < mix_.repeats;
        requests_.push_back(std::move(request));
    }

  private:
    struct AddedItem {
        std::string name;
        uint64_t due_us;
    };

    std::vector<uint32_t> KeysOfPage()
    {
        const uint32_t customer = customers_.Pick(random_);
        std::vector<uint32_t> keys = {customer, kCustomers + customer};

        if (random_.Choose(3) == 0)
            keys.push_back(2 * kCustomers + gift_lists_.Pick(random_));
        return keys;
    }

    void MakeChange(uint32_t key, CustomerRequest *request)
    {
        static const char *const kGoods[] = {"book", "lamp", "mug",  "pen",
                                             "rug",  "sock", "soap", "tea"};
        std::deque<AddedItem> &items = items_[key];

        request->keys = {key};
        if (mix_.removals && random_.Choose(kMaxItemsPerKey) < items.size() &&
            items.front().due_us + kMinItemAgeUs <= request->due_us) {
            request->action = SHOP_REMOVE;
            request->item = items.front().name;
            items.pop_front();
            return;
        }
        // The names are random, so that a shop cannot guess them.
        request->action = SHOP_ADD;
        request->item = kGoods[random_.Choose(std::size(kGoods))] +
                        std::to_string(100 + random_.Choose(900)) + "-" +
                        std::to_string(first_item_ + requests_.size());
        items.push_back({request->item, request->due_us});
    }

    const Mix mix_;
    const size_t first_item_;
    Choices &random_;
    std::vector<CustomerRequest> &requests_;
    const WeightedPicker customers_ = Skewed(kCustomers),
                         gift_lists_ = Skewed(kGiftLists);
    std::vector<std::deque<AddedItem>> items_{SHOP_PARTITIONS}; // oldest first
    bool repeat_ = false;
};

DayFault DrawFault(const FaultPlan &plan, uint64_t closing_us, Choices &random)
{
    constexpr uint64_t kMaxShiftMs = 400;
    DayFault fault = {plan.kind, plan.begin_ms * kUsPerMs, 0, {}};
    std::vector<node_id> members(kJoiningNode - 1);

    // The last fault ends at closing time, where the time to converge starts.
    if (fault.begin_us + plan.length_ms * kUsPerMs < closing_us)
        fault.begin_us += random.Choose(kMaxShiftMs) * kUsPerMs;
    fault.end_us = fault.begin_us + plan.length_ms * kUsPerMs;
    std::iota(members.begin(), members.end(), 1);
    while (fault.nodes.size() < plan.nodes) {
        const auto member =
            members.begin() + long(random.Choose(members.size()));

        fault.nodes.push_back(plan.kind == FaultKind::Join ? kJoiningNode
                                                           : *member);
        members.erase(member);
    }
    std::sort(fault.nodes.begin(), fault.nodes.end());
    return fault;
}

SalesDay DrawDay(const DayPlan &plan, uint64_t seed)
{
    Choices random(MixSeed(seed, plan.requests + plan.faults.size()));
    SalesDay day = {plan.name, seed, plan.load.size() * kPeriodUs, {}, {}};
    const WeightedPicker periods(plan.load);
    RequestGenerator generator(plan, random, &day.requests);
    std::vector<uint64_t> times;

    for (const FaultPlan &fault : plan.faults)
        day.faults.push_back(DrawFault(fault, day.closing_us, random));
    for (const DayFault &fault : day.faults) {
        if (fault.nodes.size() < kJoiningNode - 1)
            continue;
        day.excused = {fault.begin_us - SHOP_DEADLINE_MS * kUsPerMs,
                       fault.end_us + kRecoveryUs};
        // A blackout catches some of these changes between their get and put.
        for (uint32_t i = 0; i < kRushRequests / 2; i++)
            times.push_back(fault.begin_us - random.Choose(kRushUs));
    }
    for (const uint32_t rush_ms : plan.rushes_ms)
        for (uint32_t i = 0; i < kRushRequests; i++)
            times.push_back(rush_ms * kUsPerMs + random.Choose(kRushUs));
    while (times.size() < plan.requests) {
        const uint64_t period_us = periods.Pick(random) * kPeriodUs;

        times.push_back(period_us + random.Choose(kPeriodUs));
    }
    std::sort(times.begin(), times.end());
    for (const uint64_t due_us : times)
        generator.Append(due_us);
    return day;
}

} // namespace

std::string DayTime(uint64_t us)
{
    const uint64_t ms = us / kUsPerMs;

    return std::to_string(ms / 1000) + "." +
           std::to_string(1000 + ms % 1000).substr(1) + " s";
}

const char *DayFault::Name() const
{
    constexpr const char *kNames[] = {"crash", "pause", "slow", "partition",
                                      "join"};

    return kNames[static_cast<int>(kind)];
}

std::string DayFault::Command() const
{
    std::string command = kind == Kind::Partition ? "cut" : Name();

    for (const node_id node : nodes)
        command += " " + std::to_string(node);
    if (kind == Kind::Partition)
        command += " from others";
    if (kind == Kind::Slow)
        command += " by " + std::to_string(kSlowFactor);
    return command;
}

std::vector<size_t> SalesDay::ItemsIn(std::string_view text) const
{
    const size_t first = FirstItemNumber(requests.size());
    const size_t digits = std::to_string(first).size();
    std::vector<size_t> items;

    for (size_t hyphen = text.find('-'); hyphen != text.npos;
         hyphen = text.find('-', hyphen + 1)) {
        const size_t end = std::min(hyphen + 1 + digits, text.size());
        size_t number = 0;

        std::from_chars(text.data() + hyphen + 1, text.data() + end, number);
        const size_t index = number - first;

        if (index >= requests.size() || requests[index].action != SHOP_ADD)
            continue;
        const std::string &name = requests[index].item;

        if (end >= name.size() &&
            text.substr(end - name.size(), name.size()) == name)
            items.push_back(index);
    }
    return items;
}

std::string ShopKeyName(uint32_t key)
{
    constexpr const char *kPrefixes[] = {"cart:", "wishes:", "gifts:"};

    return kPrefixes[key / kCustomers] + std::to_string(key % kCustomers + 1);
}

std::vector<std::string> SalesDayNames()
{
    std::vector<std::string> names;

    for (const DayPlan &plan : DayPlans())
        names.push_back(plan.name);
    return names;
}

std::optional<SalesDay> PlanSalesDay(const std::string &name, uint64_t seed)
{
    for (const DayPlan &plan : DayPlans())
        if (plan.name == name)
            return DrawDay(plan, seed);
    return std::nullopt;
}

SalesDay PlanRestartDay(uint32_t seconds, uint32_t down_ms, uint32_t requests,
                        uint64_t seed)
{
    const std::vector<uint32_t> load((seconds + 1) / 2, 1);
    const FaultPlan crash = {FaultKind::Crash, seconds * 1000 / 3, down_ms};

    return DrawDay({"restart", requests, load, {crash}}, seed);
}

} // namespace judge
