// client_public_test.cc: public graded tests for client.h.
#include "judge/api/contract_checks.h"
#include "judge/api/step_mix.h"
#include "lab5-tail/client_model.h"
#include "lab5-tail/quorum_reader_fixture.h"

#include <numeric>
#include <random>

namespace judge
{
namespace
{

// ---- Part C ----

GRADED_TEST(Client, PollsPeriodically,
            "A client polls for a view immediately and then about every "
            "poll_us. If a poll gets no reply within about wait_us, the "
            "client polls again.")
{
    CheckedClient client(
        t, {/*seeds=*/{4, 2, 9}, /*r=*/2, /*poll_us=*/1000, /*wait_us=*/100});

    client.Ask(/*now_us=*/50, /*random=*/7);
    for (uint64_t poll = 0; poll < 6; poll++) {
        if (poll % 3 > 0)
            client.Learn(RoundRobinView(/*stamp=*/3, {1, 2, 3, 4},
                                        /*partitions=*/2, /*n=*/3));
        client.Ask(client.Next() - 1, poll);
        client.Ask(client.Next(), poll);
    }
}

GRADED_TEST(Client, PollsImmediatelyAfterNodeFailure,
            "When a node is marked missing, the client immediately polls for "
            "a view. It does so only once, because a node can be down and "
            "still be a member.")
{
    CheckedClient client(
        t, {/*seeds=*/{1}, /*r=*/2, /*poll_us=*/1000, /*wait_us=*/100});

    client.Ask(/*now_us=*/0, /*random=*/0);
    client.Learn(
        RoundRobinView(/*stamp=*/3, {1, 2, 3, 4}, /*partitions=*/4, /*n=*/3));
    client.Ask(/*now_us=*/10, /*random=*/0);
    client.Missing(2);
    client.Next();
    client.Ask(/*now_us=*/20, /*random=*/1);
    client.Next();
    client.Missing(2);
    client.Learn(
        RoundRobinView(/*stamp=*/3, {1, 2, 3, 4}, /*partitions=*/4, /*n=*/3));
    client.Next();
    client.Ask(/*now_us=*/30, /*random=*/0);
    client.Missing(2);
    client.Ask(/*now_us=*/40, /*random=*/0);
    client.Missing(3);
    client.Ask(/*now_us=*/50, /*random=*/3);
    client.Next();
}

GRADED_TEST(Client, PollsAgainAfterRepeatedFailure,
            "If a missing node recovers and is later marked missing again, "
            "it triggers a new poll.")
{
    CheckedClient client(
        t, {/*seeds=*/{1}, /*r=*/1, /*poll_us=*/1000, /*wait_us=*/100});
    const std::vector<uint32_t> nodes = {1, 2, 3, 4};

    client.Learn(RoundRobinView(/*stamp=*/3, nodes, /*partitions=*/4, /*n=*/2));
    const uint64_t get = client.Get(0);
    client.Missing(2);
    client.Ask(/*now_us=*/0, /*random=*/0);
    client.Answer(get, /*node=*/2);
    client.Learn(RoundRobinView(/*stamp=*/3, nodes, /*partitions=*/4, /*n=*/2));
    client.Next();
    client.Missing(2);
    client.Next();
    client.Ask(/*now_us=*/10, /*random=*/0);
}

GRADED_TEST(Client, PollsReachableNodes,
            "The client avoids polling missing nodes. While its polls go "
            "unanswered, it eventually tries every other member, or every "
            "seed if it has no view.")
{
    CheckedClient client(
        t, {/*seeds=*/{7, 8}, /*r=*/1, /*poll_us=*/100, /*wait_us=*/100});
    std::mt19937_64 rng(7);
    uint64_t now = 0;
    const auto expect_polls = [&](std::set<uint32_t> untried) {
        for (int i = 0; i < 20 || (i < 300 && !untried.empty()); i++)
            untried.erase(client.Ask(now += 200, rng()).value());
        t.Expect(untried.empty(), "300 unanswered polls try every candidate",
                 "no poll went to " +
                     ShowNodes({untried.begin(), untried.end()}));
    };

    expect_polls({7, 8});
    client.Learn(
        RoundRobinView(/*stamp=*/1, {10, 20, 30}, /*partitions=*/1, /*n=*/3));
    client.Missing(20);
    expect_polls({10, 30});
    client.Missing(10);
    client.Missing(30);
    expect_polls({});
    client.Answer(client.Get(0), /*node=*/30);
    expect_polls({30});
}

GRADED_TEST(ClientView, IgnoresStaleViews,
            "The client ignores a view that is not newer than its own, "
            "because some nodes learn of a change later than others.")
{
    CheckedClient client(
        t, {/*seeds=*/{1}, /*r=*/2, /*poll_us=*/1000, /*wait_us=*/100});

    client.Get(0);
    client.Coordinator(0);
    client.Missing(1);
    client.Learn(
        RoundRobinView(/*stamp=*/5, {1, 2, 3}, /*partitions=*/3, /*n=*/2));
    client.Get(1);
    client.Learn(
        RoundRobinView(/*stamp=*/4, {7, 8, 9}, /*partitions=*/3, /*n=*/2));
    client.Get(1);
    client.Missing(7);
    client.Missing(2);
    client.Learn(
        RoundRobinView(/*stamp=*/5, {1, 2, 3}, /*partitions=*/3, /*n=*/2));
    client.Get(1);
    client.Missing(2);
    client.Learn(
        RoundRobinView(/*stamp=*/6, {2, 3, 4}, /*partitions=*/3, /*n=*/3));
    client.Get(1);
    client.Missing(2);
    client.Missing(1);
}

GRADED_TEST(ClientGet, CompletesAtReadQuorum,
            "A get queries all N replicas and completes when R of them have "
            "replied.")
{
    CheckedClient client(
        t, {/*seeds=*/{1}, /*r=*/2, /*poll_us=*/1000, /*wait_us=*/100});

    client.Learn(RoundRobinView(/*stamp=*/1, {1, 2, 3, 4, 5}, /*partitions=*/5,
                                /*n=*/3));
    const uint64_t get = client.Get(2);
    client.Answer(get, /*node=*/4);
    client.Answer(get, /*node=*/4); // duplicate reply
    client.Answer(get, /*node=*/1); // node 1 was not queried
    client.Answer(get, /*node=*/3);
    client.Answer(get, /*node=*/5); // the get is already complete
    const uint64_t abandoned = client.Get(4);
    client.Answer(abandoned, /*node=*/5);
    client.GiveUp(abandoned);
    client.GiveUp(abandoned);
    client.Answer(abandoned, /*node=*/1);
    client.GiveUp(get);
    client.Get(0);
}

GRADED_TEST(ClientGet, SurvivesViewChange,
            "A get that is in progress when a new view arrives keeps using "
            "the nodes that it originally queried.")
{
    CheckedClient client(
        t, {/*seeds=*/{1}, /*r=*/2, /*poll_us=*/1000, /*wait_us=*/100});

    client.Learn(RoundRobinView(/*stamp=*/1, {1, 2, 3, 4, 5}, /*partitions=*/5,
                                /*n=*/3));
    const uint64_t old = client.Get(0), older = client.Get(1);
    client.Answer(older, /*node=*/2);
    client.Learn(
        RoundRobinView(/*stamp=*/2, {1, 6, 7, 8}, /*partitions=*/5, /*n=*/3));
    const uint64_t now = client.Get(0);
    client.Answer(old, /*node=*/6);
    client.Answer(old, /*node=*/2);
    client.Coordinator(0);
    client.Answer(now, /*node=*/2);
    client.Answer(old, /*node=*/3);
    client.Answer(older, /*node=*/4);
    client.Answer(now, /*node=*/7);
    client.Coordinator(0);
    client.Answer(now, /*node=*/6);
}

std::vector<uint32_t> FirstNodes(size_t count)
{
    std::vector<uint32_t> nodes(count);

    std::ranges::iota(nodes, 1);
    return nodes;
}

// Chooses one of the latest gets, and usually one of the nodes that it queried.
std::pair<uint64_t, uint32_t> ChooseReply(Trial &t,
                                          const std::vector<StartedGet> &gets)
{
    if (gets.empty())
        return {0, t.Choose(6)};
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
    const auto start = [&] {
        if (const auto begun = reader.Get(static_cast<uint32_t>(t.Choose(3))))
            gets.push_back(*begun);
    };
    const auto answer = [&] {
        if (const auto [get, node] = ChooseReply(t, gets); !gets.empty())
            reader.Answer(get, node);
    };
    const auto give_up = [&] {
        if (!gets.empty())
            reader.GiveUp(ChooseReply(t, gets).first);
    };

    for (const uint64_t stamp : ChooseStamps(t))
        views.push_back(ChooseView(t, stamp, r, /*partitions=*/3));
    reader.Learn(views[t.Choose(3)]);
    RunRandomSteps(t, 70,
                   {answer, answer, answer, answer, start, start, give_up,
                    [&] { reader.Learn(ChooseFrom(t, views)); },
                    [&] { reader.Missing(ChooseReply(t, gets).second); }});
}

// Catches reply sets that cannot hold 40 replicas, and tables of pending gets
// that mix up their entries.
GRADED_TEST(ClientGet, ReadsFromAQuorumAtScale,
            "No get completes before R different replicas have replied, even "
            "with 40 replicas or hundreds of gets in progress.")
{
    QuorumReader wide(t, /*r=*/40), busy(t, /*r=*/2);
    std::vector<StartedGet> gets;

    wide.Learn(RoundRobinView(/*stamp=*/1, FirstNodes(70), /*partitions=*/300,
                              /*n=*/40));
    if (const std::optional<StartedGet> get = wide.Get(299))
        for (const uint32_t node : get->nodes)
            for (int again = 0; again < 2; again++)
                wide.Answer(get->get, node);
    busy.Learn(
        RoundRobinView(/*stamp=*/1, {1, 2, 3}, /*partitions=*/3, /*n=*/3));
    for (uint32_t i = 0; i < 270; i++)
        if (const std::optional<StartedGet> get = busy.Get(i % 3)) {
            busy.Answer(get->get, get->nodes[0]);
            gets.push_back(*get);
        }
    for (size_t i = 0; i < gets.size(); i += 9)
        busy.Answer(gets[i].get, gets[i].nodes[0]);
}

GRADED_TEST(ClientPut, PrefersFastestReplica,
            "After a get completes, a put of the same partition goes to "
            "the replica that replied first. Puts avoid missing replicas.")
{
    CheckedClient client(
        t, {/*seeds=*/{1}, /*r=*/2, /*poll_us=*/1000, /*wait_us=*/100});
    const auto read = [&](uint32_t partition,
                          const std::vector<uint32_t> &replies) {
        const uint64_t get = client.Get(partition);

        for (const uint32_t node : replies)
            client.Answer(get, node);
        client.Coordinator(0);
        client.Coordinator(1);
    };

    client.Learn(RoundRobinView(/*stamp=*/1, {1, 2, 3, 4, 5}, /*partitions=*/5,
                                /*n=*/3));
    read(0, {3, 1});
    read(0, {2, 3, 1});
    read(1, {4, 3});
    for (const uint32_t node : {2, 1, 3}) {
        client.Missing(node);
        client.Coordinator(0);
    }
    // Both replicas recover, so node 2 is available when node 3 fails again.
    read(0, {3, 2});
    client.Missing(3);
    client.Coordinator(0);
}

GRADED_TEST(ClientPut, UsesCurrentReplicas,
            "A put goes to a node that is a replica of its partition in "
            "the newest view.")
{
    CheckedClient client(
        t, {/*seeds=*/{1}, /*r=*/1, /*poll_us=*/1000, /*wait_us=*/100});

    client.Learn(RoundRobinView(/*stamp=*/1, {1, 2, 3, 4, 5}, /*partitions=*/5,
                                /*n=*/3));
    client.Answer(client.Get(0), /*node=*/3);
    const uint64_t late = client.Get(0);
    // Node 3 is still a member, but holds only other partitions.
    client.Learn(RoundRobinView(/*stamp=*/2, {1, 2, 4, 5, 3}, /*partitions=*/5,
                                /*n=*/2));
    client.Coordinator(0);
    client.Learn(
        RoundRobinView(/*stamp=*/3, {6, 7, 8, 9}, /*partitions=*/5, /*n=*/3));
    client.Answer(late, /*node=*/2);
    client.Coordinator(0);
}

// One request in a hundred hits a node that stalls for 30 ms.
GRADED_TEST(
    ClientTail, OutperformsLoadBalancer,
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
                 Format("{} below {} us, which is half of the {} us measured "
                        "through a load balancer",
                        what, server_us / 2, server_us),
                 Format("{} us", client_us));
    };

