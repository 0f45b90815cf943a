// shop_retries_public_test.cc: the graded test for the load that shop.c causes
// during a long outage. It uses the helpers of shop_scripts_public_test.cc.
#include "shop/scripted_shop.h"

namespace judge
{
namespace
{

// ---- Part I ----

enum class StoreFault { kCallsFail, kPutsFail, kCallsHang };

// Runs the shop for `seconds`, and returns the number of unsuccessful attempts
// that it started. Simultaneous calls for one key, such as those of a direct
// read, count as one attempt.
size_t CountAttempts(ScriptedShop &shop, StoreFault fault, uint64_t seconds)
{
    constexpr uint64_t kCallMs = 50;
    std::set<std::pair<uint32_t, uint64_t>> attempts; // (key, send time)
    size_t hanging =
        fault == StoreFault::kCallsHang ? shop.Pending().size() : 0;

    for (uint64_t ms = 0; ms < seconds * 1000; ms += kCallMs) {
        shop.WaitUntil(kCallMs, Never);
        for (size_t left = shop.Pending().size() - hanging; left > 0; left--) {
            const CallResult &call = shop.Pending()[hanging];

            if (fault == StoreFault::kPutsFail && !call.is_put) {
                shop.Answer(0);
                continue;
            }
            attempts.emplace(call.key, call.sent_us);
            if (fault == StoreFault::kCallsHang)
                hanging++;
            else
                shop.Fail(0);
        }
    }
    return attempts.size();
}

// The limit applies to the total for many keys, so that jitter, health checks
// and a retry budget that refills over time all pass.
void ExpectRetriesToSubside(Trial &t, shop_action action, StoreFault fault,
                            const std::string &situation)
{
    constexpr uint32_t kKeys = 40;
    constexpr size_t kMaxAttempts = 300;
    const bool is_page = action == SHOP_VIEW;
    ScriptedShop shop(t);

    WarmUpAndExpectRetry(shop);
    for (uint32_t key = 0; key < kKeys; key += is_page ? 2 : 1) {
        const std::string item = Format("tea100-{}", 10001 + key);

        if (action == SHOP_REMOVE)
            shop.Complete(shop.Submit(kOther, SHOP_ADD, key, item));
        shop.Submit(kTested, action, key, is_page ? "" : item);
    }
    CountAttempts(shop, fault, /*seconds=*/20);
    const size_t attempts = CountAttempts(shop, fault, /*seconds=*/10);

    t.Expect(attempts <= kMaxAttempts,
             "if " + situation + ", requests for " + Count(kKeys, "key") +
                 " cause at most " + Count(kMaxAttempts, "attempt") +
                 " between 20 and 30 seconds after they arrive",
             "they caused " + Count(attempts, "attempt") +
                 ". Add a deadline, an attempt limit or a retry budget, or "
                 "back off to at least two seconds between attempts");
    shop.Close();
}

// Catches shops that retry forever at a fixed interval. Every new request then
// adds to the load for as long as the outage lasts.
GRADED_TEST(Shop, BacksOffDuringALongOutage,
            "During a long outage, the shop stops retrying old requests, or "
            "retries them only rarely.")
{
    ExpectRetriesToSubside(t, SHOP_VIEW, StoreFault::kCallsFail,
                           "the gets for pages keep failing");
    ExpectRetriesToSubside(t, SHOP_ADD, StoreFault::kCallsFail,
                           "the calls for additions keep failing");
    ExpectRetriesToSubside(t, SHOP_ADD, StoreFault::kPutsFail,
                           "the puts for additions keep failing");
    ExpectRetriesToSubside(t, SHOP_REMOVE, StoreFault::kPutsFail,
                           "the puts for removals keep failing");
    ExpectRetriesToSubside(t, SHOP_VIEW, StoreFault::kCallsHang,
                           "the gets for pages hang");
}

} // namespace
} // namespace judge
