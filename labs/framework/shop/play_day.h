// play_day.h: plays a sales day against the shop and the store.
#pragma once

#include "shop/day_record.h"

#include <functional>

namespace judge
{

// Plays the day, waits for the store to converge, and then has a new shop
// instance show every key. `progress` is called once per second of the day.
// Throws a Violation if the shop or the store crashes or breaks a rule.
DayRecord PlayDay(const SalesDay &day, StoreMode mode,
                  const std::function<void(uint64_t now_us)> &progress = {});

// Replays a simulated day, given its original plan, and returns the store's
// trace for these periods.
std::string TraceOfDay(const SalesDay &day, const std::vector<Period> &periods);

} // namespace judge