    compare("a mean latency", mean(latencies.by_client),
            mean(latencies.by_server));
    compare("a 99.9th percentile latency",
            latencies.by_client.Percentile(999000),
            latencies.by_server.Percentile(999000));
}

GRADED_PROPERTY(Client, RandomOperations, 50,
                "For any sequence of views, replies and missing nodes, the "
                "client polls in time, completes its gets and chooses "
                "available coordinators.")
{
    const auto r = static_cast<uint32_t>(t.Between(1, 3));
    CheckedClient client(t, {/*seeds=*/{2, 7, 1}, r,
                             /*poll_us=*/t.Between(50, 300),
                             /*wait_us=*/t.Between(1, 50)});
    std::vector<StoreView> views;
    std::vector<StartedGet> gets;
    uint64_t now = t.Choose(2) << 40, latest = 0;
    const auto partition = [&] { return static_cast<uint32_t>(t.Choose(2)); };
    // Most views are not newer, so that nodes stay missing for a while.
    const auto learn = [&] {
        latest += latest < 5 && t.Choose(3) == 2;
        client.Learn(views[latest - (latest > 0 && t.Choose(4) == 3)]);
    };
    const auto poll = [&] {
        const uint64_t due = client.Next();

        // Either wait for a while, or poll within 1 us of the due time.
        now = t.Choose(2) == 0 ? now + t.Choose(100)
                               : std::max(now + 1, due + t.Choose(3)) - 1;
        client.Ask(now, t.Choose(t.Choose(2) == 0 ? 60 : UINT64_MAX));
    };
    const auto missing = [&] { client.Missing(ChooseReply(t, gets).second); };
    const auto start = [&] {
        if (const StartedGet get = client.Start(partition());
            !get.nodes.empty())
            gets.push_back(get);
    };
    const auto answer = [&] {
        if (const auto [get, node] = ChooseReply(t, gets); !gets.empty())
            client.Answer(get, node);
    };
    const auto give_up = [&] {
        if (!gets.empty())
            client.GiveUp(ChooseReply(t, gets).first);
    };
    const auto check = [&] {
        client.Next();
        client.Coordinator(0);
        client.Coordinator(1);
    };

    for (const uint64_t stamp : ChooseStamps(t))
        views.push_back(ChooseView(t, stamp, r, /*partitions=*/2));
    RunRandomSteps(t, 150,
                   {learn, learn, poll, poll, missing, missing, start, start,
                    answer, answer, answer, answer, give_up, check, check,
                    check});
    check();
}

