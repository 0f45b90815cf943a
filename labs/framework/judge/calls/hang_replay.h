// hang_replay.h: replays a hang without waiting for a second timeout.
#pragma once

namespace judge
{

// A hung run is replayed to record its trace. While a HangReplay exists, a call
// that takes much longer than any completed call is assumed to be hung. It is
// aborted early, but the report shows the original timeout.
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
