// sales_day.cc: see sales_day.h. The generator uses only integer arithmetic, so
// a seed gives the same day on every machine.
#include "shop/sales_day.h"

#include "judge/cases/choices.h"
#include "judge/support/format.h"

#include <algorithm>
#include <charconv>
#include <deque>
#include <numeric>
#include <stdexcept>

namespace judge
{
namespace
{

// Each customer has a cart and a wish list. Gift lists are shared.
constexpr uint32_t kCustomers = 300, kGiftLists = 20;
static_assert(2 * kCustomers + kGiftLists == SHOP_PARTITIONS);

constexpr uint64_t kPeriodUs = 2000 * kUsPerMs; // stands for one hour
// At a flash sale, this many requests arrive within this time.
constexpr uint64_t kRushRequests = 80, kRushUs = 20 * kUsPerMs;
constexpr uint64_t kRecoveryUs = 5000 * kUsPerMs; // after all nodes have paused
constexpr size_t kMaxItemsPerKey = 6;
// An item is removed no sooner than this after it was added.
constexpr uint64_t kMinItemAgeUs = 500 * kUsPerMs;

// Item names end in "-N", where N is kFirstItemNumber plus the request's index.
// All numbers have the same length, so no name is a prefix of another.
constexpr size_t kFirstItemNumber = 10000, kItemDigits = 5;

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
        const auto found =
            std::ranges::upper_bound(sums_, random.Choose(sums_.back()));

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
    RequestGenerator(const RequestMix &mix, Choices &random,
                     std::vector<CustomerRequest> *requests)
        : mix_(mix), random_(random), requests_(*requests)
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
            const bool first_key = random_.Choose(2) == 0;
            const uint64_t index = random_.Choose(keys.size());

            MakeChange(keys[first_key ? 0 : index], &request);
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
        const uint64_t number = 100 + random_.Choose(900);
        request->action = SHOP_ADD;
        request->item =
            Format("{}{}-{}", kGoods[random_.Choose(std::size(kGoods))], number,
                   kFirstItemNumber + requests_.size());
        items.push_back({request->item, request->due_us});
    }

    const RequestMix mix_;
    Choices &random_;
    std::vector<CustomerRequest> &requests_;
    const WeightedPicker customers_ = Skewed(kCustomers),
                         gift_lists_ = Skewed(kGiftLists);
    std::vector<std::deque<AddedItem>> items_{SHOP_PARTITIONS}; // oldest first
    bool repeat_ = false;
};

void DrawFault(const FaultPlan &plan, Choices &random, SalesDay *day)
{
    constexpr uint64_t kMaxShiftMs = 400;
    DayFault fault = {plan.kind, plan.begin_ms * kUsPerMs, 0, {}};
    std::vector<node_id> members(kJoiningNode - 1);

    // The last fault ends at closing time, where the time to converge starts.
    if (fault.begin_us + plan.length_ms * kUsPerMs < day->closing_us)
        fault.begin_us += random.Choose(kMaxShiftMs) * kUsPerMs;
    fault.end_us = fault.begin_us + plan.length_ms * kUsPerMs;
    std::ranges::iota(members, 1);
    while (fault.nodes.size() < plan.nodes) {
        const auto member =
            members.begin() + long(random.Choose(members.size()));

        fault.nodes.push_back(plan.kind == FaultKind::Join ? kJoiningNode
                                                           : *member);
        members.erase(member);
    }
    if (plan.divides_shop)
        fault.instance = uint32_t(random.Choose(SHOP_INSTANCES));
    if (plan.interval_ms == 0) {
        std::ranges::sort(fault.nodes);
        day->faults.push_back(fault);
        return;
    }
    for (size_t i = 0; i < fault.nodes.size(); i++) {
        const uint64_t delay_us = i * plan.interval_ms * kUsPerMs;

        day->faults.push_back({fault.kind,
                               fault.begin_us + delay_us,
                               fault.end_us + delay_us,
                               {fault.nodes[i]}});
    }
}

