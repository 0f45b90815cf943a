// limits_public_test.cc: public tests of a node at the limits in coordinator.h,
// and of a node that runs out of memory.
#include "lab3-vclock/harm_fixture.h"
#include "simulator/student_program.h"

namespace judge
{
namespace
{

// ---- Limits ----

// The only replica of the key "x", which receives forwarded puts. With N = 1,
// it does not have to send its large sets to other nodes.
struct LoneCoordinator {
    LoneCoordinator(Trial &trial, const std::string &program)
        : t(trial), setup(StoreOf(program, /*nodes=*/2, kN1R1W1)),
          roles(RolesOf(setup, "x")), node(t, NodeOf(setup, roles.replicas[0]))
    {
    }

    std::string Set()
    {
        return AskVersions(t, &node, roles.others[0], "x");
    }
    void Merge(const std::string &versions)
    {
        AskMerge(t, &node, roles.others[0], "x", versions);
    }
    int Forward(const OwnedMessage &forward)
    {
        return AskForward(t, &node, roles.others[0], forward);
    }
    // Checks that a "merge" is not acknowledged and leaves the set unchanged.
    void ExpectIgnored(const std::string &versions, const std::string &what)
    {
        const std::string before = Set();
        const node_id from = roles.others[0];
        const OwnedMessage merge =
            MessageOf(MESSAGE_MERGE, /*operation=*/5, "x", versions);

        t.Expect(!FindReply(node.Tell(from, merge), from, merge),
                 "a replica does not acknowledge " + what,
                 "the replica replied \"merged\"");
        ExpectSet(t, Set(), before, "the set is unchanged by " + what);
    }
    // Checks that a put is rejected and leaves the set unchanged.
    void ExpectRejected(const OwnedMessage &forward, const std::string &set,
                        const std::string &what)
    {
        const int code = Forward(forward);
        const std::string after = Set();

        if (code == DYN_OK && after == set)
            t.Guards(Harm::Unsafe);
        if (code != DYN_OK && code != DYN_EUNAVAILABLE && code != DYN_ENOMEM) {
            t.Guards(Harm::Unsafe);
            ExpectSet(t, after, set,
                      "the set is unchanged by the rejected put");
            t.Guards(Harm::None);
        }
        t.ExpectCode(DYN_ERANGE, code, what);
    }

