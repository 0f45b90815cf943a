// hang_replay.h: replays a hang without waiting for a second timeout.
#pragma once

namespace judge
{

// A run that hung is repeated to record its trace. While a HangReplay exists, a
// call that takes much longer than any completed call is taken to be the one
// that hung. It is stopped early, and reported with the original timeout.
struct HangReplay {
    HangReplay()
    {
        active = true;
    }
    HangReplay(const HangReplay &) = delete;
    HangReplay &operator=(const HangReplay &) = delete;
    ~HangReplay()
    {
        active = false;
    }

    static inline bool active = false;
};

} // namespace judge
