// load_test.cc: hidden graded tests for load.h.
#include "lab5-tail/load_model.h"

namespace judge
{
namespace
{

// ---- Part B ----

GRADED_TEST(Load, HandlesMaximumValues,
            "Times, request counts and connection counts may be as large as "
            "load.h allows.")
{
    const uint64_t begin = (uint64_t{1} << 63) - 1 - 5'000'000'000'000'000;
    const uint64_t many = LOAD_REQUESTS_MAX;
    CheckedLoad load(t,
                     {/*begin_us=*/begin, /*interval_us=*/LOAD_US_MAX,
                      /*requests=*/many, /*connections=*/LOAD_CONNECTIONS_MAX});

    load.Late(begin - 1);
    load.Next();
    load.SendAll(begin);
    for (const uint64_t requests : {many - 1, many})
        load.Late(begin + requests * LOAD_US_MAX);
    // Send enough requests for their offsets from begin_us to exceed 2^32 us.
    for (int i = 0; i < 1300; i++)
        load.Due(begin + many * LOAD_US_MAX);
    load.Answer(/*nth=*/1, begin + many * LOAD_US_MAX);
    load.Answer(/*nth=*/1298, begin + many * LOAD_US_MAX);
    load.Due(begin + many * LOAD_US_MAX);
    load.Next();
    load.ExpectLatency();
    load.ExpectService();
    // The number of elapsed intervals and the service time exceed 32 bits.
    const uint64_t later = (uint64_t{1} << 32) + 3;
    CheckedLoad dense(t, {/*begin_us=*/0, /*interval_us=*/1, /*requests=*/many,
                          /*connections=*/1});
    dense.Due(0);
    dense.Late(later);
    dense.Answer(/*nth=*/0, later);
    dense.ExpectService();
    // Due times may lie beyond the latest possible time.
    CheckedLoad last(t, {/*begin_us=*/INT64_MAX, /*interval_us=*/LOAD_US_MAX,
                         /*requests=*/2, /*connections=*/2});
    last.Late(0);
    last.SendAll(0);
    last.SendAll(INT64_MAX);
    last.Next();
    last.Late(INT64_MAX);
}

GRADED_TEST(Load, KeepsAllConnectionsBusy,
            "The generator keeps one request in flight on every connection, "
            "but never more.")
{
    const uint32_t connections = 300;
    CheckedLoad load(
        t, {/*begin_us=*/0, /*interval_us=*/1, /*requests=*/1000, connections});

    load.SendAll(5000);
    load.Late(5000);
    for (size_t nth = 0; nth < load.InFlight(); nth += 6)
        load.Answer(nth, /*now_us=*/6000);
    load.Next();
    load.SendAll(6001);
    load.Late(6001);
    load.ExpectLatency();
}

// Catches a schedule that drifts, and a request number that wraps around.
GRADED_TEST(Load, KeepsItsScheduleAtAnyAge,
            "Requests are still sent and measured on schedule after thousands "
            "of them.")
{
    constexpr uint64_t kRequests = 3000;
    CheckedLoad load(t, {/*begin_us=*/0, /*interval_us=*/333, kRequests,
                         /*connections=*/1});

    for (uint64_t request = 0; request < kRequests; request++) {
        // Every second request is sent late.
        const uint64_t now_us = load.DueTime(request) + request % 2 * 50;

        if (load.Due(now_us))
            load.Answer(/*nth=*/0, now_us + 100);
    }
    load.ExpectLatency();
}

} // namespace
} // namespace judge
