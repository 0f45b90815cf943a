// client_public_test.cc: public graded tests for client.h.
#include "harness/api/contract_checks.h"
#include "lab5-tail/client_model.h"
#include "lab5-tail/quorum_reader_model.h"

#include <numeric>

namespace judge
{
namespace
{

// ---- Part C ----

GRADED_TEST(Client, AsksForAViewInItsTime,
            "A client polls for a view immediately and then every poll_us. "
            "If a poll gets no reply within wait_us, the client polls again.")
{
    ClientTwin client(t, {{4, 2, 9}, 2, 1000, 100});

    client.Next();
    client.Ask(50, 7);
    client.Next();
    for (const uint64_t now : {50, 149, 150, 151})
        client.Ask(now, 2);
    client.Learn(RoundRobinView(3, {1, 2, 3, 4}, 2, 3));
    client.Next();
    for (const uint64_t now : {260, 1149, 1150, 1249, 1250})
        client.Ask(now, 5);
    client.Next();
}

GRADED_TEST(Client, AsksAtOnceWhenANodeIsMissing,
            "When a node is marked missing, the client immediately polls for "
            "a view. It does so only once, because a node can be down and "
            "still be a member.")
{
    ClientTwin client(t, {{1}, 2, 1000, 100});

    client.Ask(0, 0);
    client.Learn(RoundRobinView(3, {1, 2, 3, 4}, 4, 3));
    client.Ask(10, 0);
    client.Missing(2);
    client.Next();
    client.Ask(20, 1);
    client.Next();
    client.Missing(2);
    client.Learn(RoundRobinView(3, {1, 2, 3, 4}, 4, 3));
    client.Next();
    client.Ask(30, 0);
    client.Missing(2);
    client.Ask(40, 0);
    client.Missing(3);
    client.Ask(50, 3);
    client.Next();
}

// The reply to an outstanding poll may describe the cluster as it was before
// the node went missing.
GRADED_TEST(
    Client, AsksAgainWhenANodeIsMissingSinceItAsked,
    "If a node is marked missing while a poll is outstanding, the client "
    "polls again after the reply, unless the reply contains a newer view.")
{
    ClientTwin client(t, {{1}, 1, 1000, 100});
    const std::vector<uint32_t> nodes = {1, 2, 3, 4};

    client.Ask(0, 0);
    client.Learn(RoundRobinView(3, nodes, 4, 2));
    client.Ask(1000, 0);
    client.Missing(3);
    client.Ask(1010, 0);
    client.Learn(RoundRobinView(3, nodes, 4, 2));
    client.Next();
    client.Ask(1020, 2);
    client.Missing(4);
    client.Learn(RoundRobinView(4, {1, 2, 4}, 4, 2));
    client.Next();
    client.Ask(1030, 2);
    client.Ask(2100, 2); // no node is missing now
}

GRADED_TEST(Client, AsksAgainWhenANodeIsMissingOnceMore,
            "If a missing node recovers and is later marked missing again, "
            "it triggers a new poll.")
{
    ClientTwin client(t, {{1}, 1, 1000, 100});
    const std::vector<uint32_t> nodes = {1, 2, 3, 4};

    client.Learn(RoundRobinView(3, nodes, 4, 2));
    const uint64_t get = client.Get(0), other = client.Get(1);
    client.Missing(2);
    client.Ask(0, 0);
    client.Answer(get, 2);
    client.Learn(RoundRobinView(3, nodes, 4, 2));
    client.Next();
    client.Missing(2);
    client.Next();
    client.Ask(10, 0);
    // A newer view clears the set of missing nodes.
    client.Learn(RoundRobinView(4, nodes, 4, 2));
    client.Next();
    client.Missing(2);
    client.Next();
    client.Answer(other, 2);
    client.Next();
}

GRADED_TEST(Client, AsksWhoIsNotMissing,
            "The client polls only members that are not missing, unless all "
            "members are missing.")
{
    ClientTwin client(t, {{7, 8}, 1, 100, 100});
    uint64_t now = 0;

    client.Ask(now, 3);
    client.Learn(RoundRobinView(1, {10, 20, 30}, 1, 3));
    for (const uint32_t node : {20, 10, 30}) {
        client.Missing(node);
        for (const uint64_t random : {0, 1, 5}) {
            client.Ask(now += 100, random);
            client.Learn(RoundRobinView(1, {10, 20, 30}, 1, 3));
        }
    }
    const uint64_t get = client.Get(0);
    client.Answer(get, 30);
    client.Ask(now += 100, 1);
}

GRADED_TEST(ClientView, IsTheNewest,
            "The client ignores a view that is not newer than its own, "
            "because some nodes learn of a change later than others.")
{
    ClientTwin client(t, {{1}, 2, 1000, 100});

    client.Get(0);
    client.Coordinator(0);
    client.Missing(1);
    client.Learn(RoundRobinView(5, {1, 2, 3}, 3, 2));
    client.Get(1);
    client.Learn(RoundRobinView(4, {7, 8, 9}, 3, 2));
    client.Get(1);
    client.Missing(7);
    client.Missing(2);
    client.Learn(RoundRobinView(5, {3, 2, 1}, 3, 2));
    client.Get(1);
    client.Missing(2);
    client.Learn(RoundRobinView(6, {2, 3, 4}, 3, 3));
    client.Get(1);
    client.Missing(2);
    client.Missing(1);
}

GRADED_TEST(ClientGet, IsOverWhenRReplicasHaveAnswered,
            "A get queries all N replicas and completes when R of them have "
            "replied.")
{
    ClientTwin client(t, {{1}, 2, 1000, 100});

    client.Learn(RoundRobinView(1, {1, 2, 3, 4, 5}, 5, 3));
    const uint64_t get = client.Get(2);
    client.Answer(get, 4);
    client.Answer(get, 4); // duplicate reply
    client.Answer(get, 1); // node 1 was not queried
    client.Answer(get + 1, 5);
    client.Answer(get, 3);
    client.Answer(get, 5); // the get is already complete
    const uint64_t abandoned = client.Get(4);
    client.Answer(abandoned, 5);
    client.GiveUp(abandoned);
    client.GiveUp(abandoned);
    client.Answer(abandoned, 1);
    client.GiveUp(get);
    client.Get(0);
}

GRADED_TEST(ClientGet, GoesOnWhereItBegan,
            "A get that is in progress when a new view arrives keeps using "
            "the nodes that it originally queried.")
{
    ClientTwin client(t, {{1}, 2, 1000, 100});

    client.Learn(RoundRobinView(1, {1, 2, 3, 4, 5}, 5, 3));
    const uint64_t old = client.Get(0), older = client.Get(1);
    client.Answer(older, 2);
    client.Learn(RoundRobinView(2, {1, 6, 7, 8}, 5, 3));
    const uint64_t now = client.Get(0);
    client.Answer(old, 6);
    client.Answer(old, 2);
    client.Coordinator(0);
    client.Answer(now, 2);
    client.Answer(old, 3);
    client.Answer(older, 4);
    client.Answer(now, 7);
    client.Coordinator(0);
    client.Answer(now, 6);
}

std::vector<uint32_t> FirstNodes(size_t count)
{
    std::vector<uint32_t> nodes(count);

    std::iota(nodes.begin(), nodes.end(), 1);
    return nodes;
}

// Chooses one of the latest gets, and usually one of the nodes that it queried.
std::pair<uint64_t, uint32_t> ChooseReply(Trial &t,
                                          const std::vector<StartedGet> &gets)
{
    if (gets.empty() || t.Choose(12) == 11)
        return {t.Choose(gets.size() + 1), t.Choose(6)};
    const StartedGet &get =
        gets[gets.size() - 1 - t.Choose(std::min<size_t>(gets.size(), 3))];

    return {get.get, t.Choose(5) < 4 ? get.nodes[t.Choose(get.nodes.size())]
                                     : t.Choose(6)};
}

// A get that completes without R replies from the current replicas can miss an
// acknowledged put.
GRADED_PROPERTY(ClientGet, ReadsFromAQuorumOfTheNewestView, 50,
                "A get queries the replicas that the newest view lists, and "
                "does not complete before R different ones have replied.")
{
    const auto r = static_cast<uint32_t>(t.Between(1, 4));
    QuorumReader reader(t, r);
    std::vector<StoreView> views;
    std::vector<StartedGet> gets;

    for (const uint64_t stamp : ChooseStamps(t))
        views.push_back(ChooseView(t, stamp, r, 3));
    reader.Learn(views[t.Choose(3)]);
    for (uint64_t steps = t.Choose(60); steps > 0; steps--) {
        const uint64_t action = t.Choose(12);
        const auto [get, node] = ChooseReply(t, gets);

        if (action < 6) {
            reader.Answer(get, node);
        } else if (action < 8) {
            if (const auto begun =
                    reader.Get(static_cast<uint32_t>(t.Choose(3))))
                gets.push_back(*begun);
        } else if (action < 10) {
            reader.Learn(views[t.Choose(views.size())]);
        } else if (action == 10) {
            reader.Missing(node);
        } else {
            reader.GiveUp(get);
        }
    }
}

// Catches reply sets that cannot hold 64 replicas, and tables of pending gets
// that mix up their entries.
GRADED_TEST(ClientGet, ReadsFromAQuorumAtScale,
            "No get completes before R different replicas have replied, even "
            "with 64 replicas or hundreds of gets in progress.")
{
    QuorumReader wide(t, CLIENT_REPLICAS_MAX), busy(t, 2);
    std::vector<StartedGet> gets;

    wide.Learn(RoundRobinView(1, FirstNodes(70), 300, CLIENT_REPLICAS_MAX));
    if (const std::optional<StartedGet> get = wide.Get(299))
        for (const uint32_t node : get->nodes)
            for (int again = 0; again < 2; again++)
                wide.Answer(get->get, node);
    busy.Learn(RoundRobinView(1, {1, 2, 3}, 3, 3));
    for (uint32_t i = 0; i < 270; i++)
        if (const std::optional<StartedGet> get = busy.Get(i % 3)) {
            busy.Answer(get->get, get->nodes[0]);
            gets.push_back(*get);
        }
    for (size_t i = 0; i < gets.size(); i += 9)
        busy.Answer(gets[i].get, gets[i].nodes[0]);
}

GRADED_TEST(ClientPut, IsCoordinatedByWhoAnsweredLastFirst,
            "A put goes to the replica that replied first to the partition's "
            "latest answered get, unless that replica is missing.")
{
    ClientTwin client(t, {{1}, 2, 1000, 100});

    client.Learn(RoundRobinView(1, {1, 2, 3, 4, 5}, 5, 3));
    client.Coordinator(0);
    const uint64_t one = client.Get(0), two = client.Get(0),
                   other = client.Get(1);
    client.Answer(two, 3);
    client.Coordinator(0);
    client.Answer(one, 2);
    client.Answer(two, 1);
    client.Coordinator(0);
    client.Answer(other, 4);
    client.Coordinator(0);
    client.Coordinator(1);
    client.Missing(2);
    client.Coordinator(0);
    client.Missing(1);
    client.Coordinator(0);
    client.Missing(3);
    client.Coordinator(0);
    client.Coordinator(2);
}

GRADED_TEST(
    ClientPut, IsCoordinatedByAReplicaOfToday,
    "The client remembers a partition's preferred coordinator even while "
    "that node is missing or is no longer a replica. Once the node is an "
    "available replica again, the client resumes using it.")
{
    ClientTwin client(t, {{1}, 1, 1000, 100});
    const StoreView original = RoundRobinView(1, {1, 2, 3, 4, 5}, 5, 3);
    const auto learn = [&client](uint64_t stamp, StoreView view) {
        view.stamp = stamp;
        client.Learn(view);
    };

    learn(1, original);
    client.Answer(client.Get(0), 2);
    client.Missing(2);
    client.Coordinator(0);
    learn(2, original);
    client.Coordinator(0);
    const uint64_t late = client.Get(0);
    learn(3, RoundRobinView(3, {6, 7, 8, 9}, 5, 3));
    client.Coordinator(0);
    client.Answer(late, 3);
    client.Coordinator(0);
    learn(4, original);
    client.Coordinator(0);
    // The preferred node is still a member, but holds only other partitions.
    learn(5, RoundRobinView(5, {1, 2, 4, 5, 3}, 5, 2));
    client.Coordinator(0);
    client.Coordinator(3);
    client.Missing(1);
    client.Coordinator(0);
    learn(6, original);
    client.Coordinator(0);
}

// One request in a hundred hits a node that stalls for 30 ms.
GRADED_TEST(
    ClientTail, IsLessThanHalfOfThatBehindALoadBalancer,
    "If nodes stall occasionally, client-driven gets take less than half as "
    "long as gets through a load balancer, both on average and at the 99.9th "
    "percentile.")
{
    const uint64_t gets = 3000;
    const CoordinationLatencies latencies = CompareCoordination(t, gets);
    const auto mean = [gets](const Latencies &times) {
        uint64_t sum = 0;
        for (const uint64_t us : times.latencies_us)
            sum += us;
        return sum / gets;
    };
    const auto compare = [&t](const std::string &what, uint64_t client_us,
                              uint64_t server_us) {
        t.Expect(client_us * 2 < server_us,
                 what + " below " + std::to_string(server_us / 2) +
                     " us, which is half of the " + std::to_string(server_us) +
                     " us measured through a load balancer",
                 std::to_string(client_us) + " us");
    };

    compare("a mean latency", mean(latencies.by_client),
            mean(latencies.by_server));
    compare("a 99.9th percentile latency",
            latencies.by_client.Percentile(999000),
            latencies.by_server.Percentile(999000));
}

GRADED_PROPERTY(Client, IsRightWhateverHappens, 50,
                "For any sequence of views, replies and missing nodes, the "
                "client contacts the nodes that client.h specifies, at the "
                "specified times.")
{
    const auto r = static_cast<uint32_t>(t.Between(1, 3));
    ClientTwin client(t, {{2, 7, 1}, r, t.Between(50, 300), t.Between(1, 50)});
    const std::vector<uint64_t> stamps = ChooseStamps(t);
    std::vector<StartedGet> gets;
    StoreView view = ChooseView(t, 0, r, 2);
    uint64_t now = t.Choose(2) << 40, latest = 0;

    for (uint64_t steps = t.Choose(80); steps > 0; steps--) {
        const auto partition = static_cast<uint32_t>(t.Choose(9) / 4);
        const auto [get, node] = ChooseReply(t, gets);
        const uint64_t due = client.model.Next();

        switch (t.Choose(12)) {
        case 0:
        case 1:
            // Most views are not newer, so that nodes stay missing for a while.
            latest += latest < 5 && t.Choose(3) == 2;
            if (t.Choose(2) == 1)
                view = ChooseView(t, 0, r, 2);
            view.stamp = stamps[latest - (latest > 0 && t.Choose(4) == 3)];
            client.Learn(view);
            break;
        case 2:
            now += t.Choose(100);
            client.Ask(now, t.Choose(60));
            break;
        case 3:
            // Poll just before, exactly at, or just after the due time.
            now = std::max(now + 1, due + t.Choose(3)) - 1;
            client.Ask(now,
                       t.Choose(2) == 0 ? t.Choose(60) : t.Choose(UINT64_MAX));
            break;
        case 4:
        case 5:
            client.Missing(node);
            break;
        case 6:
        case 7:
            if (const StartedGet begun = client.Start(partition);
                !begun.nodes.empty())
                gets.push_back(begun);
            break;
        case 8:
            if (t.Choose(2) == 1)
                client.GiveUp(get);
            break;
        default:
            client.Answer(get, node);
        }
        client.Next();
        client.Coordinator(partition);
    }
}

GRADED_TEST(ClientInput, IsRefusedOutOfRange,
            "NULL pointers and out-of-range values are rejected with "
            "DYN_EINVAL and change nothing.")
{
    const std::vector<uint32_t> one = {1};

    for (const ClientConfig &config :
         {ClientConfig{{}, 1, 10, 1}, ClientConfig{one, 0, 10, 1},
          ClientConfig{one, CLIENT_REPLICAS_MAX + 1, 10, 1},
          ClientConfig{one, 1, 0, 0}, ClientConfig{one, 1, 10, 0},
          ClientConfig{one, 1, CLIENT_US_MAX + 1, 1},
          ClientConfig{one, 1, 10, 11}})
        t.ExpectCode(DYN_EINVAL, StudentClient::Open(t, config), "client_open");
    t.ExpectCode(
        DYN_EINVAL,
        StudentClient::Open(t, {FirstNodes(CLIENT_NODES_MAX + 1), 1, 10, 1}),
        "client_open with too many seeds");
    ClientTwin client(t, {one, 2, 1000, 100});
    client.Ask(0, 0);
    const StoreView right = RoundRobinView(5, {1, 2, 3}, 3, 2);
    StoreView few = right, one_each = right, none = right, many_each = right;
    few.nodes = one;
    one_each.n = 1;
    none.partitions = 0;
    many_each.n = 4;
    for (const StoreView &view :
         {few, one_each, none, many_each,
          RoundRobinView(5, FirstNodes(CLIENT_REPLICAS_MAX + 1), 3,
                         CLIENT_REPLICAS_MAX + 1),
          RoundRobinView(5, FirstNodes(CLIENT_NODES_MAX + 1), 3, 2),
          RoundRobinView(5, {1, 2, 3}, CLIENT_PARTITIONS_MAX + 1, 2)})
        t.ExpectCode(DYN_EINVAL, client.seen.Learn(view), "client_learn");
    client.Next(); // the poll is still unanswered
    t.ExpectCode(DYN_OK, StudentClient::Open(t, {one, 1, 1, 1}),
                 "client_open with the smallest valid settings");
    client.Learn(right);
    for (const uint64_t stamp : {4, 6})
        t.ExpectCode(DYN_EINVAL,
                     client.seen.Learn(RoundRobinView(stamp, {1, 2, 3}, 4, 2)),
                     "client_learn with a different number of partitions");
    // A view is validated even if it is not newer, and a rejected view does not
    // replace the current one.
    for (const uint64_t stamp : {4, 6})
        t.ExpectCode(DYN_EINVAL,
                     client.seen.Learn(RoundRobinView(stamp, {7, 8, 9}, 3, 1)),
                     "client_learn with fewer than R replicas");
    client.Get(2);
    client.Get(3);
    client.Coordinator(3);
    ExpectClientNullsRefused(t);
}

} // namespace
} // namespace judge
