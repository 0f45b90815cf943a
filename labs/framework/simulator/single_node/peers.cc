#include "simulator/peers.h"

#include "simulator/messages/version_set.h"
#include "simulator/single_node.h"

#include <algorithm>
#include <tuple>
#include <utility>

namespace judge
{

bool IsHigher(version a, version b)
{
    return std::tie(a.counter, a.writer) > std::tie(b.counter, b.writer);
}

OwnedMessage ReplyTo(const OwnedMessage &request, const Copy &copy)
{
    OwnedMessage reply = EmptyReplyTo(request).value();

    if (IsQuery(request.kind))
        reply.version = copy.stamp;
    if (request.kind == MESSAGE_READ)
        reply.value = copy.value;
    return reply;
}

void Replicas::Store(node_id peer, const Copy &copy, const std::string &key)
{
    Copy &held = copies_[key][peer];

    if (IsHigher(copy.stamp, held.stamp))
        held = copy;
}

std::optional<OwnedMessage> Replicas::Execute(node_id peer,
                                              const OwnedMessage &request)
{
    std::optional<OwnedMessage> reply = EmptyReplyTo(request);

    switch (request.kind) {
    case MESSAGE_STORE:
        Store(peer, {request.version, request.value}, request.key);
        break;
    case MESSAGE_READ:
    case MESSAGE_ASK_VERSION:
        return ReplyTo(request, CopyOf(peer, request.key));
    case MESSAGE_MERGE:
    case MESSAGE_HINT: {
        std::string &set = sets[request.key][peer];

        set = stores::MergeEncoded(set, request.versions)
                  .value_or(request.versions);
        break;
    }
    case MESSAGE_ASK_VERSIONS:
        reply->versions = sets[request.key][peer];
        break;
    default:
        break;
    }
    return reply;
}

// Appends a message to a list, unless the list has an identical one. Otherwise
// every retry would also test how the node handles duplicate replies.
static void AppendDistinct(auto *list, node_id peer,
                           const OwnedMessage &message)
{
    for (const auto &[other_peer, other] : *list)
        if (other_peer == peer && other.operation == message.operation &&
            BytesOf(other) == BytesOf(message))
            return;
    list->emplace_back(peer, message);
}

void Peers::Record(const SentMessages &sent)
{
    history.insert(history.end(), sent.begin(), sent.end());
    for (const auto &[to, message] : sent)
        if (ReplyKindOf(message.kind))
            AppendDistinct(&in_flight_, to, message);
    if (!replied)
        replied = node_.Replied();
}

// Handles the requests in flight, oldest first.
void Peers::Serve(const std::function<bool()> &done)
{
    // A node may respond to every reply with a request, so time must pass
    // eventually.
    constexpr int kMaxRequests = 1000;

    for (int i = 0;
         i < kMaxRequests && !in_flight_.empty() && !(done && done()); i++) {
        const auto [peer, request] = std::move(in_flight_.front());

        in_flight_.pop_front();
        if (silent.contains(peer) || lost_keys.contains(request.key) ||
            (drops && drops(peer, request)))
            continue;
        const OwnedMessage reply = Reply(peer, request);

        if (holds_ && !released_.contains(peer) && holds_(peer, request)) {
            AppendDistinct(&held, peer, reply);
            continue;
        }
        Record(node_.Tell(peer, reply, &request));
        if (duplicates && duplicates(peer, request))
            Record(node_.Tell(peer, reply, &request));
    }
}

void Peers::Answer(const SentMessages &sent)
{
    Record(sent);
    Serve();
}

void Peers::Run(uint64_t ms, const std::function<bool()> &done)
{
    constexpr uint64_t kStepMs = 10; // much shorter than retry_ms

    Serve(done);
    while (ms > 0 && !(done && done())) {
        const uint64_t step_ms = std::min(kStepMs, ms);

        ms -= step_ms;
        elapsed_ms += step_ms;
        Record(node_.Wait(step_ms));
        Serve(done);
    }
}

void Peers::Hold(Filter filter)
{
    holds_ = filter ? std::move(filter)
                    : [](node_id, const OwnedMessage &) { return true; };
    released_.clear();
}

SentMessages Peers::Release(std::optional<node_id> peer)
{
    SentMessages replies;

    if (peer)
        released_.insert(*peer);
    else
        holds_ = nullptr;
    for (auto &each : std::exchange(held, {}))
        (!peer || each.first == peer ? replies : held)
            .push_back(std::move(each));
    Replay(replies);
    return replies;
}

void Peers::Replay(const SentMessages &replies)
{
    for (const auto &[from, reply] : replies)
        Deliver(from, reply);
    Serve();
}

void Peers::Deliver(node_id from, const OwnedMessage &message)
{
    Record(node_.Tell(from, message));
}

} // namespace judge
