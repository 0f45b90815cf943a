#include "shop/day_plans.h"

#include <algorithm>

namespace judge
{
namespace
{

// The rules and plans of a released edition determine grades, so never change
// them. Add a new edition with its own rules and plans instead.
const DayRules kEdition4 = {4,
                            {{GoalRule::Missed, 10},
                             {GoalRule::Lost, 0},
                             {GoalRule::Stale, 150},
                             {GoalRule::Outdated, 10},
                             {GoalRule::Invented, 0},
                             {GoalRule::Resurrected, 30, 25}},
                            /*repeats_removals=*/false,
                            /*has_separate_streams=*/false,
                            /*spare_calls=*/500,
                            /*forgiven_losses=*/0};
const DayRules kEdition5 = {5,
                            {{GoalRule::Missed, 10},
                             {GoalRule::Slow, 0, 50},
                             {GoalRule::Lost, 0},
                             {GoalRule::Wrong, 250}},
                            /*repeats_removals=*/true,
                            /*has_separate_streams=*/true,
                            /*spare_calls=*/50000,
                            /*forgiven_losses=*/1};
const DayRules kEdition6 = {6,
                            {{GoalRule::Missed, 10},
                             {GoalRule::Slow, 0, 50},
                             {GoalRule::Lost, 0},
                             {GoalRule::Wrong, 250},
                             {GoalRule::Invented, 0}},
                            /*repeats_removals=*/true,
                            /*has_separate_streams=*/true,
                            /*spare_calls=*/50000};

const std::vector<uint32_t> kDailyLoad = {2, 2, 2, 2, 2, 2, 3, 3,  4,  4, 4, 5,
                                          5, 4, 4, 4, 5, 6, 9, 14, 14, 7, 3, 2};
constexpr RequestMix kUsualMix = {20, 2};

// Replaces five disks in turn, which covers all replicas of some keys for any
// N.
FaultPlan NewDisks(uint32_t begin_ms)
{
    return {FaultKind::NewDisk, begin_ms, 300, 5, false, 12000};
}

const std::vector<DayPlan> kPlansUpToEdition5 = {
    {&kEdition4,
     "full",
     kFullDayRequests,
     kDailyLoad,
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
    {&kEdition4,
     "crashes",
     1200,
     {1, 1, 1},
     {{FaultKind::Crash, 1000, 1500}, {FaultKind::Crash, 4500, 1500}}},
    {&kEdition4,
     "stalls",
     1500,
     {1, 1, 1, 1},
     {{FaultKind::Pause, 1000, 900},
      {FaultKind::Pause, 2500, 700},
      {FaultKind::Pause, 4000, 900},
      {FaultKind::Slow, 6000, 2000}}},
    {&kEdition4,
     "outage",
     1500,
     {1, 1, 1, 1},
     {{FaultKind::Partition, 1500, 2000, 2},
      {FaultKind::Crash, 5500, 2500, 2}}},
    {&kEdition4,
     "blackout",
     600,
     {1, 1, 1, 1, 1, 1},
     {{FaultKind::Pause, 1000, 2000, 6}, {FaultKind::Crash, 9000, 3000}},
     {},
     {15, 65, false}},
    {&kEdition4,
     "changes",
     150,
     {1},
     {{FaultKind::Partition, 0, 400, 2}, {FaultKind::Crash, 800, 1200}},
     {},
     {100, 25, true}},

    {&kEdition5,
     "full",
     kFullDayRequests,
     kDailyLoad,
     {{FaultKind::LostDisk, 1500, 300},
      {FaultKind::Pause, 4500, 600},
      {FaultKind::Crash, 7000, 2000},
      {FaultKind::Pause, 10500, 900},
      {FaultKind::Join, 13000, 1000},
      {FaultKind::Slow, 17000, 3000},
      {FaultKind::Pause, 22500, 500},
      {FaultKind::Crash, 25000, 2500, 2},
      {FaultKind::Partition, 30000, 2000, 3, /*divides_shop=*/true},
      {FaultKind::Pause, 34500, 700},
      {FaultKind::Pause, 39000, 400},
      {FaultKind::Pause, 43500, 600},
      {FaultKind::Pause, 45500, 600},
      NewDisks(53000)},
     {38000, 40500},
     kUsualMix,
     /*night_s=*/54},
    {&kEdition5,
     "crashes",
     1200,
     {1, 1, 1},
     {{FaultKind::Crash, 1000, 1500}, {FaultKind::Crash, 4500, 1500}},
     {},
     kUsualMix},
    {&kEdition5,
     "stalls",
     1500,
     {1, 1, 1, 1},
     {{FaultKind::Pause, 1000, 900},
      {FaultKind::Pause, 2500, 700},
      {FaultKind::Pause, 4000, 1200, 2},
      {FaultKind::Slow, 6000, 2000}},
     {},
     kUsualMix},
    {&kEdition5,
     "outage",
     1500,
     {1, 1, 1, 1},
     {{FaultKind::Partition, 1500, 2000, 3, /*divides_shop=*/true},
      {FaultKind::Crash, 5500, 2500, 2}},
     {},
     kUsualMix},
    {&kEdition5,
     "blackout",
     900,
     {1, 1, 1, 1, 1, 1, 1},
     {{FaultKind::Pause, 1000, 4000, 6}, {FaultKind::Crash, 11000, 3000}},
     {},
     {15, 65, false}},
    {&kEdition5,
     "disks",
     900,
     {1, 1},
     {{FaultKind::LostDisk, 500, 300},
      {FaultKind::Crash, 2000, 1500},
      NewDisks(9000)},
     {},
     {30, 2},
     /*night_s=*/54},
};

// Edition 6 reuses the days of edition 5. Its "disks" day has steady traffic at
// night, so repair must also work while the shop is busy.
std::vector<DayPlan> AllDayPlans()
{
    std::vector<DayPlan> plans = kPlansUpToEdition5;

    for (DayPlan plan : kPlansUpToEdition5) {
        if (plan.rules != &kEdition5)
            continue;
        plan.rules = &kEdition6;
        if (plan.name == "disks") {
            plan.requests = 2300;
            plan.night_requests_per_s = 30;
        }
        plans.push_back(plan);
    }
    return plans;
}

const std::vector<DayPlan> kDayPlans = AllDayPlans(); // ordered by edition

} // namespace

const DayPlan *FindDayPlan(const std::string &name, uint64_t edition)
{
    const DayPlan *found = nullptr;

    for (const DayPlan &plan : kDayPlans)
        if (plan.name == name &&
            (found == nullptr || plan.rules->edition <= edition))
            found = &plan;
    return found;
}

std::vector<std::string> SalesDayNames()
{
    std::vector<std::string> names;

    for (const DayPlan &plan : kDayPlans)
        if (std::count(names.begin(), names.end(), plan.name) == 0)
            names.push_back(plan.name);
    return names;
}

} // namespace judge
