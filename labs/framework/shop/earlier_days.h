// earlier_days.h: the sales days of classes with an earlier edition.
#pragma once

#include "shop/day_plans.h"

namespace judge
{

// Converts a current plan into the version that the class was handed.
DayPlan AsHandedOut(DayPlan plan);

} // namespace judge