SalesDay DrawDay(const DayPlan &plan, uint64_t seed)
{
    const bool is_separate = plan.rules->has_separate_streams;
    const uint64_t day_seed =
        MixSeed(seed, plan.requests + (is_separate ? 0 : plan.faults.size()));
    Choices random(day_seed);
    SalesDay day = {plan.name, seed, 0, {}, {}};
    const WeightedPicker periods(plan.load);
    RequestGenerator generator(plan.mix, random, &day.requests);
    std::vector<uint64_t> times;

    day.rules = plan.rules;
    day.flash_sales_ms = plan.flash_sales_ms;
    day.night_us = plan.load.size() * kPeriodUs;
    day.closing_us = day.night_us + plan.night_s * 1000 * kUsPerMs;
    for (const FaultPlan &fault : plan.faults) {
        Choices own(
            MixSeed(MixSeed(day_seed, fault.begin_ms), uint64_t(fault.kind)));

        DrawFault(fault, is_separate ? own : random, &day);
    }
    for (const DayFault &fault : day.faults) {
        if (fault.nodes.size() < kJoiningNode - 1)
            continue;
        day.excused = {fault.begin_us - SHOP_DEADLINE_MS * kUsPerMs,
                       fault.end_us + kRecoveryUs};
        // A blackout catches some of these changes between their get and put.
        for (uint32_t i = 0; i < kRushRequests / 2; i++)
            times.push_back(fault.begin_us - random.Choose(kRushUs));
    }
    for (const uint32_t rush_ms : plan.flash_sales_ms)
        for (uint32_t i = 0; i < kRushRequests; i++)
            times.push_back(rush_ms * kUsPerMs + random.Choose(kRushUs));
    for (uint32_t i = 0; i < plan.night_s * plan.night_requests_per_s; i++)
        times.push_back(day.night_us +
                        random.Choose(day.closing_us - day.night_us));
    while (times.size() < plan.requests) {
        const uint64_t period_us = periods.Pick(random) * kPeriodUs;

        times.push_back(period_us + random.Choose(kPeriodUs));
    }
    std::ranges::sort(times);
    for (const uint64_t due_us : times)
        generator.Append(due_us);
    return day;
}

} // namespace

std::string DayTime(uint64_t us)
{
    const uint64_t ms = us / kUsPerMs;

    return Format("{}.{} s", ms / 1000,
                  std::to_string(1000 + ms % 1000).substr(1));
}

const char *DayFault::Name() const
{
    switch (kind) {
    case FaultKind::Crash:
        return "crash";
    case FaultKind::Pause:
        return "pause";
    case FaultKind::Slow:
        return "slow";
    case FaultKind::Partition:
        return "partition";
    case FaultKind::Join:
        return "join";
    case FaultKind::NewDisk:
        return "new disk";
    case FaultKind::LostDisk:
        return "lost disk";
    }
    throw std::logic_error("unknown kind of fault");
}

std::string DayFault::Command() const
{
    std::string list;

    for (const node_id node : nodes)
        list += Format(" {}", node);
    switch (kind) {
    case FaultKind::Crash:
    case FaultKind::Pause:
    case FaultKind::Join:
        return Name() + list;
    case FaultKind::Slow:
        return Format("slow{} by {}", list, kSlowFactor);
    case FaultKind::Partition:
        return "cut" + list + " from others";
    case FaultKind::NewDisk:
    case FaultKind::LostDisk:
        return "wipe" + list;
    }
    throw std::logic_error("unknown kind of fault");
}

bool DayFault::Affects(node_id node) const
{
    return std::ranges::contains(nodes, node);
}

std::vector<size_t> SalesDay::ItemsIn(std::string_view text) const
{
    std::vector<size_t> items;

    for (size_t hyphen = text.find('-'); hyphen != text.npos;
         hyphen = text.find('-', hyphen + 1)) {
        const size_t end = std::min(hyphen + 1 + kItemDigits, text.size());
        size_t number = 0;

        std::from_chars(text.data() + hyphen + 1, text.data() + end, number);
        const size_t index = number - kFirstItemNumber;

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

std::optional<SalesDay> PlanSalesDay(const std::string &name, uint64_t seed)
{
    const DayPlan *const plan = FindDayPlan(name);

    if (plan == nullptr)
        return std::nullopt;
    return DrawDay(*plan, seed);
}

} // namespace judge
