// register_states_public_test.cc: explores the schedules of a get, starting
// from every combination of versions on three replicas.
#include "lab2-quorum/register_fixture.h"

#include <algorithm>

namespace judge
{
namespace
{

// ---- Part B ----

// The test plays three replicas of "x", with R = W = 2. The value of each
// version is its counter.
class ScheduledGet
{
  public:
    ScheduledGet(Trial &t, SingleNode *node, std::map<node_id, uint64_t> held)
        : t_(t), node_(*node), held_(std::move(held))
    {
        for (const auto &[replica, counter] : held_)
            story_ += "\nnode " + std::to_string(replica) +
                      " starts with version " + std::to_string(counter);
    }

    // Step i delivers the pending reply with index (*schedule)[i], or else the
    // oldest one. Advances to the next schedule, or returns false after the
    // last.
    bool Run(std::vector<size_t> *schedule)
    {
        constexpr size_t kMaxSteps = 40, kMaxVariedSteps = 5;
        const uint64_t completed = MajorityVersion();
        std::vector<size_t> widths;

        Collect(node_.Get("x"));
        schedule->resize(kMaxSteps);
        for (size_t step = 0; !node_.Replied(); step++) {
            Expect(step < kMaxSteps, "the get completes", "it got no reply");
            if (step < kMaxVariedSteps)
                widths.push_back(pending_.size());
            if (pending_.empty())
                Collect(node_.Wait(kHealthyMs / 4));
            else
                Deliver((*schedule)[step] % pending_.size());
        }
        CheckResult(completed);
        while (!widths.empty() &&
               ++(*schedule)[widths.size() - 1] >= widths.back())
            widths.pop_back();
        schedule->resize(widths.size());
        return !widths.empty();
    }

  private:
    // Returns the highest version that every later read quorum will find.
    uint64_t MajorityVersion() const
    {
        std::vector<uint64_t> counters;

        for (const auto &[replica, counter] : held_)
            counters.push_back(counter);
        std::sort(counters.begin(), counters.end());
        return counters[1];
    }

    void Collect(const SentMessages &sent)
    {
        for (const auto &each : sent)
            if (held_.count(each.first) > 0)
                pending_.push_back(each);
    }

    void Deliver(size_t index)
    {
        const auto [replica, request] = pending_[index];
        uint64_t &counter = held_[replica];

        pending_.erase(pending_.begin() + long(index));
        story_ += "\nnode " + std::to_string(replica);
        if (request.kind == MESSAGE_STORE) {
            story_ += " acknowledges the write-back of version " +
                      std::to_string(request.version.counter);
            counter = std::max(counter, request.version.counter);
        } else {
            story_ +=
                " replies to the read with version " + std::to_string(counter);
        }
        Collect(node_.Tell(replica,
                           ReplyTo(request, {counter, held_.begin()->first},
                                   std::to_string(counter))));
    }

    void CheckResult(uint64_t completed)
    {
        const uint64_t returned =
            std::strtoull(node_.RepliedValue().c_str(), nullptr, 10);
        const std::string seen = "it returned " + Quoted(node_.RepliedValue());

        Expect(node_.Replied() == DYN_OK, "the get succeeds",
               "it returned " + CodeName(*node_.Replied()));
        t_.Guards(Harm::Unsafe);
        Expect(returned >= completed,
               "the get returns version " + std::to_string(completed) +
                   " or a newer one",
               seen);
        Expect(returned <= MajorityVersion(),
               "a get returns a version only after two replicas have stored "
               "that version or a newer one",
               seen + ", which a later get can miss");
        t_.Guards(Harm::None);
    }

    void Expect(bool holds, const std::string &expected,
                const std::string &seen)
    {
        if (holds)
            return;
        Violation violation = t_.ViolationOf(
            expected, seen + ". Each version's value is its number." + story_);

        violation.is_summary = true; // the trace would include all earlier gets
        throw violation;
    }

    Trial &t_;
    SingleNode &node_;
    std::map<node_id, uint64_t> held_; // each replica's counter
    SentMessages pending_;
    std::string story_;
};

// Catches mistakes that need three different versions, or a read reply that
// arrives during the write-back. Random runs rarely produce these.
GRADED_WORLD(Register, GetIsSafeFromAnyReplicaStates, /*cases=*/1,
             /*explored=*/0,
             "A get is linearizable whichever versions the replicas hold, and "
             "in whatever order they reply.")
{
    const Setup setup = RegisterOf(/*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/2);
    const std::vector<node_id> ids = IdsOf(ReplicasOf(setup, "x"));
    const std::vector<uint64_t> patterns[] = {
        {1, 1, 1}, {1, 1, 2}, {1, 2, 2}, {1, 2, 3}};

    for (std::vector<uint64_t> ranks : patterns)
        do {
            SingleNode node(t, NonReplicaOf(setup));
            std::vector<size_t> schedule;
            uint64_t base = 0; // grows, because the node may remember versions

            while (ScheduledGet(t, &node,
                                {{ids[0], base + ranks[0]},
                                 {ids[1], base + ranks[1]},
                                 {ids[2], base + ranks[2]}})
                       .Run(&schedule))
                base += 10;
            node.Close();
        } while (std::next_permutation(ranks.begin(), ranks.end()));
}

} // namespace
} // namespace judge
