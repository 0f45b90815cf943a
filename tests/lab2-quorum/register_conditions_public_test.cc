// register_conditions_public_test.cc: tests register.h
// in generated clusters.
#include "lab2-quorum/register_fixture.h"
#include "simulator/any_cluster.h"

namespace judge
{
namespace
{

// ---- Part B ----

// Catches hard-coded intervals, a limit on the number of retries, and retries
// that invalidate the replies to earlier attempts.
GRADED_WORLD(RegisterSizes, MeetsLivenessBudgetInAnyCluster, /*cases=*/1,
             /*explored=*/0,
             "Requests meet the liveness budget of register.h for any N and "
             "retry_ms, after long outages, and over slow links.")
{
    ExpectLivenessInAnyCluster(t, "register");
}

} // namespace
} // namespace judge
