// detector_public_test.cc: public graded tests for detector.h.
#include "lab4-failure/detector_model.h"

namespace judge
{
namespace
{

// ---- Part A ----

// Applies each call to both the student's detector and the model.
struct DetectorTwin {
    DetectorTwin(Trial &trial, const detector_config &config)
        : t(&trial), seen(trial, config), model(config)
    {
    }
    void Asked(node_id node, uint64_t now_ms)
    {
        model.Asked(node, now_ms);
        t->ExpectCode(DYN_OK, seen.Asked(node, now_ms), "detector_asked");
    }
    void Heard(node_id node, uint64_t now_ms)
    {
        model.Heard(node, now_ms);
        t->ExpectCode(DYN_OK, seen.Heard(node, now_ms), "detector_heard");
    }
    void Check(const std::vector<node_id> &nodes, uint64_t now_ms)
    {
        ExpectDetector(*t, seen, &model, nodes, now_ms);
    }
    void Due(uint64_t now_ms, size_t capacity = 8)
    {
        ExpectDue(*t, &seen, &model, now_ms, capacity);
    }

    Trial *t;
    StudentDetector seen;
    DetectorModel model;
};

// If the timeout is too short, every slow reply diverts requests to the wrong
// nodes. If it is too long, requests keep waiting for a dead node.
GRADED_TEST(Detector, SuspectsWhoLeavesAQuestionOpen,
            "A node is suspected once a request to it has been outstanding "
            "for patience_ms, and stays suspected until a message arrives "
            "from it.")
{
    DetectorTwin twin(t, {100, 50, 400});

    twin.Check({1}, 0);
    twin.Asked(1, 1000);
    for (const uint64_t now : {1000, 1099, 1100, 5000})
        twin.Check({1}, now);
    twin.Heard(1, 5001);
    twin.Check({1}, 5001);
    twin.Check({1}, 9000);
    twin.Asked(1, 9000);
    twin.Check({1}, 9099);
    twin.Heard(1, 9099);
    twin.Check({1}, 9200);
}

// A busy coordinator sends requests to a dead node constantly. If each request
// restarted the timeout, the failure would never be detected.
GRADED_TEST(Detector, CountsTheOldestOpenQuestion,
            "The timeout is measured from the oldest outstanding request to "
            "a node. Later requests do not restart it.")
{
    DetectorTwin twin(t, {100, 50, 400});

    for (uint64_t now = 0; now <= 90; now += 30)
        twin.Asked(1, now);
    twin.Check({1}, 99);
    twin.Check({1}, 100);
    twin.Asked(1, 120);
    twin.Check({1}, 120);
    twin.Check({1}, 160);
}

GRADED_TEST(Detector, TellsNodesApart,
            "A message from one node does not affect whether any other node "
            "is suspected.")
{
    DetectorTwin twin(t, {100, 50, 400});
    const std::vector<node_id> all = {1, 2, 3, 4, 7};

    twin.Asked(4, 0);
    twin.Asked(2, 10);
    twin.Asked(1, 20);
    twin.Heard(2, 30);
    twin.Heard(7, 40);
    twin.Check(all, 99);
    twin.Check(all, 100);
    twin.Check(all, 120);
    twin.Heard(4, 130);
    twin.Asked(2, 140);
    twin.Check(all, 141);
    twin.Check(all, 240);
}

// ---- Probes ----

// A rack that is down for a day must not be probed thousands of times a minute,
// but its recovery must still be detected promptly.
GRADED_TEST(DetectorProbes, ComeLessAndLessOften,
            "The first probe is due probe_ms after the suspicion began. The "
            "interval then doubles with each probe, up to probe_most_ms.")
{
    DetectorTwin twin(t, {100, 50, 300});

    twin.Due(0);
    twin.Asked(1, 1000);
    twin.Due(1100);
    twin.Due(1149);
    for (const uint64_t now :
         {1150, 1151, 1249, 1250, 1449, 1450, 1749, 1750, 2049, 2050, 2350}) {
        twin.Check({1}, now);
        twin.Due(now);
    }
    // The interval is measured from when detector_due returns the node, not
    // from when the probe became due.
    twin.Due(2900);
    twin.Due(2950);
    twin.Due(3199);
    twin.Due(3200);
}

GRADED_TEST(DetectorProbes, StayDueIfThereIsNoRoom,
            "detector_due lists nodes in ascending order of ID, up to the "
            "given capacity. Nodes that do not fit remain due.")
{
    DetectorTwin twin(t, {100, 50, 400});

    for (const node_id node : {5, 2, 9, 1, 7})
        twin.Asked(node, 0);
    twin.Due(150, 2);
    twin.Due(150, 2);
    twin.Due(160, 2);
    twin.Due(160, 2);
    // The nodes that were probed first become due again before the node that
    // was probed last.
    twin.Due(255, 3);
    twin.Due(400, 1);
    twin.Due(400, 4);
}

GRADED_TEST(DetectorProbes, BeginAnewOnceTheNodeWasHeard,
            "A node that has replied is no longer probed. If it stops "
            "replying again, the backoff restarts from probe_ms.")
{
    DetectorTwin twin(t, {100, 50, 400});

    twin.Asked(1, 0);
    for (const uint64_t now : {150, 250, 450})
        twin.Due(now);
    twin.Heard(1, 460);
    twin.Check({1}, 460);
    twin.Due(2000);
    twin.Asked(1, 2000);
    for (const uint64_t now : {2149, 2150, 2249, 2250})
        twin.Due(now);
    // A node that is merely slow is not probed.
    twin.Asked(2, 2300);
    twin.Heard(2, 2399);
    twin.Due(2600);
}

GRADED_TEST(DetectorProbes, AreToldBeforeTheyAreDue,
            "detector_next reports the time of the earliest pending probe "
            "across all nodes, even if that time has passed.")
{
    DetectorTwin twin(t, {100, 50, 400});

    twin.Check({}, 0);
    twin.Asked(3, 40);
    twin.Check({}, 40);
    twin.Asked(1, 20 + 40);
    twin.Check({}, 60);
    twin.Due(190);
    twin.Check({}, 190);
    twin.Heard(1, 195);
    twin.Check({}, 195);
    twin.Check({}, 5000);
    twin.Heard(3, 5000);
    twin.Check({}, 5000);
}

GRADED_PROPERTY(Detector, IsRightAfterAnyHistory, 40,
                "After any sequence of requests, replies and probes, the "
                "detector suspects and probes the nodes that detector.h "
                "specifies.")
{
    const uint32_t probe = static_cast<uint32_t>(t.Between(1, 40));
    DetectorTwin twin(t, {static_cast<uint32_t>(t.Between(1, 60)), probe,
                          probe + static_cast<uint32_t>(t.Choose(200))});
    uint64_t now = t.Choose(1000);
    const std::vector<node_id> nodes = {1, 2, 0, 1u << 31, UINT32_MAX};

    for (uint64_t steps = t.Choose(40); steps > 0; steps--) {
        const node_id node = nodes[t.Choose(nodes.size())];

        switch (t.Choose(7) % 4) {
        case 0:
            twin.Asked(node, now);
            break;
        case 1:
            now += t.Choose(120);
            break;
        case 2:
            twin.Due(now, t.Between(1, 4));
            break;
        default:
            twin.Heard(node, now);
        }
        twin.Check(nodes, now);
    }
}

GRADED_TEST(BadInput, DetectorRefusesWhatIsOutOfRange,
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
    DetectorTwin twin(t, {1, 1, 1}), wide(t, {max_ms, max_ms, max_ms});
    twin.Asked(1, 0);
    t.ExpectCode(DYN_EINVAL, twin.seen.Due(10, 0, &nodes),
                 "detector_due with a capacity of 0");
    twin.Due(10);
    wide.Asked(1, 1);
    wide.Check({1}, max_ms);
    wide.Check({1}, 1 + max_ms);
    wide.Due(2 * max_ms);
    wide.Due(2 * max_ms + 1);
    ExpectDetectorNullsRefused(t);
}

} // namespace
} // namespace judge
