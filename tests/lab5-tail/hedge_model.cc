#include "lab5-tail/hedge_model.h"

#include "harness/api/contract_checks.h"

#include <algorithm>
#include <queue>
#include <tuple>

namespace judge
{

namespace
{

constexpr uint64_t kHedgeCost = 1000; // credit used by one hedged request

std::string ShowHedgedRequest(const std::optional<HedgedRequest> &second)
{
    if (!second)
        return "no hedged request (DYN_ENOENT)";
    return "a hedged request to replica " + std::to_string(second->replica) +
           " for read " + std::to_string(second->read);
}

HistogramModel HistogramOf(const Latencies &samples)
{
    HistogramModel histogram;

    for (const uint64_t us : samples.latencies_us)
        histogram.Record(us, 1);
    return histogram;
}

} // namespace

// ---- The model ----

size_t HedgeModel::Queried(uint64_t read) const
{
    return 1 + hedged_.count(read);
}

bool HedgeModel::IsInProgress(uint64_t read) const
{
    return read < reads_.size() && !reads_[read].abandoned_us &&
           reads_[read].replies.size() < Queried(read);
}

bool HedgeModel::IsWaiting(uint64_t read) const
{
    return reads_[read].replies.empty() && !reads_[read].abandoned_us &&
           reads_[read].replicas.size() > 1 && Queried(read) == 1;
}

// The hedged requests from any earlier time until now must stay within the
// budget. If that period starts with a read, credit saved before it counts too.
uint64_t HedgeModel::Credit() const
{
    const uint64_t reads = reads_.size(), hedges = hedged_.size();
    uint64_t credit = reads * config_.budget - hedges * kHedgeCost;

    for (uint64_t read = 0; read < reads; read++)
        credit = std::min(
            credit, HEDGE_CREDIT + (reads - 1 - read) * config_.budget -
                        (hedges - reads_[read].earlier_hedges) * kHedgeCost);
    return credit;
}

std::optional<std::pair<uint64_t, uint64_t>> HedgeModel::NextInLine() const
{
    std::vector<std::pair<uint64_t, uint64_t>> line;

    for (uint64_t read = 0; read < reads_.size(); read++)
        if (IsWaiting(read))
            line.emplace_back(reads_[read].begun_us + reads_[read].delay_us,
                              read);
    if (line.empty() || Credit() < kHedgeCost)
        return std::nullopt;
    return *std::min_element(line.begin(), line.end());
}

uint64_t HedgeModel::Begin(uint64_t now_us,
                           const std::vector<uint32_t> &replicas,
                           uint64_t delay_us)
{
    reads_.push_back({now_us, delay_us, replicas, hedged_.size()});
    return reads_.size() - 1;
}

std::optional<HedgedRequest> HedgeModel::Due(uint64_t now_us)
{
    const auto next = NextInLine();

    if (!next || next->first > now_us)
        return std::nullopt;
    hedged_.insert(next->second);
    return HedgedRequest{next->second, reads_[next->second].replicas[1]};
}

std::optional<uint64_t> HedgeModel::Next() const
{
    const auto next = NextInLine();

    return next ? std::optional(next->first) : std::nullopt;
}

bool HedgeModel::Answered(uint64_t read, uint32_t replica, uint64_t now_us)
{
    if (!IsInProgress(read))
        return false;
    std::set<uint32_t> awaited(reads_[read].replicas.data(),
                               reads_[read].replicas.data() + Queried(read));

    for (const Reply &reply : reads_[read].replies)
        awaited.erase(reply.replica);
    if (awaited.count(replica) == 0)
        return false;
    reads_[read].replies.push_back({replica, now_us});
    replied_.push_back(read);
    return true;
}

bool HedgeModel::GiveUp(uint64_t read, uint64_t now_us)
{
    if (!IsInProgress(read))
        return false;
    reads_[read].abandoned_us = now_us;
    return true;
}

std::optional<uint32_t> HedgeModel::Coordinator() const
{
    for (auto at = replied_.rbegin(); at != replied_.rend(); ++at)
        if (std::count(at, replied_.rend(), *at) == 1) // a read's first reply
            return reads_[*at].replies[0].replica;
    return std::nullopt;
}

Latencies HedgeModel::Latency() const
{
    std::vector<uint64_t> samples;

    for (const Read &read : reads_)
        if (const auto end_us = read.replies.empty() ? read.abandoned_us
                                                     : read.replies[0].at_us)
            samples.push_back(*end_us - read.begun_us);
    std::sort(samples.begin(), samples.end());
    return {samples};
}

Latencies HedgeModel::First() const
{
    std::vector<uint64_t> samples;

    for (const Read &read : reads_) {
        std::optional<uint64_t> end_us = read.abandoned_us;

        for (const Reply &reply : read.replies)
            if (reply.replica == read.replicas[0])
                end_us = reply.at_us;
        if (end_us)
            samples.push_back(*end_us - read.begun_us);
    }
    std::sort(samples.begin(), samples.end());
    return {samples};
}

std::string HedgeModel::WhyNext() const
{
    const auto next = NextInLine();

    if (next)
        return "the next hedged request is for " + DescribeRead(next->second);
    if (Credit() < kHedgeCost)
        return "the credit is " + std::to_string(Credit()) + ", below 1,000";
    return "no read is waiting to query a second replica";
}

std::string HedgeModel::DescribeRead(uint64_t read) const
{
    return "read " + std::to_string(read) + ", which started at " +
           ShowUs(reads_[read].begun_us) + " with a delay of " +
           ShowUs(reads_[read].delay_us);
}

std::string HedgeModel::Why(uint64_t now_us) const
{
    std::string reads;

    for (uint64_t read = 0; read < reads_.size(); read++)
        if (IsWaiting(read))
            reads += (reads.empty() ? "" : "; ") + DescribeRead(read);
    return "the time is " + ShowUs(now_us) + ", the credit is " +
           std::to_string(Credit()) + " (a hedged request costs 1,000), and " +
           (reads.empty() ? "no read is waiting"
                          : "these reads are waiting: " + reads);
}

// ---- The student's hedge object and the model together ----

uint64_t HedgeTwin::Begin(uint64_t now_us,
                          const std::vector<uint32_t> &replicas)
{
    const Latencies first = model.First();
    uint64_t read = 0, delay_us = config.first_us;

    if (first.latencies_us.size() >= HEDGE_LEARNED) {
        const uint64_t right = first.Percentile(config.per_million);

        delay_us = seen.Delay(config.per_million);
        t->Expect(IsNear(delay_us, right),
                  "the " + ShowShare(config.per_million) +
                      " quantile of hedge_first is " + ShowUs(right) +
                      ", to within 1 %",
                  ShowUs(delay_us));
    }
    t->ExpectCode(DYN_OK, seen.Begin(now_us, replicas, &read), "hedge_begin");
    const uint64_t number = model.Begin(now_us, replicas, delay_us);
    t->Expect(read == number, "read " + std::to_string(number),
              "read " + std::to_string(read));
    return number;
}

bool HedgeTwin::Due(uint64_t now_us)
{
    const std::string why = model.Why(now_us);
    const std::optional<HedgedRequest> second = seen.Due(now_us),
                                       right = model.Due(now_us);

    t->Expect(second.has_value() == right.has_value() &&
                  (!right || (second->read == right->read &&
                              second->replica == right->replica)),
              ShowHedgedRequest(right) + "; " + why, ShowHedgedRequest(second));
    return right.has_value();
}

void HedgeTwin::AskAll(uint64_t now_us)
{
    while (Due(now_us))
        continue;
}

void HedgeTwin::Next() const
{
    const std::optional<uint64_t> at_us = seen.Next(), right = model.Next();
    const auto show = [](const std::optional<uint64_t> &us) {
        return us ? ShowUs(*us) : "DYN_ENOENT";
    };

    t->Expect(at_us == right, show(right) + ": " + model.WhyNext(),
              show(at_us));
}

void HedgeTwin::Answer(uint64_t read, uint32_t replica, uint64_t now_us)
{
    const int code = seen.Answered(read, replica, now_us);

    const bool right = model.Answered(read, replica, now_us);

    t->Expect(code == (right ? DYN_OK : DYN_ENOENT),
              right ? "DYN_OK: replica " + std::to_string(replica) +
                          " was queried for read " + std::to_string(read) +
                          " and had not replied yet"
                    : "DYN_ENOENT: read " + std::to_string(read) +
                          " is not waiting for a reply from replica " +
                          std::to_string(replica),
              CodeText(code));
}

void HedgeTwin::GiveUp(uint64_t read, uint64_t now_us)
{
    const int code = seen.GiveUp(read, now_us);
    const bool right = model.GiveUp(read, now_us);

    t->Expect(code == (right ? DYN_OK : DYN_ENOENT),
              right ? "DYN_OK: read " + std::to_string(read) +
                          " is in progress, because a queried replica has "
                          "not replied yet"
                    : "DYN_ENOENT: read " + std::to_string(read) +
                          " is not in progress",
              CodeText(code));
}

void HedgeTwin::Coordinator() const
{
    const std::optional<uint32_t> replica = seen.Coordinator(),
                                  right = model.Coordinator();
    const auto show = [](const std::optional<uint32_t> &who) {
        return who ? "replica " + std::to_string(*who) : "DYN_ENOENT";
    };

    t->Expect(replica == right,
              right ? show(right) +
                          ", which replied first to the latest answered read"
                    : "DYN_ENOENT, because no read has received a reply",
              show(replica));
}

void HedgeTwin::ExpectLatency() const
{
    ExpectTimes(*t, seen.Latency(), HistogramOf(model.Latency()),
                "hedge_latency",
                "from the start of each read until the first reply arrived "
                "or the read was abandoned");
}

void HedgeTwin::ExpectFirst() const
{
    ExpectTimes(*t, seen.First(), HistogramOf(model.First()), "hedge_first",
                "from the start of each read until its first replica replied "
                "or the read was abandoned");
}

// ---- Simulated workloads ----

namespace
{

// A discrete-event simulation of the replicas and the replies in flight.
class HedgeSimulation
{
  public:
    HedgeSimulation(Trial &t, StudentHedge *hedge, const Workload &workload)
        : t_(t), hedge_(hedge), workload_(workload),
          answered_(workload.reads, false)
    {
    }

