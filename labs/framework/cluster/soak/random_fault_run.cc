#include "cluster/soak/random_fault_run.h"

#include "cluster/soak/administrator.h"
#include "cluster/soak/convergence_check.h"
#include "cluster/soak/random_load.h"
#include "cluster/soak/resource_monitor.h"
#include "consistency/acknowledged.h"
#include "consistency/causal.h"
#include "consistency/linearizable.h"
#include "judge/support/violation.h"

extern "C" {
#include "dynamo/handoff.h"
}

#include <algorithm>
#include <poll.h>
#include <random>

namespace judge
{
namespace
{

constexpr int kCyclesPerEpoch = 10;
constexpr size_t kKeysPerEpoch = 4;
constexpr auto kMaxCycleTime = std::chrono::milliseconds(200);
constexpr auto kClientTimeout = std::chrono::milliseconds(4000);
// How long to wait for the replicas to converge. This is far longer than even a
// slow machine needs.
constexpr auto kConvergenceTimeout = std::chrono::seconds(300);
// How long to keep rereading the keys while nodes may still suspect their
// peers. This timeout is also generous.
constexpr auto kRereadTimeout = std::chrono::seconds(30);

constexpr node_id kNoNode = 0; // node IDs start at 1

class Chaos
{
  public:
    explicit Chaos(const ChaosSetup &setup)
        : setup_(setup), random_(setup.seed), cluster_(setup.cluster),
          load_(&cluster_, MakeLoadSetup(setup)),
          resources_(static_cast<uint64_t>(setup.clients)),
          administrator_(setup.cluster),
          spared_(setup.cluster.HasHints() ? cluster_.Nodes().front() : kNoNode)
    {
    }

    ChaosResult Run()
    {
        for (int cycle = 0; cycle < setup_.cycles && Holds() && !Stopped();
             cycle++) {
            if (cycle % kCyclesPerEpoch == 0)
                BeginEpoch(cycle / kCyclesPerEpoch);
            result_.cycles++;
            InjectFault();
            if (Random(2) == 0)
                InjectFault();
            load_.Run(setup_.operations, kMaxCycleTime);
            if (MeasuresResources())
                resources_.Sample(cluster_);
            if (cycle % kCyclesPerEpoch != kCyclesPerEpoch - 1 &&
                cycle != setup_.cycles - 1)
                continue;
            EndEpoch();
            if (setup_.should_finish && setup_.should_finish())
                break;
        }
        if (setup_.cluster.HasHints())
            CheckWholeRun();
        Count();
        if (!Holds() && setup_.cluster.traced)
            result_.trace = cluster_.Trace();
        return result_;
    }

  private:
    static LoadSetup MakeLoadSetup(const ChaosSetup &setup)
    {
        LoadSetup load;

        load.clients = setup.clients;
        load.seed = setup.seed + 1;
        load.timeout = kClientTimeout;
        load.contexts = setup.cluster.HasContexts();
        return load;
    }

    uint64_t Random(uint64_t bound)
    {
        return random_() % bound;
    }

    bool Holds() const
    {
        return result_.finding.verdict == Finding::Verdict::Holds;
    }

    // Resource usage is not measured for hosted nodes, because the program's
    // memory is in the host process rather than in the node process.
    bool MeasuresResources() const
    {
        return setup_.cluster.HasHints() && !setup_.cluster.node.empty();
    }

    bool Stopped() const
    {
        return setup_.should_abort && setup_.should_abort();
    }

    void ReportProgress(const std::string &text)
    {
        if (setup_.on_progress)
            setup_.on_progress(text);
    }

    std::vector<node_id> NodesInState(bool up, bool paused)
    {
        std::vector<node_id> nodes;

        for (const node_id node : cluster_.Nodes())
            if (cluster_.IsUp(node) == up && cluster_.IsPaused(node) == paused)
                nodes.push_back(node);
        return nodes;
    }

    // Returns whether another node may be crashed or paused. With strict
    // quorums, a quorum must remain available. With sloppy quorums, a majority
    // of all nodes must keep running.
    bool CanFailAnotherNode()
    {
        const size_t nodes = cluster_.Nodes().size();
        const size_t failed = nodes - NodesInState(true, false).size();

        if (setup_.cluster.HasHints())
            return failed < (nodes - 1) / 2;
        return failed <
               setup_.cluster.n - std::max(setup_.cluster.r, setup_.cluster.w);
    }

