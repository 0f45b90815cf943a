#include "shop/earlier_days.h"

#include "judge/support/edition_rules.h"

namespace judge
{
namespace
{

const DayRules kPerSeedRules = {{{GoalRule::Missed, 10},
                                 {GoalRule::Slow, 0, 50},
                                 {GoalRule::Lost, 0},
                                 {GoalRule::Wrong, 250}},
                                /*repeats_removals=*/true,
                                /*has_separate_streams=*/true,
                                /*spare_calls=*/50000,
                                /*forgiven_losses=*/1};

const std::vector<DayPlan> kOriginalPlans = {
    {&kOriginalDayRules,
     "full",
     kFullDayRequests,
     {2, 2, 2, 2, 2, 2, 3, 3, 4, 4, 4, 5, 5, 4, 4, 4, 5, 6, 9, 14, 14, 7, 3, 2},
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
    {&kOriginalDayRules,
     "crashes",
     1200,
     {1, 1, 1},
     {{FaultKind::Crash, 1000, 1500}, {FaultKind::Crash, 4500, 1500}}},
    {&kOriginalDayRules,
     "stalls",
     1500,
     {1, 1, 1, 1},
     {{FaultKind::Pause, 1000, 900},
      {FaultKind::Pause, 2500, 700},
      {FaultKind::Pause, 4000, 900},
      {FaultKind::Slow, 6000, 2000}}},
    {&kOriginalDayRules,
     "outage",
     1500,
     {1, 1, 1, 1},
     {{FaultKind::Partition, 1500, 2000, 2},
      {FaultKind::Crash, 5500, 2500, 2}}},
    {&kOriginalDayRules,
     "blackout",
     600,
     {1, 1, 1, 1, 1, 1},
     {{FaultKind::Pause, 1000, 2000, 6}, {FaultKind::Crash, 9000, 3000}},
     {},
     {15, 65, false}},
};

} // namespace

DayPlan AsHandedOut(DayPlan plan)
{
    if (HasRule(EditionRule::AveragedDays) || plan.rules == &kOriginalDayRules)
        return plan;
    if (!HasRule(EditionRule::LostDisks))
        for (const DayPlan &original : kOriginalPlans)
            if (original.name == plan.name)
                return original;
    plan.rules = &kPerSeedRules;
    if (plan.name == "disks") {
        plan.requests = 900;
        plan.night_requests_per_s = 4;
    }
    return plan;
}

} // namespace judge
