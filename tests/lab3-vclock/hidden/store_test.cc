// store_test.cc: hidden tests of vclock_program and dvv_program.
#include "judge/api/contract_checks.h"
#include "lab3-vclock/store_fixture.h"
#include "simulator/ageing.h"

#include <set>

namespace judge
{
namespace
{

// ---- Part C ----

GRADED_TEST(StoreOpen, RejectsInvalidConfigOrStore,
            "open returns DYN_EINVAL for an out-of-range configuration, and "
            "DYN_ECORRUPT for a local store written by another program.")
{
    ExpectOpenRefuses(t, "vclock");
}

// If a key had more versions than fit in a reply, it could never be read again.
GRADED_WORLD(StoreLimits, EnforcesVersionLimit, /*cases=*/1, /*explored=*/0,
             "A put is rejected only if it would result in more than "
             "REPLY_VALUES_MAX versions. A get can return that many values, "
             "and a \"merge\" may exceed the limit.")
{
    ExpectVersionLimit(t, "vclock");
}

// Catches nodes that do not reset their backoff between requests, or that
// permanently stop contacting an unresponsive replica.
GRADED_WORLD(Store, MeetsLivenessBudgetAtAnyAge, /*cases=*/0, /*explored=*/0,
             "Requests meet the liveness budget of coordinator.h, however long "
             "the node has been idle, busy or cut off.")
{
    ExpectLivenessAtAnyAge(t, "vclock");
}

// ---- Part E ----

GRADED_SCHEDULES(DottedStore, NoLostWritesUnderAnySingleFault, /*turns=*/1,
                 /*cases=*/3000, /*turns_explored=*/0, /*explored=*/0,
                 "No acknowledged put is lost or duplicated, no matter which "
                 "message is delayed or lost, or when a node crashes.")
{
    Setup setup = StoreOf("dvv", /*nodes=*/3, kN3R2W2);

    setup.order = Order::Chosen;
    setup.max_losses = 1;
    setup.max_crashes = 1;
    ExpectRacingPutsLoseNothing(t, setup, /*rounds=*/1);
}

} // namespace
} // namespace judge
