// replica_public_test.cc: public tests that run a single node as a replica or
// as the coordinator of a get or put. The test takes the role of its peers.
#include "lab3-vclock/harm_fixture.h"
#include "simulator/student_program.h"

#include <algorithm>
#include <ranges>

namespace judge
{
namespace
{

// ---- Replicas ----

void ExpectReplicaReplies(Trial &t, const std::string &program)
{
    SingleNode node(t, NodeOf(StoreOf(program, /*nodes=*/3, kN3R2W2),
                              /*self=*/1));
    VersionSet model(program), other(program);
    const auto expect_set = [&](const std::string &what) {
        ExpectSameSet(t, AskVersions(t, &node, /*from=*/9, "x"), model.Bytes(),
                      what);
    };
    const auto merge = [&](const VersionSet &set) {
        const std::string what =
            Format("the set after merging {} into {}", ShowSet(set.Bytes()),
                   ShowSet(model.Bytes()));

        AskMerge(t, &node, /*from=*/2, "x", set.Bytes());
        model.Merge(set);
        expect_set(what);
    };

    expect_set("the set of a key that was never stored");
    AskMerge(t, &node, /*from=*/2, "y", "");
    const VersionSet first = other.Put({}, /*node=*/2, /*time_ms=*/5, "a");
    merge(first);
    merge(first);
    // The next set supersedes the first one, and has the same size.
    merge(other.Put(other.Context(), /*node=*/2, /*time_ms=*/6, "b"));
    merge(first);
    merge(VersionSet(program));
    merge(VersionSet(program).Put({}, /*node=*/3, /*time_ms=*/6, "b"));
    merge(VersionSet(program)
              .Put({}, /*node=*/4, /*time_ms=*/6, "")
              .Put({}, /*node=*/5, /*time_ms=*/6, "c"));
    merge(other.Put(other.Context(), /*node=*/6, /*time_ms=*/7,
                    std::string(1000, 'd')));
    node.CrashAndRestart();
    expect_set("the set after a restart");
    // Once "merged" has been sent, the set must be durable, no matter where in
    // the handler the node crashes.
    other.Put(model.Context(), /*node=*/3, /*time_ms=*/8, "e");
    const OwnedMessage request =
        MessageOf(MESSAGE_MERGE, /*operation=*/4, "x", other.Bytes());
    bool replied = false;
    for (size_t effects = 1; effects < 100 && !replied; effects++) {
        node.FailAfter(effects);
        replied =
            FindReply(node.Tell(/*from=*/2, request), /*requester=*/2, request)
                .has_value();
        node.CrashAndRestart();
        t.Guards(Harm::Unsafe);
        if (const std::string set = AskVersions(t, &node, /*from=*/9, "x");
            set != other.Bytes())
            ExpectSet(t, set, model.Bytes(),
                      "a crash during \"merge\" leaves the merged set or the "
                      "previous set");
        t.Guards(Harm::None);
    }
    if (replied)
        model.Merge(other);
    expect_set("the set is stored before \"merged\" is sent");
    merge(other);
    node.Close();
}

GRADED_WORLD(Replica, HandlesReadAndMergeRequests, /*cases=*/1, /*explored=*/0,
             "A replica replies to \"versions?\" with its set. It replies to "
             "\"merge\" with \"merged\" once it has stored the merged set.")
{
    ExpectReplicaReplies(t, "vclock");
}

// ---- Gets ----

// Generates the sets of `count` replicas. They may be empty, equal, concurrent
// or descendants of each other, and different sets often have the same size.
std::vector<VersionSet> ChooseReplicaSets(Trial &t, const std::string &program,
                                          size_t count)
{
    std::vector<VersionSet> sets;
    VersionSet chain(program); // successive writes through one node
    const bool only_chain = t.Choose(4) == 3;

    for (node_id i = 0; i < count; i++) {
        VersionSet set(program);

        for (uint64_t merges = i > 0 ? t.Choose(3) : 0; merges > 0; merges--)
            set.Merge(sets[t.Choose(i)]);
        switch (only_chain ? 4 : t.Choose(5)) {
        case 0:
            break;
        case 1:
            set.Put(set.Context(), 11 + i, /*time_ms=*/5, ValueName(i));
            break;
        case 2:
            set.Put({}, 11 + i, /*time_ms=*/5, ValueName(i));
            break;
        case 3:
            set = VersionSet(program).Put({}, 11 + i, /*time_ms=*/5,
                                          ValueName(i));
            break;
        default:
            set = chain.Put(chain.Context(), /*node=*/10, /*time_ms=*/5,
                            ValueName(i));
        }
        sets.push_back(set);
    }
    for (size_t i = count; i > 1; i--)
        std::swap(sets[i - 1], sets[t.Choose(i)]);
    return sets;
}

// Runs a get at a node that is not a replica, with R = N. The replicas reply
// with the given sets.
void ExpectGetReturnsMerge(Trial &t, const std::string &program,
                           const std::string &key,
                           const std::vector<VersionSet> &sets)
{
    constexpr size_t kMaxListedValues = 20;
    const auto n = static_cast<uint32_t>(sets.size());
    const Setup setup = StoreOf(program, /*nodes=*/n + 1, n, /*r=*/n, /*w=*/1);
    StudentProgram node(t, NodeOf(setup, RolesOf(setup, key).others[0]));
    VersionSet merged(program);
    std::string replies;
    size_t replied = 0;

    t.ExpectCode(DYN_OK, node.Open(), "open");
    const auto served = node.GetFromAllReplicas(key, [&] {
        const VersionSet &set = sets[replied++ % n];

        merged.Merge(set);
        replies += (replies.empty() ? "" : ", ") + ShowSet(set.Bytes());
        return set.Bytes();
    });
    const std::string get = "a get with the replies " + replies;
    t.Expect(served.replied == DYN_OK, get + " returns DYN_OK",
             served.replied ? CodeName(*served.replied) : "no reply");
    const std::multiset<std::string> values(served.values.begin(),
                                            served.values.end());
    t.Guards(HarmOfValues(values, merged.Values()));
    if (values != merged.Values() && values.size() > kMaxListedValues)
        FailWithDifference(t, "the result of " + get, "value",
                           QuotedValues(merged.Values()), QuotedValues(values));
    t.Expect(values == merged.Values(),
             get + " returns " + ShowValues(merged.Values()),
             "the get returned " + Count(values.size(), "value") + " for the " +
                 Count(merged.Values().size(), "concurrent version") +
                 " in its replies: " + ShowValues(values));
    const std::string context = ContextBytes(key, merged.Context());
    t.Guards(HarmOfClock(ClockInContext(served.context), merged.Context()));
    const size_t entries = ClockInContext(served.context).size();
    // An empty context is equivalent to one with an empty clock.
    t.Expect(
        served.context == context ||
            (served.context.empty() && merged.Context().empty()),
        Format("the context of {} is {}", get, ShowContext(key, context)),
        (entries > 0 && entries < merged.Context().size()
             ? Format(
                   "the context has only {} of the merged clock's {} entries: ",
                   entries, merged.Context().size())
             : "") +
            ShowContext(key, served.context));
    t.Guards(Harm::None);
    node.Close();
}

void ExpectGetsReturnMerges(Trial &t, const std::string &program)
{
    std::vector<VersionSet> sets(4, VersionSet(program));

    for (int i = 0; i < 12; i++)
        ExpectGetReturnsMerge(t, program, "x",
                              ChooseReplicaSets(t, program, t.Between(2, 4)));
    // These versions have equal and empty values. Their context has more than
    // VCLOCK_PAIRS_MAX entries, and the key's length needs two bytes.
    for (node_id i = 0; i < 4; i++) {
        Clock read;

        for (node_id k = 0; k < 6; k++)
            read[100 + 6 * i + k] = {uint64_t{1} << (4 * k), k};
        sets[i].Put(read, 11 + i, /*time_ms=*/7, i < 2 ? "same" : "");
    }
    ExpectGetReturnsMerge(t, program, std::string(KEY_SIZE_MAX, 'k'), sets);
}

GRADED_PROPERTY(Get, MergesReplies, /*cases=*/2,
                "A get merges the replies, and returns the values and the "
                "context of the merged set.")
{
    ExpectGetsReturnMerges(t, "vclock");
}

// Runs a get whose replies arrive in a random order, and at random times until
// just before the coordinator may discard the get. If the coordinator is a
// replica, it also receives other versions during the get.
void ExpectRepliesRepaired(Trial &t, const std::string &program)
{
    const auto n = static_cast<uint32_t>(t.Between(2, 5));
    Setup setup =
        StoreOf(program, /*nodes=*/5, n,
                /*r=*/static_cast<uint32_t>(t.Between(1, n)), /*w=*/1);
    const Roles roles = RolesOf(setup, "x");
    const bool is_replica = n == 5 || t.Choose(2) == 0;
    const node_id self = is_replica ? roles.replicas[0] : roles.others[0];
    const std::vector<VersionSet> sets = ChooseReplicaSets(t, program, n);
    std::vector<node_id> repliers;
    VersionSet replies(program), written(program);
    // The time left for late replies, once the client has its reply.
    std::optional<uint64_t> left_ms;

    setup.retry_ms = t.Choose(2) == 0 ? 50 : 300;
    setup.give_up_ms =
        static_cast<uint32_t>(setup.retry_ms * (1 + 2 * t.Choose(3)) / 2);
    // The time left for the first R replies.
    uint64_t until_deadline_ms = setup.give_up_ms - 2;
    SingleNode node(t, NodeOf(setup, self));
    Peers peers(&node);
    const auto check_completion = [&] {
        if (peers.replied && !left_ms)
            left_ms = setup.retry_ms - 1;
    };

    for (size_t i = 0; i < n; i++)
        peers.sets["x"][roles.replicas[i]] = sets[i].Bytes();
    if (is_replica) {
        AskMerge(t, &node, roles.replicas[1], "x", sets[0].Bytes());
        replies.Merge(sets[0]);
    }
    peers.Hold();
    peers.Answer(node.Get("x"));
    check_completion();
    for (size_t i = is_replica; i < n; i++) {
        const node_id from = roles.replicas[i];
        const uint64_t ms =
            t.Choose(3) * left_ms.value_or(until_deadline_ms) / 2;

        if (left_ms && t.Choose(5) == 4)
            continue; // this replica never replies
        peers.Run(ms);
        (left_ms ? *left_ms : until_deadline_ms) -= ms;
        if (is_replica && t.Choose(3) == 2) {
            const VersionSet set = VersionSet(program).Put(
                {}, 21 + i, /*time_ms=*/6, "new " + ValueName(i));

            peers.Answer(AskMerge(t, &node, from, "x", set.Bytes()));
            written.Merge(set);
        }
        repliers.push_back(from);
        replies.Merge(sets[i]);
        const SentMessages released = peers.Release(from);
        if (t.Between(1, 2) == 2)
            peers.Replay(released);
        check_completion();
    }
    peers.Run(RepairMs(setup));
    if (is_replica) {
        const std::string set = AskVersions(t, &node, roles.replicas[1], "x");

        peers.sets["x"][self] = set;
        repliers.push_back(self);
        t.Guards(Harm::Unsafe);
        for (const std::string &value : written.Values())
            t.Expect(ValuesOf(set).contains(value),
                     "read repair keeps the versions that the coordinator "
                     "stored during the get, such as " +
                         Quoted(value),
                     "its set is now " + ShowSet(set));
        t.Guards(Harm::None);
    }
    for (const node_id replica : repliers)
        for (const std::string &value : replies.Values())
            t.Expect(ValuesOf(peers.sets["x"][replica]).contains(value),
                     "every replica that replies within retry_ms of the get's "
                     "completion receives the merged set",
                     Format("node {} replied without {} and never received "
                            "that version. The merged set is {}, retry_ms is "
                            "{} and give_up_ms is {}",
                            replica, Quoted(value), ShowSet(replies.Bytes()),
                            setup.retry_ms, setup.give_up_ms));
    node.Close();
}

GRADED_WORLD(ReadRepair, HandlesRepliesInAnyOrder, /*cases=*/60,
             /*explored=*/200,
             "Every replica that replies within retry_ms of a get's completion "
             "ends up with the merge of all replies. Read repair never removes "
             "a version that the coordinator stored in the meantime.")
{
    ExpectRepliesRepaired(t, "vclock");
}

// A coordinator for key "x". Only one of the other replicas has the latest
// value. The test simulates those replicas and drops all repair messages.
class StaleCoordinator
{
  public:
    explicit StaleCoordinator(Trial &t)
        : setup(StoreOf("vclock", /*nodes=*/4, kN3R2W2)),
          roles(RolesOf(setup, "x")), node(t, NodeOf(setup, roles.replicas[0])),
          t_(t)
    {
    }

