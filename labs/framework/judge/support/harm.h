// harm.h: the damage that a mistake can do to the clients of a store. The
// grader deducts a minimum number of points for any harmful mistake.
#pragma once

namespace judge
{

enum class Harm {
    None,
    // The node broke a rule that protects clients from the harms below, but
    // this run does not show a client being affected.
    Unsafe,
    // These are used only if the report shows what a client saw.
    LostWrite,    // an acknowledged write was lost
    StaleRead,    // a get returned a value that its contract forbids
    DuplicatePut, // a put took effect twice, or after it was rejected
    // Replicas did not converge, so the next disk failure can lose a write.
    LostRedundancy,
};

// Returns the name used in results.
inline const char *HarmName(Harm harm)
{
    constexpr const char *kNames[] = {
        "",           "safety violation", "lost write",
        "stale read", "duplicate put",    "loss of redundancy"};

    return kNames[static_cast<int>(harm)];
}

} // namespace judge
