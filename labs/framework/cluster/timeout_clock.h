// timeout_clock.h: a clock for timeouts that does not advance while the process
// is suspended, for example by Ctrl-Z, a debugger or a paused virtual machine.
#pragma once

#include <algorithm>
#include <chrono>

namespace judge
{

// A process cannot observe its own suspension, so a long gap between two
// readings counts as one second. Code that waits must read the clock more often
// than that.
struct TimeoutClock {
    using duration = std::chrono::steady_clock::duration;
    using time_point = std::chrono::time_point<TimeoutClock>;

    static time_point now()
    {
        constexpr duration kMaxGap = std::chrono::seconds(1);
        thread_local auto previous = std::chrono::steady_clock::now();
        thread_local time_point time;
        const auto current = std::chrono::steady_clock::now();

        time += std::min(current - previous, kMaxGap);
        previous = current;
        return time;
    }
};

} // namespace judge
