#include "lab5-tail/hedge_model.h"

#include "judge/api/contract_checks.h"

#include <algorithm>
#include <queue>
#include <tuple>
#include <utility>

namespace judge
{

// ---- The guarantees ----

constexpr uint64_t kHedgeCost = 1000; // credit used by one hedged request

void CheckedHedge::AllowDelay(Read &read, size_t samples) const
{
    const uint64_t end_us = read.begun_us + delays_[samples];
    const uint64_t error = samples < HEDGE_LEARNED ? 0 : delays_[samples] / 100;

    read.earliest_us = std::min(read.earliest_us, end_us - error);
    read.latest_us = std::max(read.latest_us, end_us + error);
}

void CheckedHedge::RecordFirst(uint64_t us)
{
    first_.Record(us, 1);
    delays_.push_back(first_.Count() < HEDGE_LEARNED
                          ? config_.first_us
                          : first_.Percentile(config_.per_million));
    for (Read &read : reads_)
        AllowDelay(read, first_.Count());
}

void CheckedHedge::Advance(uint64_t now_us)
{
    now_us_ = now_us;
    for (Read &read : reads_)
        if (min_credit_ < kHedgeCost && read.earliest_us <= now_us)
            read.must_hedge = false;
}

void CheckedHedge::ExpectNoneDueBefore(uint64_t at_us,
                                       const std::string &result) const
{
    for (size_t i = 0; i < reads_.size() && min_credit_ >= kHedgeCost; i++)
        if (const Read &read = reads_[i];
            read.must_hedge && std::max(read.latest_us, now_us_) < at_us)
            t_.Fail(Format("a hedged request is due by {}, when the delay of "
                           "read {} has expired; the credit is at least {}",
                           ShowUs(read.latest_us), i, min_credit_),
                    result);
}

uint64_t CheckedHedge::Begin(uint64_t now_us,
                             const std::vector<uint32_t> &replicas)
{
    const bool has_second = replicas.size() > 1;
    Read read = {now_us, replicas, {replicas[0]}, has_second, has_second};
    uint64_t number = 0;

    Advance(now_us);
    call("hedge_begin", [&] { return seen.Begin(now_us, replicas, &number); });
    t_.Expect(number == reads_.size(), Format("read {}", reads_.size()),
              Format("read {}", number));
    for (size_t age = 0; age <= HEDGE_LEARNED && age < delays_.size(); age++)
        AllowDelay(read, first_.Count() - age);
    reads_.push_back(read);
    if (has_second)
        min_credit_ =
            std::min<uint64_t>(min_credit_ + config_.budget, HEDGE_CREDIT);
    // Overfilling the bucket by a fraction of a request is harmless.
    max_credit_ =
        std::min(max_credit_ + config_.budget, HEDGE_CREDIT + kHedgeCost - 1);
    return number;
}

bool CheckedHedge::Due(uint64_t now_us)
{
    const std::optional<uint64_t> next_us = Next();
    HedgedRequest request = {};

    Advance(now_us);
    if (!call.Found("hedge_due", [&] { return seen.Due(now_us, &request); })) {
        ExpectNoneDueBefore(now_us + 1, "DYN_ENOENT");
        if (next_us && *next_us <= now_us)
            t_.Fail("a hedged request, because hedge_next returned " +
                        ShowUs(*next_us),
                    "DYN_ENOENT");
        return false;
    }
    const std::string result =
        Format("a hedged request to replica {} for read {}", request.replica,
               request.read);

    t_.Expect(request.read < reads_.size() && reads_[request.read].may_hedge,
              "a read is hedged at most once, and only if it has a second "
              "replica and is waiting for its first reply",
              result);
    Read &read = reads_[request.read];

    t_.Expect(std::count(read.replicas.begin() + 1, read.replicas.end(),
                         request.replica) > 0,
              "the request goes to one of the read's other replicas", result);
    t_.Expect(
        now_us >= read.earliest_us,
        "the read is not hedged during its delay, which lasts at least until " +
            ShowUs(read.earliest_us),
        result);
    t_.Expect(
        max_credit_ >= kHedgeCost,
        Format("DYN_ENOENT, because the credit is at most {}", max_credit_),
        result);
    read.may_hedge = read.must_hedge = false;
    read.in_flight.insert(request.replica);
    min_credit_ -= std::min(min_credit_, kHedgeCost);
    max_credit_ -= kHedgeCost;
    return true;
}

void CheckedHedge::AskAll(uint64_t now_us)
{
    while (Due(now_us))
        continue;
}

std::optional<uint64_t> CheckedHedge::Next() const
{
    const std::optional<uint64_t> at_us = seen.Next();
    uint64_t earliest_us = UINT64_MAX;

    ExpectNoneDueBefore(at_us.value_or(UINT64_MAX),
                        at_us ? ShowUs(*at_us) : "DYN_ENOENT");
    for (const Read &read : reads_)
        if (read.may_hedge)
            earliest_us = std::min(earliest_us, read.earliest_us);
    if (at_us && std::max(*at_us, now_us_) < earliest_us)
        t_.Fail(earliest_us == UINT64_MAX
                    ? "DYN_ENOENT, because no read is waiting to be hedged"
                    : "no read's delay expires before " + ShowUs(earliest_us),
                ShowUs(*at_us));
    return at_us;
}

bool CheckedHedge::Answer(uint64_t number, uint32_t replica, uint64_t now_us)
{
    Read &read = reads_.at(number);
    const auto answer = [&] { return seen.Answered(number, replica, now_us); };

    Advance(now_us);
    if (read.in_flight.erase(replica) == 0) {
        call.Found("hedge_answered", answer);
        return false;
    }
    call("hedge_answered", answer);
    if (replica == read.replicas[0])
        RecordFirst(now_us - read.begun_us);
    if (!read.answered)
        latency_.Record(now_us - read.begun_us, 1);
    read.may_hedge = read.must_hedge = false;
    return !std::exchange(read.answered, true);
}

void CheckedHedge::GiveUp(uint64_t number, uint64_t now_us)
{
    Read &read = reads_.at(number);
    const auto give_up = [&] { return seen.GiveUp(number, now_us); };

    Advance(now_us);
    if (read.in_flight.empty()) {
        call.Found("hedge_give_up", give_up);
        return;
    }
    call("hedge_give_up", give_up);
    if (read.in_flight.contains(read.replicas[0]))
        RecordFirst(now_us - read.begun_us);
    if (!read.answered)
        latency_.Record(now_us - read.begun_us, 1);
    read.may_hedge = read.must_hedge = false;
    read.in_flight.clear();
}

void CheckedHedge::ExpectLatency() const
{
    ExpectTimes(t_, seen.Latency(), latency_, "hedge_latency",
                "from the start of each read until the first reply arrived "
                "or the read was abandoned");
}

void CheckedHedge::ExpectFirst() const
{
    ExpectTimes(t_, seen.First(), first_, "hedge_first",
                "from the start of each read until its first replica replied "
                "or the read was abandoned");
}

void CheckedHedge::ExpectCoordinator(uint32_t replica) const
{
    const std::optional<uint32_t> chosen = seen.Coordinator();

    t_.Expect(
        chosen == replica,
        Format("replica {}, which has just sent a read's first reply", replica),
        chosen ? Format("replica {}", *chosen) : "DYN_ENOENT");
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
        std::ranges::sort(result_.latencies_us);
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
                          ", as hedge_next predicted",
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
        t_.Expect(read == begun_, Format("read {}", begun_),
                  Format("read {}", read));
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
                      Format("read {}", due->read));
            // The host is untrusted, so validate the replica before using it as
            // an index.
            t_.Expect(due->replica < 3 && due->replica != due->read % 3,
                      "the request goes to one of the read's other replicas",
                      Format("replica {}", due->replica));
            asked++;
            result_.hedges++;
            t_.Expect(result_.hedges <= workload_.reads,
                      "each read sends at most one hedged request",
                      Format("{} hedged requests for {} reads", result_.hedges,
                             workload_.reads));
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
