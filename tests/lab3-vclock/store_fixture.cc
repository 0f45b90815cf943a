#include "lab3-vclock/store_fixture.h"

#include "simulator/set_text.h"
#include "simulator/student_program.h"

namespace judge
{

std::string ContextBytes(const std::string &key, const Clock &clock)
{
    const std::string bytes = BytesOf(clock);
    const Digest checksum = Md5(BigEndian(key.size(), 4) + key + bytes);

    return bytes + std::string(checksum.begin(), checksum.end());
}

Clock ClockInContext(std::string_view bytes)
{
    constexpr size_t kEntrySize = 20;
    Clock clock;

    for (size_t at = 4; at + kEntrySize + sizeof(Digest) <= bytes.size();
         at += kEntrySize)
        clock[static_cast<node_id>(FromBigEndian(bytes.substr(at, 4)))] = {
            FromBigEndian(bytes.substr(at + 4, 8)),
            FromBigEndian(bytes.substr(at + 12, 8))};
    return clock;
}

std::string ShowContext(const std::string &key, const std::string &context)
{
    const Clock clock = ClockInContext(context);

    if (context == ContextBytes(key, clock))
        return "the clock " + Show(clock) + " with its checksum";
    if (context.substr(0, context.size() - sizeof(Digest)) == BytesOf(clock))
        return "the clock " + Show(clock) + " with an incorrect checksum";
    return Count(context.size(), "byte") +
           " that are not an encoded clock followed by a 16-byte checksum";
}

VersionSet &VersionSet::Put(const Clock &context, node_id node,
                            uint64_t time_ms, const std::string &value)
{
    if (dotted_)
        dvv_.Put(context, node, time_ms, value);
    else
        siblings_.Put(context, node, time_ms, value, /*most=*/0);
    return *this;
}

void VersionSet::Merge(const VersionSet &from)
{
    siblings_.Merge(from.siblings_);
    dvv_.Merge(from.dvv_);
}

Clock VersionSet::Context() const
{
    return dotted_ ? dvv_.Context() : siblings_.Context();
}

std::multiset<std::string> VersionSet::Values() const
{
    return ValuesOf(Bytes());
}

std::string VersionSet::Bytes() const
{
    if (Context().empty())
        return "";
    return dotted_ ? dvv_.Bytes() : siblings_.Bytes();
}

std::string ShowSet(const std::string &bytes)
{
    constexpr size_t kMaxLength = 400;
    const std::string text = bytes.empty() ? "" : SetText(Slice(bytes));

    if (text.size() <= kMaxLength)
        return "{" + text + "}";
    return "{" + text.substr(0, kMaxLength) + " ...} (" +
           Count(SetValues(bytes).size(), "version") + ")";
}

std::multiset<std::string> ValuesOf(const std::string &bytes)
{
    const std::vector<std::string> values = SetValues(bytes);

    return {values.begin(), values.end()};
}

std::string ShowValues(const std::multiset<std::string> &values)
{
    std::string text;

    for (const std::string &value : values)
        text += (text.empty() ? "" : ", ") + ShowValue(value);
    return values.empty() ? "no values" : text;
}

std::vector<std::string> QuotedValues(const std::multiset<std::string> &values)
{
    std::vector<std::string> quoted;

    for (const std::string &value : values)
        quoted.push_back(ShowValue(value));
    return quoted;
}

void ExpectSet(Trial &t, const std::string &seen, const std::string &expected,
               const std::string &what)
{
    if (seen == expected)
        return;
    if (ValuesOf(seen) != ValuesOf(expected))
        FailWithDifference(t, what, "value", QuotedValues(ValuesOf(expected)),
                           QuotedValues(ValuesOf(seen)));
    std::string text = ShowSet(seen);
    if (text == ShowSet(expected))
        text += seen.size() == expected.size()
                    ? ", but with different clocks or timestamps"
                    : Format(", encoded in {} instead of {}",
                             Count(seen.size(), "byte"), expected.size());
    t.Fail(what + ": " + ShowSet(expected), text);
}

// ---- Messages ----

OwnedMessage MessageOf(message_kind kind, uint64_t operation,
                       const std::string &key, const std::string &versions)
{
    OwnedMessage message;

    message.kind = kind;
    message.operation = operation;
    message.key = key;
    message.versions = versions;
    return message;
}

OwnedMessage ForwardOf(uint64_t operation, const std::string &key,
                       const std::string &value, const std::string &context)
{
    OwnedMessage forward = MessageOf(MESSAGE_FORWARD, operation, key);

    forward.value = value;
    forward.context = context;
    return forward;
}

SentMessages OfKind(const SentMessages &sent, message_kind kind,
                    std::optional<node_id> self)
{
    SentMessages found;

    for (const auto &each : sent)
        if (each.first != self && each.second.kind == kind)
            found.push_back(each);
    return found;
}

SentMessages Carrying(const SentMessages &sent, message_kind kind,
                      const std::string &value)
{
    SentMessages found;

    for (const auto &[to, message] : OfKind(sent, kind))
        if (kind == MESSAGE_FORWARD
                ? message.value == value
                : ValuesOf(message.versions).contains(value))
            found.emplace_back(to, message);
    return found;
}

Roles RolesOf(const Setup &setup, const std::string &key)
{
    const std::vector<uint32_t> replicas = ReplicasOf(setup, key);

    return {IdsOf(replicas), IdsOf(OthersThan(setup, replicas))};
}

// Returns the reply to `request` among the messages that the node sent.
static OwnedMessage ExpectReply(Trial &t, const SentMessages &sent,
                                node_id from, const OwnedMessage &request)
{
    const auto describe = [](const OwnedMessage &message) {
        return Format("{} with operation {} and key {}",
                      Quoted(message_label(message.kind)), message.operation,
                      Quoted(message.key));
    };

    if (const auto reply = FindReply(sent, from, request))
        return *reply;
    const auto wrong = FindAttemptedReply(sent, from, request);
    t.Fail("a replica replies to " + Quoted(message_label(request.kind)) +
               " with " + describe(*EmptyReplyTo(request)),
           wrong ? describe(*wrong) : Format("no reply to node {}", from));
}

int AskForward(Trial &t, SingleNode *node, node_id from,
               const OwnedMessage &forward)
{
    return ExpectReply(t, node->Tell(from, forward), from, forward).code;
}

std::string AskVersions(Trial &t, SingleNode *node, node_id from,
                        const std::string &key)
{
    const OwnedMessage query =
        MessageOf(MESSAGE_ASK_VERSIONS, /*operation=*/3, key);
    const std::string set =
        ExpectReply(t, node->Tell(from, query), from, query).versions;

    return set == SiblingsModel().Bytes() || set == DvvModel().Bytes() ? ""
                                                                       : set;
}

SentMessages AskMerge(Trial &t, SingleNode *node, node_id from,
                      const std::string &key, const std::string &versions)
{
    const OwnedMessage merge =
        MessageOf(MESSAGE_MERGE, /*operation=*/4, key, versions);
    SentMessages sent = node->Tell(from, merge);

    ExpectReply(t, sent, from, merge);
    return sent;
}

// ---- Checks that public and hidden tests share ----

uint64_t RecoveryMs(const Setup &setup, uint64_t outage_ms)
{
    return 2 * outage_ms + 4 * setup.retry_ms + kSlackMs;
}

uint64_t RepairMs(const Setup &setup)
{
    return 2 * setup.retry_ms + kSlackMs;
}

std::string ManyVersions(const std::string &program, uint32_t count)
{
    if (program == "dvv") {
        VersionSet set(program);

        for (uint32_t i = 0; i < count; i++)
            set.Put({}, /*node=*/100, /*time_ms=*/5, "v");
        return set.Bytes();
    }
    // SiblingsModel would take quadratic time for this.
    std::string bytes = BigEndian(count, 4);
    for (node_id node = 100; node < 100 + count; node++) {
        const std::string clock = BytesOf(Clock{{node, {1, 5}}});

        bytes += BigEndian(clock.size(), 4) + clock + BigEndian(1, 4) + "v";
    }
    return bytes;
}

static void ExpectFullGetWorks(Trial &t, const std::string &program)
{
    const Setup setup = StoreOf(program, /*nodes=*/2, kN1R1W1);
    StudentProgram node(t, NodeOf(setup, RolesOf(setup, "x").others[0]));

    t.ExpectCode(DYN_OK, node.Open(), "open");
    const auto served = node.GetFromAllReplicas(
        "x", [&] { return ManyVersions(program, REPLY_VALUES_MAX); });
    node.Close();
    t.Expect(served.replied == DYN_OK &&
                 served.values.size() == REPLY_VALUES_MAX,
             "a get that finds REPLY_VALUES_MAX versions returns all of them",
             served.replied ? CodeName(*served.replied) + " with " +
                                  Count(served.values.size(), "value")
                            : "no valid reply");
}

void ExpectVersionLimit(Trial &t, const std::string &program)
{
    ExpectFullGetWorks(t, program);

    const Setup setup = StoreOf(program, /*nodes=*/2, kN1R1W1);
    const Roles roles = RolesOf(setup, "x");
    const node_id from = roles.others[0];
    const std::string full = ManyVersions(program, REPLY_VALUES_MAX);
    SingleNode node(t, NodeOf(setup, roles.replicas[0]));

    AskMerge(t, &node, from, "x", full);
    t.ExpectCode(
        DYN_ERANGE,
        AskForward(t, &node, from, ForwardOf(/*operation=*/1, "x", "a")),
        "a put that would result in REPLY_VALUES_MAX + 1 versions");
    ExpectSet(t, AskVersions(t, &node, from, "x"), full,
              "the set is unchanged by the rejected put");
    t.ExpectCode(DYN_OK,
                 AskForward(t, &node, from,
                            ForwardOf(/*operation=*/2, "x", "b",
                                      ContextBytes("x", {{100, {1, 5}}}))),
                 "a put that supersedes one of REPLY_VALUES_MAX versions");
    // The limit on the number of versions does not apply to "merge".
    AskMerge(
        t, &node, from, "x",
        VersionSet(program).Put({}, /*node=*/99, /*time_ms=*/5, "c").Bytes());
    const std::string set = AskVersions(t, &node, from, "x");
    t.Expect(ValuesOf(set).size() == REPLY_VALUES_MAX + 1,
             "the set has REPLY_VALUES_MAX + 1 versions after the \"merge\"",
             ShowSet(set));
    node.Close();
}

void ExpectOpenRefuses(Trial &t, const std::string &program)
{
    const NodeSetup setup =
        NodeOf(StoreOf(program, /*nodes=*/4, kN3R2W2), /*self=*/2);

    ExpectOpenValidatesConfig(t, setup);
    t.ExpectCode(DYN_ECORRUPT, CodeOfOpen(setup, {{"?", "rubbish"}}),
                 "open with a local store that contains only the value "
                 "\"rubbish\" under the key \"?\"");
}

} // namespace judge
