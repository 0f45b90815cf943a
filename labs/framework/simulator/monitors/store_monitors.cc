// store_monitors.cc: maintains the StoreState of a run, and passes each event
// on to the families of rules.
#include "simulator/monitors/store_monitors.h"

#include "base/background_operation.h"
#include "judge/support/bytes.h"
#include "judge/support/options.h"
#include "simulator/monitors/store_puts.h"
#include "simulator/monitors/store_rules.h"
#include "simulator/peer_replies.h"

#include <algorithm>
#include <tuple>

extern "C" {
#include "dynamo/handoff.h"
}

namespace judge::stores
{
namespace
{

// The names are for the judge's --unmonitored option. If an event breaks
// several rules, the first family reports it.
constexpr struct {
    const char *name;
    std::unique_ptr<StoreRules> (*create)(StoreState &);
} kFamilies[] = {
    {"store-replies", CreateReplyRules},
    {"store-versions", CreateVersionRules},
    {"store-durability", CreateDurabilityRules},
    {"store-quorums", CreateQuorumRules},
    {"store-fanout", CreateFanoutRules},
    {"store-forwarding", CreateForwardingRules},
    {"store-read-repair", CreateReadRepairRules},
    {"store-missed-owners", CreateMissedOwnerRules},
};

constexpr size_t kHintHeaderSize = 1 + 4; // the prefix and the owner

class StoreMonitor : public Monitor
{
  public:
    explicit StoreMonitor(MonitoredCluster &cluster)
        : Monitor(cluster), state_(cluster)
    {
        for (const auto &family : kFamilies)
            if (!TheOptions().unmonitored.contains(family.name))
                families_.push_back(family.create(state_));
    }

    void OnOpen(node_id node) override
    {
        if (state_.disks.empty()) {
            const NodeSetup &config = state_.config = cluster_.ConfigOf(node);

            state_.dotted = !FactsOf(config.program).plain_clocks;
            state_.lab4 = Speaks(config.program, PROTOCOL_DYNAMO);
            state_.sloppy = state_.lab4 && config.sloppy != 0;
            state_.gossip = state_.lab4 && config.gossip_ms != 0;
            state_.disks.resize(config.members.back() + 1, 1);
        }

        BeginHandler(nullptr);
    }

    void OnRequest(const Operation &operation,
                   std::string_view context) override
    {
        Key *const key = FindKey(operation.key);

        BeginHandler(key);
        if (key == nullptr || operation.value.size() > VALUE_SIZE_MAX)
            return;
        if (!operation.is_put) {
            StartRound(Round::Get, operation.id, operation.node, *key, nullptr);
            return;
        }
        Put &put = key->puts.emplace_back();
        put.op = operation.id;
        put.node = operation.node;
        put.arrived = cluster_.LatestEvent();
        put.value = key->decoder.Intern(operation.value);
        put.context = key->decoder.DecodeContext(context);
        put.handler = state_.handler;
        key->value_bytes += operation.value.size();
        if (put.context && IsTooLong(*put.context))
            key->monitored = false;
        new_put_ = &put;
    }

    void OnReceive(node_id node, node_id from, const message &raw) override
    {
        std::optional<KeyMessage> received = Decode(node, from, raw);

        BeginHandler(received ? &received->key : nullptr);
        if (raw.kind == MESSAGE_SYNC)
            ReceiveOpaque(node, from);
        if (!received)
            return;
        Key &key = received->key;
        if (received->set != nullptr && from != node)
            key.holdings[node].known =
                Merged(key.holdings[node].known, received->set);
        if (raw.kind == MESSAGE_ASK_VERSIONS || IsWrite(raw.kind)) {
            state_.requests.push_back({node, from, raw.owner, raw.kind,
                                       raw.operation, cluster_.LatestEvent(),
                                       &key, received->set});
        } else if (raw.kind == MESSAGE_VERSIONS) {
            ReceiveVersions(*received);
        } else if (IsAck(raw.kind)) {
            ReceiveAck(*received);
        } else if (raw.kind == MESSAGE_FORWARDED) {
            received->put = FindForwarded(key, node, raw.operation);
        } else if (Put *const put = FindForwarded(key, from, raw.operation)) {
            put->forward->delivered = true;
            put->handler = state_.handler;
            received->put = put;
        }
        if (received->put != nullptr) {
            forward_received_ = true;
            Notify(&StoreRules::OnForwardMessage, *received);
        }
    }

