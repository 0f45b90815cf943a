// shop_public_test.cc: graded tests for shop.h. They play sales days against
// the reference store, so that a student's lab 4 cannot cost points here.
#include "shop/day_verdict.h"
#include "shop/scripted_shop.h"

namespace judge
{
namespace
{

// ---- Part I ----

// Catches shops that do not retry a failed call.
GRADED_RACE(Shop, MeetsTheGoalWhileNodesCrash,
            "The shop meets the goal on a short day on which one node at a "
            "time is down.")
{
    ExpectGoal(t, "crashes");
}

// Catches shops that wait for a call without a timeout.
GRADED_RACE(Shop, MeetsTheGoalWhileNodesStall,
            "The shop meets the goal on a short day on which nodes pause, and "
            "one becomes slow.")
{
    ExpectGoal(t, "stalls");
}

// Catches settings with which the store takes too long to use fallback nodes.
GRADED_RACE(Shop, MeetsTheGoalDuringAnOutage,
            "The shop meets the goal on a short day with a network partition, "
            "and with two nodes down at once.")
{
    ExpectGoal(t, "outage");
}

// Catches shops that acknowledge a change when time runs out, that mishandle
// late results or many siblings, or whose retries prevent the recovery.
GRADED_RACE(
    Shop, RecoversFromABlackout,
    "The shop loses no item while all nodes pause for a few seconds, and "
    "meets its deadline again soon afterwards.")
{
    ExpectGoal(t, "blackout");
}

// With W = 1, the shop must write the second copy itself, and wait for that
// write. The sales day tests cannot check this, because they destroy a disk
// only while all nodes are up.
void ExpectTwoCopies(Trial &t)
{
    ScriptedShop shop(t);

    if (shop.Settings().w == 1) {
        const size_t add =
            shop.Submit(ScriptedShop::kTested, SHOP_ADD, 0, "tea100-10001");
        std::optional<node_id> holder; // the node that receives the first put

        shop.FailFor(3000, [&](const CallResult &call) {
            if (call.is_put && !holder)
                holder = call.node;
            return holder && !(call.is_put && call.node == *holder);
        });
        t.Guards(Harm::LostWrite);
        shop.Expect(
            !shop.HasSucceeded(add), 0,
            "a change is acknowledged only after two nodes have stored it",
            "with W = 1, the shop acknowledged an item that only one node had "
            "stored, so losing that disk would lose the item");
        t.Guards(Harm::None);
    }
    shop.Close();
}

// Catches W = 1, and stores that do not repair carts that nobody reads.
GRADED_RACE(Shop, SurvivesTheLossOfDisks,
            "The shop meets the goal on a short day on which one disk is "
            "destroyed, and five are replaced in turn.")
{
    ExpectGoal(t, "disks");
    ExpectTwoCopies(t);
}

// Also catches shops that overload the store at the peak.
GRADED_RACE(Shop, MeetsTheGoalOnTheBusiestDay,
            "On the full day, 99.9 % of the requests are answered within 300 "
            "ms, no acknowledged item is lost, and few pages are wrong.")
{
    ExpectGoal(t, "full");
}

} // namespace
} // namespace judge