    // Withholds replies from the operation that sent these requests.
    void Stall(const SentMessages &sent)
    {
        for (const auto &[to, request] : sent)
            stalled_.insert(request.operation);
    }

    // Runs a get, and checks its read repair. Each call uses a new value unless
    // `repeats` is set.
    void ExpectRepair(const std::string &when, bool repeats = false)
    {
        const node_id fresh = roles.replicas[1], stale = roles.replicas[2];
        Peers peers(&node);

        if (!repeats) {
            value_ = Format("missed {}", ++values_);
            set_.Put(set_.Context(), fresh, /*time_ms=*/1, value_);
        }
        const SentMessages sent = node.Get("x");
        const auto reply = [&, get = node.LatestRequest()] {
            return node.ReplyTo(get);
        };

        peers.sets["x"][fresh] = set_.Bytes();
        // The get may be queued behind the stalled operation, so stop dropping
        // its requests if the get does not complete in time.
        peers.drops = [&](node_id, const OwnedMessage &request) {
            return request.key != "x" ||
                   ((request.kind == MESSAGE_MERGE ||
                     stalled_.contains(request.operation)) &&
                    (reply() || peers.elapsed_ms < 2 * setup.retry_ms));
        };
        // The get finds the value only if that reply is among the first R.
        peers.Hold(
            [&](node_id to, const OwnedMessage &) { return to == stale; });
        peers.Answer(sent);
        peers.Run(setup.give_up_ms, reply);
        t_.Expect(reply() && reply()->code == DYN_OK && reply()->count > 0,
                  "a get succeeds " + when, "the client got no value");
        peers.Release();
        peers.Run(RepairMs(setup));
        const std::string rule =
            "read repair sends a value to each replica that replied without "
            "it, even " +
            when;

        t_.Expect(std::ranges::contains(
                      Carrying(peers.history, MESSAGE_MERGE, value_) |
                          std::views::keys,
                      stale),
                  rule,
                  Format("node {} was not sent {}", stale, Quoted(value_)));
        t_.Expect(
            ValuesOf(AskVersions(t_, &node, fresh, "x")).contains(value_), rule,
            "the coordinator's own replica still lacks " + Quoted(value_));
    }