    void OnTimer(node_id node) override
    {
        BeginHandler(nullptr);
        in_timer_ = true;
        // A retry may choose different targets.
        if (!state_.HasFixedTargets())
            for (Round &round : state_.rounds)
                if (round.node == node && !round.code)
                    round.exact = false;
    }

    void OnCommand(node_id, node_id, uint32_t) override
    {
        BeginHandler(nullptr);
    }

    void OnSend(node_id node, node_id to, const message &raw) override
    {
        std::optional<KeyMessage> sent = Decode(node, to, raw);

        if (!sent)
            return;
        Key &key = sent->key;
        const std::optional<Request> request = TakeRequest(*sent);
        sent->request = request ? &*request : nullptr;
        const auto how = [&] { return SendText(*sent); };
        // A coordinator may store a new version by sending it to itself. The
        // version then counts as created when the node acknowledges it.
        if (to == node && IsWrite(raw.kind) && HasNewVersion(key, *sent->set))
            return;
        if (sent->set != nullptr)
            Reveal(node, key, sent->set, how);
        else if (to == node && request && request->set != nullptr)
            Reveal(node, key, request->set, how);
        else if (IsForward(raw.kind))
            sent->put = MatchForward(state_, *sent);
        else if (raw.kind == MESSAGE_FORWARDED)
            sent->put = FindForwarded(key, to, raw.operation);
        if (!key.monitored)
            return;
        if (!sent->background)
            SendRequest(*sent);
        Notify(&StoreRules::OnSend, *sent);
        if (IsForward(raw.kind))
            FinishRound(node, sent->put->op, DYN_OK, Round::Seek);
        else if (raw.kind == MESSAGE_FORWARDED && sent->put != nullptr)
            FinishPut(node, key, *sent->put, raw.code);
        else if (raw.kind == MESSAGE_VERSIONS || IsAck(raw.kind))
            SendReply(*sent);
    }

    void OnWrite(node_id node, std::string_view name,
                 const slice *value) override
    {
        const bool is_hint = state_.lab4 && name.size() > kHintHeaderSize &&
                             static_cast<uint8_t>(name[0]) == HINT_PREFIX;
        Key *const key =
            is_hint ? FindKey(name.substr(kHintHeaderSize)) : current_key_;

        if (key == nullptr)
            return;
        Holding &holding = key->holdings[node];
        if (value == nullptr && is_hint) {
            // The hints of a fixed owner only repeat its own set.
            if (!state_.IsFixedOwner(*key, node))
                Reset(*key, node);
            Notify(&StoreRules::OnHintDeleted, node, *key,
                   static_cast<node_id>(FromBigEndian(name.substr(1, 4))));
        } else if (name.contains(key->name) &&
                   !std::ranges::contains(holding.entries, name) &&
                   holding.entries.size() <= state_.disks.size()) {
            holding.entries.emplace_back(name);
        }
    }

    void OnReply(const Operation &operation, std::string_view context) override
    {
        Key *const key = FindKey(operation.key);

        if (key == nullptr)
            return;
        if (operation.is_put) {
            for (auto put = key->puts.rbegin(); put != key->puts.rend(); ++put)
                if (put->op == operation.id)
                    return FinishPut(operation.node, *key, *put,
                                     operation.code);
            return;
        }
        const Round *const get = FinishRound(operation.node, operation.id,
                                             operation.code, Round::Get);
        if (get == nullptr || operation.code != DYN_OK)
            return;
        const auto &clock = key->decoder.DecodeContext(context);
        if (!clock || IsTooLong(*clock))
            key->monitored = false;
        else
            Notify(&StoreRules::OnGetResult, *get, *clock);
    }

    void OnCrash(node_id node) override
    {
        state_.rounds.remove_if(
            [&](const Round &round) { return round.node == node; });
        RemoveRequests(
            [&](const Request &request) { return request.node == node; });
        Notify(&StoreRules::OnInterruption, node, true);
    }

    void OnWipe(node_id node) override
    {
        state_.disks[node]++;
        for (auto &[name, key] : state_.keys) {
            Reset(key, node);
            // Before lab 4, actor IDs do not include the disk number, so a
            // wiped node cannot avoid reusing the versions of existing keys.
            if (!state_.lab4)
                key.monitored = false;
        }
    }

    void OnClockFault(node_id node) override
    {
        for (Round &round : state_.rounds)
            if (round.node == node) {
                round.exact = false;
                round.interrupted = true;
            }
        for (Request &request : state_.requests)
            if (request.node == node)
                request.interrupted = true;
        Notify(&StoreRules::OnInterruption, node, false);
    }

