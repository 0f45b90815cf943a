#include "simulator/monitors/node_copy.h"

#include "base/background_operation.h"
#include "judge/calls/minor_errors.h"
#include "judge/cases/choices.h"
#include "simulator/key_text.h"
#include "simulator/node_hosts/open_failure.h"
#include "simulator/node_hosts/student_placement.h"
#include "simulator/peer_replies.h"
#include "simulator/requests.h"

extern "C" {
#include "base/audit_protocol.h"
#include "wire/wire.h"
}

#include <algorithm>
#include <map>
#include <unordered_map>

namespace judge
{
namespace
{

constexpr uint64_t kCopyTimeMs = 1000;
// Request IDs are never reused (env.h), and a node may rely on that. A copy's
// IDs are therefore higher than those of any simulated run.
constexpr uint64_t kFirstCopyRequest = 1000 * 1000 * 1000;
// Guards against a copy that keeps sending messages to itself.
constexpr size_t kMaxCopyMessages = 1000;
constexpr size_t kMaxCachedProbeBytes = 8 << 20;

uint64_t ProbeFingerprint(const NodeSetup &setup, const Entries &store,
                          const std::string &question)
{
    const std::hash<std::string_view> hash;
    uint64_t sum = MixSeed(hash(setup.program), hash(question));

#define CONFIG_VALUE(name, min, max, initial, help)                            \
    sum = MixSeed(sum, setup.name);
#include "dynamo/config.def"
    for (const uint64_t number : std::initializer_list<uint64_t>{
             setup.self, setup.disk, setup.is_peer, setup.members.size(),
             setup.ring.strategy, setup.ring.tokens, setup.ring.partitions,
             setup.ring.seed})
        sum = MixSeed(sum, number);
    for (const uint32_t weight : setup.weights)
        sum = MixSeed(sum, weight);
    for (const auto &[key, value] : store)
        sum = MixSeed(sum, MixSeed(hash(key), hash(value)));
    return sum;
}

// A node may access its own replica without messages, so a query must come from
// another member. A single node gets queries only from the runtime (DYN.HELD).
node_id QuerySender(const NodeSetup &setup)
{
    for (const node_id member : setup.members)
        if (member != setup.self)
            return member;
    return RUNTIME_SENDER;
}

// During a membership change, a node may defer a coordinator's query. It always
// answers a background query, which has the highest bit set, from its store.
uint64_t FirstQueryNumber(const NodeSetup &setup)
{
    return setup.gossip_ms > 0 ? BACKGROUND_OPERATION + 1 : 1;
}

} // namespace

NodeCopy::NodeCopy(const NodeSetup &setup, const Entries &store)
    : self_(setup.self), peer_(QuerySender(setup)),
      query_number_(FirstQueryNumber(setup)), host_(MakeNode())
{
    Effects effects;
    const int code =
        host_->Open(setup, kCopyTimeMs, kCopySeed, store, &effects);

    if (code != DYN_OK)
        throw OpenViolation("a node can reopen its own store", setup, code,
                            effects);
    (void)Collect(effects);
}

SentMessages NodeCopy::Deliver(node_id from, const OwnedMessage &message)
{
    int decoded = DYN_OK;

    return Collect(
        host_->Message(kCopyTimeMs, from, Slice(BytesOf(message)), &decoded));
}

SentMessages NodeCopy::Query(message_kind kind, const std::string &key)
{
    const OwnedMessage query = {kind, query_number_++, key};
    // Other checks report a reply that does not echo the query's fields.
    const auto reply = FindAttemptedReply(Deliver(peer_, query), peer_, query);

    if (!reply || reply->kind != ReplyKindOf(kind))
        return {};
    return {{peer_, *reply}};
}

SentMessages NodeCopy::Get(const std::string &key)
{
    request get = {};

    get.kind = REQUEST_GET;
    get.key = Slice(key);
    return Request(get);
}

SentMessages NodeCopy::Put(const std::string &key, const std::string &value,
                           const std::string &context)
{
    request put = {};

    put.kind = REQUEST_PUT;
    put.key = Slice(key);
    put.value = Slice(value);
    put.context = Slice(context);
    return Request(put);
}

void NodeCopy::Close()
{
    host_->Close();
}

SentMessages NodeCopy::Request(const request &client_request)
{
    return Collect(host_->Request(kCopyTimeMs, kFirstCopyRequest + requests_++,
                                  Slice(RequestBytes(client_request))));
}

SentMessages NodeCopy::Collect(const Effects &effects)
{
    SentMessages sent;
    std::map<timer_id, effect> due;
    const auto record = [&](const Effects &from) {
        for (size_t i = 0; i < from.count; i++) {
            const effect &next = from.list[i];
            message decoded = {};

            if (next.kind == EFFECT_SEND &&
                message_decode(&decoded, next.bytes) == DYN_OK)
                sent.emplace_back(next.to, Owned(decoded));
            else if (next.kind == EFFECT_TIMER && next.after_ms == 0)
                due[next.id] = next;
            else if (next.kind == EFFECT_CANCEL)
                due.erase(next.id);
        }
    };

    record(effects);
    for (size_t i = 0, fired = 0;; fired++) {
        for (; i < sent.size() && i < kMaxCopyMessages; i++) {
            int decoded = DYN_OK;

            if (sent[i].first == self_)
                record(host_->Message(kCopyTimeMs, self_,
                                      Slice(BytesOf(sent[i].second)),
                                      &decoded));
        }
        if (due.empty() || fired == kMaxDueTimers)
            return sent;
        const effect timer = due.extract(due.begin()).mapped();
        record(
            host_->Timer(kCopyTimeMs, timer.id, timer.timer_kind, timer.arg));
    }
}

SentMessages ProbeCopy(const NodeSetup &setup, const Entries &store,
                       const std::string &question,
                       const std::function<SentMessages(NodeCopy &)> &probe)
{
    static std::unordered_map<uint64_t, SentMessages> cache;
    static size_t cached_bytes = 0;
    // A result from a run that ignored a leak must not hide that leak later.
    const uint64_t fingerprint =
        ProbeFingerprint(setup, store, question) + ignore_minor_errors;

    if (const auto found = cache.find(fingerprint); found != cache.end())
        return found->second;
    SentMessages result;
    try {
        NodeCopy copy(setup, store);

        result = probe(copy);
        copy.Close();
    } catch (Violation &violation) {
        // Rethrow leaks unchanged: the allocation site identifies the bug.
        if (violation.kind == ViolationKind::Leak)
            throw;
        violation.seen = Format("on a copy of node {} that was restarted with "
                                "the node's current store: {}",
                                setup.self, violation.seen);
        throw;
    }
    if (cached_bytes > kMaxCachedProbeBytes) {
        cache.clear();
        cached_bytes = 0;
    }
    cached_bytes += sizeof result;
    for (const auto &[to, sent] : result)
        cached_bytes += sizeof sent + sent.value.size() + sent.versions.size();
    cache.emplace(fingerprint, result);
    return result;
}

bool MustReply(const NodeSetup &setup, const std::string &key)
{
    if (Speaks(setup.program, PROTOCOL_DYNAMO) &&
        (setup.sloppy != 0 || setup.gossip_ms > 0))
        return true;
    const std::vector<node_id> owners = PlacementOf(setup).Owners(key, setup.n);

    return std::ranges::contains(owners, setup.self);
}

Violation NoReplyViolation(node_id node, const std::string &key)
{
    return {ViolationKind::Expectation,
            "a replica replies to a request immediately, even after a restart",
            Format("a copy of node {} that was restarted from its disk did not "
                   "reply to a read request for {}",
                   node, KeyText(key))};
}

std::optional<OwnedMessage> AskCopy(MonitoredCluster &cluster, node_id node,
                                    message_kind kind, const std::string &key,
                                    bool may_drop)
{
    const NodeSetup setup = cluster.ConfigOf(node);
    const SentMessages replies =
        ProbeCopy(setup, cluster.StoreOf(node), message_label(kind) + key,
                  [&](NodeCopy &copy) { return copy.Query(kind, key); });

    if (!replies.empty())
        return replies[0].second;
    if (!may_drop && MustReply(setup, key)) {
        const Violation silence = NoReplyViolation(node, key);

        cluster.Break({silence.expected, silence.seen, Harm::None, node});
    }
    return std::nullopt;
}

} // namespace judge
