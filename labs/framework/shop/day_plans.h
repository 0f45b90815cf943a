// day_plans.h: the sales days and their goals, as data.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

namespace judge
{

enum class FaultKind {
    Crash,
    Pause,
    Slow,
    Partition,
    Join,
    // A node restarts with an empty disk.
    NewDisk,
    // The same, but first the node is cut off from its peers just as it
    // receives a put. The first suitable put determines the node and the exact
    // time.
    LostDisk,
};

// A fault whose nodes, and exact start time, depend on the seed.
struct FaultPlan {
    FaultKind kind;
    uint32_t begin_ms, length_ms, nodes = 1;
    // For a partition: whether it also separates one shop instance from the
    // others. If not, every instance reaches both sides.
    bool divides_shop = false;
    // If nonzero, the nodes are affected one at a time, at this interval.
    uint32_t interval_ms = 0;
};

// The mix of requests, in percent.
struct RequestMix {
    uint32_t changes = 20; // the rest are pages
    // The changes after which another shop instance changes the same key at the
    // same time.
    uint32_t repeats = 5;
    bool removals = true;
};

// The metrics that a goal can limit. scorecard.cc describes them.
enum class GoalRule {
    Missed,
    Slow,
    Lost,
    Wrong,
    Stale,
    Outdated,
    Invented,
    Resurrected
};

// The limit is `count` or `percent` of the total, whichever is larger.
struct GoalLimit {
    GoalRule rule;
    size_t count, percent = 0;
};

// A day's goal, and how the day is played.
struct DayRules {
    std::vector<GoalLimit> goal;
    // Whether a customer who is shown a removed item removes it again.
    bool repeats_removals;
    // Whether the requests and each fault have their own random number streams.
    // If not, any change to a plan redraws the whole day.
    bool has_separate_streams;
    // The day is cut short once the shop has made 12 calls for each request of
    // the whole day, plus this many.
    size_t spare_calls;
};

struct DayPlan {
    const DayRules *rules;
    std::string name;
    uint32_t requests;
    std::vector<uint32_t> load; // the relative request rate in each period
    std::vector<FaultPlan> faults;
    std::vector<uint32_t> flash_sales_ms = {};
    RequestMix mix = {};
    uint32_t night_s = 0; // a final period with few requests
    uint32_t night_requests_per_s = 4;
};

// Returns the plan for a day, or null if there is no such day.
const DayPlan *FindDayPlan(const std::string &name);
// Returns "full", and the shorter days that each focus on one type of fault.
std::vector<std::string> SalesDayNames();

} // namespace judge
