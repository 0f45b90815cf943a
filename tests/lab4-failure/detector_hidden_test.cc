// detector_hidden_test.cc: hidden graded tests for detector.h.
#include "harness/api/contract_checks.h"
#include "lab4-failure/detector_model.h"

namespace judge
{
namespace
{

// ---- Part A ----

GRADED_TEST(Detector, HasNoLimitOfNodes,
            "The detector can track any number of unresponsive nodes at the "
            "same time.")
{
    const detector_config config = {100, 50, 400};
    StudentDetector seen(t, config);
    DetectorModel model(config);
    std::vector<node_id> some;

    for (uint32_t i = 0; i < 2000; i++) {
        // spread the IDs over all 32 bits
        const node_id node = i * 2654435761u;

        model.Asked(node, i);
        t.ExpectCode(DYN_OK, seen.Asked(node, i), "detector_asked");
        if (i % 3 == 0) {
            model.Heard(node, i);
            t.ExpectCode(DYN_OK, seen.Heard(node, i), "detector_heard");
        }
        if (i % 100 < 2)
            some.push_back(node);
    }
    ExpectDetector(t, seen, &model, some, 2000);
    ExpectDue(t, &seen, &model, 2050, 500);
    ExpectDue(t, &seen, &model, 2150, 4000);
    ExpectDetector(t, seen, &model, some, 2150);
}

// A millisecond clock overflows 32 bits after about 50 days of uptime.
GRADED_TEST(Detector, KnowsLateTimes,
            "The detector handles times up to 2^63 ms, and outages that last "
            "equally long.")
{
    const uint64_t late = (1ull << 63) - 4 * DETECTOR_MS_MAX;
    const detector_config config = {DETECTOR_MS_MAX, DETECTOR_MS_MAX,
                                    DETECTOR_MS_MAX};
    StudentDetector seen(t, config);
    DetectorModel model(config);

    const std::pair<node_id, uint64_t> asked[] = {
        {UINT32_MAX, 5}, {0, (1ull << 32) - 10}, {1, late}};

    for (const auto &[node, now] : asked) {
        model.Asked(node, now);
        t.ExpectCode(DYN_OK, seen.Asked(node, now), "detector_asked");
        ExpectDetector(t, seen, &model, {0, 1, UINT32_MAX},
                       now + DETECTOR_MS_MAX - 1);
        ExpectDetector(t, seen, &model, {0, 1, UINT32_MAX},
                       now + DETECTOR_MS_MAX);
    }
    ExpectDue(t, &seen, &model, late + 2 * DETECTOR_MS_MAX - 1, 3);
    ExpectDue(t, &seen, &model, late + 2 * DETECTOR_MS_MAX, 3);
    ExpectDetector(t, seen, &model, {}, late + 2 * DETECTOR_MS_MAX);
}

// Catches a backoff interval that overflows after many doublings.
GRADED_TEST(DetectorProbes, GoOnForEver,
            "A node that never replies is probed every probe_most_ms "
            "indefinitely.")
{
    const detector_config config = {10, 3, DETECTOR_MS_MAX};
    StudentDetector seen(t, config);
    DetectorModel model(config);

    model.Asked(1, 0);
    t.ExpectCode(DYN_OK, seen.Asked(1, 0), "detector_asked");
    for (int probes = 0; probes < 100; probes++) {
        const uint64_t next = model.ProbeOf(1);

        ExpectDetector(t, seen, &model, {1}, next - 1);
        ExpectDue(t, &seen, &model, next, 1);
    }
}

} // namespace
} // namespace judge
