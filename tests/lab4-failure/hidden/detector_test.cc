// detector_test.cc: hidden graded tests for detector.h.
#include "lab4-failure/detector_model.h"

namespace judge
{
namespace
{

// ---- Part A ----

GRADED_TEST(Detector, TracksThousandsOfNodes,
            "The detector can track any number of unresponsive nodes at the "
            "same time.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/100, /*probe_ms=*/50, /*probe_most_ms=*/400});
    std::vector<node_id> some;

    for (uint32_t i = 0; i < 2000; i++) {
        // spread the IDs over all 32 bits
        const node_id node = i * 2654435761u;

        detector.Asked(node, i);
        if (i % 3 == 0)
            detector.Heard(node, i);
        if (i % 100 < 2)
            some.push_back(node);
    }
    detector.Check(some, /*now_ms=*/2000);
    detector.Due(/*now_ms=*/2800, /*capacity=*/500);
    detector.Check(some, /*now_ms=*/2800);
}

GRADED_TEST(Detector, HandlesLargeTimestamps,
            "The detector handles times up to 2^63 ms, and outages that last "
            "equally long.")
{
    const uint32_t max_ms = DETECTOR_MS_MAX;
    CheckedDetector detector(t, {/*patience_ms=*/max_ms, /*probe_ms=*/max_ms,
                                 /*probe_most_ms=*/max_ms});
    const std::pair<node_id, uint64_t> asked[] = {
        {UINT32_MAX, 5},
        {0, (1ull << 32) - 10},
        {1, (1ull << 63) - 8 * max_ms}};

    for (const auto &[node, now] : asked) {
        detector.Asked(node, now);
        detector.Check({0, 1, UINT32_MAX}, now + max_ms - 1);
        detector.Due(now + 5 * max_ms);
        detector.Check({0, 1, UINT32_MAX}, now + 5 * max_ms);
    }
}

// Catches a backoff interval that overflows after many doublings.
GRADED_TEST(DetectorProbes, ContinueDuringLongOutages,
            "A node that never replies is probed indefinitely, at a low rate.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/10, /*probe_ms=*/3, /*probe_most_ms=*/3000});

    detector.Asked(/*node=*/1, /*now_ms=*/0);
    (void)detector.Probe(/*times=*/150, /*now_ms=*/0);
}

// Catches an interval or a timeout that creeps past its limit.
GRADED_TEST(Detector, KeepsItsLimitsAtAnyAge,
            "The limits on timeouts and probes still hold after thousands of "
            "probes, and after thousands of outages.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/10, /*probe_ms=*/3, /*probe_most_ms=*/60});

    detector.Asked(/*node=*/1, /*now_ms=*/0);
    uint64_t now_ms = detector.Probe(/*times=*/2000, /*now_ms=*/0);
    for (int outage = 0; outage < 2000; outage++) {
        detector.Heard(/*node=*/1, now_ms);
        detector.Asked(/*node=*/1, now_ms);
        now_ms += 10 * DETECTOR_PATIENCE_MOST;
        detector.Check({1}, now_ms);
    }
    (void)detector.Probe(/*times=*/10, now_ms);
}

} // namespace
} // namespace judge