GRADED_TEST(ClientInput, RejectsInvalidArguments,
            "NULL pointers and out-of-range values are rejected and "
            "change nothing. Every 64-bit stamp is valid.")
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
    CheckedClient client(
        t, {/*seeds=*/one, /*r=*/2, /*poll_us=*/1000, /*wait_us=*/100});
    client.Ask(/*now_us=*/0, /*random=*/0);
    const StoreView right =
        RoundRobinView(/*stamp=*/5, {1, 2, 3}, /*partitions=*/3, /*n=*/2);
    StoreView few = right, one_each = right, none = right, many_each = right;
    few.nodes = one;
    one_each.n = 1;
    none.partitions = 0;
    many_each.n = 4;
    for (const StoreView &view :
         {few, one_each, none, many_each,
          RoundRobinView(/*stamp=*/5, FirstNodes(CLIENT_REPLICAS_MAX + 1),
                         /*partitions=*/3, CLIENT_REPLICAS_MAX + 1),
          RoundRobinView(/*stamp=*/5, FirstNodes(CLIENT_NODES_MAX + 1),
                         /*partitions=*/3, /*n=*/2),
          RoundRobinView(/*stamp=*/5, {1, 2, 3}, CLIENT_PARTITIONS_MAX + 1,
                         /*n=*/2)})
        t.ExpectCode(DYN_EINVAL, client.seen.Learn(view), "client_learn");
    client.Next(); // the poll is still unanswered
    t.ExpectCode(DYN_OK, StudentClient::Open(t, {one, 1, 1, 1}),
                 "client_open with the smallest valid settings");
    client.Learn(right);
    t.ExpectCode(DYN_EINVAL,
                 client.seen.Learn(RoundRobinView(/*stamp=*/6, {1, 2, 3},
                                                  /*partitions=*/4, /*n=*/2)),
                 "client_learn with a different number of partitions");
    t.ExpectCode(DYN_EINVAL,
                 client.seen.Learn(RoundRobinView(/*stamp=*/6, {7, 8, 9},
                                                  /*partitions=*/3, /*n=*/1)),
                 "client_learn with fewer than R replicas");
    StartedGet get = client.Start(2);
    uint32_t node = 0;
    t.ExpectCode(DYN_EINVAL, client.seen.Get(3, &get), "client_get");
    t.ExpectCode(DYN_EINVAL, client.seen.Coordinator(3, &node),
                 "client_coordinator");
    ExpectClientNullsRefused(t);
    QuorumReader reader(t, /*r=*/2);
    reader.Learn(right);
    reader.Learn(
        RoundRobinView(UINT64_MAX, {7, 8, 9}, /*partitions=*/3, /*n=*/2));
    reader.Get(0);
}

// Catches a polling interval that slowly grows without bound.
GRADED_TEST(Client, PollsAtAnyAge,
            "The client keeps polling on time, after thousands of polls that "
            "brought no news or got no reply.")
{
    constexpr uint64_t kPollUs = 1000, kWaitUs = 100;
    const StoreView view =
        RoundRobinView(/*stamp=*/1, {1, 2, 3}, /*partitions=*/1, /*n=*/3);
    CheckedClient client(t, {/*seeds=*/{1}, /*r=*/2, kPollUs, kWaitUs});
    uint64_t now_us = 0;

    for (uint64_t poll = 0; poll < 4000; poll++) {
        const bool is_answered = poll < 2000;

        client.Ask(now_us, /*random=*/poll);
        if (is_answered)
            client.Learn(view);
        now_us += (is_answered ? kPollUs : kWaitUs) * 3 / 2;
    }
}

} // namespace
} // namespace judge
