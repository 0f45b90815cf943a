#include "lab4-failure/antientropy_fixture.h"

#include "lab4-failure/peers_fixture.h"
#include "simulator/ageing.h"
#include "simulator/set_text.h"
#include "simulator/trace_log.h"
#include "trace/reader.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>

namespace judge
{
namespace
{

// The byte budget of antientropy.h, for one ordered pair of owners.
constexpr uint64_t kBytesPerRound = 1024, kBytesPerKey = 8192;
constexpr uint64_t kMinMeasuredRounds = 10;

} // namespace

std::string SetNumber(uint64_t number)
{
    return SetOf(
        {{static_cast<node_id>(number + 1), 1, ValueName(number % 1000)}});
}

std::string MergedSets(Trial &t, const std::string &a, const std::string &b)
{
    // Versions of different actors are concurrent, and each version supersedes
    // the earlier ones of its own actor.
    std::map<node_id, DottedValue> latest;
    std::vector<DottedValue> versions;
    std::vector<node_id> actors = ActorsOf(a);

    for (const node_id actor : ActorsOf(b))
        actors.push_back(actor);
    for (const std::string *set : {&a, &b})
        for (const DottedValue &version : VersionsOf(t, *set))
            if (version.counter >= latest[version.name].counter)
                latest[version.name] = version;
    for (const auto &[actor, version] : latest)
        versions.push_back(version);
    return SetOf(versions, actors);
}

// ---- Nodes ----

SyncCluster::SyncCluster(Trial &t, const Setup &setup,
                         std::vector<node_id> members)
    : t_(t), setup_(setup),
      members_(members.empty() ? NodeOf(setup, /*self=*/1).members
                               : std::move(members)),
      placement_(setup.ring, members_)
{
    for (const node_id id : members_)
        Start(id);
}

void SyncCluster::Start(node_id node)
{
    NodeSetup config = NodeOf(setup_, /*self=*/1);

    config.members = members_;
    config.self = node;
    config.is_peer = nodes_.size() % 2 == 1;
    nodes_.try_emplace(node, t_, config, Entries{}, /*is_relayed=*/true);
}

bool SyncCluster::IsReachable(node_id node) const
{
    return nodes_.contains(node) && !unreachable.contains(node);
}

Owners SyncCluster::OwnersOf(const std::string &key) const
{
    Owners owners = placement_.Owners(key, setup_.n);

    std::ranges::sort(owners);
    return owners;
}

std::string SyncCluster::Held(node_id node, const std::string &key)
{
    const OwnedMessage query =
        MessageOf(MESSAGE_ASK_VERSIONS, /*operation=*/1, key);
    const SentMessages sent = Node(node).Tell(kTestSender, query);

    if (IsReachable(node))
        Send(node, sent);
    if (const auto reply = FindAttemptedReply(sent, kTestSender, query))
        return reply->versions;
    if (const Owners owners = OwnersOf(key);
        std::ranges::contains(owners, node))
        Fail("a replica replies to \"versions?\"",
             NodeName(node) + " sent no reply for " + KeyText(key));
    // Any other node may ignore the request, so look for the set in its store.
    if (const auto set = merged_.find(key); set != merged_.end())
        for (const auto &[name, value] : Node(node).Stored())
            if (name.substr(1) == key && value == set->second)
                return value;
    return "";
}

void SyncCluster::RestartAll()
{
    for (auto &[id, node] : nodes_)
        node.CrashAndRestart();
}

void SyncCluster::Stop(node_id node)
{
    Node(node).Close();
    nodes_.erase(node);
}

// Keeps the disk number, because handling a replaced disk requires handoff.c.
void SyncCluster::Wipe(node_id node)
{
    Stop(node);
    Start(node);
    wipes_[node]++;
    unrepaired_.insert(node);
    for (const auto &[key, set] : merged_)
        differing_.insert(key);
}

void SyncCluster::Close()
{
    for (auto &[id, node] : nodes_)
        node.Close();
}

// ---- Writes ----

void SyncCluster::WriteUnchecked(node_id node, const Sets &sets)
{
    std::vector<OwnedMessage> merges;

    for (const auto &[key, set] : sets)
        merges.push_back(MessageOf(MESSAGE_MERGE, /*operation=*/1, key, set));
    (void)Node(node).DeliverMany(
        kTestSender, merges,
        "the test sends this node a \"merge\" for " +
            (sets.size() == 1 ? Format("\"{}\": {}", TraceBytes(merges[0].key),
                                       SetText(Slice(merges[0].versions)))
                              : Format("each of {} keys", sets.size())));
}

void SyncCluster::Require(const std::string &key, const std::string &set)
{
    std::string &merged = merged_[key];

    merged = merged.empty() ? set : MergedSets(t_, merged, set);
    differing_.insert(key);
}

void SyncCluster::Write(node_id node, const Sets &sets)
{
    WriteUnchecked(node, sets);
    for (const auto &[key, set] : sets)
        Require(key, set);
}

void SyncCluster::Track(node_id node, const std::string &key)
{
    coordinator_keys_.insert(key);
    if (const std::string set = Held(node, key); !IsEmptySet(set))
        Require(key, set);
}

void SyncCluster::Load(uint64_t count)
{
    std::map<node_id, Sets> stores;

    for (; loaded_ < count; loaded_++) {
        const std::string key = ManyKey(loaded_);

        for (const node_id owner : OwnersOf(key))
            stores[owner][key] = merged_[key] = SetOf({{7, 1, "a"}});
    }
    for (const auto &[owner, sets] : stores)
        WriteUnchecked(owner, sets);
}

void SyncCluster::Diverge(uint64_t count)
{
    std::map<node_id, Sets> stores;

    for (; count > 0; count--, writes_++) {
        const std::string key = writes_ % 2 == 0 && writes_ < loaded_
                                    ? ManyKey(writes_)
                                    : Format("new-{}", writes_);

        stores[OwnersOf(key)[writes_ / 2 % setup_.n]][key] =
            SetOf({{7, 2, "b"}});
    }
    for (const auto &[owner, sets] : stores)
        if (nodes_.contains(owner))
            Write(owner, sets);
}

// ---- The network ----

void SyncCluster::Post(const Packet &packet, uint64_t latency_ms)
{
    in_flight_.emplace(now_ms_ + latency_ms, packet);
}

void SyncCluster::RecordRoot(node_id from, const OwnedMessage &message,
                             PairTraffic *pair)
{
    if (!message.path.empty())
        return;
    if (message.kind == MESSAGE_ASK_TREE)
        pair->root_hashes[message.range][from] = message.hash;
    else if (message.kind == MESSAGE_TREE && message.tree.empty())
        pair->matched_by[message.range] = from;
    else if (message.kind == MESSAGE_TREE)
        pair->matched_by.erase(message.range);
}

void SyncCluster::Send(node_id from, const SentMessages &sent)
{
    constexpr uint64_t kMaxMessages = 100 * 1000; // stops infinite loops

    for (const auto &[to, message] : sent) {
        // SingleNode has delivered the node's messages to itself.
        if (to == from || to == kTestSender)
            continue;
        const size_t bytes = BytesOf(message).size();
        PairTraffic &pair = pairs_[std::minmax(from, to)];

        pair.messages++;
        pair.last_round = round_;
        RecordRoot(from, message, &pair);
        if (differing_.contains(message.key))
            pair.latest[message.key] = {from, message.kind};
        for (Traffic *sum : {&total_, &traffic_[message.kind]}) {
            sum->messages++;
            sum->bytes += bytes;
        }
        if (total_.messages > kMaxMessages)
            FailFlood();
        if ((message.kind == MESSAGE_ASK_VERSIONS ||
             message.kind == MESSAGE_MERGE) &&
            !IsBackground(message) && !coordinator_keys_.contains(message.key))
            Fail("anti-entropy sets the highest bit of its operation "
                 "numbers, so that no reply counts towards a client's "
                 "quorum",
                 Format("node {} sent {}", from, DescribeMessage(message)));
        if (faulty_network)
            faulty_network({from, to, message});
        else
            Post({from, to, message});
    }
}

void SyncCluster::DeliverDuePackets()
{
    while (!in_flight_.empty() && in_flight_.begin()->first <= now_ms_) {
        const auto entry = in_flight_.extract(in_flight_.begin());
        const auto &[from, to, message] = entry.mapped();

        if (!IsReachable(to))
            continue;
        // The coordinator may notice that the sender is stale, and repair it.
        if (IsWrite(message))
            coordinator_keys_.insert(message.key);
        Send(to, Node(to).Tell(from, message));
    }
}

void SyncCluster::Run(uint64_t ms)
{
    for (const uint64_t end_ms = now_ms_ + ms; now_ms_ < end_ms;) {
        now_ms_ += step_ms;
        for (auto &[id, node] : nodes_)
            if (only_incoming_links_fail || !unreachable.contains(id))
                Send(id, node.Wait(step_ms));
        DeliverDuePackets();
    }
}

void SyncCluster::Age(node_id node, uint64_t rounds)
{
    for (uint64_t round = 0; round < 2 * rounds; round++) {
        total_ = {}; // the limit on messages applies to each round
        for (uint64_t ms = 0; ms < setup_.sync_ms; ms += step_ms) {
            now_ms_ += step_ms;
            Send(node, Node(node).Wait(step_ms));
            DeliverDuePackets();
        }
        if (round >= rounds && total_.messages > 0)
            break;
    }
    Run(setup_.sync_ms / 2); // lets the last exchange finish
}

// ---- Checks ----

std::string SyncCluster::TrafficText() const
{
    std::string text;

    for (const auto &[kind, sum] : traffic_)
        text += Format("{}{} \"{}\" ({} bytes)", text.empty() ? "" : ", ",
                       sum.messages, message_label(kind), sum.bytes);
    return "the nodes sent " + (text.empty() ? "no messages" : text);
}

// Fails the test without a timeline if the run has had too many messages for
// anyone to read. Analysing such a trace would take minutes.
void SyncCluster::Fail(const std::string &expected, const std::string &seen)
{
    constexpr uint64_t kMaxTracedMessages = 3000, kMaxReplayedMessages = 30000;

    if (total_.messages > kMaxTracedMessages)
        t_.KeepRun("", "", 0, t_.NextMoment());
    if (total_.messages > kMaxReplayedMessages) {
        Violation violation = t_.ViolationOf(expected, seen);

        violation.is_summary = true; // each replay would take seconds
        throw violation;
    }
    t_.Fail(expected, seen);
}

void SyncCluster::FailFlood()
{
    const auto asked = traffic_.find(MESSAGE_ASK_TREE);

    if (asked != traffic_.end() && 3 * asked->second.messages > total_.messages)
        Fail("a comparison descends the trees and then ends",
             TrafficText() +
                 ". Check that each \"tree\" describes the subtree in its "
                 "request's path, and not the root");
    Fail("anti-entropy does not flood the network", TrafficText());
}

void SyncCluster::ExpectOnlyOnOwners(const std::string &key)
{
    const Owners owners = OwnersOf(key);

    for (const auto &[id, node] : nodes_)
        if (!std::ranges::contains(owners, id) &&
            Held(id, key) == merged_[key]) {
            t_.Concerns(key);
            Fail("anti-entropy copies a key only to its owners",
                 Format("{} holds {}, which it does not own", NodeName(id),
                        KeyText(key)));
        }
}

std::optional<node_id> SyncCluster::FindStaleReplica()
{
    for (; !differing_.empty(); differing_.erase(differing_.begin())) {
        const std::string &key = *differing_.begin();

        for (const node_id owner : OwnersOf(key))
            if (IsReachable(owner) && Held(owner, key) != merged_[key])
                return owner;
        ExpectOnlyOnOwners(key);
    }
    return std::nullopt;
}

// Explains why the latest comparison of the key's range stopped at the root.
// Returns an empty string if it did not stop there.
std::string SyncCluster::DescribeMatchingRoots(const std::string &key,
                                               const PairTraffic &pair) const
{
    std::string range;

    for (const node_id owner : OwnersOf(key))
        range += BigEndian(owner, 4);
    const auto replier = pair.matched_by.find(range);
    const auto hashes = pair.root_hashes.find(range);

    if (replier == pair.matched_by.end())
        return "";
    if (hashes != pair.root_hashes.end() && hashes->second.size() == 2 &&
        hashes->second.begin()->second == hashes->second.rbegin()->second)
        return "The two root hashes are equal although the sets differ. Check "
               "that the hash covers every byte of the latest set";
    return "The last \"tree\" from " + NodeName(replier->second) +
           " reported that the root hashes match, although the sets differ";
}

// Describes how far two nodes got in repairing a key.
std::string SyncCluster::DescribeExchange(const std::string &key, node_id a,
                                          node_id b)
{
    const PairTraffic &pair = pairs_[std::minmax(a, b)];
    const auto latest = pair.latest.find(key);

    if (pair.messages == 0)
        return "The two nodes sent each other nothing in those rounds";
    if (const std::string roots = DescribeMatchingRoots(key, pair);
        !roots.empty())
        return roots;
    const std::string text =
        "The two nodes sent each other " + Count(pair.messages, "message") +
        (2 * pair.last_round < round_
             ? Format(" (none after round {})", pair.last_round)
             : "");

    if (latest != pair.latest.end())
        return Format("{}. The last one for this key was a {} from {}", text,
                      Quoted(message_label(latest->second.second)),
                      NodeName(latest->second.first));
    // The payload of a student's own protocol is opaque.
    if (traffic_.contains(MESSAGE_SYNC))
        return text;
    return text +
           ", but never requested or sent the versions of this key, which is "
           "in " +
           Show(NodeOfKey(key, 3));
}

std::string SyncCluster::DescribeStuckKey(const std::string &key, node_id node)
{
    std::map<node_id, std::string> sets;

    for (const node_id owner : OwnersOf(key))
        if (IsReachable(owner))
            sets[owner] = Held(owner, key);
    auto [stale, holder, text] =
        DescribeStaleReplica(key, /*dotted=*/true, sets, node);

    // The report shows the most recently active node. Choose the one at which
    // the exchange stopped, which received the last message about the key.
    node_id shown = stale;
    if (holder) {
        const auto &latest = pairs_[std::minmax(stale, *holder)].latest;

        if (latest.contains(key) && latest.at(key).first == stale)
            shown = *holder;
    }
    (void)Held(shown, key);
    if (unrepaired_.contains(stale))
        text += wipes_[stale] == 1
                    ? ", after the first wipe of " + NodeName(stale) + "'s disk"
                    : Format(", after wipe {} of {}'s disk (earlier wipes were "
                             "repaired)",
                             wipes_[stale], NodeName(stale));
    return text + ". " +
           (holder ? DescribeExchange(key, stale, *holder)
                   : "The writes add up to " + SetText(Slice(merged_[key])));
}

void SyncCluster::ExpectConvergence(
    const std::string &when, const std::function<void()> &before_each_round)
{
    const uint64_t rounds =
        ConvergenceMs(setup_, differing_.size() * step_ms) / setup_.sync_ms + 1;
    std::optional<node_id> stale;

    faulty_network = nullptr;
    total_ = {};
    traffic_.clear();
    pairs_.clear();
    for (round_ = 1; round_ <= rounds; round_++) {
        before_each_round();
        Run(setup_.sync_ms);
        stale = FindStaleReplica();
        if (!stale) {
            unrepaired_.clear();
            return;
        }
    }
    t_.Concerns(*differing_.begin());
    const std::string seen = DescribeStuckKey(*differing_.begin(), *stale);

    t_.Guards(Harm::LostRedundancy);
    Fail(Format("the owners of each key converge within {} rounds {}", rounds,
                when),
         seen + ".");
}

void SyncCluster::ExpectCheapConvergence(uint64_t min_rounds)
{
    const uint64_t differing = differing_.size(), start_ms = now_ms_;
    const std::string when =
        Format("if they differ in {} of {} keys", differing, merged_.size());
    std::set<Owners> ranges;

    for (uint64_t i = 0; i < 1000; i++)
        ranges.insert(OwnersOf(ManyKey(i)));
    const auto elapsed = [&] { return (now_ms_ - start_ms) / setup_.sync_ms; };
    const auto check = [&] {
        const uint64_t rounds =
            std::max({elapsed(), min_rounds, kMinMeasuredRounds});
        const uint64_t budget = (kBytesPerRound * ranges.size() * rounds +
                                 kBytesPerKey * differing) *
                                setup_.n * (setup_.n - 1);

        if (total_.bytes > budget)
            Fail(Format("the nodes send at most {} bytes in {} rounds {}",
                        budget, rounds, when),
                 Format("{} bytes by round {}: {}", total_.bytes, elapsed(),
                        TrafficText()));
    };

    ExpectConvergence(when, check);
    // Comparisons that are still in progress belong to this measurement.
    for (uint64_t more = 0;
         more < kMinMeasuredRounds + differing / 5 || elapsed() < min_rounds;
         more++) {
        check();
        Run(setup_.sync_ms);
    }
    check();
}

// Returns whether a get completes once its only peer has replied.
static bool CompletesGet(SingleNode &node)
{
    Peers peers(&node);

    peers.sets["x"][2] = SetNumber(1);
    peers.Answer(node.Get("x"));
    return peers.replied == DYN_OK;
}

void ExpectRepliesReachCoordinator(Trial &t)
{
    const Setup setup = SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/2, /*w=*/1);
    Setup without_sync = setup;

