#include "lab5-tail/client_model.h"

#include "judge/api/contract_checks.h"

#include <algorithm>
#include <random>

namespace judge
{

// ---- The guarantees ----

std::vector<uint32_t> CheckedClient::ReplicasOf(uint32_t partition) const
{
    const auto first = view_->replicas.begin() + partition * view_->n;

    return {first, first + view_->n};
}

uint64_t CheckedClient::PollInterval() const
{
    return poll_in_flight_ ? config_.wait_us : config_.poll_us;
}

void CheckedClient::ExpectAvoidsMissing(
    uint32_t node, const std::vector<uint32_t> &candidates) const
{
    for (const uint32_t other : candidates)
        if (missing_.contains(node) && !maybe_missing_.contains(other))
            t_.Fail("a node that is not missing, such as " + ShowNodes({other}),
                    ShowNodes({node}) + ", which is missing");
}

void CheckedClient::AllowAnyCoordinator()
{
    for (LoggedGet &get : gets_)
        get.binding = false;
}

uint64_t CheckedClient::Next() const
{
    const uint64_t at_us = seen.Next(), interval = PollInterval();

    if (!last_poll_us_ || !need_poll_.empty()) {
        t_.Expect(at_us <= now_us_,
                  "a poll is due immediately, because " +
                      (last_poll_us_ ? ShowNodes({*need_poll_.begin()}) +
                                           " has become missing"
                                     : "no node has been polled yet"),
                  ShowUs(at_us));
        return at_us;
    }
    const uint64_t earliest =
        extra_polls_ > 0 ? 0 : regular_poll_us_ + interval / 2;
    const uint64_t latest = *last_poll_us_ + interval + (interval + 1) / 2;

    t_.Expect(
        std::max(at_us, now_us_) >= earliest &&
            at_us <= std::max(latest, now_us_),
        Format("the next poll is due between {} and {}; the last poll was sent "
               "at {} {}",
               ShowUs(earliest), ShowUs(latest), ShowUs(*last_poll_us_),
               poll_in_flight_ ? "and is unanswered" : "and was answered"),
        ShowUs(at_us));
    return at_us;
}

std::optional<uint32_t> CheckedClient::Ask(uint64_t now_us, uint64_t random)
{
    const uint64_t due_us = Next();
    const std::optional<uint32_t> node = seen.Ask(now_us, random);

    t_.Expect(node.has_value() == (now_us >= due_us),
              std::string(node ? "no poll" : "a poll") +
                  ", because client_next returned " + ShowUs(due_us),
              node ? ShowNodes({*node}) : "DYN_ENOENT");
    now_us_ = now_us;
    if (!node)
        return node;
    t_.Expect(std::ranges::contains(config_.seeds, *node) ||
                  (view_ && std::ranges::contains(view_->nodes, *node)),
              "the poll goes to a member or a seed", ShowNodes({*node}));
    if (view_)
        ExpectAvoidsMissing(*node, view_->nodes);
    if (last_poll_us_ && now_us < regular_poll_us_ + PollInterval() / 2)
        extra_polls_--;
    else
        regular_poll_us_ = now_us;
    last_poll_us_ = now_us;
    poll_in_flight_ = true;
    need_poll_.clear();
    return node;
}

void CheckedClient::Learn(const StoreView &view)
{
    call("client_learn", [&] { return seen.Learn(view); });
    poll_in_flight_ = false;
    need_poll_.clear();
    if (view_ && view.stamp <= view_->stamp)
        return;
    view_ = view;
    missing_.clear();
    AllowAnyCoordinator();
}

void CheckedClient::Missing(uint32_t node)
{
    const bool member = view_ && std::ranges::contains(view_->nodes, node);
    const bool first = member && !maybe_missing_.contains(node);

    call("client_missing", [&] {
        const int code = seen.Missing(node);
        const bool ignored = code == DYN_ENOENT || code == DYN_EEXIST ||
                             code == DYN_EUNAVAILABLE;

        return ignored && !first ? int{DYN_OK} : code;
    });
    if (!member || !missing_.insert(node).second)
        return;
    maybe_missing_.insert(node);
    extra_polls_++;
    if (first && !poll_in_flight_)
        need_poll_.insert(node);
    AllowAnyCoordinator();
}

StartedGet CheckedClient::Start(uint32_t partition)
{
    StartedGet begun = {};

    if (!view_) {
        t_.ExpectCode(DYN_EUNAVAILABLE, seen.Get(partition, &begun),
                      "client_get without a view");
        return {};
    }
    call("client_get", [&] { return seen.Get(partition, &begun); });
    LoggedGet get = {begun.get, partition, ReplicasOf(partition)};

    t_.Expect(std::ranges::is_permutation(begun.nodes, get.queried),
              "the get queries the replicas in the newest view, " +
                  ShowNodes(get.queried),
              ShowNodes(begun.nodes));
    for (LoggedGet &earlier : gets_) {
        if (earlier.number == get.number)
            t_.Fail("a number that no earlier get has had",
                    Format("get {}", get.number));
        if (earlier.partition == partition) {
            earlier.binding = false;
            get.binding = get.binding && !earlier.open;
        }
    }
    gets_.push_back(get);
    return {gets_.size() - 1, get.queried};
}

void CheckedClient::Answer(uint64_t index, uint32_t node)
{
    LoggedGet &get = gets_.at(index);
    bool over = false, completes = false;
    const auto answer = [&] { return seen.Answered(get.number, node, &over); };

    if (get.open && std::ranges::contains(get.queried, node) &&
        !std::ranges::contains(get.replied, node)) {
        call("client_answered", answer);
        get.replied.push_back(node);
        completes = get.replied.size() == config_.r;
        get.open = !completes;
        maybe_missing_.erase(node);
    } else {
        call.Found("client_answered", answer);
    }
    missing_.erase(node);
    need_poll_.erase(node);
    t_.Expect(over == completes,
              completes ? "*over is true, because R replicas have replied"
              : get.open
                  ? "*over is false, because fewer than R replicas have replied"
                  : "*over is false, because the get has already ended",
              over ? "*over is true" : "*over is false");
}

void CheckedClient::GiveUp(uint64_t index)
{
    LoggedGet &get = gets_.at(index);
    const auto give_up = [&] { return seen.GiveUp(get.number); };

    if (get.open)
        call("client_give_up", give_up);
    else
        call.Found("client_give_up", give_up);
    get.open = false;
}

void CheckedClient::Coordinator(uint32_t partition) const
{
    uint32_t node = 0;

    t_.ExpectCode(view_ ? DYN_OK : DYN_EUNAVAILABLE,
                  seen.Coordinator(partition, &node), "client_coordinator");
    if (!view_)
        return;
    const std::vector<uint32_t> replicas = ReplicasOf(partition);

    t_.Expect(std::ranges::contains(replicas, node),
              "one of the partition's replicas, " + ShowNodes(replicas),
              ShowNodes({node}));
    ExpectAvoidsMissing(node, replicas);
    for (const LoggedGet &get : gets_)
        if (get.partition == partition && get.binding &&
            get.replied.size() == config_.r)
            t_.Expect(node == get.replied[0],
                      ShowNodes({get.replied[0]}) +
                          ", which replied first to the partition's latest get",
                      ShowNodes({node}));
}

// ---- Client-driven and server-driven coordination ----

StoreView RoundRobinView(uint64_t stamp, const std::vector<uint32_t> &nodes,
                         uint32_t partitions, uint32_t n)
{
    StoreView view = {stamp, nodes, partitions, n, {}};

    for (uint32_t part = 0; part < partitions; part++)
        for (uint32_t i = 0; i < n; i++)
            view.replicas.push_back(nodes[(part + i) % nodes.size()]);
    return view;
}

StoreView ChooseView(Trial &t, uint64_t stamp, uint32_t r, uint32_t partitions)
{
    const auto choose_some = [&t](std::vector<uint32_t> nodes, size_t count) {
        for (size_t i = 0; i < count; i++)
            std::swap(nodes[i], nodes[i + t.Choose(nodes.size() - i)]);
        nodes.resize(count);
        return nodes;
    };
    StoreView view = {stamp, {}, partitions, r, {}};

    view.nodes = choose_some({0, 1, 2, 3, 4, 5}, t.Between(r, 6));
    view.n = static_cast<uint32_t>(t.Between(r, view.nodes.size()));
    for (uint32_t part = 0; part < partitions; part++)
        for (const uint32_t node : choose_some(view.nodes, view.n))
            view.replicas.push_back(node);
    return view;
}

std::vector<uint64_t> ChooseStamps(Trial &t)
{
    if (t.Choose(3) < 2)
        return {0, 1, 2, 3, 4, 5};
    const uint64_t high = uint64_t{1} << 32;

    return {0, 1, high, high + 1, 2 * high, 5 * high};
}

CoordinationLatencies CompareCoordination(Trial &t, uint64_t gets)
{
    const uint64_t hop_us = 300;
    const uint32_t nodes = 5, n = 3, r = 2;
    std::mt19937_64 rng(64);
    StudentClient client(t, {{0}, r, 10000000, 100000});
    std::vector<uint64_t> by_client, by_server;

    t.ExpectCode(DYN_OK,
                 client.Learn(RoundRobinView(1, {0, 1, 2, 3, 4}, nodes, n)),
                 "client_learn");
    for (uint64_t i = 0; i < gets; i++) {
        const auto partition = static_cast<uint32_t>(rng() % nodes);
        std::vector<uint64_t> service_us; // service time of each node
        // Each entry is the arrival time of a reply and the node that sent it.
        std::vector<std::pair<uint64_t, uint32_t>> answers;
        StartedGet get = {};
        bool over = false;

        for (uint32_t node = 0; node < nodes; node++) {
            const uint64_t stall_us = rng() % 100 == 0 ? 30000 : 0;
            service_us.push_back(500 + rng() % 1000 + stall_us);
        }
        t.ExpectCode(DYN_OK, client.Get(partition, &get), "client_get");
        t.Expect(get.nodes.size() == n, "client_get returns all 3 replicas",
                 Format("{} nodes", get.nodes.size()));
        for (const uint32_t node : get.nodes) {
            // The host is untrusted, so validate the node before using it as an
            // index.
            t.Expect(node < nodes,
                     "client_get returns only members, which are nodes 0 to 4",
                     Format("node {}", node));
            answers.emplace_back(2 * hop_us + service_us[node], node);
        }
        std::ranges::sort(answers);
        for (size_t a = 0; a < answers.size() && !over; a++) {
            t.ExpectCode(DYN_OK,
                         client.Answered(get.get, answers[a].second, &over),
                         "client_answered");
            if (over)
                by_client.push_back(answers[a].first);
        }
        t.Expect(over, "the get completes once R replicas have replied",
                 Format("the get is still in progress after {} replies",
                        answers.size()));
        // With server-driven coordination, the get first goes to a random node,
        // which then queries the replicas.
        const uint64_t coordinator = rng() % nodes;
        std::vector<uint64_t> reply_us;
        for (uint32_t replica = 0; replica < n; replica++) {
            const uint32_t node = (partition + replica) % nodes;
            reply_us.push_back(
                node == coordinator ? 0 : 2 * hop_us + service_us[node]);
        }
        std::ranges::sort(reply_us);
        by_server.push_back(2 * hop_us + service_us[coordinator] +
                            reply_us[r - 1]);
    }
    std::ranges::sort(by_client);
    std::ranges::sort(by_server);
    return {{by_client}, {by_server}};
}

} // namespace judge
