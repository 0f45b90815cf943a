#include "lab5-tail/hedge_model.h"

#include "harness/api/contract_checks.h"

#include <algorithm>
#include <queue>
#include <tuple>

namespace judge
{

namespace
{

constexpr uint64_t kSecondCosts = 1000; // credit used by one hedged request

std::string ShowSecond(const std::optional<Second> &second)
{
    if (!second)
        return "no node is to be asked (DYN_ENOENT)";
    return "replica " + std::to_string(second->replica) +
           " is to be asked too, for read " + std::to_string(second->read);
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

    if (credit_ < kSecondCosts)
        return found;
    for (auto at = reads_.begin(); at != reads_.end(); ++at) {
        const Read &read = at->second;

        if (read.replicas.size() == 2 && !read.asked && !read.answered[0] &&
            (found == reads_.end() || read.due_us < found->second.due_us))
            found = at;
    }
    return found;
}

std::optional<Second> HedgeModel::Due(uint64_t now_us)
{
    const auto at = Waiting();

    if (at == reads_.end() || at->second.due_us > now_us)
        return std::nullopt;
    reads_[at->first].asked = true;
    credit_ -= kSecondCosts;
    return Second{at->first, at->second.replicas[1]};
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

    if (credit_ < kSecondCosts)
        return "the credit is " + std::to_string(credit_) + ", below 1,000";
    if (at == reads_.end())
        return "no read waits for a second replica";
    return "when hedge_due may name " + InWords(at->first, at->second);
}

std::string HedgeModel::InWords(uint64_t number, const Read &read)
{
    return "read " + std::to_string(number) + ", which began at " +
           ShowUs(read.begun_us) + " and has a delay of " +
           ShowUs(read.due_us - read.begun_us);
}

std::string HedgeModel::Why(uint64_t now_us) const
{
    std::string reads;

    for (const auto &[number, read] : reads_)
        if (read.replicas.size() == 2 && !read.asked && !read.answered[0])
            reads += (reads.empty() ? "" : "; ") + InWords(number, read);
    return "it is " + ShowUs(now_us) + ", the credit is " +
           std::to_string(credit_) + ", of which one costs 1,000, and " +
           (reads.empty() ? "no read waits"
                          : "these may ask a second replica: " + reads);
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
                  "of the times of first requests, the percentile of " +
                      ShowShare(config.per_million) + ": " + ShowUs(right) +
                      ", to 1 %",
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
    const std::optional<Second> second = seen.Due(now_us),
                                right = model.Due(now_us);

    t->Expect(second.has_value() == right.has_value() &&
                  (!right || (second->read == right->read &&
                              second->replica == right->replica)),
              ShowSecond(right) + "; " + why, ShowSecond(second));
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
              right
                  ? "DYN_OK: replica " + std::to_string(replica) +
                        " was asked for read " + std::to_string(read) +
                        " and had not answered, so that the read was under way"
                  : "DYN_ENOENT: read " + std::to_string(read) +
                        " waits for no answer of replica " +
                        std::to_string(replica),
              CodeText(code));
}

void HedgeTwin::GiveUp(uint64_t read, uint64_t now_us)
{
    const int code = seen.GiveUp(read, now_us);
    const bool right = model.GiveUp(read, now_us);

    t->Expect(code == (right ? DYN_OK : DYN_ENOENT),
              right ? "DYN_OK: read " + std::to_string(read) +
                          " has begun, and not all that were asked for it "
                          "have answered"
                    : "DYN_ENOENT: read " + std::to_string(read) +
                          " is not under way",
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
              right
                  ? show(right) + ", which gave the latest of all first answers"
                  : "no read was answered (DYN_ENOENT)",
              show(replica));
}

void HedgeTwin::ExpectLatency() const
{
    ExpectTimes(*t, seen.Latency(), model.Latency(), "hedge_latency",
                "from each read's beginning to its first answer, or until it "
                "was given up without any");
}

void HedgeTwin::ExpectFirst() const
{
    ExpectTimes(*t, seen.First(), model.First(), "hedge_first",
                "from each read's beginning to its first replica's answer, or "
                "until it was given up without that");
}

// ---- Simulated workloads ----

namespace
{

// A discrete-event simulation of the replicas and the replies in flight.
class Playing
{
  public:
    Playing(Trial &t, StudentHedge *hedge, const Population &population)
        : t_(t), hedge_(hedge), of_(population),
          answered_(population.reads, false)
    {
    }

