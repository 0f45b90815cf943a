// real_public_test.cc: runs the student's code against real node processes,
// some of which are paused or killed. The nodes run programs that are built
// into the judge, so these tests do not depend on earlier labs.
//
// The requests, replies and pauses are real, but the student's code sees a
// stepped clock, which advances by one tick after every running node has
// replied. The speed of the machine therefore cannot affect the results. `make
// measure-lab5` uses the real clock.
#include "cluster/hosted_node.h"
#include "cluster/real_cluster.h"
#include "judge/api/graded_test.h"
#include "lab5-tail/student_client.h"
#include "lab5-tail/student_hedge.h"
#include "lab5-tail/student_load.h"
#include "shop/play_day.h"

#include <algorithm>
#include <utility>

namespace judge
{
namespace
{

constexpr uint64_t kMs = 1000, kTickUs = 10 * kMs;

// A cluster of real nodes, together with the requests that are in flight to
// them.
class Nodes
{
  public:
    struct Reply {
        uint64_t id;
        node_id node;
    };

    explicit Nodes(uint32_t count) : cluster(Setup(count))
    {
        for (const node_id node : cluster.Nodes())
            connections_.try_emplace(node, cluster.ClientPort(node));
    }

    void Send(node_id node, uint64_t id,
              const std::vector<std::string> &command)
    {
        connections_.at(node).Send(command);
        in_flight_.push_back({id, node});
    }

    // Waits for all replies from the running nodes, and returns them in the
    // order of the requests.
    std::vector<Reply> Collect()
    {
        std::vector<Reply> replies;

        for (const Reply &request : std::exchange(in_flight_, {})) {
            if (cluster.IsPaused(request.node)) {
                in_flight_.push_back(request);
                continue;
            }
            const auto answer = connections_.at(request.node).Wait();

            if (!answer || answer->kind == RespReply::Kind::Error)
                throw InfraError(Format(
                    "the built-in program on node {} failed to serve a request",
                    request.node));
            replies.push_back(request);
        }
        return replies;
    }

    RealCluster cluster;

  private:
    static RealSetup Setup(uint32_t count)
    {
        RealSetup setup;

        setup.program = kStandaloneProgram;
        setup.nodes = setup.n = count;
        setup.r = setup.w = 1;
        setup.on_disk = setup.proxied = false;
        return setup;
    }