    without_sync.sync_ms = 0;
    SingleNode plain(t, NodeOf(without_sync, /*self=*/1));
    const bool completes = CompletesGet(plain);

    plain.Close();
    SingleNode node(t, NodeOf(setup, /*self=*/1));

    // If the get also fails without anti-entropy, lab 3's tests report that.
    t.Expect(CompletesGet(node) || !completes,
             "antientropy_take returns false for a \"versions\" whose "
             "operation number belongs to the coordinator",
             "a get never completed after its last reply, although it does "
             "with anti-entropy disabled");
    node.Close();
}

void ExpectAgedPairRefilled(Trial &t, uint64_t rounds, bool peer_is_down)
{
    Setup setup = SyncedStoreOf(/*nodes=*/2, /*n=*/2, /*r=*/1, /*w=*/1);
    const std::string history =
        Format("Node 2 had been {} for {}, and node 1 had received no writes.",
               peer_is_down ? "down" : "idle", Count(rounds, "round"));

    setup.sync_ms = 20;
    setup.retry_ms = 5;
    RunAged(t, history, [&] {
        SyncCluster cluster(t, setup);

        cluster.Write(1, {{"x", SetNumber(1)}});
        cluster.ExpectConvergence("after a write");
        if (peer_is_down)
            cluster.unreachable = {2};
        cluster.Age(1, rounds);
        cluster.unreachable = {};
        cluster.Wipe(2);
        cluster.ExpectConvergence("after node 2 has lost its disk");
        cluster.Close();
    });
}

} // namespace judge
