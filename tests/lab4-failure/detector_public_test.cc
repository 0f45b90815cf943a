// detector_public_test.cc: public graded tests for detector.h.
#include "judge/api/step_mix.h"
#include "lab4-failure/detector_model.h"
#include "lab4-failure/similar_inputs_fixture.h"

namespace judge
{
namespace
{

// ---- Part A ----

// If the timeout is too short, every slow reply diverts requests to the wrong
// nodes. If it is too long, requests keep waiting for a dead node.
GRADED_TEST(Detector, SuspectsANodeAfterATimeout,
            "A node is suspected once a request to it has timed out, and stays "
            "suspected until a message arrives from it.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/100, /*probe_ms=*/50, /*probe_most_ms=*/400});

    detector.Check({1}, /*now_ms=*/0);
    detector.Asked(/*node=*/1, /*now_ms=*/1000);
    for (const uint64_t now : {1000, 1099, 1100, 5000})
        detector.Check({1}, now);
    detector.Heard(/*node=*/1, /*now_ms=*/5001);
    detector.Check({1}, /*now_ms=*/5001);
    detector.Check({1}, /*now_ms=*/9000);
    detector.Asked(/*node=*/1, /*now_ms=*/9000);
    detector.Check({1}, /*now_ms=*/9099);
    detector.Heard(/*node=*/1, /*now_ms=*/9099);
    detector.Check({1}, /*now_ms=*/9200);
}

// A busy coordinator sends requests to a dead node constantly. If each request
// restarted the timeout, the failure would never be detected.
GRADED_TEST(Detector, TimesOutFromTheOldestRequest,
            "The timeout is measured from the oldest outstanding request to "
            "a node. Later requests do not restart it.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/100, /*probe_ms=*/50, /*probe_most_ms=*/400});

    for (uint64_t now = 0; now <= 450; now += 90) {
        detector.Asked(/*node=*/1, now);
        detector.Check({1}, now);
    }
}

GRADED_TEST(Detector, TracksNodesIndependently,
            "A message from one node does not affect whether any other node "
            "is suspected.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/100, /*probe_ms=*/50, /*probe_most_ms=*/400});
    const std::vector<node_id> all = {1, 2, 3, 4, 7};

    detector.Asked(/*node=*/4, /*now_ms=*/0);
    detector.Asked(/*node=*/2, /*now_ms=*/10);
    detector.Asked(/*node=*/1, /*now_ms=*/20);
    detector.Heard(/*node=*/2, /*now_ms=*/30);
    detector.Heard(/*node=*/7, /*now_ms=*/40);
    detector.Check(all, /*now_ms=*/99);
    detector.Check(all, /*now_ms=*/420);
    detector.Heard(/*node=*/4, /*now_ms=*/430);
    detector.Asked(/*node=*/2, /*now_ms=*/440);
    detector.Check(all, /*now_ms=*/441);
    detector.Check(all, /*now_ms=*/840);
}

// ---- Probes ----

// A rack that is down for a day must not be probed thousands of times a minute,
// but its recovery must still be detected promptly.
GRADED_TEST(DetectorProbes, BackOff,
            "Probes become less frequent during a long outage, but are never "
            "more than probe_most_ms apart.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/100, /*probe_ms=*/50, /*probe_most_ms=*/60000});
    uint64_t now = 1000;

    // Further requests do not restart the backoff.
    for (int probes = 0; probes < 60; probes++) {
        detector.Asked(/*node=*/1, now);
        now = detector.Probe(/*times=*/1, now);
    }
    // A node that was paused for a day does not catch up on missed probes.
    (void)detector.Probe(/*times=*/20, now + 24 * 3600 * 1000);
}

GRADED_TEST(DetectorProbes, RespectOutputCapacity,
            "detector_due lists no more nodes than the given capacity. Nodes "
            "that do not fit remain due.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/100, /*probe_ms=*/50, /*probe_most_ms=*/400});

    for (const node_id node : {5, 2, 9, 1, 7})
        detector.Asked(node, /*now_ms=*/0);
    detector.Due(/*now_ms=*/800, /*capacity=*/2);
    detector.Due(/*now_ms=*/1200, /*capacity=*/1);
}

GRADED_TEST(DetectorProbes, ResetBackoffAfterRecovery,
            "A node that has replied is not probed. If it stops replying "
            "again, the backoff restarts.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/100, /*probe_ms=*/50, /*probe_most_ms=*/60000});

    detector.Asked(/*node=*/1, /*now_ms=*/0);
    const uint64_t now = detector.Probe(/*times=*/10, /*now_ms=*/0);
    detector.Heard(/*node=*/1, now);
    detector.Check({1}, now);
    detector.Due(now + 60000);
    detector.Asked(/*node=*/1, now + 60000);
    (void)detector.Probe(/*times=*/3, now + 60000);
}

GRADED_TEST(DetectorProbes, NextDeadlineCoversAllNodes,
            "detector_next returns a time that is early enough for the probes "
            "of all nodes.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/100, /*probe_ms=*/50, /*probe_most_ms=*/60000});

    detector.Check({}, /*now_ms=*/0);
    detector.Asked(/*node=*/2, /*now_ms=*/40);
    const uint64_t now = detector.Probe(/*times=*/10, /*now_ms=*/40);
    for (const node_id node : {1, 3}) {
        detector.Asked(node, now);
        detector.Check({}, now);
        detector.Heard(node, now);
    }
    detector.Heard(/*node=*/2, now);
    detector.Check({}, now);
}

GRADED_PROPERTY(Detector, HandlesRandomCallSequences, /*cases=*/40,
                "After any sequence of requests, replies and probes, the "
                "detector stays within the limits of detector.h.")
{
    const uint32_t probe = static_cast<uint32_t>(t.Between(1, 40));
    CheckedDetector detector(
        t, {/*patience_ms=*/static_cast<uint32_t>(t.Between(1, 60)),
            /*probe_ms=*/probe,
            /*probe_most_ms=*/probe + static_cast<uint32_t>(t.Choose(200))});
    // A real clock counts from 1970, and does not fit in 32 bits.
    uint64_t now = t.Choose(2) * 1700000000000;
    const std::vector<node_id> nodes = {1, 2, 0, 257, 70000};

    RunRandomSteps(t, 100,
                   {[&] { detector.Asked(ChooseFrom(t, nodes), now); },
                    [&] { now += t.Choose(20); }, [&] { now += t.Choose(200); },
                    [&] { detector.Due(now, t.Between(1, 4)); },
                    [&] { detector.Heard(ChooseFrom(t, nodes), now); },
                    [&] { detector.Check(nodes, now); }});
    detector.Check(nodes, now);
}

// Catches a table in which nodes share a slot, or in which removing one node
// hides another.
GRADED_TEST(Detector, KeepsManyNodesApart,
            "The detector tracks hundreds of nodes independently, even if "
            "their IDs are similar.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/100, /*probe_ms=*/50, /*probe_most_ms=*/400});
    const std::vector<node_id> nodes = SimilarNodeIds(/*count=*/260);

    for (const node_id node : nodes)
        detector.Asked(node, /*now_ms=*/0);
    detector.Due(/*now_ms=*/800, /*capacity=*/300);
    for (size_t i = 0; i < nodes.size(); i += 3)
        detector.Heard(nodes[i], /*now_ms=*/800);
    detector.Check(nodes, /*now_ms=*/800);
    detector.Due(/*now_ms=*/1200, /*capacity=*/300);
}

// Catches a request counter or a duration that wraps around.
GRADED_TEST(Detector, KeepsSuspectingAtAnyAge,
            "A silent node stays suspected, however many requests it is sent "
            "and however long the outage lasts. One message clears the "
            "suspicion.")
{
    CheckedDetector detector(
        t, {/*patience_ms=*/100, /*probe_ms=*/50, /*probe_most_ms=*/400});
    uint64_t requests = 1, now = 400;

    detector.Asked(/*node=*/1, /*now_ms=*/0);
    for (const int bits : {7, 8, 15, 16}) {
        // Check at the power of two, and just after it.
        for (const uint64_t total : {1 << bits, (1 << bits) + 1}) {
            detector.AskedAgain(/*node=*/1, now, total - requests);
            requests = total;
            detector.Check({1}, now);
        }
    }
    // 2^32 ms is about 50 days.
    for (const int bits : {15, 16, 31, 32}) {
        now = uint64_t{1} << bits;
        detector.Check({1}, now - 1);
        detector.Due(now - 1);
        detector.Check({1}, now + 1);
        now = detector.Probe(/*times=*/2, now + 1);
    }
    detector.Heard(/*node=*/1, now);
    detector.Check({1}, now + 400);
}

GRADED_TEST(BadInput, DetectorRejectsInvalidArguments,
            "NULL pointers and out-of-range values are rejected with "
            "DYN_EINVAL and leave the detector unchanged.")
{
    const uint32_t max_ms = DETECTOR_MS_MAX;
    const detector_config bad[] = {
        {0, 50, 400},          {100, 0, 400},
        {100, 50, 0},          {100, 50, 49},
        {max_ms + 1, 50, 400}, {100, max_ms + 1, max_ms + 1},
        {100, 50, max_ms + 1}, {UINT32_MAX, UINT32_MAX, UINT32_MAX}};
    std::vector<node_id> nodes;

    for (const detector_config &config : bad)
        t.ExpectCode(DYN_EINVAL, StudentDetector::Refused(t, config),
                     "detector_open");
    CheckedDetector detector(
        t, {/*patience_ms=*/1, /*probe_ms=*/1, /*probe_most_ms=*/1}),
        wide(t, {max_ms, max_ms, max_ms});
    detector.Asked(/*node=*/1, /*now_ms=*/0);
    t.ExpectCode(DYN_EINVAL,
                 detector.student.Due(/*now_ms=*/10, /*capacity=*/0, &nodes),
                 "detector_due with a capacity of 0");
    detector.Due(/*now_ms=*/10);
    ExpectDetectorNullsRefused(t);
}

} // namespace
} // namespace judge