    Trial &t;
    Setup setup;
    Roles roles;
    SingleNode node;
};

// If a get returned only some of the values, the client's next put would
// supersede values that nobody has read.
void ExpectOversizedGetFails(Trial &t, const std::string &program)
{
    const Setup setup = StoreOf(program, /*nodes=*/2, kN1R1W1);
    const Roles roles = RolesOf(setup, "x");
    SingleNode node(t, NodeOf(setup, roles.others[0]));
    Peers peers(&node);

    peers.sets["x"][roles.replicas[0]] =
        ManyVersions(program, REPLY_VALUES_MAX + 1);
    peers.Answer(node.Get("x"));
    peers.Run(RecoveryMs(setup, /*outage_ms=*/0),
              [&] { return peers.replied.has_value(); });
    const std::optional<int> code = peers.replied;
    t.Guards(code == DYN_OK ? Harm::Unsafe : Harm::None);
    t.Expect(
        code == DYN_ERANGE,
        "a get that finds REPLY_VALUES_MAX + 1 versions returns DYN_ERANGE",
        code ? CodeName(*code)
             : "no valid reply after the node received these versions");
    t.Guards(Harm::None);
    node.Close();
}

// The store's size limit does not apply to a get, which must return all values
// so that a client can reconcile them.
void ExpectGetExceedsStoreLimit(Trial &t, const std::string &program)
{
    const Setup setup =
        StoreOf(program, /*nodes=*/3, /*n=*/2, /*r=*/2, /*w=*/1);
    StudentProgram node(t, NodeOf(setup, RolesOf(setup, "x").others[0]));
    const std::string value(STORE_VALUE_MAX / 6, 'v');
    node_id actor = 100;

    t.ExpectCode(DYN_OK, node.Open(), "open");
    const auto served = node.GetFromAllReplicas("x", [&] {
        VersionSet set(program);

        for (int i = 0; i < 3; i++)
            set.Put({}, actor++, /*time_ms=*/5, value);
        return set.Bytes();
    });
    t.Guards(served.replied == DYN_OK ? Harm::Unsafe : Harm::None);
    t.Expect(served.values.size() == 6,
             "a get returns all 6 values in its replies, even if their merge "
             "exceeds STORE_VALUE_MAX bytes",
             served.replied ? CodeName(*served.replied) + " with " +
                                  Count(served.values.size(), "value")
                            : "no reply");
    t.Guards(Harm::None);
    node.Close();
}

// If a node acknowledged a set that does not fit in its store, the set would be
// lost.
void ExpectSizeLimit(Trial &t, const std::string &program)
{
    LoneCoordinator coordinator(t, program);
    const node_id self = coordinator.roles.replicas[0];
    const auto one_version = [&](node_id node, size_t size) {
        return VersionSet(program).Put({}, node, /*time_ms=*/5,
                                       std::string(size, 'v'));
    };
    VersionSet three(program);

    for (node_id node = 100; node < 103; node++)
        three.Put({}, node, /*time_ms=*/5, std::string(VALUE_SIZE_MAX, 'v'));
    const std::string bytes = three.Bytes();
    // the size of a fourth value that fills the set again
    const size_t room =
        STORE_VALUE_MAX -
        VersionSet(three).Put({}, self, /*time_ms=*/5, "").Bytes().size();
    // This put has the highest number until the restart, so no other put's
    // record protects it.
    const OwnedMessage rejected =
        ForwardOf(/*operation=*/2, "x", std::string(room + 1, 'r'));

    coordinator.ExpectIgnored("no set", "a set that cannot be decoded");
    coordinator.Merge(bytes);
    coordinator.ExpectRejected(
        rejected, bytes,
        "a put that would result in a set of STORE_VALUE_MAX + 1 bytes");
    t.Guards(Harm::Unsafe);
    coordinator.ExpectIgnored(
        one_version(/*node=*/103, room + 1).Bytes(),
        "a \"merge\" whose result exceeds STORE_VALUE_MAX bytes");
    t.Guards(Harm::None);
    t.ExpectCode(DYN_OK,
                 coordinator.Forward(
                     ForwardOf(/*operation=*/1, "x", std::string(room, 'v'))),
                 "a put that results in a set of STORE_VALUE_MAX bytes");
    // This version supersedes the previous one, and fills the set again.
    coordinator.Merge(
        VersionSet(program)
            .Put({{self, {1, 5}}}, self, /*time_ms=*/5, std::string(room, 'w'))
            .Bytes());
    // Superseding all versions makes room, but the first put stays rejected.
    Clock all = three.Context();
    all[self] = {2, 5};
    const std::string small =
        VersionSet(program)
            .Put(all, /*node=*/103, /*time_ms=*/6, "small")
            .Bytes();
    coordinator.Merge(small);
    for (const bool restart : {false, true}) {
        if (restart)
            coordinator.node.CrashAndRestart();
        const node_id from = coordinator.roles.others[0];
        const auto reply =
            FindReply(coordinator.node.Tell(from, rejected), from, rejected);
        const std::string set = coordinator.Set();

        if (set != small)
            t.Guards(Harm::Unsafe);
        ExpectSet(t, set, small,
                  "a put that was rejected is never applied, even if its "
                  "\"forward\" arrives again when the set has room");
        t.Guards(Harm::Unsafe);
        t.Expect(!reply || reply->code != DYN_OK,
                 "a duplicate of a rejected put fails too", "DYN_OK");
        t.Guards(Harm::None);
    }
    coordinator.ExpectRejected(
        ForwardOf(/*operation=*/3, "x", "a",
                  ContextBytes("x", {{self, {UINT64_MAX, 5}}})),
        small, "a put whose context has the counter UINT64_MAX");
    // The limit applies to the result, so a client can reconcile a full set.
    VersionSet full(program);
    for (node_id node = 110; node < 113; node++)
        full.Put({}, node, /*time_ms=*/5, std::string(VALUE_SIZE_MAX, 'v'));
    coordinator.Merge(full.Bytes());
    t.ExpectCode(
        DYN_OK,
        coordinator.Forward(ForwardOf(/*operation=*/4, "x",
                                      std::string(VALUE_SIZE_MAX, 'w'),
                                      ContextBytes("x", full.Context()))),
        "a put of VALUE_SIZE_MAX bytes that supersedes three values of that "
        "size");
    coordinator.node.Close();
}

// A put that is rejected for as long as the coordinator holds `set`.
struct Rejection {
    int code;
    std::string what, set, context;
    // After this set has been merged and kRejectionMs have elapsed, the
    // coordinator would accept the put.
    std::string later_set;
};
constexpr uint64_t kRejectionMs = 5000;

// Has several nodes forward such a put, each after a different history. None of
// the puts may take effect, even once the reason for rejecting them is gone.
void ExpectRejectionFinal(Trial &t, const std::string &program,
                          const Rejection &rejection)
{
    const Setup setup =
        StoreOf(program, /*nodes=*/6, /*n=*/2, /*r=*/1, /*w=*/2);
    const Roles roles = RolesOf(setup, "x");
    const node_id peer = roles.replicas[1];
    const std::string value = "rejected",
                      rule = rejection.what + " is rejected and never applied";
    SingleNode node(t, NodeOf(setup, roles.replicas[0]));
    std::vector<std::pair<node_id, OwnedMessage>> rejected;
    const auto expect_not_in = [&](const std::string &set,
                                   const std::string &where) {
        t.Guards(Harm::Unsafe);
        if (ValuesOf(set).contains(value))
            t.Fail(rule, Quoted(value) + " is in " + where);
        t.Guards(Harm::None);
    };
    const auto expect_not_applied = [&](const SentMessages &sent) {
        for (const auto &[to, merge] : OfKind(sent, MESSAGE_MERGE))
            expect_not_in(merge.versions, Format("a \"merge\" to node {}", to));
    };
    const auto expect_not_stored = [&] {
        expect_not_in(AskVersions(t, &node, peer, "x"), "the node's set");
    };
    // Returns whether the node replied with the rejection's code.
    const auto reject = [&](size_t sender, uint64_t number) {
        const node_id from = roles.others[sender];
        const OwnedMessage put =
            ForwardOf(number, "x", value, rejection.context);
        const SentMessages sent = node.Tell(from, put);
        const auto reply = FindReply(sent, from, put);

        if (!reply || reply->code != rejection.code)
            return false;
        expect_not_applied(sent);
        rejected.emplace_back(from, put);
        return true;
    };

    AskMerge(t, &node, peer, "x", rejection.set);
    // Other checks decide whether the node must reject the put at all.
    if (!reject(/*sender=*/0, /*number=*/1)) {
        node.Close();
        return;
    }
    // Crash right after the reply, before any effect that follows it.
    for (size_t effects = 1; effects < 30; effects++) {
        node.FailAfter(effects);
        const bool replied = reject(/*sender=*/0, 1 + effects);
        node.CrashAndRestart();
        if (replied)
            break;
    }
    reject(/*sender=*/1, /*number=*/1);
    reject(/*sender=*/2, /*number=*/7);
    reject(/*sender=*/2, /*number=*/5);
    reject(/*sender=*/3, /*number=*/1);
    if (rejection.context.empty()) {
        const SentMessages sent = node.Put("x", value);
        const std::optional<int> code = node.Replied();

        if (code == rejection.code)
            expect_not_applied(sent);
        t.Expect(code == rejection.code,
                 Format("{} returns {} to a client of the coordinator",
                        rejection.what, CodeName(rejection.code)),
                 code ? CodeName(*code) : "no reply");
    }
    expect_not_stored();
    AskMerge(t, &node, peer, "x", rejection.later_set);
    expect_not_applied(node.Wait(kRejectionMs));
    // These puts push the last sender's first put out of the window.
    std::vector<OwnedMessage> corrupt;
    for (uint64_t number = 2; number <= FORWARDS_KEPT + 1; number++)
        corrupt.push_back(ForwardOf(number, "x", "corrupt", "corrupt"));
    node.DeliverMany(
        roles.others[3], corrupt,
        Format("node {} forwards FORWARDS_KEPT puts with corrupt contexts",
               roles.others[3]));
    for (const bool restart : {false, true}) {
        if (restart)
            node.CrashAndRestart();
        for (const auto &[from, put] : rejected) {
            const SentMessages sent = node.Tell(from, put);

            expect_not_applied(sent);
            t.Guards(Harm::Unsafe);
            if (const auto reply = FindReply(sent, from, put))
                t.Expect(reply->code != DYN_OK, rule,
                         "a duplicate of its \"forward\" returned DYN_OK");
            t.Guards(Harm::None);
        }
        expect_not_stored();
    }
    node.Close();
}

// This uses dvv_program, because vclock_program takes quadratic time to decode
// so many versions.
void ExpectVersionLimitFinal(Trial &t)
{
    ExpectRejectionFinal(
        t, "dvv",
        {DYN_ERANGE, "a put that would result in REPLY_VALUES_MAX + 1 versions",
         ManyVersions("dvv", REPLY_VALUES_MAX), "",
         VersionSet("dvv")
             .Put({{100, {REPLY_VALUES_MAX, 5}}}, /*node=*/99, /*time_ms=*/6,
                  "small")
             .Bytes()});
}

// siblings_put may reject a put while the coordinator's clock is behind all
// timestamps in a full context.
void ExpectTruncationRejectionFinal(Trial &t)
{
    SiblingsModel set;
    Clock newer;

    for (node_id i = 0; i < VCLOCK_PAIRS_MAX; i++)
        newer[100 + i] = {1, kRejectionMs};
    set.Add(newer, "a");
    ExpectRejectionFinal(t, "vclock",
                         {DYN_EEXIST,
                          "a put for which siblings_put returned DYN_EEXIST",
                          set.Bytes(), ContextBytes("x", newer), set.Bytes()});
}

// Catches a coordinator that mistakes DYN_EEXIST for "already stored".
GRADED_WORLD(Store, NoLostWritesUnderClockSkew, /*cases=*/1, /*explored=*/0,
             "If a put's new clock entry is the oldest of too many, the put "
             "either succeeds and is stored, or is rejected and never applied.")
{
    if (!CanTruncate(t)) {
        ExpectOnlyReadVersionsSuperseded(t, /*read=*/true,
                                         /*arrives_first=*/true);
        return;
    }
    ExpectTruncated(t, kRejectionMs);
    ExpectTruncationRejectionFinal(t);
}

// Sends the largest key and value through a forwarding node.
void ExpectLargestPutWorks(Trial &t, const std::string &program)
{
    const std::string rule = "keys of KEY_SIZE_MAX bytes and values of "
                             "VALUE_SIZE_MAX bytes are valid";
    const std::string key(KEY_SIZE_MAX, 'k'), value(VALUE_SIZE_MAX, 'v');
    const Setup setup = StoreOf(program, /*nodes=*/2, kN1R1W1);
    const uint32_t other = OthersThan(setup, ReplicasOf(setup, key))[0];
    World world(t, setup);
    StoreClient client{t, &world, rule, 2 * kSlackMs, kGetMs};

    client.Put(other, key, value);
    client.ExpectLatest(other, key, {value});
    world.Close();
}

void ExpectLimits(Trial &t, const std::string &program)
{
    ExpectOversizedGetFails(t, program);
    ExpectSizeLimit(t, program);
}

GRADED_WORLD(StoreLimits, RejectsOversizedSets, /*cases=*/1, /*explored=*/0,
             "A put whose set would exceed STORE_VALUE_MAX bytes is rejected "
             "and never applied, and such a \"merge\" gets no reply. A get "
             "that finds more than REPLY_VALUES_MAX versions fails.")
{
    ExpectLimits(t, "vclock");
    ExpectLargestPutWorks(t, "vclock");
    ExpectGetExceedsStoreLimit(t, "vclock");
}

// ---- Allocation failures ----

// A replica that runs out of memory may stay silent, but whatever it does reply
// must be true.
void ExpectReplicaTruthfulWithoutMemory(Trial &t, const std::string &program)
{
    const Setup setup =
        StoreOf(program, /*nodes=*/3, /*n=*/2, /*r=*/1, /*w=*/1);
    const Roles roles = RolesOf(setup, "x");
    const node_id peer = roles.replicas[1], sender = roles.others[0];
    const VersionSet a = VersionSet(program).Put({}, /*node=*/11, /*time_ms=*/5,
                                                 "a"),
                     b = VersionSet(program).Put({}, /*node=*/12, /*time_ms=*/5,
                                                 "b");
    const OwnedMessage ask = MessageOf(MESSAGE_ASK_VERSIONS, /*operation=*/3,
                                       "x"),
                       forward = ForwardOf(/*operation=*/1, "x", "c");
    StudentProgram node(t, NodeOf(setup, roles.replicas[0]));
    std::optional<OwnedMessage> reply;
    const auto deliver = [&](node_id from, const OwnedMessage &request) {
        reply = FindReply(node.Deliver(from, request).sent, from, request);
    };
    // Checks that the node still has "a", and has `value` if `stored` is true.
    const auto set_with = [&](const std::string &value, bool stored) {
        deliver(peer, ask);
        t.Expect(reply.has_value(), "a replica replies to \"versions?\"",
                 "no reply");
        const auto values = ValuesOf(reply->versions);

        t.Guards(Harm::Unsafe);
        t.Expect(values.count("a") == 1 && (!stored || values.contains(value)),
                 "the set contains every version that the node has "
                 "acknowledged, even if an allocation failed",
                 Format("the node acknowledged the value {}, but it holds {}",
                        Quoted(values.count("a") == 1 ? value : "a"),
                        ShowSet(reply->versions)));
        t.Guards(Harm::None);
        return reply->versions;
    };

    t.ExpectCode(DYN_OK, node.Open(), "open");
    node.Deliver(peer,
                 MessageOf(MESSAGE_MERGE, /*operation=*/4, "x", a.Bytes()));
    const Entries stored = node.Stored();
    FailEachAllocation(
        t, [&] { deliver(peer, ask); },
        [&] {
            if (reply)
                ExpectSameSet(t, reply->versions, a.Bytes(),
                              "either no reply, or \"versions\" with the set");
        });
    FailEachAllocation(
        t,
        [&] {
            deliver(peer,
                    MessageOf(MESSAGE_MERGE, /*operation=*/4, "x", b.Bytes()));
        },
        [&] {
            if (set_with("b", reply.has_value()) != a.Bytes())
                node.Reopen(stored);
        });
    FailEachAllocation(
        t, [&] { deliver(sender, forward); },
        [&] {
            const int code = reply ? reply->code : DYN_EUNAVAILABLE;

            t.Expect(code == DYN_OK || code == DYN_ENOMEM ||
                         code == DYN_EUNAVAILABLE,
                     "a forwarded put returns DYN_OK, DYN_ENOMEM or "
                     "DYN_EUNAVAILABLE when an allocation fails",
                     CodeName(code));
            const std::string once = set_with("c", code == DYN_OK);
            deliver(sender, forward);
            const std::string twice =
                set_with("c", reply && reply->code == DYN_OK);
            t.Guards(Harm::Unsafe);
            if (once != a.Bytes())
                ExpectSet(t, twice, once,
                          "the set is unchanged by a duplicate \"forward\"");
            t.Guards(Harm::None);
            if (twice != a.Bytes()) {
                node.Reopen(Entries(node.Stored()));
                deliver(sender, forward);
                const std::string restarted = set_with("c", /*stored=*/true);

                t.Guards(Harm::Unsafe);
                ExpectSet(t, restarted, twice,
                          "the set is unchanged by a duplicate \"forward\" "
                          "after a restart");
            }
            t.Guards(Harm::None);
            node.Reopen(stored);
        });
    node.Close();
}

// A reply that the coordinator of a get cannot merge must not count towards R.
void ExpectGetCompleteWithoutMemory(Trial &t, const std::string &program)
{
    const Setup setup =
        StoreOf(program, /*nodes=*/3, /*n=*/2, /*r=*/2, /*w=*/1);
    StudentProgram node(t, NodeOf(setup, RolesOf(setup, "x").others[0]));
    StudentProgram::Served served;

    t.ExpectCode(DYN_OK, node.Open(), "open");
    StudentProgram::Questions queries = node.BeginGets("x", /*count=*/1);
    FailEachAllocation(
        t,
        [&] {
            served = {};
            for (const auto &[to, operation] : queries) {
                const VersionSet set = VersionSet(program).Put(
                    {}, to, /*time_ms=*/5, ValueName(to));
                const StudentProgram::Served next =
                    node.Deliver(to, MessageOf(MESSAGE_VERSIONS, operation, "x",
                                               set.Bytes()));

                served = next.replied ? next : served;
            }
        },
        [&] {
            t.Guards(Harm::Unsafe);
            t.Expect(
                served.replied != DYN_OK || served.values.size() == 2,
                "a get that returns DYN_OK has the values from both "
                "replies, even if an allocation failed",
                "the node counted a reply towards R without merging it, and "
                "returned " +
                    ShowValues({served.values.begin(), served.values.end()}));
            t.Guards(Harm::None);
            queries = node.BeginGets("x", /*count=*/1);
        });
    node.Close();
}

void ExpectStoreSurvivesAllocationFailures(Trial &t, const std::string &program)
{
    const Setup setup = StoreOf(program, /*nodes=*/4, kN3R2W2);
    int keys = 0;
    // Returns a new key that the node replicates if `held` is true, and does
    // not replicate otherwise.
    const auto next_key = [&](bool held) {
        for (;;) {
            const std::string key = Format("x{}", ++keys);

            if ((RolesOf(setup, key).others[0] != 1) == held)
                return key;
        }
    };

    for (const bool held : {true, false})
        ExpectSurvivesAllocationFailures(t, NodeOf(setup, /*self=*/1),
                                         [&] { return next_key(held); }, {},
                                         {DYN_EUNAVAILABLE});
    ExpectReplicaTruthfulWithoutMemory(t, program);
    ExpectGetCompleteWithoutMemory(t, program);
}

// Catches an implementation that crashes, and so drops all pending requests,
// when one request runs out of memory.
GRADED_TEST(Store, HandlesAllocationFailure,
            "When an allocation fails, a node either replies DYN_ENOMEM or "
            "completes the request anyway. It keeps running, leaks nothing, "
            "and never acknowledges work that it has not done.")
{
    ExpectStoreSurvivesAllocationFailures(t, "vclock");
}

} // namespace
} // namespace judge
