#include "shop/day_plans.h"

namespace judge
{
namespace
{

// These rules and plans determine grades, so any change affects regrades in
// classes where lab 5 has already been handed out.
const DayRules kDayRules = {{{GoalRule::Missed, 10},
                             {GoalRule::Slow, 0, 50},
                             {GoalRule::Lost, 0},
                             {GoalRule::Wrong, 250},
                             {GoalRule::Invented, 0}},
                            /*repeats_removals=*/true,
                            /*has_separate_streams=*/true,
                            /*spare_calls=*/50000};

// Rules for the day named "changes", which loses no disks. Each kind of wrong
// page has its own limit.
const DayRules kChangesDayRules = {{{GoalRule::Missed, 10},
                                    {GoalRule::Lost, 0},
                                    {GoalRule::Stale, 150},
                                    {GoalRule::Outdated, 10},
                                    {GoalRule::Invented, 0},
                                    {GoalRule::Resurrected, 30, 25}},
                                   /*repeats_removals=*/false,
                                   /*has_separate_streams=*/false,
                                   /*spare_calls=*/500};

const std::vector<uint32_t> kDailyLoad = {2, 2, 2, 2, 2, 2, 3, 3,  4,  4, 4, 5,
                                          5, 4, 4, 4, 5, 6, 9, 14, 14, 7, 3, 2};
constexpr RequestMix kUsualMix = {20, 2};

// Replaces five disks in turn, which covers all replicas of some keys for any
// N.
FaultPlan NewDisks(uint32_t begin_ms)
{
    return {FaultKind::NewDisk, begin_ms, 300, 5, false, 12000};
}

const std::vector<DayPlan> kDayPlans = {
    {&kDayRules,
     "full",
     10000,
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
    {&kDayRules,
     "crashes",
     1200,
     {1, 1, 1},
     {{FaultKind::Crash, 1000, 1500}, {FaultKind::Crash, 4500, 1500}},
     {},
     kUsualMix},
    {&kDayRules,
     "stalls",
     1500,
     {1, 1, 1, 1},
     {{FaultKind::Pause, 1000, 900},
      {FaultKind::Pause, 2500, 700},
      {FaultKind::Pause, 4000, 1200, 2},
      {FaultKind::Slow, 6000, 2000}},
     {},
     kUsualMix},
    {&kDayRules,
     "outage",
     1500,
     {1, 1, 1, 1},
     {{FaultKind::Partition, 1500, 2000, 3, /*divides_shop=*/true},
      {FaultKind::Crash, 5500, 2500, 2}},
     {},
     kUsualMix},
    {&kDayRules,
     "blackout",
     900,
     {1, 1, 1, 1, 1, 1, 1},
     {{FaultKind::Pause, 1000, 4000, 6}, {FaultKind::Crash, 11000, 3000}},
     {},
     {15, 65, false}},
    // A short sales day for the multi-process tests.
    {&kChangesDayRules,
     "changes",
     150,
     {1},
     {{FaultKind::Partition, 0, 400, 2}, {FaultKind::Crash, 800, 1200}},
     {},
     {100, 25, true}},
    // Traffic is steady at night, so repair must work while the shop is busy.
    {&kDayRules,
     "disks",
     2300,
     {1, 1},
     {{FaultKind::LostDisk, 500, 300},
      {FaultKind::Crash, 2000, 1500},
      NewDisks(9000)},
     {},
     {30, 2},
     /*night_s=*/54,
     /*night_requests_per_s=*/30},
};

} // namespace

const DayPlan *FindDayPlan(const std::string &name)
{
    for (const DayPlan &plan : kDayPlans)
        if (plan.name == name)
            return &plan;
    return nullptr;
}

std::vector<std::string> SalesDayNames()
{
    std::vector<std::string> names;

    for (const DayPlan &plan : kDayPlans)
        names.push_back(plan.name);
    return names;
}

} // namespace judge