    std::vector<node_id> KillableNodes()
    {
        std::vector<node_id> nodes = NodesInState(true, false);

        std::erase(nodes, spared_);
        return nodes;
    }

    void RestartNode(node_id node)
    {
        if (node != without_disk_) {
            cluster_.Restart(node);
            return;
        }
        cluster_.RestartEmpty(node);
        without_disk_ = kNoNode;
    }

    node_id AnyOf(const std::vector<node_id> &nodes)
    {
        return nodes[Random(nodes.size())];
    }

    void InjectFault()
    {
        switch (Random(10)) {
        case 0:
        case 1:
        case 2:
            CrashOrRestart();
            break;
        case 3:
            PauseOrResume();
            break;
        case 4:
            Partition();
            break;
        case 5:
            CutOne();
            break;
        case 6:
            RestoreAllLinks();
            break;
        case 7:
            CrashAll();
            break;
        case 8:
            InjectMessageFaults();
            break;
        default:
            ChangeMembers();
            break;
        }
    }

    void CrashOrRestart()
    {
        const auto down = NodesInState(false, false);

        if (!down.empty() && (!CanFailAnotherNode() || Random(2) == 0)) {
            RestartNode(AnyOf(down));
        } else if (const auto nodes = KillableNodes();
                   CanFailAnotherNode() && !nodes.empty()) {
            cluster_.Crash(AnyOf(nodes));
            result_.crashes++;
        }
    }

    // Makes one node join or leave. There is at most one change per epoch, so
    // that a change has propagated and its keys have moved before the next
    // change starts. The command is never sent to a node that lost its disk in
    // this epoch, because that node may not have learned about earlier changes
    // yet.
    void ChangeMembers()
    {
        std::vector<node_id> nodes = NodesInState(true, false);

        std::erase(nodes, recently_wiped_);
        if (!may_change_ || nodes.empty())
            return;
        const node_id contact = AnyOf(nodes), node = AnyOf(cluster_.Nodes());
        if (!administrator_.Change(cluster_, contact, node))
            return;
        may_change_ = false;
        result_.changes++;
    }

    // Simulates a power failure, in which only the data on disk survives.
    // Crashes every node except `spared_`.
    void CrashAll()
    {
        for (const node_id node : cluster_.Nodes())
            if (cluster_.IsUp(node) && node != spared_) {
                cluster_.Crash(node);
                result_.crashes++;
            }
        for (const node_id node : cluster_.Nodes())
            if (!cluster_.IsUp(node))
                RestartNode(node);
    }

    // Crashes a node, which will later restart with an empty disk. This is safe
    // only at the start of an epoch, when the replicas have converged and no
    // write has been acknowledged since. All of the node's data then exists on
    // other nodes, and writes that are acknowledged while the node is down do
    // not depend on it.
    void LoseDisk()
    {
        std::vector<node_id> nodes;

        for (const node_id node : cluster_.Nodes())
            if (node != spared_ && cluster_.DiskOf(node) < HANDOFF_DISKS)
                nodes.push_back(node);
        if (nodes.empty())
            return;
        without_disk_ = recently_wiped_ = AnyOf(nodes);
        cluster_.Crash(without_disk_);
        result_.crashes++;
        result_.wipes++;
    }

    void PauseOrResume()
    {
        const auto paused = NodesInState(true, true);

        if (!paused.empty()) {
            cluster_.Resume(AnyOf(paused));
        } else if (CanFailAnotherNode()) {
            cluster_.Pause(AnyOf(NodesInState(true, false)));
            result_.pauses++;
        }
    }

    void Partition()
    {
        std::vector<node_id> nodes = cluster_.Nodes();
        const size_t left = 1 + Random(nodes.size() - 1);

        std::shuffle(nodes.begin(), nodes.end(), random_);
        for (size_t i = 0; i < left; i++)
            for (size_t j = left; j < nodes.size(); j++) {
                cluster_.Cut(nodes[i], nodes[j]);
                cluster_.Cut(nodes[j], nodes[i]);
            }
        result_.cuts++;
    }

