// harm.h: the damage that a mistake can do to the clients of a store. The
// grader deducts a minimum number of points for any harmful mistake.
#pragma once

namespace judge
{

enum class Harm {
    None,
    LostWrite,    // an acknowledged write can be lost
    StaleRead,    // a get can return a value that its contract forbids
    DuplicatePut, // a put can take effect twice, or after it was rejected
};

// Returns the name used in results.
inline const char *HarmName(Harm harm)
{
    constexpr const char *kNames[] = {"", "lost write", "stale read",
                                      "duplicate put"};

    return kNames[static_cast<int>(harm)];
}

} // namespace judge
