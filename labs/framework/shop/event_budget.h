// event_budget.h: stops a shop that is stuck in an endless loop.
#pragma once

#include "shop/shop_instance.h"

#include <algorithm>

namespace judge
{

// A token bucket. The rules do not limit timers, so the bucket refills fast
// enough for a shop that polls each key of each open request every millisecond.
class EventBudget
{
  public:
    explicit EventBudget(uint64_t capacity)
        : capacity_(capacity), left_(capacity)
    {
    }

    // Charges `events`, and returns false if the budget is exhausted.
    bool Spend(uint64_t events, uint64_t now_us, size_t open_requests)
    {
        // Setting a timer and handling it may each count as an event.
        const uint64_t per_ms =
            2 * (SHOP_INSTANCES + SHOP_KEYS_MAX * open_requests);
        const uint64_t now_ms = now_us / kUsPerMs;

        left_ = std::min(capacity_, left_ + per_ms * (now_ms - refilled_ms_));
        refilled_ms_ = now_ms;
        left_ -= std::min(left_, events);
        return left_ > 0;
    }

  private:
    uint64_t capacity_, left_, refilled_ms_ = 0;
};

} // namespace judge
