#include "lab5-tail/client_model.h"

#include "harness/api/contract_checks.h"

#include <algorithm>
#include <random>

namespace judge
{

// ---- The model ----

bool ClientModel::HasNewlyMissingNode() const
{
    return std::any_of(missing_.begin(), missing_.end(),
                       [](const auto &each) { return !each.second; });
}

uint64_t ClientModel::Next() const
{
    if (!last_poll_us_)
        return 0;
    if (!poll_answered_)
        return *last_poll_us_ + config_.wait_us;
    return HasNewlyMissingNode() ? 0 : *last_poll_us_ + config_.poll_us;
}

std::string ClientModel::WhyAsk() const
{
    if (!last_poll_us_)
        return "no node has been polled yet";
    std::string text = "the last poll was sent at " + ShowUs(*last_poll_us_);
    if (!poll_answered_)
        return text + " and is still unanswered, with a timeout of " +
               ShowUs(config_.wait_us);
    text += " and was answered, ";
    for (const auto &[node, asked] : missing_)
        if (!asked)
            return text + "but node " + std::to_string(node) +
                   " has been marked missing since then";
    return text + "and the next poll is due " + ShowUs(config_.poll_us) +
           " after that poll";
}

std::optional<uint32_t> ClientModel::Ask(uint64_t now_us, uint64_t random)
{
    std::vector<uint32_t> candidates = view_ ? view_->nodes : config_.seeds,
                          available;

    if (now_us < Next())
        return std::nullopt;
    for (const uint32_t node : candidates)
        if (!IsMissing(node))
            available.push_back(node);
    if (available.empty())
        available = candidates;
    for (auto &[node, asked] : missing_)
        asked = true;
    last_poll_us_ = now_us;
    poll_answered_ = false;
    return available[random % available.size()];
}

void ClientModel::Learn(const StoreView &view)
{
    poll_answered_ = true;
    if (view_ && view.stamp <= view_->stamp)
        return;
    view_ = view;
    missing_.clear();
}

int ClientModel::Missing(uint32_t node)
{
    if (!view_ ||
        std::count(view_->nodes.begin(), view_->nodes.end(), node) == 0)
        return DYN_ENOENT;
    return missing_.emplace(node, false).second ? int{DYN_OK} : DYN_EEXIST;
}

std::vector<uint32_t> ClientModel::ReplicasOf(uint32_t partition) const
{
    const auto first = view_->replicas.begin() + partition * view_->n;

    return {first, first + view_->n};
}

int ClientModel::Get(uint32_t partition, StartedGet *begun)
{
    if (!view_)
        return DYN_EUNAVAILABLE;
    if (partition >= view_->partitions)
        return DYN_EINVAL;
    *begun = {next_++, ReplicasOf(partition)};
    gets_[begun->get] = {
        partition, {begun->nodes.begin(), begun->nodes.end()}, {}};
    return DYN_OK;
}

int ClientModel::Answered(uint64_t number, uint32_t node, bool *over)
{
    const auto found = gets_.find(number);

    if (found == gets_.end() || found->second.asked.count(node) == 0 ||
        !found->second.answered.insert(node).second)
        return DYN_ENOENT;
    if (found->second.answered.size() == 1)
        preferred_[found->second.partition] = node;
    missing_.erase(node);
    *over = found->second.answered.size() == config_.r;
    if (*over)
        gets_.erase(found);
    return DYN_OK;
}

int ClientModel::GiveUp(uint64_t get)
{
    return gets_.erase(get) > 0 ? DYN_OK : int{DYN_ENOENT};
}

int ClientModel::Coordinator(uint32_t partition, uint32_t *node) const
{
    if (!view_)
        return DYN_EUNAVAILABLE;
    if (partition >= view_->partitions)
        return DYN_EINVAL;
    const std::vector<uint32_t> replicas = ReplicasOf(partition);
    const auto preferred = preferred_.find(partition);
    const auto available =
        std::find_if_not(replicas.begin(), replicas.end(),
                         [this](uint32_t each) { return IsMissing(each); });

    *node = available == replicas.end() ? replicas[0] : *available;
    if (preferred != preferred_.end() && !IsMissing(preferred->second) &&
        std::count(replicas.begin(), replicas.end(), preferred->second) > 0)
        *node = preferred->second;
    return DYN_OK;
}

std::string ClientModel::WhyCoordinator(uint32_t partition) const
{
    const auto preferred = preferred_.find(partition);
    std::string text = "the partition's replicas are " +
                       ShowNodes(ReplicasOf(partition)) + "; " +
                       (preferred == preferred_.end()
                            ? "no get of this partition has received a reply"
                            : "the first reply to this partition's latest "
                              "answered get came from node " +
                                  std::to_string(preferred->second));

    for (const auto &[node, asked] : missing_)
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
