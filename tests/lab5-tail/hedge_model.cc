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

} // namespace

// ---- The model ----

uint64_t HedgeModel::Begin(uint64_t now_us,
                           const std::vector<uint32_t> &replicas,
                           uint64_t delay_us)
{
    Read &read = reads_[next_];

    read.begun_us = now_us;
    read.due_us = now_us + delay_us;
    read.replicas.assign(replicas.begin(),
                         replicas.begin() +
                             std::min<std::ptrdiff_t>(2, replicas.size()));
    credit_ = std::min<uint64_t>(HEDGE_CREDIT, credit_ + config_.budget);
    return next_++;
}

HedgeModel::Reads::const_iterator HedgeModel::Waiting() const
{
    auto found = reads_.end();

    if (credit_ < kHedgeCost)
        return found;
    for (auto at = reads_.begin(); at != reads_.end(); ++at) {
        const Read &read = at->second;

        if (read.replicas.size() == 2 && !read.asked && !read.answered[0] &&
            (found == reads_.end() || read.due_us < found->second.due_us))
            found = at;
    }
    return found;
}

std::optional<HedgedRequest> HedgeModel::Due(uint64_t now_us)
{
    const auto at = Waiting();

    if (at == reads_.end() || at->second.due_us > now_us)
        return std::nullopt;
    reads_[at->first].asked = true;
    credit_ -= kHedgeCost;
    return HedgedRequest{at->first, at->second.replicas[1]};
}

std::optional<uint64_t> HedgeModel::Next() const
{
    const auto at = Waiting();

    if (at == reads_.end())
        return std::nullopt;
    return at->second.due_us;
}

bool HedgeModel::Answered(uint64_t number, uint32_t replica, uint64_t now_us)
{
    const auto found = reads_.find(number);

    if (found == reads_.end())
        return false;
    Read &read = found->second;
    const size_t by = replica == read.replicas[0] ? 0 : 1;
    if (by == 1 && (!read.asked || replica != read.replicas[1]))
        return false;
    if (read.answered[by])
        return false;
    if (by == 0)
        first_.Record(now_us - read.begun_us, 1);
    if (!read.answered[1 - by]) {
        latency_.Record(now_us - read.begun_us, 1);
        coordinator_ = replica;
    }
    read.answered[by] = true;
    if (read.answered[0] && (!read.asked || read.answered[1]))
        reads_.erase(found);
    return true;
}

bool HedgeModel::GiveUp(uint64_t number, uint64_t now_us)
{
    const auto found = reads_.find(number);

    if (found == reads_.end())
        return false;
    const Read &read = found->second;
    if (!read.answered[0])
        first_.Record(now_us - read.begun_us, 1);
    if (!read.answered[0] && !read.answered[1])
        latency_.Record(now_us - read.begun_us, 1);
    reads_.erase(found);
    return true;
}

std::string HedgeModel::WhyNext() const
{
    const auto at = Waiting();

    if (credit_ < kHedgeCost)
        return "the credit is " + std::to_string(credit_) + ", below 1,000";
    if (at == reads_.end())
        return "no read is waiting to query a second replica";
    return "the next hedged request is for " +
           DescribeRead(at->first, at->second);
}

std::string HedgeModel::DescribeRead(uint64_t number, const Read &read)
{
    return "read " + std::to_string(number) + ", which started at " +
           ShowUs(read.begun_us) + " with a delay of " +
           ShowUs(read.due_us - read.begun_us);
}

std::string HedgeModel::Why(uint64_t now_us) const
{
    std::string reads;

    for (const auto &[number, read] : reads_)
        if (read.replicas.size() == 2 && !read.asked && !read.answered[0])
            reads += (reads.empty() ? "" : "; ") + DescribeRead(number, read);
    return "the time is " + ShowUs(now_us) + ", the credit is " +
           std::to_string(credit_) + " (a hedged request costs 1,000), and " +
           (reads.empty() ? "no read is waiting"
                          : "these reads are waiting: " + reads);
}

// ---- The student's hedge object and the model together ----

uint64_t HedgeTwin::Begin(uint64_t now_us,
                          const std::vector<uint32_t> &replicas)
{
    uint64_t read = 0, delay_us = config.first_us;

    if (model.Learned()) {
        const uint64_t right = model.First().Percentile(config.per_million);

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
    ExpectTimes(*t, seen.Latency(), model.Latency(), "hedge_latency",
                "from the start of each read until the first reply arrived "
                "or the read was abandoned");
}

void HedgeTwin::ExpectFirst() const
{
    ExpectTimes(*t, seen.First(), model.First(), "hedge_first",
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
