// store_conditions_public_test.cc: tests coordinator.h
// in generated clusters.
#include "simulator/any_cluster.h"

namespace judge
{
namespace
{

// ---- Part C ----

// Catches hard-coded intervals, a limit on the number of retries, and retries
// that invalidate the replies to earlier attempts.
GRADED_WORLD(Store, MeetsLivenessBudgetInAnyCluster, /*cases=*/1,
             /*explored=*/0,
             "Requests meet the liveness budget of coordinator.h for any N and "
             "retry_ms, after long outages, and over slow links.")
{
    ExpectLivenessInAnyCluster(t, "vclock");
}

// ---- Part E ----

// Catches assumptions that hold only for N = 3 or for the default timers.
GRADED_WORLD(DottedStore, NoLostWritesInAnyCluster, /*cases=*/6,
             /*explored=*/20,
             "No put is lost or duplicated, for any cluster size, ring and "
             "timers, and any R + W > N.")
{
    const auto n = static_cast<uint32_t>(t.Between(1, kMaxDrawnReplicas));
    Setup setup = DrawCluster(t, "dvv", n);

    setup.faults = DrawFaults(t, Everything());
    ExpectWorkloadLosesNothing(t, setup, {});
}

} // namespace
} // namespace judge
