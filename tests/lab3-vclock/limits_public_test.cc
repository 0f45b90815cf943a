// limits_public_test.cc: public tests of a node at the limits in coordinator.h,
// and of a node that runs out of memory.
#include "harness/world/student_program.h"
#include "lab3-vclock/harm_model.h"

namespace judge
{
namespace
{

// ---- Limits ----

// The only replica of the key "x", which receives forwarded puts. With N = 1,
// it does not have to send its large sets to other nodes.
struct LoneCoordinator {
    LoneCoordinator(Trial &trial, const std::string &program)
        : t(trial), setup(StoreOf(program, 2, 1, 1, 1)),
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
        return node
            .Ask(roles.others[0], forward,
                 "with W = 1, a coordinator replies to \"forward\" at once")
            .code;
    }
    // Checks that a put returns DYN_ERANGE and leaves the set unchanged.
    void ExpectRejected(const OwnedMessage &forward, const std::string &set,
                        const std::string &what)
    {
        const int code = Forward(forward);
        const std::string after = Set();

        if (code == DYN_OK && after == set)
            t.Guards(Harm::LostWrite);
        t.ExpectCode(DYN_ERANGE, code, what);
        t.Guards(Harm::DuplicatePut);
        ExpectSet(t, after, set, "the set is unchanged by the rejected put");
        t.Guards(Harm::None);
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
    const auto [code, values] =
        GetManyVersions(t, program, REPLY_VALUES_MAX + 1);

    t.Guards(code == DYN_OK ? Harm::LostWrite : Harm::None);
    t.Expect(
        code == DYN_ERANGE,
        "a get that finds REPLY_VALUES_MAX + 1 versions returns DYN_ERANGE",
        code ? CodeName(*code) + " with " + Count(values, "value")
             : "no valid reply");
}

// If a node acknowledged a set that does not fit in its store, the set would be
// lost.
void ExpectSizeLimit(Trial &t, const std::string &program)
{
    LoneCoordinator coordinator(t, program);
    const node_id self = coordinator.roles.replicas[0];
    const auto one_version = [&](node_id node, size_t size) {
        return VersionSet(program).Put({}, node, 5, std::string(size, 'v'));
    };
    VersionSet three(program);

    for (node_id node = 100; node < 103; node++)
        three.Put({}, node, 5, std::string(VALUE_SIZE_MAX, 'v'));
    const std::string bytes = three.Bytes();
    // the size of a fourth value that fills the set again
    const size_t room =
        STORE_VALUE_MAX - VersionSet(three).Put({}, self, 5, "").Bytes().size();
    const OwnedMessage rejected = ForwardOf(1, "x", std::string(room + 1, 'r'));

    coordinator.Merge(bytes);
    coordinator.ExpectRejected(
        rejected, bytes,
        "a put that would result in a set of STORE_VALUE_MAX + 1 bytes");
    t.Guards(Harm::LostWrite);
    t.Expect(coordinator.node
                 .Tell(coordinator.roles.others[0],
                       MessageOf(MESSAGE_MERGE, 4, "x",
                                 one_version(103, room + 1).Bytes()))
                 .empty(),
             "a replica does not reply to a \"merge\" if the result would "
             "encode to more than STORE_VALUE_MAX bytes",
             "the replica replied");
    t.Guards(Harm::None);
    ExpectSameSet(t, coordinator.Set(), bytes,
                  "the set is unchanged by the oversized \"merge\"");
    t.ExpectCode(DYN_OK,
                 coordinator.Forward(ForwardOf(2, "x", std::string(room, 'v'))),
                 "a put that results in a set of STORE_VALUE_MAX bytes");
    // This version supersedes the previous one, and fills the set again.
    coordinator.Merge(
        VersionSet(program)
            .Put({{self, {1, 5}}}, self, 5, std::string(room, 'w'))
            .Bytes());
    // Superseding all versions makes room, but the first put stays rejected.
    Clock all = three.Context();
    all[self] = {2, 5};
    const std::string small =
        VersionSet(program).Put(all, 103, 6, "small").Bytes();
    coordinator.Merge(small);
    for (const bool restart : {false, true}) {
        if (restart)
            coordinator.node.CrashAndRestart();
        const int code = coordinator.Forward(rejected);
        const std::string set = coordinator.Set();

        if (set != small)
            t.Guards(Harm::DuplicatePut);
        ExpectSet(t, set, small,
                  "a put that was rejected is never applied, even if its "
                  "\"forward\" arrives again when the set has room");
        t.Guards(code == DYN_OK ? Harm::LostWrite : Harm::None);
        t.Expect(code == DYN_ERANGE || code == DYN_EUNAVAILABLE,
                 "a duplicate of a rejected put returns DYN_ERANGE or "
                 "DYN_EUNAVAILABLE",
                 CodeName(code));
    }
    coordinator.ExpectRejected(
        ForwardOf(3, "x", "a", ContextBytes("x", {{self, {UINT64_MAX, 5}}})),
        small, "a put whose context has the counter UINT64_MAX");
    coordinator.node.Close();
}

// Sends the largest key and value through a forwarding node.
void ExpectLargestPutWorks(Trial &t, const std::string &program)
{
    const std::string rule = "keys of KEY_SIZE_MAX bytes and values of "
                             "VALUE_SIZE_MAX bytes are valid";
    const std::string key(KEY_SIZE_MAX, 'k'), value(VALUE_SIZE_MAX, 'v');
    const Setup setup = StoreOf(program, 2, 1, 1, 1);
    const uint32_t other = OthersThan(setup, ReplicasOf(setup, key))[0];
    World world(t, setup);

    PutValue(&world, other, key, value, -1, 20, rule);
    GetLatestValues(t, &world, other, key, {value}, 20, rule);
    world.Close();
}

void ExpectLimits(Trial &t, const std::string &program)
{
    ExpectOversizedGetFails(t, program);
    ExpectSizeLimit(t, program);
    ExpectLargestPutWorks(t, program);
}

GRADED_WORLD(StoreLimits, RefuseWhatAReplyCannotCarry, 1, 0,
             "A put whose set would exceed STORE_VALUE_MAX bytes is rejected "
             "and never applied, and such a \"merge\" gets no reply. A get "
             "that finds more than REPLY_VALUES_MAX versions fails.")
{
    ExpectLimits(t, "vclock");
}

// ---- Allocation failures ----

// Returns the first message of one kind that a node sent.
std::optional<OwnedMessage> FirstOfKind(const StudentProgram::Served &served,
                                        message_kind kind)
{
    const SentMessages sent = OfKind(served.sent, kind);

    return sent.empty() ? std::nullopt : std::optional(sent[0].second);
}

// A replica that runs out of memory may stay silent, but whatever it does reply
// must be true.
void ExpectReplicaTruthfulWithoutMemory(Trial &t, const std::string &program)
{
    const Setup setup = StoreOf(program, 3, 2, 1, 1);
    const Roles roles = RolesOf(setup, "x");
    const node_id peer = roles.replicas[1], sender = roles.others[0];
    const VersionSet a = VersionSet(program).Put({}, 11, 5, "a"),
                     b = VersionSet(program).Put({}, 12, 5, "b");
    const OwnedMessage ask = MessageOf(MESSAGE_ASK_VERSIONS, 3, "x"),
                       forward = ForwardOf(1, "x", "c");
    StudentProgram node(t, NodeOf(setup, roles.replicas[0]));
    std::optional<OwnedMessage> reply;
    const auto deliver = [&](node_id from, const OwnedMessage &message,
                             message_kind kind) {
        reply = FirstOfKind(node.Deliver(from, message), kind);
    };
    // Checks that the node still has "a", and has `value` if `stored` is true.
    const auto set_with = [&](const std::string &value, bool stored) {
        deliver(peer, ask, MESSAGE_VERSIONS);
        t.Expect(reply.has_value(), "a replica replies to \"versions?\"",
                 "no reply");
        const auto values = ValuesOf(reply->versions);

        t.Guards(Harm::LostWrite);
        t.Expect(values.count("a") == 1 && (!stored || values.count(value) > 0),
                 "the set contains every version that the node has "
                 "acknowledged, even if an allocation failed",
                 ShowSet(reply->versions));
        t.Guards(Harm::None);
        return reply->versions;
    };

    t.ExpectCode(DYN_OK, node.Open(), "open");
    node.Deliver(peer, MessageOf(MESSAGE_MERGE, 4, "x", a.Bytes()));
    const Entries stored = node.Stored();
    FailEachAllocation(
        t, [&] { deliver(peer, ask, MESSAGE_VERSIONS); },
        [&] {
            if (reply)
                ExpectSameSet(t, reply->versions, a.Bytes(),
                              "either no reply, or \"versions\" with the set");
        });
    FailEachAllocation(
        t,
        [&] {
            deliver(peer, MessageOf(MESSAGE_MERGE, 4, "x", b.Bytes()),
                    MESSAGE_MERGED);
        },
        [&] {
            if (set_with("b", reply.has_value()) != a.Bytes())
                node.Reopen(stored);
        });
    FailEachAllocation(
        t, [&] { deliver(sender, forward, MESSAGE_FORWARDED); },
        [&] {
            const int code = reply ? reply->code : DYN_EUNAVAILABLE;

            t.Expect(code == DYN_OK || code == DYN_ENOMEM ||
                         code == DYN_EUNAVAILABLE,
                     "a forwarded put returns DYN_OK, DYN_ENOMEM or "
                     "DYN_EUNAVAILABLE when an allocation fails",
                     CodeName(code));
            const std::string once = set_with("c", code == DYN_OK);
            deliver(sender, forward, MESSAGE_FORWARDED);
            const std::string twice =
                set_with("c", reply && reply->code == DYN_OK);
            t.Guards(Harm::DuplicatePut);
            if (once != a.Bytes())
                ExpectSet(t, twice, once,
                          "the set is unchanged by a duplicate \"forward\"");
            t.Guards(Harm::None);
            node.Reopen(stored);
        });
    node.Close();
}

// A reply that the coordinator of a get cannot merge must not count towards R.
void ExpectGetCompleteWithoutMemory(Trial &t, const std::string &program)
{
    const Setup setup = StoreOf(program, 3, 2, 2, 1);
    StudentProgram node(t, NodeOf(setup, RolesOf(setup, "x").others[0]));
    StudentProgram::Served served;

    t.ExpectCode(DYN_OK, node.Open(), "open");
    StudentProgram::Questions queries = node.BeginGets("x", 1);
    FailEachAllocation(
        t,
        [&] {
            for (const auto &[to, operation] : queries)
                served = node.Deliver(
                    to, MessageOf(MESSAGE_VERSIONS, operation, "x",
                                  VersionSet(program)
                                      .Put({}, to, 5, ValueName(to))
                                      .Bytes()));
        },
        [&] {
            t.Guards(Harm::StaleRead);
            t.Expect(served.replied != DYN_OK || served.values.size() == 2,
                     "a get that returns DYN_OK has the values from both "
                     "replies, even if an allocation failed",
                     ShowValues({served.values.begin(), served.values.end()}));
            t.Guards(Harm::None);
            queries = node.BeginGets("x", 1);
        });
    node.Close();
}

void ExpectStoreSurvivesAllocationFailures(Trial &t, const std::string &program)
{
    const Setup setup = StoreOf(program, 4, 3, 2, 2);
    int keys = 0;
    // Returns a new key that the node replicates if `held` is true, and does
    // not replicate otherwise.
    const auto next_key = [&](bool held) {
        for (;;) {
            const std::string key = "x" + std::to_string(++keys);

            if ((RolesOf(setup, key).others[0] != 1) == held)
                return key;
        }
    };

    for (const bool held : {true, false})
        ExpectSurvivesAllocationFailures(t, NodeOf(setup, 1),
                                         [&] { return next_key(held); }, {},
                                         {DYN_EUNAVAILABLE});
    ExpectReplicaTruthfulWithoutMemory(t, program);
    ExpectGetCompleteWithoutMemory(t, program);
}

// Catches an implementation that crashes, and so drops all pending requests,
// when one request runs out of memory.
GRADED_TEST(Store, BearsThatThereIsNoMemory,
            "When an allocation fails, a node either replies DYN_ENOMEM or "
            "completes the request anyway. It keeps running, leaks nothing, "
            "and never acknowledges work that it has not done.")
{
    ExpectStoreSurvivesAllocationFailures(t, "vclock");
}

} // namespace
} // namespace judge