    void OnTimeAdvance(uint64_t until_us) override
    {
        if (state_.rounds.empty() && state_.requests.empty() &&
            !forward_received_)
            return;
        forward_received_ = false;
        state_.rounds.remove_if(
            [](const Round &round) { return !round.key->monitored; });
        Notify(&StoreRules::OnTimeAdvance, until_us);
        state_.rounds.remove_if(
            [&](const Round &round) { return round.end_us < until_us; });
        RemoveRequests(
            [](const Request &request) { return !request.interrupted; });
    }

  private:
    // Identifies a reply by its key, sender, receiver and operation number.
    using ReplyId = std::tuple<const Key *, node_id, node_id, uint64_t>;

    template <typename Callback, typename... Arguments>
    void Notify(Callback callback, Arguments &&...arguments)
    {
        for (const std::unique_ptr<StoreRules> &family : families_)
            (family.get()->*callback)(arguments...);
    }

    template <typename Predicate>
    void RemoveRequests(Predicate predicate)
    {
        std::vector<Request> &requests = state_.requests;

        std::erase_if(requests, predicate);
    }

    void BeginHandler(Key *key)
    {
        state_.handler++;
        current_key_ = key;
        new_put_ = nullptr;
        in_timer_ = false;
    }

    // vclock_program makes no guarantees once a clock has been truncated.
    bool IsTooLong(const Counters &context) const
    {
        return context.size() >=
               (state_.dotted ? kMaxClockEntries : size_t{VCLOCK_PAIRS_MAX});
    }

    // Returns NULL if the key is invalid or is not monitored.
    Key *FindKey(std::string_view name)
    {
        if (name.empty() || name.size() > KEY_SIZE_MAX ||
            state_.config.members.back() > kMaxMonitoredNode)
            return nullptr;
        auto found = state_.keys.find(name);
        if (found == state_.keys.end()) {
            found =
                state_.keys.try_emplace(std::string(name), name, state_.dotted)
                    .first;
            Key &key = found->second;
            const SetRef &empty = key.decoder.Empty();

            key.owners = cluster_.OwnersOf(name);
            key.holdings.resize(state_.disks.size(), {empty, 0, empty, {}});
        }
        return found->second.monitored ? &found->second : nullptr;
    }

    // Returns nullopt unless the message is about a monitored key. Other tests
    // check the encoding of sets, so a set in another format is not a failure.
    std::optional<KeyMessage> Decode(node_id node, node_id peer,
                                     const message &raw)
    {
        if (raw.kind < MESSAGE_ASK_VERSIONS || raw.kind > MESSAGE_STAND_IN)
            return std::nullopt;
        Key *const key = FindKey(View(raw.key));
        if (key == nullptr)
            return std::nullopt;
        KeyMessage decoded = {node, peer, raw, *key,
                              state_.lab4 &&
                                  (raw.operation & BACKGROUND_OPERATION)};

        if (raw.kind == MESSAGE_VERSIONS || IsWrite(raw.kind)) {
            decoded.set = key->decoder.Decode(View(raw.versions));
            key->monitored = decoded.set != nullptr;
        }
        return key->monitored ? std::optional(std::move(decoded))
                              : std::nullopt;
    }

    static void Reset(Key &key, node_id node)
    {
        key.holdings[node].promised = key.decoder.Empty();
        key.holdings[node].resets++;
    }

    // ---- Versions ----

    // A "sync" may carry any version that its sender knows. That includes a
    // version that no other message has revealed, which cannot be tracked.
    void ReceiveOpaque(node_id node, node_id from)
    {
        for (auto &[name, key] : state_.keys) {
            for (const Put &put : key.puts)
                if (put.version == nullptr && HasReceived(from, put) &&
                    (!put.forward || put.forward->to == from))
                    key.monitored = false;
            if (key.monitored)
                key.holdings[node].known =
                    Merged(key.holdings[node].known, key.holdings[from].known);
        }
    }

    static bool HasNewVersion(const Key &key, const VersionSet &set)
    {
        for (const Version *version : set.versions)
            if (!key.creators.contains(version))
                return true;
        return false;
    }