    std::map<node_id, RespClient> connections_;
    std::vector<Reply> in_flight_;
};

uint64_t PercentileOf(Trial &t, const StudentHistogram &histogram,
                      uint32_t per_million)
{
    uint64_t us = 0;

    t.ExpectCode(DYN_OK, histogram.Percentile(per_million, &us),
                 "histogram_percentile");
    return us;
}

// ---- Part B ----

// One second of puts, one per tick. The node is paused for half of that time.
constexpr load_config kLoad = {0, kTickUs, 100, 4};
constexpr uint64_t kPauseUs = 200 * kMs, kResumeUs = 700 * kMs;

std::string KeyOf(uint64_t request)
{
    return Format("request{}", request);
}

// Runs the load to completion, pausing and resuming the node along the way.
void RunLoad(Trial &t, StudentLoad &load, Nodes &nodes)
{
    uint64_t sent = 0;

    for (uint64_t now = 0; now <= (kLoad.requests + 1) * kTickUs;
         now += kTickUs) {
        if (now == kPauseUs)
            nodes.cluster.Pause(1);
        if (now == kResumeUs)
            nodes.cluster.Resume(1);
        for (bool replied = true; replied;) {
            while (const auto due = load.Due(now)) {
                t.Expect(++sent <= kLoad.requests, "only 100 requests are sent",
                         "load_due returned a 101st request");
                nodes.Send(1, due->connection,
                           {"SET", KeyOf(due->request), "sent"});
            }
            replied = false;
            for (const auto &reply : nodes.Collect()) {
                t.ExpectCode(DYN_OK, load.Answered(uint32_t(reply.id), now),
                             "load_answered");
                replied = true;
            }
        }
    }
}

// A generator that skips requests during a stall never samples the worst
// latencies.
GRADED_REAL(RealLoad, SendsAndCountsEveryRequestOnce,
            "Every request reaches a real node and is counted exactly once, "
            "even if the node is paused when the request is due.")
{
    StudentLoad load(t, kLoad);
    Nodes nodes(1);

    RunLoad(t, load, nodes);
    for (uint64_t request = 0; request < kLoad.requests; request++) {
        const auto stored = nodes.cluster.Ask(1, {"GET", KeyOf(request)});

        if (!stored)
            throw InfraError("node 1 has exited");
        t.Expect(stored->text == "sent",
                 "the node has received all 100 requests",
                 Format("the node never received request {}", request));
    }
    for (const bool service : {false, true}) {
        const uint64_t count =
            (service ? load.Service() : load.Latency()).Count();

        t.Expect(count == kLoad.requests,
                 std::string(service ? "load_service" : "load_latency") +
                     " has 100 requests",
                 Format("{} requests", count));
    }
}

// Coordinated omission: fifty requests become due during the pause, but only
// four are in flight.
GRADED_REAL(
    RealLoad, TailLatencyReflectsServerPause,
    "If a real node is paused for 500 ms of a one-second run, the slowest "
    "tenth of the requests have a latency of at least 400 ms, even though "
    "the 90th percentile service time stays low.")
{
    StudentLoad load(t, kLoad);
    Nodes nodes(1);

    RunLoad(t, load, nodes);
    const uint64_t latency =
        PercentileOf(t, load.Latency(), /*per_million=*/900000);
    const uint64_t service =
        PercentileOf(t, load.Service(), /*per_million=*/900000);

    t.Expect(latency >= 396 * kMs && latency <= 404 * kMs,
             "the 90th percentile latency is 400000 us, to within 1 %",
             ShowUs(latency));
    t.Expect(
        service < kTickUs,
        "the 90th percentile service time is less than one tick (10000 us)",
        ShowUs(service));
}

// ---- Part C ----

// A client that waits for all replicas, or always sends its puts to the same
// replica, stalls whenever that replica does.
GRADED_REAL(
    RealClient, DoesNotWaitForAPausedReplica,
    "With N = 3 and R = 2, a get completes while any one real node is "
    "paused, and the next put goes to a running node. With two nodes paused, "
    "the get waits.")
{
    StudentClient client(t, {{1, 2, 3}, 2, 10000 * kMs, 1000 * kMs});

    t.ExpectCode(DYN_OK, client.Learn({1, {1, 2, 3}, 1, 3, {1, 2, 3}}),
                 "client_learn");
    Nodes nodes(3);
    StartedGet get = {};
    // Reports replies until the get is complete, and drops later replies as a
    // real caller would.
    const auto completes = [&] {
        bool over = false;

        for (const auto &reply : nodes.Collect())
            if (reply.id == get.get && !over)
                t.ExpectCode(DYN_OK,
                             client.Answered(get.get, reply.node, &over),
                             "client_answered");
        return over;
    };
    const auto begin = [&] {
        t.ExpectCode(DYN_OK, client.Get(0, &get), "client_get");
        std::ranges::sort(get.nodes);
        t.Expect(get.nodes == nodes.cluster.Nodes(),
                 "the get goes to nodes 1, 2 and 3", ShowNodes(get.nodes));
        for (const node_id node : get.nodes)
            nodes.Send(node, get.get, {"GET", "cart"});
    };

    for (const node_id paused : nodes.cluster.Nodes()) {
        const std::string name = Format("node {}", paused);
        node_id coordinator = 0;

        nodes.cluster.Pause(paused);
        begin();
        t.Expect(completes(), "the get completes while " + name + " is paused",
                 "the get is still waiting after two replies");
        t.ExpectCode(DYN_OK, client.Coordinator(0, &coordinator),
                     "client_coordinator");
        t.Expect(coordinator != paused && coordinator >= 1 && coordinator <= 3,
                 "the next put goes to a running replica, since " + name +
                     " is paused",
                 Format("client_coordinator chose node {}", coordinator));
        nodes.cluster.Resume(paused);
    }
    nodes.cluster.Pause(1);
    nodes.cluster.Pause(2);
    begin();
    t.Expect(!completes(), "the get waits while only node 3 is running",
             "the get completed after one reply");
    nodes.cluster.Resume(2);
    t.Expect(completes(), "the get completes when node 2 is resumed",
             "the get is still waiting");
}

// ---- Part D ----

// While node 1 is paused, every read needs a hedged request, but the budget
// allows only one in four.
GRADED_REAL(RealHedge, BypassesAPausedReplicaWithinItsBudget,
            "If a read's first replica is paused, a hedged request to a "
            "second real node completes the read, provided that the budget "
            "allows the request.")
{
    constexpr uint64_t kReads = 40;
    StudentHedge hedge(t, {/*per_million=*/950000, kTickUs, /*budget=*/250});
    Nodes nodes(2);
    uint64_t now = 0, hedged_requests = 0;
    const auto collect = [&] {
        for (const auto &reply : nodes.Collect())
            t.ExpectCode(DYN_OK, hedge.Answered(reply.id, reply.node, now),
                         "hedge_answered");
    };
    const auto expect_complete = [&](uint64_t reads, const std::string &when) {
        const uint64_t count = hedge.Latency().Count();

        t.Expect(count == reads,
                 Format("hedge_latency has {} reads {}", reads, when),
                 Format("{} reads", count));
    };

    nodes.cluster.Pause(1);
    for (; now <= kReads * kTickUs; now += kTickUs) {
        if (uint64_t read = 0; now < kReads * kTickUs) {
            t.ExpectCode(DYN_OK, hedge.Begin(now, {1, 2}, &read),
                         "hedge_begin");
            nodes.Send(1, read, {"GET", "cart"});
        }
        while (const auto second = hedge.Due(now)) {
            t.Expect(++hedged_requests <= 20,
                     "40 reads with a budget of 25 % trigger at most 10 hedged "
                     "requests, plus 10 from a full bucket",
                     "hedge_due returned a 21st hedged request");
            t.Expect(second->replica == 2,
                     "the hedged request goes to replica 2",
                     Format("replica {}", second->replica));
            nodes.Send(2, second->read, {"GET", "cart"});
        }
        collect();
    }
    t.Expect(hedged_requests >= 9,
             "the budget of about 10 hedged requests is used",
             Format("{} hedged requests", hedged_requests));
    expect_complete(hedged_requests, "while node 1 is paused");
    nodes.cluster.Resume(1);
    collect();
    expect_complete(kReads, "after node 1 is resumed");
}

// Catches shops that lose one of two concurrent changes. The shop runs on the
// reference store, whose nodes are partitioned and killed. A shop could keep
// all items by accepting none, so most changes must also succeed.
GRADED_REAL(RealShop, LosesNoItems,
            "On real processes, the shop accepts changes during a partition "
            "and a crash, and loses no acknowledged item.")
{
    const DayRecord record = PlayDay(
        *PlanSalesDay("changes", t.Choose(UINT32_MAX)), StoreMode::Stepped);
    const ItemFindings &items = record.items;
    const size_t changes = record.replies.size();

    t.Expect(
        20 * (items.added + items.removed) >= 19 * changes,
        "at least 95 % of the changes succeed, however long they take",
        Format("{} of {} succeeded. Repeat a failed get or put on another node",
               items.added + items.removed, changes));
    t.Guards(Harm::LostWrite);
    t.Expect(items.lost.requests.empty(), "no acknowledged item is lost",
             items.lost.example);
}

} // namespace
} // namespace judge