    std::pair<node_id, node_id> AnyLink()
    {
        const node_id from = AnyOf(cluster_.Nodes());
        node_id to = from;

        while (to == from)
            to = AnyOf(cluster_.Nodes());
        return {from, to};
    }

    void CutOne()
    {
        const auto [from, to] = AnyLink();

        cluster_.Cut(from, to);
        result_.cuts++;
    }

    void RestoreAllLinks()
    {
        for (const node_id from : cluster_.Nodes())
            for (const node_id to : cluster_.Nodes())
                if (from != to)
                    cluster_.Join(from, to);
    }

    void InjectMessageFaults()
    {
        for (int i = 0; i < 20; i++) {
            const auto [from, to] = AnyLink();
            const auto nth = 1 + Random(20);

            cluster_.Fault(from, to, static_cast<FrameFault>(Random(3)), nth);
        }
        const auto [from, to] = AnyLink();

        cluster_.Delay(from, to, static_cast<uint32_t>(Random(60)));
        result_.faults++;
    }

    // Each epoch uses new keys, so that the history of each key stays short.
    void BeginEpoch(int epoch)
    {
        std::vector<std::string> keys;

        for (size_t i = 0; i < kKeysPerEpoch; i++)
            keys.push_back(Format("e{}.{}", epoch, i));
        keys_.insert(keys_.end(), keys.begin(), keys.end());
        load_.Keys(keys);
        epoch_start_ = load_.Operations().size();
        may_change_ = setup_.cluster.gossip_ms > 0;
        recently_wiped_ = kNoNode;
        if (setup_.cluster.HasHints() && epoch > 0 && Random(3) > 0)
            LoseDisk();
    }

    void Heal()
    {
        if (without_disk_ != kNoNode)
            RestartNode(without_disk_);
        cluster_.Heal();
        load_.Drain();
    }

    void EndEpoch()
    {
        Heal();
        if (setup_.cluster.HasHints() && !AwaitConvergence())
            return;
        if (setup_.cluster.HasHints()) {
            ReadUntilNothingIsMissing(epoch_start_);
        } else {
            load_.ReadAll();
            const History epoch = Since(epoch_start_);

            result_.finding = setup_.cluster.HasContexts()
                                  ? NothingIsLost(epoch, {})
                                  : Linearizable(epoch);
            if (Holds() && !setup_.cluster.HasContexts())
                result_.finding = AcknowledgedSurvive(epoch);
        }
        std::string text =
            Format("{} cycles, {} crashes, {} operations", result_.cycles,
                   result_.crashes, load_.Operations().size());
        if (setup_.cluster.HasHints())
            text += Format(", {} disks lost, {} joins and leaves; {}",
                           result_.wipes, result_.changes, convergence_text_);
        ReportProgress(text);
    }

    History Since(size_t operation) const
    {
        return {load_.Operations().begin() + static_cast<long>(operation),
                load_.Operations().end()};
    }

    // Reads all keys repeatedly until no value is missing, or until the timeout
    // expires.
    //
    // A coordinator sends a get only to the nodes that it believes to be alive.
    // A node that was partitioned or slow remains suspected until it replies to
    // a probe, which can take up to a second. Until then, a get can miss values
    // even though the replicas have converged, as with any sloppy quorum
    // (section 4.6 of the paper). A value therefore counts as lost only if the
    // retries do not find it either.
    void ReadUntilNothingIsMissing(size_t since)
    {
        const auto start = TimeoutClock::now();

        while (true) {
            const CausalRules rules = {load_.NextPosition()};

            load_.ReadAll();
            result_.finding = NothingIsLost(Since(since), rules);
            if (Holds() || Stopped() ||
                TimeoutClock::now() - start > kRereadTimeout)
                return;
            result_.rereads++;
        }
    }

