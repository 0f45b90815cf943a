#include "lab4-failure/detector_model.h"

#include <algorithm>

namespace judge
{

void DetectorModel::Asked(node_id node, uint64_t now_ms)
{
    const uint64_t earliest = now_ms + config_.patience_ms + config_.probe_ms,
                   slack = uint64_t{config_.patience_ms} *
                           (DETECTOR_PATIENCE_MOST - 1);

    pending_.insert(
        {node,
         {now_ms, earliest, earliest + (slow_.count(node) ? slack : 0), 0}});
}

void DetectorModel::Heard(node_id node, uint64_t now_ms)
{
    const auto found = pending_.find(node);

    if (found == pending_.end())
        return;
    if (10 * (now_ms - found->second.asked_ms) > config_.patience_ms)
        slow_.insert(node);
    pending_.erase(found);
}

bool DetectorModel::Suspects(node_id node, uint64_t now_ms, bool seen)
{
    const auto found = pending_.find(node);

    if (found == pending_.end())
        return false;
    PendingRequest &request = found->second;
    if (request.probes > 0 || now_ms >= SuspicionOf(request.last_ms))
        return true;
    if (now_ms < SuspicionOf(request.first_ms))
        return false;
    if (seen)
        request.last_ms = now_ms + config_.probe_ms;
    else
        request.first_ms = now_ms + config_.probe_ms + 1;
    return seen;
}

std::vector<node_id> DetectorModel::Due(uint64_t now_ms, size_t capacity,
                                        const std::vector<node_id> &seen)
{
    std::vector<node_id> due;

    for (auto &[node, request] : pending_) {
        if (request.first_ms > now_ms || due.size() == capacity)
            continue;
        if (request.last_ms > now_ms &&
            std::find(seen.begin(), seen.end(), node) == seen.end()) {
            request.first_ms = now_ms + 1;
            continue;
        }
        due.push_back(node);
        uint64_t pause_ms = config_.probe_ms;
        for (int i = 0; i <= request.probes; i++)
            pause_ms = std::min<uint64_t>(2 * pause_ms, config_.probe_most_ms);
        request.probes++;
        request.first_ms = request.last_ms = now_ms + pause_ms;
    }
    return due;
}

std::optional<uint64_t> DetectorModel::Next(std::optional<uint64_t> seen)
{
    std::optional<uint64_t> first, last;

    for (const auto &[node, request] : pending_) {
        first = std::min(first.value_or(request.first_ms), request.first_ms);
        last = std::min(last.value_or(request.last_ms), request.last_ms);
    }
    if (!seen || !first || *seen < *first || *seen > *last)
        return last;
    for (auto &[node, request] : pending_)
        request.first_ms = std::max(request.first_ms, *seen);
    return seen;
}

void ExpectDetector(Trial &t, const StudentDetector &seen,
                    DetectorModel *expected, const std::vector<node_id> &nodes,
                    uint64_t now_ms)
{
    for (const node_id node : nodes) {
        const bool suspected = seen.Suspects(node, now_ms),
                   right = expected->Suspects(node, now_ms, suspected);

        t.Expect(suspected == right,
                 std::string("at ") + std::to_string(now_ms) + " ms, node " +
                     std::to_string(node) + " is " + (right ? "" : "not ") +
                     "suspected",
                 right ? "the node is not suspected" : "the node is suspected");
    }
    const std::optional<uint64_t> next = seen.Next(),
                                  right = expected->Next(next);

    t.Expect(next == right,
             right
                 ? "the next probe is due at " + std::to_string(*right) + " ms"
                 : "DYN_ENOENT, because no probe is scheduled",
             next ? std::to_string(*next) + " ms" : "DYN_ENOENT");
}

void ExpectDue(Trial &t, StudentDetector *seen, DetectorModel *expected,
               uint64_t now_ms, size_t capacity)
{
    std::vector<node_id> nodes;

    t.ExpectCode(DYN_OK, seen->Due(now_ms, capacity, &nodes), "detector_due");
    const std::vector<node_id> due = expected->Due(now_ms, capacity, nodes);
    t.Expect(nodes == due,
             "the nodes that are due for a probe at " + std::to_string(now_ms) +
                 " ms: " + ShowNodes(due),
             ShowNodes(nodes));
}

} // namespace judge
