// await.h: polls for a condition, so that callers need no fixed sleeps.
#pragma once

#include "cluster/timeout_clock.h"
#include "judge/support/violation.h"

#include <chrono>
#include <functional>
#include <poll.h>
#include <string>

namespace judge
{

// The default timeout, which is far longer than even a slow machine needs.
constexpr std::chrono::seconds kDefaultTimeout{60};

// Polls until `condition` returns true. Throws an InfraError if that takes
// longer than `limit`. In the error message, `what` completes the phrase "while
// waiting until".
inline void Await(const std::string &what,
                  const std::function<bool()> &condition,
                  std::chrono::milliseconds limit = kDefaultTimeout)
{
    const auto deadline = TimeoutClock::now() + limit;

    while (!condition()) {
        if (TimeoutClock::now() > deadline)
            throw InfraError(
                Format("timed out after {} ms while waiting until {}",
                       limit.count(), what));
        poll(nullptr, 0, 1);
    }
}

} // namespace judge