    WorkloadResult Run()
    {
        while (begun_ < workload_.reads || !in_flight_.empty())
            Step();
        std::sort(result_.latencies_us.begin(), result_.latencies_us.end());
        return result_;
    }

  private:
    using ReplicaAnswer =
        // arrival time, read, replica
        std::tuple<uint64_t, uint64_t, uint32_t>;

    // Processes the next event, which is a new read, a reply or a hedged
    // request.
    void Step()
    {
        const uint64_t next_read_us = begun_ < workload_.reads
                                          ? begun_ * workload_.interval_us
                                          : UINT64_MAX;
        const uint64_t next_reply_us =
            in_flight_.empty() ? UINT64_MAX : std::get<0>(in_flight_.top());
        const std::optional<uint64_t> second =
            hedge_ != nullptr ? hedge_->Next() : std::nullopt;

        if (second && *second < std::min(next_read_us, next_reply_us)) {
            now_ = std::max(now_, *second);
            t_.Expect(SendHedgedRequests() > 0,
                      "hedge_due returns a replica at " + ShowUs(now_) +
                          ", as hedge_next predicted (both must use the "
                          "delay that was fixed when the read started)",
                      "DYN_ENOENT");
            return;
        }
        now_ = std::min(next_read_us, next_reply_us);
        if (next_reply_us == now_)
            TakeAnswer();
        else
            Begin();
        SendHedgedRequests();
    }

