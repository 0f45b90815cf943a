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

} // namespace
} // namespace judge