    const Setup setup;
    const Roles roles;
    SingleNode node;

  private:
    Trial &t_;
    VersionSet set_{"vclock"};
    std::string value_;
    uint64_t values_ = 0;
    std::set<uint64_t> stalled_; // operation numbers
};

// Catches a coordinator that leaves read repair to another operation, or that
// limits how often it repairs.
GRADED_WORLD(ReadRepair, FollowsEveryGet, /*cases=*/0, /*explored=*/0,
             "Every successful get repairs the stale replicas, whatever else "
             "its coordinator is doing or has done before.")
{
    const auto run = [&](const std::function<void(StaleCoordinator *)> &steps) {
        StaleCoordinator subject(t);

        steps(&subject);
        subject.node.Close();
    };

    run([](StaleCoordinator *subject) {
        subject->Stall(subject->node.Put("x", "new"));
        subject->ExpectRepair("while a put of the same key is in progress");
    });
    run([](StaleCoordinator *subject) {
        subject->Stall(subject->node.Get("x"));
        subject->ExpectRepair("while an earlier get is waiting for replies");
    });
    run([](StaleCoordinator *subject) {
        for (int i = 0; i < 40; i++)
            (void)subject->node.Get(Format("key{}", i));
        subject->ExpectRepair("while 40 gets of other keys are in progress");
    });
    run([](StaleCoordinator *subject) {
        subject->ExpectRepair("after the first get");
        subject->ExpectRepair("if the previous repair was lost",
                              /*repeats=*/true);
        for (uint64_t repairs = 2; repairs < 70; repairs++)
            subject->ExpectRepair(
                Format("after {} repairs of the same key", repairs));
    });
}

// ---- Puts ----

// Checks the set that a dvv_program coordinator creates and replicates.
void ExpectWholeSetReplicated(Trial &t)
{
    const Setup setup = StoreOf("dvv", /*nodes=*/4, /*n=*/3, /*r=*/2, /*w=*/3);
    const Roles roles = RolesOf(setup, "x");
    const node_id self = roles.replicas[0];
    SingleNode node(t, NodeOf(setup, self));
    VersionSet model("dvv");

    // dvv_program must not truncate this long clock.
    for (node_id i = 0; i < VCLOCK_PAIRS_MAX + 2; i++)
        model.Put(model.Context(), 100 + i, i, "read");
    const Clock read = model.Context();
    model.Put({}, self, /*time_ms=*/20, "unread")
        .Put({}, roles.replicas[1], /*time_ms=*/21, "");
    AskMerge(t, &node, roles.replicas[1], "x", model.Bytes());
    SentMessages sent =
        node.Tell(roles.others[0], ForwardOf(/*operation=*/1, "x", "a",
                                             ContextBytes("x", read)));
    const std::string set = AskVersions(t, &node, roles.replicas[1], "x");
    // Dotted clocks are never truncated, so any timestamp will do.
    const Clock clock = ClockInContext(std::string_view(set).substr(
        std::min<size_t>(4, set.size()),
        BytesOf(model.Context()).size() + sizeof(Digest)));
    model.Put(read, self, clock.contains(self) ? clock.at(self).time_ms : 0,
              "a");
    // With other counters in its clock, superseded versions would reappear.
    if (ShowSet(set) != ShowSet(model.Bytes()))
        t.Guards(Harm::Unsafe);
    ExpectSet(t, set, model.Bytes(), "the coordinator's set after a put");
    Append(&sent, node.Wait(setup.retry_ms));
    for (const auto &[to, merge] :
         Carrying(OfKind(sent, MESSAGE_MERGE, self), MESSAGE_MERGE, "a"))
        ExpectSameSet(
            t, merge.versions, model.Bytes(),
            Format("the coordinator sends its whole set to node {}", to));
    node.Close();
}

} // namespace
} // namespace judge