    void TakeAnswer()
    {
        const auto [at, read, replica] = in_flight_.top();

        in_flight_.pop();
        if (hedge_ != nullptr)
            t_.ExpectCode(DYN_OK, hedge_->Answered(read, replica, now_),
                          "hedge_answered");
        if (!answered_[read])
            result_.latencies_us.push_back(at - read * workload_.interval_us);
        answered_[read] = true;
    }

    void Begin()
    {
        const auto first = static_cast<uint32_t>(begun_ % 3);
        uint64_t read = begun_;

        if (hedge_ != nullptr)
            t_.ExpectCode(
                DYN_OK,
                hedge_->Begin(now_, {first, (first + 1) % 3, (first + 2) % 3},
                              &read),
                "hedge_begin");
        t_.Expect(read == begun_, "read " + std::to_string(begun_),
                  "read " + std::to_string(read));
        in_flight_.emplace(now_ + workload_.service(begun_, first, now_),
                           begun_, first);
        begun_++;
    }

    uint64_t SendHedgedRequests()
    {
        uint64_t asked = 0;

        while (hedge_ != nullptr) {
            const std::optional<HedgedRequest> due = hedge_->Due(now_);

            if (!due)
                break;
            t_.Expect(due->read < begun_ && !answered_[due->read],
                      "hedge_due returns a read that has no reply yet",
                      "read " + std::to_string(due->read));
            // The host is untrusted, so validate the replica before using it as
            // an index.
            t_.Expect(due->replica == (due->read + 1) % 3,
                      "the hedged request for read " +
                          std::to_string(due->read) +
                          " goes to its second replica, " +
                          std::to_string((due->read + 1) % 3),
                      "replica " + std::to_string(due->replica));
            asked++;
            result_.hedges++;
            t_.Expect(result_.hedges <= workload_.reads,
                      "each read sends at most one hedged request",
                      std::to_string(result_.hedges) + " hedged requests for " +
                          std::to_string(workload_.reads) + " reads");
            in_flight_.emplace(
                now_ + workload_.service(due->read, due->replica, now_),
                due->read, due->replica);
        }
        return asked;
    }

    Trial &t_;
    StudentHedge *hedge_;
    const Workload &workload_;
    std::priority_queue<ReplicaAnswer, std::vector<ReplicaAnswer>,
                        std::greater<>>
        in_flight_;
    std::vector<bool> answered_;
    WorkloadResult result_;
    uint64_t begun_ = 0, now_ = 0;
};

} // namespace

WorkloadResult SimulateReads(Trial &t, StudentHedge *hedge,
                             const Workload &workload)
{
    return HedgeSimulation(t, hedge, workload).Run();
}

} // namespace judge