    // Records the versions in `set` that have never left a node before. `node`
    // must have created them.
    void Reveal(node_id node, Key &key, const SetRef &set,
                const std::function<std::string()> &how)
    {
        Holding &holding = key.holdings[node];
        std::vector<const Version *> created;

        if (set == holding.promised)
            return;
        for (const Version *version : set->versions)
            if (!key.creators.contains(version))
                created.push_back(version);
        std::ranges::stable_sort(created,
                                 [](const Version *a, const Version *b) {
                                     return a->clock < b->clock;
                                 });
        for (const Version *version : created) {
            Put *const put = MatchVersion(state_, node, key, version, how);

            if (put == nullptr)
                return;
            holding.known = AfterPut(holding.known, *put->context, version);
            Notify(&StoreRules::OnNewVersion, key, *put, set);
            // Otherwise the version was created earlier, and `set` may be the
            // result of a get.
            if (put->handler != state_.handler)
                continue;
            holding.promised = Merged(holding.promised, set);
            FinishRound(node, put->op, DYN_OK, Round::Seek);
            StartRound(Round::Write, put->op, node, key, put);
        }
    }

    void FinishPut(node_id node, Key &key, Put &put, int code)
    {
        // With W = 1, the version need not have left the node yet.
        if (code == DYN_OK && put.version == nullptr &&
            (!put.forward || put.forward->to == node)) {
            const SetRef set = state_.AskCopy(node, key);

            if (set == nullptr &&
                (key.IsOwner(node) || !state_.HasFixedTargets()))
                key.monitored = false;
            if (set != nullptr)
                Reveal(node, key, set, [&] {
                    return NodeText(node) + " acknowledged " +
                           state_.NameOf(put) + " while holding " + Text(*set);
                });
        }
        if (!key.monitored)
            return;
        if (IsRejection(code))
            put.rejection = code;
        FinishRound(node, put.op, code, Round::Seek);
        FinishRound(node, put.op, code, Round::Write);
        Notify(&StoreRules::OnPutResult, node, key, put, code);
    }

    // ---- Rounds ----

    void StartRound(Round::Kind kind, int op, node_id node, Key &key, Put *put)
    {
        Round &round = state_.rounds.emplace_back();

        round.replies.reserve(state_.config.n);
        round.kind = kind;
        round.op = op;
        round.node = node;
        round.key = &key;
        round.put = put;
        round.handler = state_.handler;
        round.started = cluster_.LatestEvent();
        round.started_us = cluster_.NowUs();
        round.promised = key.holdings[node].promised;
        round.resets = key.holdings[node].resets;
    }

    // Returns the round that has finished, or NULL if there was none.
    const Round *FinishRound(node_id node, int op, int code, Round::Kind kind)
    {
        for (Round &round : state_.rounds)
            if (round.op == op && round.node == node && round.kind == kind &&
                !round.code) {
                round.code = code;
                round.finished = cluster_.LatestEvent();
                round.finished_us = cluster_.NowUs();
                round.end_us = state_.EndOf(round);
                return &round;
            }
        return nullptr;
    }

    // Assigns an outgoing request to the rounds that it could belong to.
    void SendRequest(const KeyMessage &sent)
    {
        const bool is_query = sent.raw.kind == MESSAGE_ASK_VERSIONS;
        const auto is_related = [&](const Round &round) {
            return round.node == sent.node && round.key == &sent.key;
        };
        bool is_known = false;

        if (!is_query && !IsWrite(sent.raw.kind))
            return;
        // The handler of a new operation may also retry earlier operations.
        const bool is_retry =
            is_query &&
            std::ranges::any_of(state_.rounds, [&](const Round &round) {
                return is_related(round) && !round.code &&
                       round.handler != state_.handler &&
                       round.HasNumber(sent.raw.operation);
            });
        if (is_query && !is_retry && new_put_ != nullptr &&
            !new_put_->queried) {
            new_put_->queried = true;
            StartRound(Round::Seek, new_put_->op, sent.node, sent.key,
                       new_put_);
        }
        for (Round &round : state_.rounds) {
            if (!is_related(round))
                continue;
            if (round.kind == Round::Get && !is_query)
                AddRepair(&round, sent);
            if (is_query ? round.kind != Round::Write
                         : round.kind == Round::Write &&
                               Covers(*sent.set, round.put->version)) {
                if (sent.peer != sent.node)
                    round.contacted.Add(sent.peer);
                if (round.handler == state_.handler && !is_retry &&
                    !round.HasNumber(sent.raw.operation))
                    round.numbers.push_back(sent.raw.operation);
            }
            is_known = is_known || round.HasNumber(sent.raw.operation);
        }
        // A program may use a new number for each retry.
        if (in_timer_ && !is_known)
            for (Round &round : state_.rounds)
                if (is_related(round) && !round.code)
                    round.exact = false;
    }

    static void AddRepair(Round *get, const KeyMessage &sent)
    {
        for (auto &[to, set] : get->repairs)
            if (to == sent.peer) {
                set = Merged(set, sent.set);
                return;
            }
        get->repairs.emplace_back(sent.peer, sent.set);
    }

