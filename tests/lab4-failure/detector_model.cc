#include "lab4-failure/detector_model.h"

#include <algorithm>

namespace judge
{

static std::string ShowTime(std::optional<uint64_t> ms)
{
    return ms ? Format("{} ms", *ms) : "DYN_ENOENT";
}

void CheckedDetector::Asked(node_id node, uint64_t now_ms)
{
    t_.ExpectCode(DYN_OK, student.Asked(node, now_ms), "detector_asked");
    outages_.insert(
        {node,
         {now_ms, now_ms + config_.patience_ms * DETECTOR_PATIENCE_MOST}});
}

void CheckedDetector::AskedAgain(node_id node, uint64_t now_ms, uint64_t count)
{
    t_.ExpectCode(DYN_OK, student.AskedMany(node, now_ms, count),
                  "detector_asked");
}

void CheckedDetector::Heard(node_id node, uint64_t now_ms)
{
    t_.ExpectCode(DYN_OK, student.Heard(node, now_ms), "detector_heard");
    outages_.erase(node);
}

uint64_t CheckedDetector::ProbeDeadline(const Outage &outage) const
{
    const uint64_t since_ms = std::max(outage.suspected_ms, outage.probed_ms),
                   max_ms = config_.probe_most_ms,
                   age_ms = std::min(max_ms, since_ms - outage.asked_ms -
                                                 config_.patience_ms);

    return since_ms + std::min(max_ms, 4 * (age_ms + config_.probe_ms));
}

void CheckedDetector::Check(const std::vector<node_id> &nodes, uint64_t now_ms)
{
    for (const node_id node : nodes) {
        const auto at = outages_.find(node);
        const std::string subject =
            Format("at {}, node {}", ShowTime(now_ms), node);

        if (student.Suspects(node, now_ms)) {
            t_.Expect(at != outages_.end() &&
                          now_ms - at->second.asked_ms >= config_.patience_ms,
                      subject + " is not suspected, because no request to it "
                                "has been outstanding for patience_ms",
                      "the node is suspected");
            at->second.suspected_ms = std::min(at->second.suspected_ms, now_ms);
        } else if (at != outages_.end()) {
            t_.Expect(now_ms < at->second.suspected_ms,
                      subject +
                          " is suspected, because it has sent nothing since "
                          "the request at " +
                          ShowTime(at->second.asked_ms),
                      "the node is not suspected");
        }
    }
    const std::optional<uint64_t> next = student.Next();

    t_.Expect(!next || !outages_.empty(),
              "DYN_ENOENT, because no request is outstanding", ShowTime(next));
    for (const auto &[node, outage] : outages_)
        if (!next || *next > std::max(now_ms, ProbeDeadline(outage)))
            t_.Fail(
                Format(
                    "a time no later than {}, by which node {} must be probed",
                    ShowTime(ProbeDeadline(outage)), node),
                ShowTime(next));
}

void CheckedDetector::RecordProbe(node_id node, uint64_t now_ms)
{
    t_.Expect(outages_.contains(node),
              "only nodes with an outstanding request are probed",
              Format("node {} is listed", node));
    Outage &outage = outages_.at(node);
    const auto pause_ms = static_cast<double>(now_ms - outage.probed_ms);

    outage.excess =
        1 + std::max(0.0, outage.excess - 4 * pause_ms / config_.probe_most_ms);
    t_.Expect(outage.excess <= 50,
              "the probes back off, so that a node gets at most 50 + 4 * T / "
              "probe_most_ms of them in any period of length T",
              Format("node {} got more; its last two probes were {} apart",
                     node, ShowTime(now_ms - outage.probed_ms)));
    outage.probed_ms = now_ms;
}

void CheckedDetector::Due(uint64_t now_ms, size_t capacity)
{
    std::vector<node_id> nodes;

    do {
        t_.ExpectCode(DYN_OK, student.Due(now_ms, capacity, &nodes),
                      "detector_due");
        for (const node_id node : nodes)
            RecordProbe(node, now_ms);
    } while (!nodes.empty());
    for (const auto &[node, outage] : outages_)
        if (ProbeDeadline(outage) <= now_ms)
            t_.Fail(Format("node {} is due for a probe by {}", node,
                           ShowTime(ProbeDeadline(outage))),
                    "detector_due did not list it at " + ShowTime(now_ms));
    const std::optional<uint64_t> next = student.Next();

    t_.Expect(!next || *next > now_ms,
              "a time after " + ShowTime(now_ms) + ", because no probe is due",
              ShowTime(next));
}

uint64_t CheckedDetector::Probe(int times, uint64_t now_ms)
{
    for (; times > 0; times--) {
        Check({outages_.begin()->first}, now_ms);
        now_ms = std::max(now_ms, student.Next().value_or(0));
        Due(now_ms);
    }
    return now_ms;
}

} // namespace judge