    Played Run()
    {
        while (begun_ < of_.reads || !coming_.empty())
            Step();
        std::sort(played_.latencies_us.begin(), played_.latencies_us.end());
        return played_;
    }

  private:
    using ReplicaAnswer =
        // arrival time, read, replica
        std::tuple<uint64_t, uint64_t, uint32_t>;

    // Processes the next event, which is a new read, a reply or a hedged
    // request.
    void Step()
    {
        const uint64_t begins =
            begun_ < of_.reads ? begun_ * of_.interval_us : UINT64_MAX;
        const uint64_t comes =
            coming_.empty() ? UINT64_MAX : std::get<0>(coming_.top());
        const std::optional<uint64_t> second =
            hedge_ != nullptr ? hedge_->Next() : std::nullopt;

        if (second && *second < std::min(begins, comes)) {
            now_ = std::max(now_, *second);
            t_.Expect(AskSeconds() > 0,
                      "that hedge_due names a replica to ask at " +
                          ShowUs(now_) +
                          ", as hedge_next has said: both go by the delay that "
                          "a read had when it began",
                      "nobody");
            return;
        }
        now_ = std::min(begins, comes);
        if (comes == now_)
            TakeAnswer();
        else
            Begin();
        AskSeconds();
    }

    void TakeAnswer()
    {
        const auto [at, read, replica] = coming_.top();

        coming_.pop();
        if (hedge_ != nullptr)
            t_.ExpectCode(DYN_OK, hedge_->Answered(read, replica, now_),
                          "hedge_answered");
        if (!answered_[read])
            played_.latencies_us.push_back(at - read * of_.interval_us);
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
        coming_.emplace(now_ + of_.service(begun_, first, now_), begun_, first);
        begun_++;
    }

    uint64_t AskSeconds()
    {
        uint64_t asked = 0;

        while (hedge_ != nullptr) {
            const std::optional<Second> due = hedge_->Due(now_);

            if (!due)
                break;
            t_.Expect(due->read < begun_ && !answered_[due->read],
                      "that hedge_due names a read that has no answer yet",
                      "read " + std::to_string(due->read));
            // The host is untrusted, so validate the replica before using it as
            // an index.
            t_.Expect(due->replica == (due->read + 1) % 3,
                      "that read " + std::to_string(due->read) +
                          " asks its second replica, " +
                          std::to_string((due->read + 1) % 3),
                      "replica " + std::to_string(due->replica));
            asked++;
            played_.seconds++;
            t_.Expect(played_.seconds <= of_.reads,
                      "that a read asks one second replica at most",
                      std::to_string(played_.seconds) + " second requests of " +
                          std::to_string(of_.reads) + " reads");
            coming_.emplace(now_ + of_.service(due->read, due->replica, now_),
                            due->read, due->replica);
        }
        return asked;
    }

    Trial &t_;
    StudentHedge *hedge_;
    const Population &of_;
    std::priority_queue<ReplicaAnswer, std::vector<ReplicaAnswer>,
                        std::greater<>>
        coming_;
    std::vector<bool> answered_;
    Played played_;
    uint64_t begun_ = 0, now_ = 0;
};

} // namespace

Played Play(Trial &t, StudentHedge *hedge, const Population &population)
{
    return Playing(t, hedge, population).Run();
}

} // namespace judge
