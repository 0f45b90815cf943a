// register_states_public_test.cc: explores the schedules of a get, starting
// from every combination of versions on three replicas.
#include "lab2-quorum/script_fixture.h"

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
    ScheduledGet(Trial &t, SingleNode *node, uint64_t timeout_ms,
                 const std::map<node_id, uint64_t> &counters)
        : t_(t), node_(*node), timeout_ms_(timeout_ms)
    {
        for (const auto &[replica, counter] : counters) {
            ids_.push_back(replica);
            replicas_.Store(replica,
                            {{counter, ids_[0]}, std::to_string(counter)});
            story_ +=
                Format("\nnode {} starts with version {}", replica, counter);
        }
    }

    // Step i delivers the pending reply with index (*schedule)[i], or else the
    // oldest one. Advances to the next schedule, or returns false after the
    // last.
    bool Run(std::vector<size_t> *schedule)
    {
        // These bound the number of schedules, however much the node sends.
        constexpr size_t kMaxVariedSteps = 5, kMaxWidth = 5;
        // Time passes while the node is idle, and also after every
        // kStepsPerTick deliveries.
        constexpr size_t kStepsPerTick = 40;
        constexpr uint64_t kTickMs = kHealthyMs / 4;
        const uint64_t completed = MajorityVersion();
        std::vector<size_t> widths;
        uint64_t age_ms = 0;

        Collect(node_.Get("x"));
        schedule->resize(kMaxVariedSteps);
        for (size_t step = 0; !node_.Replied(); step++) {
            const bool is_varied = step < kMaxVariedSteps;

            Expect(age_ms <= timeout_ms_, "the get completes",
                   "it got no reply");
            if (is_varied)
                widths.push_back(std::min(pending_.size(), kMaxWidth));
            if (pending_.empty() || (step + 1) % kStepsPerTick == 0) {
                Collect(node_.Wait(kTickMs));
                age_ms += kTickMs;
            } else {
                Deliver(is_varied ? (*schedule)[step] % pending_.size() : 0);
            }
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
    uint64_t MajorityVersion()
    {
        std::vector<uint64_t> counters;

        for (const node_id replica : ids_)
            counters.push_back(replicas_.CopyOf(replica).stamp.counter);
        std::ranges::sort(counters);
        return counters[1];
    }

    void Collect(const SentMessages &sent)
    {
        for (const auto &[to, message] : sent)
            if (ReplyKindOf(message.kind) && std::ranges::contains(ids_, to))
                pending_.emplace_back(to, message);
    }

    void Deliver(size_t index)
    {
        const auto [replica, request] = pending_[index];
        const OwnedMessage reply = replicas_.Reply(replica, request);

        pending_.erase(pending_.begin() + long(index));
        story_ += Format("\nnode {}{}{}", replica,
                         request.kind == MESSAGE_STORE
                             ? " acknowledges the write-back of version "
                             : " replies to the read with version ",
                         reply.version.counter);
        Collect(node_.Tell(replica, reply));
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
               Format("the get returns version {} or a newer one", completed),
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
    uint64_t timeout_ms_;
    std::vector<node_id> ids_;
    Replicas replicas_;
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

            while (ScheduledGet(t, &node, 2 * BudgetMs(setup),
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
