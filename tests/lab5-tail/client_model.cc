#include "lab5-tail/client_model.h"

#include "harness/api/contract_checks.h"

#include <algorithm>
#include <random>

namespace judge
{

// ---- The model ----

ClientModel::Position ClientModel::Latest(Kind kind) const
{
    for (size_t i = log_.size(); i-- > 0;)
        if (log_[i].kind == kind)
            return i;
    return std::nullopt;
}

ClientModel::Position ClientModel::NewestView() const
{
    std::map<uint64_t, size_t> arrivals; // the first arrival of each stamp

    for (size_t i = 0; i < log_.size(); i++)
        if (log_[i].kind == Kind::View)
            arrivals.emplace(views_[log_[i].number].stamp, i);
    return arrivals.empty() ? Position() : arrivals.rbegin()->second;
}

const StoreView *ClientModel::View() const
{
    const Position newest = NewestView();

    return newest ? &views_[log_[*newest].number] : nullptr;
}

std::map<uint32_t, size_t> ClientModel::MissingNodes() const
{
    const size_t since = NewestView().value_or(0);
    std::map<uint32_t, size_t> missing;
    std::set<uint32_t> replied_later;

    for (size_t i = log_.size(); i-- > since;)
        if (log_[i].kind == Kind::Reply)
            replied_later.insert(log_[i].node);
        else if (log_[i].kind == Kind::Missing &&
                 replied_later.count(log_[i].node) == 0)
            missing[log_[i].node] = i;
    return missing;
}

std::optional<uint32_t> ClientModel::NewlyMissing() const
{
    for (const auto &[node, marked] : MissingNodes())
        if (marked > Latest(Kind::Poll))
            return node;
    return std::nullopt;
}

std::vector<uint32_t> ClientModel::ReplicasOf(uint32_t partition) const
{
    const StoreView &view = *View();
    const auto first = view.replicas.begin() + partition * view.n;

    return {first, first + view.n};
}

std::vector<uint32_t> ClientModel::EventsOf(uint64_t get, Kind kind) const
{
    std::vector<uint32_t> nodes;

    for (const Event &event : log_)
        if (event.kind == kind && event.number == get)
            nodes.push_back(event.node);
    return nodes;
}

bool ClientModel::IsInProgress(uint64_t get) const
{
    return get < gets_.size() && EventsOf(get, Kind::GiveUp).empty() &&
           EventsOf(get, Kind::Reply).size() < config_.r;
}

std::optional<uint32_t> ClientModel::Preferred(uint32_t partition) const
{
    for (auto at = log_.rbegin(); at != log_.rend(); ++at)
        if (at->kind == Kind::Reply &&
            gets_[at->number].partition == partition &&
            EventsOf(at->number, Kind::Reply)[0] == at->node)
            return at->node;
    return std::nullopt;
}

uint64_t ClientModel::Next() const
{
    const Position poll = Latest(Kind::Poll);
    const bool answered = Latest(Kind::View) > poll;

    if (!poll || (answered && NewlyMissing()))
        return 0;
    return log_[*poll].number + (answered ? config_.poll_us : config_.wait_us);
}

std::string ClientModel::WhyAsk() const
{
    const Position poll = Latest(Kind::Poll);

    if (!poll)
        return "no node has been polled yet";
    const std::string text =
        "the last poll was sent at " + ShowUs(log_[*poll].number);

    if (Latest(Kind::View) < poll)
        return text + " and is still unanswered, with a timeout of " +
               ShowUs(config_.wait_us);
    if (const std::optional<uint32_t> node = NewlyMissing())
        return text + " and was answered, but node " + std::to_string(*node) +
               " has been marked missing since then";
    return text + " and was answered, and the next poll is due " +
           ShowUs(config_.poll_us) + " after that poll";
}

std::optional<uint32_t> ClientModel::Ask(uint64_t now_us, uint64_t random)
{
    if (now_us < Next())
        return std::nullopt;
    const std::map<uint32_t, size_t> missing = MissingNodes();
    std::map<bool, std::vector<uint32_t>> groups; // keyed by "is missing"

    for (const uint32_t node : View() ? View()->nodes : config_.seeds)
        groups[missing.count(node) > 0].push_back(node);
    const std::vector<uint32_t> &candidates = groups.begin()->second;

    log_.push_back({Kind::Poll, now_us, 0});
    return candidates[random % candidates.size()];
}

void ClientModel::Learn(const StoreView &view)
{
    log_.push_back({Kind::View, views_.size(), 0});
    views_.push_back(view);
}

int ClientModel::Missing(uint32_t node)
{
    const StoreView *view = View();

    if (!view || std::count(view->nodes.begin(), view->nodes.end(), node) == 0)
        return DYN_ENOENT;
    if (MissingNodes().count(node) > 0)
        return DYN_EEXIST;
    log_.push_back({Kind::Missing, 0, node});
    return DYN_OK;
}

int ClientModel::Get(uint32_t partition, StartedGet *begun)
{
    if (!View())
        return DYN_EUNAVAILABLE;
    if (partition >= View()->partitions)
        return DYN_EINVAL;
    *begun = {gets_.size(), ReplicasOf(partition)};
    gets_.push_back({partition, begun->nodes});
    return DYN_OK;
}

int ClientModel::Answered(uint64_t get, uint32_t node, bool *over)
{
    const auto has_node = [node](const std::vector<uint32_t> &nodes) {
        return std::count(nodes.begin(), nodes.end(), node) > 0;
    };

    if (!IsInProgress(get) || !has_node(gets_[get].queried) ||
        has_node(EventsOf(get, Kind::Reply)))
        return DYN_ENOENT;
    log_.push_back({Kind::Reply, get, node});
    *over = !IsInProgress(get);
    return DYN_OK;
}

int ClientModel::GiveUp(uint64_t get)
{
    if (!IsInProgress(get))
        return DYN_ENOENT;
    log_.push_back({Kind::GiveUp, get, 0});
    return DYN_OK;
}

int ClientModel::Coordinator(uint32_t partition, uint32_t *node) const
{
    if (!View())
        return DYN_EUNAVAILABLE;
    if (partition >= View()->partitions)
        return DYN_EINVAL;
    const std::vector<uint32_t> replicas = ReplicasOf(partition);
    const std::map<uint32_t, size_t> missing = MissingNodes();
    const std::optional<uint32_t> preferred = Preferred(partition);
    const auto rank = [&](uint32_t each) {
        return missing.count(each) > 0 ? 2 : each == preferred ? 0 : 1;
    };

    *node = *std::min_element(
        replicas.begin(), replicas.end(),
        [&](uint32_t a, uint32_t b) { return rank(a) < rank(b); });
    return DYN_OK;
}

std::string ClientModel::WhyCoordinator(uint32_t partition) const
{
    const std::optional<uint32_t> preferred = Preferred(partition);
    std::string text =
        "the partition's replicas are " + ShowNodes(ReplicasOf(partition)) +
        "; " +
        (preferred ? "the first reply to this partition's latest answered get "
                     "came from node " +
                         std::to_string(*preferred)
                   : "no get of this partition has received a reply");

    for (const auto &[node, marked] : MissingNodes())
        text += "; node " + std::to_string(node) + " is marked missing";
    return text;
}

// ---- The student's client and the model together ----

bool ClientTwin::Ask(uint64_t now_us, uint64_t random)
{
    const std::string why =
        "the time is " + ShowUs(now_us) + ", and " + model.WhyAsk();
    const std::optional<uint32_t> node = seen.Ask(now_us, random),
                                  right = model.Ask(now_us, random);
    const auto show = [](const std::optional<uint32_t> &who) {
        return who ? "node " + std::to_string(*who)
                   : "no poll is due (DYN_ENOENT)";
    };

    t->Expect(node == right, show(right) + ": " + why, show(node));
    return right.has_value();
}

void ClientTwin::Next() const
{
    const uint64_t at_us = seen.Next(), right = model.Next();

    t->Expect(at_us == right, ShowUs(right) + ": " + model.WhyAsk(),
              ShowUs(at_us));
}

void ClientTwin::Learn(const StoreView &view)
{
    t->ExpectCode(DYN_OK, seen.Learn(view), "client_learn");
    model.Learn(view);
}

void ClientTwin::Missing(uint32_t node)
{
    const int code = seen.Missing(node);

    t->ExpectCode(model.Missing(node), code, "client_missing");
}

StartedGet ClientTwin::Start(uint32_t partition)
{
    StartedGet begun = {}, right = {};
    const int code = seen.Get(partition, &begun);

    t->ExpectCode(model.Get(partition, &right), code, "client_get");
    t->Expect(begun.get == right.get && begun.nodes == right.nodes,
              "get " + std::to_string(right.get) + ", querying " +
                  ShowNodes(right.nodes) + " in this order",
              "get " + std::to_string(begun.get) + ", querying " +
                  ShowNodes(begun.nodes));
    return right;
}

void ClientTwin::Answer(uint64_t get, uint32_t node)
{
    bool over = false, right = false;
    const int code = seen.Answered(get, node, &over);

    t->ExpectCode(model.Answered(get, node, &right), code, "client_answered");
    t->Expect(
        over == right,
        right ? "*over is true, because R replicas have replied"
              : "*over is false, because fewer than R replicas have replied",
        over ? "*over is true" : "*over is false");
}

void ClientTwin::GiveUp(uint64_t get)
{
    const int code = seen.GiveUp(get);

    t->ExpectCode(model.GiveUp(get), code, "client_give_up");
}

void ClientTwin::Coordinator(uint32_t partition) const
{
    uint32_t node = 0, right = 0;
    const int code = seen.Coordinator(partition, &node);

    t->ExpectCode(model.Coordinator(partition, &right), code,
                  "client_coordinator");
    if (code == DYN_OK)
        t->Expect(node == right,
                  "node " + std::to_string(right) + "; " +
                      model.WhyCoordinator(partition),
                  "node " + std::to_string(node));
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
    return {0,
            1,
            uint64_t{1} << 32,
            (uint64_t{1} << 63) + 1,
            UINT64_MAX - 1,
            UINT64_MAX};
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
                 std::to_string(get.nodes.size()) + " nodes");
        for (const uint32_t node : get.nodes) {
            // The host is untrusted, so validate the node before using it as an
            // index.
            t.Expect(node < nodes,
                     "client_get returns only members, which are nodes 0 to 4",
                     "node " + std::to_string(node));
            answers.emplace_back(2 * hop_us + service_us[node], node);
        }
        std::sort(answers.begin(), answers.end());
        for (size_t a = 0; a < answers.size() && !over; a++) {
            t.ExpectCode(DYN_OK,
                         client.Answered(get.get, answers[a].second, &over),
                         "client_answered");
            if (over)
                by_client.push_back(answers[a].first);
        }
        t.Expect(over, "the get completes once R replicas have replied",
                 "the get is still in progress after " +
                     std::to_string(answers.size()) + " replies");
        // With server-driven coordination, the get first goes to a random node,
        // which then queries the replicas.
        const uint64_t coordinator = rng() % nodes;
        std::vector<uint64_t> reply_us;
        for (uint32_t replica = 0; replica < n; replica++) {
            const uint32_t node = (partition + replica) % nodes;
            reply_us.push_back(
                node == coordinator ? 0 : 2 * hop_us + service_us[node]);
        }
        std::sort(reply_us.begin(), reply_us.end());
        by_server.push_back(2 * hop_us + service_us[coordinator] +
                            reply_us[r - 1]);
    }
    std::sort(by_client.begin(), by_client.end());
    std::sort(by_server.begin(), by_server.end());
    return {{by_client}, {by_server}};
}

} // namespace judge