    // ---- Replies of replicas ----

    // Removes and returns the oldest request that an outgoing message answers.
    std::optional<Request> TakeRequest(const KeyMessage &sent)
    {
        std::vector<Request> &requests = state_.requests;

        for (auto at = requests.begin(); at != requests.end(); ++at)
            if (at->node == sent.node && at->from == sent.peer &&
                ReplyKindOf(at->kind) == sent.raw.kind &&
                at->number == sent.raw.operation && at->key == &sent.key &&
                at->owner == sent.raw.owner) {
                std::optional<Request> request = std::move(*at);

                requests.erase(at);
                return request;
            }
        return std::nullopt;
    }

    void SendReply(const KeyMessage &sent)
    {
        const ReplyId id = {&sent.key, sent.node, sent.peer,
                            sent.raw.operation};
        SetRef &promised = sent.key.holdings[sent.node].promised;

        if (sent.raw.kind == MESSAGE_VERSIONS) {
            // During a membership change, a reply to a coordinator can include
            // versions that the node has fetched but not stored.
            if (!state_.gossip || sent.background)
                promised = Merged(promised, sent.set);
            if (!sent.background)
                reply_events_[{id, sent.set.get()}] = cluster_.LatestEvent();
        } else if (sent.request != nullptr) {
            SetRef &acknowledged = acks_[id];

            promised = Merged(promised, sent.request->set);
            acknowledged = acknowledged == nullptr
                               ? sent.request->set
                               : Merged(acknowledged, sent.request->set);
        }
    }

    // Returns whether replies from this node may count towards a quorum.
    bool Counts(const KeyMessage &reply) const
    {
        return !state_.HasFixedTargets() || reply.key.IsOwner(reply.peer);
    }

    void AddReply(Round *round, const KeyMessage &reply, const SetRef &set)
    {
        const bool own = round->HasNumber(reply.raw.operation) &&
                         IsAck(reply.raw.kind) == (round->kind == Round::Write);

        round->replies.push_back(
            {reply.peer, set, own, cluster_.LatestEvent(), cluster_.NowUs()});
    }

    // If several identical replies were sent, assume that the latest one has
    // arrived. That assumption can only favour the receiver.
    void ReceiveVersions(const KeyMessage &reply)
    {
        const auto sent = reply_events_.find(
            {{&reply.key, reply.peer, reply.node, reply.raw.operation},
             reply.set.get()});

        if (!Counts(reply))
            return;
        RecordHolder(reply, reply.set);
        for (Round &round : state_.rounds) {
            if (round.node != reply.node || round.kind == Round::Write)
                continue;
            round.alive.Add(reply.peer);
            if (round.key == &reply.key && sent != reply_events_.end() &&
                round.started < sent->second)
                AddReply(&round, reply, reply.set);
        }
    }

    void ReceiveAck(const KeyMessage &ack)
    {
        const auto sent =
            acks_.find({&ack.key, ack.peer, ack.node, ack.raw.operation});

        if (sent != acks_.end() && Counts(ack))
            RecordHolder(ack, sent->second);
    }

    // Records that the receiver of a reply knows that its sender holds `set`.
    void RecordHolder(const KeyMessage &reply, const SetRef &set)
    {
        for (Put &put : reply.key.puts)
            if (put.version != nullptr && put.coordinator == reply.node &&
                put.holders.Size() < state_.config.w &&
                Covers(*set, put.version))
                put.holders.Add(reply.peer);
        for (Round &round : state_.rounds)
            if (round.node == reply.node && round.key == &reply.key &&
                round.kind == Round::Write && Covers(*set, round.put->version))
                AddReply(&round, reply, set);
    }

    StoreState state_;
    std::vector<std::unique_ptr<StoreRules>> families_;

    // The current handler.
    Key *current_key_ = nullptr;
    Put *new_put_ = nullptr; // set while a client's put is being handled
    bool in_timer_ = false;
    // Whether a message about a forwarded put has arrived at this instant.
    bool forward_received_ = false;

    // The event in which each "versions" reply was last sent.
    std::map<std::pair<ReplyId, const VersionSet *>, uint64_t> reply_events_;
    // The set that each "merged" or "hinted" reply has acknowledged.
    std::map<ReplyId, SetRef> acks_;
};

} // namespace
} // namespace judge::stores

namespace judge
{

std::vector<MonitorKind> StoreMonitors()
{
    return {{"store", CreateMonitor<stores::StoreMonitor>}};
}

} // namespace judge