    // Waits until all hints are delivered and the replicas have converged, then
    // checks the nodes' resource usage. Returns false if the wait times out, a
    // node uses too many resources, or the run is interrupted.
    bool AwaitConvergence()
    {
        const auto start = TimeoutClock::now();
        ConvergenceStatus agreement;
        long ms = 0;

        // The stores are not read atomically, and a put may arrive between two
        // reads, so require two successful checks in a row.
        for (int reached = 0; reached < 2;) {
            poll(nullptr, 0, 100);
            cluster_.ExpectAlive();
            agreement =
                CheckConvergence(cluster_, administrator_.Members(), keys_);
            reached = agreement.Reached() ? reached + 1 : 0;
            const auto elapsed = TimeoutClock::now() - start;
            ms = std::chrono::duration_cast<std::chrono::milliseconds>(elapsed)
                     .count();
            if (Stopped())
                return false;
            if (elapsed > kConvergenceTimeout) {
                result_.finding = {
                    Finding::Verdict::Broken,
                    "once all faults are healed, every hint is delivered and "
                    "the replicas of each key converge",
                    Format("{} s after all faults were healed: {}", ms / 1000,
                           agreement.Show()),
                    {},
                    {},
                    ""};
                return false;
            }
        }
        convergence_text_ = Show(agreement, ms);
        result_.max_convergence_ms =
            std::max(result_.max_convergence_ms.value_or(0), ms);
        if (MeasuresResources())
            result_.finding = resources_.CheckIdle(cluster_);
        return Holds();
    }

    static std::string Show(const ConvergenceStatus &agreement, long ms)
    {
        return Format("all replicas of {} keys converged after {} ms",
                      agreement.keys, ms);
    }

    // Checks the whole history at the end of the run, in case a later epoch
    // damaged the keys of an earlier epoch.
    void CheckWholeRun()
    {
        result_.resource_table = resources_.Show();
        if (!Holds() || Stopped())
            return;
        load_.Keys(keys_);
        ReadUntilNothingIsMissing(0);
    }

    void Count()
    {
        result_.operations = load_.Operations().size();
        result_.succeeded = load_.Answered();
        for (const Operation &operation : load_.Operations())
            result_.unknown += operation.returned == kNever ? 1 : 0;
    }

    const ChaosSetup setup_;
    std::mt19937_64 random_;
    RealCluster cluster_;
    RandomLoad load_;
    ResourceMonitor resources_;
    Administrator administrator_;
    const node_id spared_; // this node is never killed
    node_id without_disk_ = kNoNode, recently_wiped_ = kNoNode;
    bool may_change_ = false;
    ChaosResult result_;
    std::vector<std::string> keys_; // the keys of all epochs so far
    std::string convergence_text_;
    size_t epoch_start_ = 0;
};

} // namespace

std::string ChaosResult::Show() const
{
    std::string text = Format(
        "{} cycles: {} crashes, {} cuts, {} pauses, {} bursts of lost, "
        "duplicated and swapped messages; {} operations, of which {} succeeded "
        "and {} got no reply",
        cycles, crashes, cuts, pauses, faults, operations, succeeded, unknown);

    if (max_convergence_ms)
        text += Format("; {} disks lost, {} joins and leaves; after healing, "
                       "the replicas always converged within {} ms",
                       wipes, changes, *max_convergence_ms);
    if (rereads > 0)
        text += Format("; read passes repeated because a node still suspected "
                       "its peers: {}",
                       rereads);
    if (!resource_table.empty())
        text += "\n" + resource_table;
    if (finding.verdict == Finding::Verdict::Broken)
        text += Format("\nBROKEN: {}\n{}", finding.rule, finding.text);
    if (finding.verdict == Finding::Verdict::Undecided)
        text += Format("\nUNDECIDED: {}\n{}", finding.rule, finding.text);
    return text;
}

RealSetup MakeLab4Setup(RealSetup setup)
{
    setup.program = "dynamo";
    setup.nodes = 7;
    setup.sloppy = 1;
    setup.handoff_ms = 100;
    setup.sync_ms = 100;
    setup.gossip_ms = 100;
    setup.first = 5;
    return setup;
}

ChaosResult RunChaos(const ChaosSetup &setup)
{
    if (setup.cluster.r + setup.cluster.w <= setup.cluster.n ||
        !setup.cluster.on_disk || setup.cluster.nodes < 2)
        throw InfraError("a random fault run requires R + W > N, on-disk "
                         "stores and at least two nodes");
    return Chaos(setup).Run();
}

} // namespace judge
