// shop_scripts_public_test.cc: graded tests for mistakes in shop.c that a sales
// day rarely reveals.
#include "judge/api/step_mix.h"
#include "shop/scripted_shop.h"

#include <algorithm>

namespace judge
{
namespace
{

// ---- Part I ----

constexpr uint32_t kTested = ScriptedShop::kTested,
                   kOther = ScriptedShop::kOther;
constexpr uint64_t kMaxCacheMs = 1000; // as stated in the handout

using AddRequests = std::map<std::string, size_t>; // by item

bool Never()
{
    return false;
}

bool IsPutCall(const CallResult &call)
{
    return call.is_put;
}

// Returns the index of the oldest pending get or put, if there is one.
std::optional<size_t> OldestCall(const ScriptedShop &shop, bool is_put)
{
    for (size_t i = 0; i < shop.Pending().size(); i++)
        if (shop.Pending()[i].is_put == is_put)
            return i;
    return std::nullopt;
}

// Checks that the shop retries a call, because the races below arise only if it
// does. The page requests before and after it replenish any budget for retries
// and hedges.
void WarmUpAndExpectRetry(ScriptedShop &shop)
{
    constexpr uint32_t kKey = 200;
    const auto show_pages = [&](uint32_t first) {
        for (uint32_t key = first; key < first + 40; key += 2)
            shop.Complete(shop.Submit(kTested, SHOP_VIEW, key));
    };

    show_pages(kKey + 1);
    const size_t add = shop.Submit(kTested, SHOP_ADD, kKey, "pen100-10000");

    if (shop.ServeUntil(SHOP_DEADLINE_MS,
                        [&] { return OldestCall(shop, true).has_value(); }))
        shop.Fail(*OldestCall(shop, true));
    shop.Complete(add);
    show_pages(kKey + 41);
    shop.ServeUntil(10, [&] { return shop.Pending().empty(); });
}

// Lets time pass until the shop makes another call, such as a hedge.
void AwaitAnotherCall(ScriptedShop &shop)
{
    const size_t before = shop.Pending().size();

    shop.WaitUntil(2 * SHOP_DEADLINE_MS / 3,
                   [&] { return shop.Pending().size() > before; });
}

void AddItem(ScriptedShop &shop, uint32_t instance, uint32_t key,
             AddRequests *adds)
{
    const std::string item = (instance == kTested ? "tea100-" : "mug100-") +
                             std::to_string(10001 + adds->size());

    (*adds)[item] = shop.Submit(instance, SHOP_ADD, key, item);
    if (instance != kTested)
        shop.Complete((*adds)[item]);
}

void ExpectNoLoss(Trial &t, ScriptedShop &shop, uint32_t key,
                  const AddRequests &adds)
{
    shop.ServeUntil(kMaxCacheMs + 100, Never);
    const auto shown = shop.Shown(
        shop.Complete(shop.Submit(ScriptedShop::kFresh, SHOP_VIEW, key)));

    t.Guards(Harm::LostWrite);
    for (const auto &[item, add] : adds)
        shop.Expect(!shop.HasSucceeded(add) || shown.contains(item), key,
                    "no acknowledged item is lost",
                    "the final page lacks " + item);
    t.Guards(Harm::None);
}

// Catches shops that retry only on replicas. The outage day catches them too,
// but it also depends on the later steps.
GRADED_TEST(
    Shop, TriesOtherNodesAfterTheReplicas,
    "If none of a key's replicas is reachable, the shop tries the other "
    "nodes.")
{
    ScriptedShop shop(t);

    WarmUpAndExpectRetry(shop);
    // A partition rarely separates an instance from more than three replicas.
    if (shop.Settings().sloppy && shop.Settings().n <= 3) {
        const size_t add = shop.Submit(kTested, SHOP_ADD, 0, "tea100-10001");

        shop.FailFor(3000, [&](const CallResult &call) {
            return shop.IsReplica(call.node, call.key);
        });
        shop.Expect(shop.HasSucceeded(add), 0,
                    "a request succeeds through another node if all calls to "
                    "the key's replicas fail",
                    "the request failed, or got no reply");
    }
    shop.Close();
}

// Catches timers that send a call for a task that has already finished.
GRADED_TEST(Shop, PageViewsCreateNoSiblings,
            "A page that waits for one of its keys does not write a new "
            "sibling of the other key.")
{
    constexpr uint64_t kStepMs = 5;

    for (const uint32_t fast : {0, 1}) {
        ScriptedShop shop(t);

        WarmUpAndExpectRetry(shop);
        shop.Complete(shop.Submit(kOther, SHOP_ADD, fast, "mug100-10001"));
        shop.Submit(kTested, SHOP_VIEW, 0);
        for (uint64_t ms = 0; ms < SHOP_DEADLINE_MS; ms += kStepMs) {
            for (size_t i = shop.Pending().size(); i > 0; i--)
                if (shop.Pending()[i - 1].key == fast)
                    shop.Answer(i - 1);
            shop.WaitUntil(kStepMs, Never);
        }
        shop.ServeUntil(SHOP_DEADLINE_MS, Never);
        shop.Expect(shop.SiblingCount(fast) == 1, fast,
                    "viewing a cart does not create siblings",
                    "the cart now has " +
                        Count(shop.SiblingCount(fast), "sibling") +
                        ". Look for a timer that fires after its task has "
                        "finished");
        shop.Close();
    }
}

// Catches shops that combine the cart of one get with the context of another.
GRADED_TEST(Shop, KeepsItemsWhenAGetReturnsLate,
            "The late result of a hedged get does not make a repeated put "
            "overwrite another customer's item.")
{
    for (const bool put_fails : {true, false}) {
        ScriptedShop shop(t);
        AddRequests adds;

        WarmUpAndExpectRetry(shop);
        AddItem(shop, kTested, 0, &adds);
        if (shop.Pending().empty()) // the shop may wait to form a batch
            AwaitAnotherCall(shop);
        AwaitAnotherCall(shop);
        while (!OldestCall(shop, true) && shop.Pending().size() > 1)
            shop.Answer(shop.Pending().size() - 1);
        AddItem(shop, kOther, 0, &adds);
        while (const auto late = OldestCall(shop, false))
            shop.Answer(*late);
        if (put_fails && OldestCall(shop, true))
            shop.Fail(*OldestCall(shop, true));
        else
            AwaitAnotherCall(shop);
        ExpectNoLoss(t, shop, 0, adds);
        shop.Close();
    }
}

// Catches shops that mistake one call's result for another's, or that
// acknowledge a change that joined a batch too late or had no effect.
GRADED_PROPERTY(Shop, KeepsItemsInAnyOrderOfResults, 30,
                "No acknowledged change is lost, whichever calls fail and in "
                "whatever order the results arrive.")
{
    enum class Step {
        kAnswer,
        kAnswerNewest,
        kFail,
        kOutage,
        kWait,
        kAdd,
        kAddElsewhere,
        kRemove,
        kView,
        kCount
    };
    // Items are added only to key 0. A concurrent addition may bring back a
    // removed item, so only the other keys show whether a removal took effect.
    constexpr uint32_t kKeys = 3;
    const auto old_item = [](uint32_t key) {
        return Format("rug100-1000{}", key);
    };
    ScriptedShop shop(t);
    StepMix<Step> mix(t);
    const uint64_t failing = t.Choose(3); // all calls, only gets, or only puts
    const auto fails = [&](const CallResult &call) {
        return failing == 0 || call.is_put == (failing == 2);
    };
    AddRequests adds;
    std::map<uint32_t, size_t> removals; // by key

    WarmUpAndExpectRetry(shop);
    for (uint32_t key = 0; key < kKeys; key++)
        shop.Complete(shop.Submit(kOther, SHOP_ADD, key, old_item(key)));
    shop.ServeUntil(kMaxCacheMs + 100, Never);
    AddItem(shop, kTested, 0, &adds);
    for (uint64_t left = t.Choose(80); left > 0; left--) {
        const Step step = mix.Next();
        const uint64_t count = shop.Pending().size();

        if (step == Step::kAdd || step == Step::kAddElsewhere) {
            AddItem(shop, step == Step::kAdd ? kTested : kOther, 0, &adds);
        } else if (step == Step::kRemove) {
            if (const auto key = uint32_t(t.Choose(kKeys));
                !removals.contains(key))
                removals[key] =
                    shop.Submit(kTested, SHOP_REMOVE, key, old_item(key));
        } else if (step == Step::kView) {
            shop.Submit(kTested, SHOP_VIEW, uint32_t(t.Choose(kKeys - 1)));
        } else if (step == Step::kOutage) {
            shop.FailFor(t.Between(1, 2 * SHOP_DEADLINE_MS), fails);
        } else if (step == Step::kWait || count == 0) {
            AwaitAnotherCall(shop);
        } else if (step == Step::kFail) {
            shop.Fail(t.Choose(count));
        } else {
            shop.Answer(step == Step::kAnswer ? t.Choose(count) : count - 1);
        }
    }
    // An outage at the end exposes changes that were acknowledged too early.
    for (int round = t.Choose(2) ? 20 : 0; round > 0; round--)
        for (size_t left = shop.Pending().size(); left > 0; left--)
            shop.Fail(0);
    ExpectNoLoss(t, shop, 0, adds);
    removals.erase(0);
    for (const auto &[key, removal] : removals) {
        const bool was_acknowledged = shop.HasSucceeded(removal);

        shop.ServeUntil(kMaxCacheMs + 100, Never);
        const auto shown = shop.Shown(
            shop.Complete(shop.Submit(ScriptedShop::kFresh, SHOP_VIEW, key)));

        t.Guards(Harm::LostWrite);
        shop.Expect(!was_acknowledged || !shown.contains(old_item(key)), key,
                    "an acknowledged removal takes effect if no other change "
                    "to the cart overlaps it",
                    "the final page still shows " + old_item(key));
        t.Guards(Harm::None);
    }
    shop.Close();
}

// Catches caches that extend an entry's lifetime on every hit, or that keep
// empty carts for longer.
void ExpectPopularCartToExpire(ScriptedShop &shop)
{
    constexpr uint32_t kKey = 3;
    constexpr uint64_t kIntervalMs = 50;
    const std::string item = "mug100-10003";
    const auto is_shown_after_polling = [&] {
        size_t page = 0;

        for (uint64_t ms = 0; ms < kMaxCacheMs + 100; ms += kIntervalMs) {
            shop.ServeUntil(kIntervalMs, Never);
            page = shop.Complete(shop.Submit(kTested, SHOP_VIEW, kKey));
        }
        return shop.Shown(page).contains(item);
    };

    is_shown_after_polling(); // fills the cache
    for (const shop_action action : {SHOP_ADD, SHOP_REMOVE}) {
        shop.Complete(shop.Submit(kOther, action, kKey, item));
        shop.Expect(
            is_shown_after_polling() == (action == SHOP_ADD), kKey,
            "a cart that is viewed every 50 ms shows a change within a second",
            (action == SHOP_ADD ? "the page still lacked "
                                : "the page still showed ") +
                item);
    }
}

// Catches mistakes that affect too few pages to exceed a day's limit.
GRADED_TEST(Shop, ShowsEveryChangeWithinASecond,
            "If the store is healthy and no changes overlap, every page "
            "reflects all changes that are more than a second old.")
{
    ScriptedShop shop(t);

    WarmUpAndExpectRetry(shop);
    for (const shop_action action : {SHOP_ADD, SHOP_REMOVE}) {
        std::map<uint32_t, std::string> items;

        // These keys include carts, wish lists and gift lists.
        for (uint32_t key = 1; key + 1 < SHOP_PARTITIONS; key += 5) {
            items[key] = Format("rug100-{}", 10000 + key);
            shop.Complete(shop.Submit(kOther, action, key, items[key]));
        }
        shop.ServeUntil(kMaxCacheMs + 100, Never);
        for (const auto &[key, item] : items) {
            const auto shown =
                shop.Shown(shop.Complete(shop.Submit(kTested, SHOP_VIEW, key)));
            const size_t count = action == SHOP_ADD;

            shop.Expect(
                shown.size() == count && shown.count(item) == count, key,
                count > 0 ? "the page shows only " + item
                          : "the page shows an empty cart",
                "it showed " + Count(shown.size(), "item") +
                    (shown.empty() ? ""
                                   : ", including " + Quoted(*shown.begin())));
        }
    }
    ExpectPopularCartToExpire(shop);
    shop.Close();
}

// Catches shops that always put without a context. The store eventually refuses
// further siblings, and the cart can then never change again.
GRADED_TEST(Shop, ReconcilesSiblings,
            "Siblings do not accumulate in a cart that keeps changing.")
{
    constexpr size_t kChanges = 100, kMaxSiblings = 50;
    ScriptedShop shop(t);

    WarmUpAndExpectRetry(shop);
    for (size_t i = 0; i < kChanges; i++) {
        shop.Complete(shop.Submit(kTested, i % 2 == 0 ? SHOP_ADD : SHOP_REMOVE,
                                  0, Format("tea100-{}", 10001 + i / 2)));
        // A shop may also reconcile when it shows a page, or in the background.
        shop.Complete(shop.Submit(kTested, SHOP_VIEW, 0));
        shop.ServeUntil(100, Never);
    }
    t.Expect(shop.SiblingCount(0) <= kMaxSiblings,
             Format("after {}, a cart has at most {}",
                    Count(kChanges, "change"), Count(kMaxSiblings, "sibling")),
             "it has " + Count(shop.SiblingCount(0), "sibling") +
                 ". To replace them, put the merged cart with the context of "
                 "the get that returned them");
    shop.Close();
}

// Catches shops that reply early, and write the change in the background.
GRADED_TEST(Shop, AcknowledgesOnlyWrittenChanges,
            "While gets succeed but all puts fail, the shop acknowledges "
            "neither an addition nor a removal.")
{
    for (const shop_action action : {SHOP_ADD, SHOP_REMOVE}) {
        ScriptedShop shop(t);

        WarmUpAndExpectRetry(shop);
        shop.Complete(shop.Submit(kOther, SHOP_ADD, 0, "mug100-10001"));
        const size_t change =
            shop.Submit(kTested, action, 0,
                        action == SHOP_ADD ? "tea100-10002" : "mug100-10001");

        shop.FailFor(3000, IsPutCall);
        t.Guards(Harm::LostWrite);
        shop.Expect(!shop.HasSucceeded(change), 0,
                    "the change fails, or gets no reply",
                    "it was acknowledged");
        t.Guards(Harm::None);
        shop.Close();
    }
}

// Catches shops that meet their deadline by guessing.
GRADED_TEST(Shop, InventsNothingWhileTheStoreIsDown,
            "While all calls fail or hang, the shop neither shows a cart that "
            "it has never read nor acknowledges a change.")
{
    for (const bool calls_fail : {true, false}) {
        ScriptedShop shop(t);

        WarmUpAndExpectRetry(shop);
        shop.Complete(shop.Submit(kOther, SHOP_ADD, 0, "mug100-10001"));
        const size_t page = shop.Submit(kTested, SHOP_VIEW, 0),
                     add = shop.Submit(kTested, SHOP_ADD, 0, "tea100-10002"),
                     removal =
                         shop.Submit(kTested, SHOP_REMOVE, 0, "mug100-10001");

        for (int round = 0; round < 100; round++) {
            shop.WaitUntil(10, Never);
            for (size_t left = shop.Pending().size(); calls_fail && left > 0;
                 left--)
                shop.Fail(0);
        }
        shop.Expect(!shop.HasSucceeded(page), 0,
                    "the page fails, or gets no reply", "it was shown");
        t.Guards(Harm::LostWrite);
        shop.Expect(!shop.HasSucceeded(add) && !shop.HasSucceeded(removal), 0,
                    "the changes fail, or get no reply",
                    "one was acknowledged");
        t.Guards(Harm::None);
        shop.Close();
    }
}

void ExpectLimitedRetries(Trial &t, shop_action action)
{
    constexpr size_t kMaxCallsPerSecond = 100;
    const bool is_page = action == SHOP_VIEW;
    const auto fails = [&](const CallResult &call) {
        return is_page || call.is_put;
    };
    ScriptedShop shop(t);

    WarmUpAndExpectRetry(shop);
    shop.Submit(kTested, action, 0, is_page ? "" : "tea100-10001");
    shop.FailFor(9000, fails);
    const size_t calls = shop.FailFor(1000, fails);

    shop.Expect(
        calls <= kMaxCallsPerSecond, 0,
        Format("after nine seconds, one {} causes at most {} per second",
               is_page ? "page" : "change", Count(kMaxCallsPerSecond, "call")),
        "it caused " + Count(calls, "call") + " in the tenth second");
    shop.Close();
}

// Catches retries without a limit, deadline or backoff. They accumulate during
// an outage, and overwhelm the store when it recovers.
GRADED_TEST(Shop, LimitsItsRetries,
            "If all calls for a request keep failing, the shop eventually "
            "stops retrying them, or backs off.")
{
    ExpectLimitedRetries(t, SHOP_VIEW);
    ExpectLimitedRetries(t, SHOP_ADD);
}

} // namespace
} // namespace judge
