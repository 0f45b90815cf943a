#include "cluster/real_cluster.h"

#include "cluster/await.h"
#include "cluster/hosted_node.h"
#include "cluster/process_tree.h"
#include "cluster/trace_merge.h"
#include "judge/support/json_text.h"
#include "judge/support/violation.h"

#include <algorithm>
#include <chrono>
#include <fstream>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>
#include <sys/wait.h>

namespace fs = std::filesystem;

namespace judge
{
namespace
{

// The initial time of a stepped clock, which matches the simulator's.
constexpr uint64_t kClockStartMs = 1000;

uint64_t MonotonicUs()
{
    // Both libstdc++'s steady clock and libuv use CLOCK_MONOTONIC.
    return static_cast<uint64_t>(
        std::chrono::duration_cast<std::chrono::microseconds>(
            std::chrono::steady_clock::now().time_since_epoch())
            .count());
}

std::string FileText(const fs::path &path)
{
    std::ifstream file(path);

    return {std::istreambuf_iterator<char>(file), {}};
}

std::string Option(std::string name, uint64_t value)
{
    std::ranges::replace(name, '_', '-');
    return Format("--{}={}", name, value);
}

} // namespace

struct RealCluster::State {
    struct Member {
        std::unique_ptr<NodeProcess> process; // null if the node is down
        std::unique_ptr<RespClient> client;   // used by Ask
        uint16_t proxy_port = 0;
        bool paused = false;
        int starts = 0;
        uint32_t disk = 1;
    };

    RealSetup setup;
    std::optional<Workspace> workspace;
    uint64_t stepped_ms = 0; // total of all clock steps
    std::unique_ptr<Proxy> proxy;
    std::vector<node_id> nodes;
    std::map<node_id, Member> members; // must be destroyed before the proxy
    std::set<std::pair<node_id, node_id>> cut, delayed;
    TraceParts trace;

    Member &At(node_id node)
    {
        const auto at = members.find(node);

        if (at == members.end())
            throw InfraError(Format("there is no node {}", node));
        return at->second;
    }

    NodeProcess &Process(node_id node)
    {
        Member &member = At(node);

        if (!member.process)
            throw InfraError(Format("node {} is not up", node));
        return *member.process;
    }

    Proxy &RequireProxy()
    {
        if (!proxy)
            throw InfraError(
                "cannot inject network faults into a cluster without a proxy");
        return *proxy;
    }

    fs::path File(node_id node, const std::string &suffix)
    {
        return workspace.value().Path() / Format("node-{}{}", node, suffix);
    }

    fs::path TraceFile(node_id node, int start)
    {
        return File(node, Format(".{}.jsonl", start));
    }

    fs::path StoreFolder(node_id node)
    {
        return setup.data.empty() ? File(node, ".store")
                                  : setup.data / Format("node-{}", node);
    }

    bool IsRunning(node_id node)
    {
        return At(node).process && !At(node).paused;
    }

    std::vector<std::string> CommandLine(node_id node, int start);
    void Start(node_id node);
    void AwaitStarted(node_id node);
    void Remove(node_id node);
    void ExchangeAddresses(node_id node);
    uint16_t PortFor(node_id to);
    void RecordEvent(const nlohmann::ordered_json &event);
};

std::string CommaSeparated(const std::vector<uint32_t> &numbers)
{
    std::string text;

    for (const uint32_t number : numbers)
        text += (text.empty() ? "" : ",") + std::to_string(number);
    return text;
}

std::vector<std::string> RealCluster::State::CommandLine(node_id node,
                                                         int start)
{
    std::vector<std::string> argv = setup.wrap;

    if (setup.node.empty())
        argv = HostedNodeCommand(setup.budget_mb);
    else
        argv.push_back(setup.node);
    argv.push_back("--program=" + setup.program);
    argv.push_back("--members=" + CommaSeparated(nodes));
    if (!setup.weights.empty())
        argv.push_back("--weights=" + CommaSeparated(setup.weights));
    argv.push_back(Option("id", node));
#define CONFIG_VALUE(name, least, most, usual, text)                           \
    argv.push_back(Option(#name, setup.name));
#include "dynamo/config.def"
    argv.push_back(Option("strategy", setup.ring.strategy));
    argv.push_back(Option("tokens", setup.ring.tokens));
    argv.push_back(Option("partitions", setup.ring.partitions));
    argv.push_back(Option("ring-seed", setup.ring.seed));
    argv.push_back(Option("disk", At(node).disk));
    argv.push_back(setup.on_disk ? "--store=lmdb:" + StoreFolder(node).string()
                                 : "--store=memory");
    if (setup.store_mb > 0)
        argv.push_back(Option("store-mb", setup.store_mb));
    if (setup.log_mb > 0)
        argv.push_back(Option("log-mb", setup.log_mb));
    argv.push_back("--cluster=" +
                   (setup.cluster.empty() ? "default" : setup.cluster));
    if (!setup.data.empty())
        argv.push_back("--witness=" + WitnessFile(setup.data, node).string());
    if (setup.first_port != 0)
        argv.push_back(Option("client-port", setup.first_port + node - 1));
    if (setup.stepped)
        argv.push_back(Option("clock-ms", kClockStartMs + stepped_ms));
    if (setup.trace_mb > 0)
        argv.push_back(Option("trace-mb", setup.trace_mb));
    if (setup.traced)
        argv.push_back("--trace=" + TraceFile(node, start).string());
    return argv;
}

void RealCluster::State::Start(node_id node)
{
    Member &member = At(node);

    fs::create_directories(StoreFolder(node));
    member.process = std::make_unique<NodeProcess>(
        CommandLine(node, member.starts++),
        setup.data.empty() ? File(node, ".log") : fs::path(),
        !setup.wrap.empty());
}

void RealCluster::State::AwaitStarted(node_id node)
{
    try {
        Process(node).AwaitPorts();
    } catch (Violation &violation) {
        violation.seen = Format("in node {}: {}", node, violation.seen);
        At(node).process.reset();
        throw;
    } catch (const InfraError &) {
        At(node).process.reset();
        throw;
    }
}

// Kills the node. The proxy stops forwarding to the node's port first, because
// another cluster may reuse that port.
void RealCluster::State::Remove(node_id node)
{
    Member &member = At(node);

    if (proxy)
        proxy->SetTargetPort(node, 0);
    Process(node).Kill();
    member.process.reset();
    member.client.reset();
    member.paused = false;
    // No writes are reported as lost, because a node traces only durable
    // writes.
    RecordEvent({{"e", "crash"}, {"n", node}, {"lost", 0}});
}

uint16_t RealCluster::State::PortFor(node_id to)
{
    Member &member = At(to);

    return proxy ? member.proxy_port
                 : (member.process ? member.process->PeerPort() : 0);
}

// Exchanges peer addresses between a newly started node and the other nodes
// that are up.
void RealCluster::State::ExchangeAddresses(node_id node)
{
    if (proxy)
        proxy->SetTargetPort(node, Process(node).PeerPort());
    for (auto &[other, member] : members) {
        if (other == node || !member.process)
            continue;
        Process(node).SendPeerAddress(other, PortFor(other));
        member.process->SendPeerAddress(node, PortFor(node));
    }
}

void RealCluster::State::RecordEvent(const nlohmann::ordered_json &event)
{
    if (setup.traced)
        trace.harness.push_back({MonotonicUs(), JsonText(event)});
}

// ---- Lifecycle ----

RealCluster::RealCluster(const RealSetup &setup)
    : state_(std::make_unique<State>())
{
    State &state = *state_;

    state.setup = setup;
    state.trace.start_us = MonotonicUs();
    if (setup.data.empty() || setup.traced)
        state.workspace.emplace();
    if (setup.proxied)
        state.proxy = std::make_unique<Proxy>();
    if (setup.proxied && setup.stepped)
        state.proxy->SetClock(0);
    if (setup.proxied && setup.traced)
        state.proxy->Record();
    for (node_id node = 1; node <= setup.nodes; node++)
        state.nodes.push_back(node);
    for (const node_id node : state.nodes)
        state.members[node].proxy_port =
            setup.proxied ? state.proxy->Open(node) : uint16_t{0};
    if (!setup.start)
        return;
    // Wait for the first node before starting the others, so that a program
    // that fails to initialize produces only one error.
    for (const node_id node : state.nodes) {
        state.Start(node);
        if (node == 1)
            state.AwaitStarted(node);
    }
    for (const node_id node : state.nodes)
        state.AwaitStarted(node);
    if (setup.proxied)
        for (const node_id node : state.nodes)
            state.proxy->SetTargetPort(node, state.Process(node).PeerPort());
    for (const node_id node : state.nodes)
        for (const node_id other : state.nodes)
            if (node != other)
                state.Process(node).SendPeerAddress(other,
                                                    state.PortFor(other));
    AwaitConnected();
}

RealCluster::~RealCluster()
{
    if (state_->proxy)
        for (const node_id node : state_->nodes)
            state_->proxy->SetTargetPort(node, 0);
}

const RealSetup &RealCluster::Setup() const
{
    return state_->setup;
}

const std::vector<node_id> &RealCluster::Nodes() const
{
    return state_->nodes;
}

const fs::path &RealCluster::Folder() const
{
    return state_->workspace.value().Path();
}

uint16_t RealCluster::ClientPort(node_id node) const
{
    return state_->Process(node).ClientPort();
}

uint16_t RealCluster::PeerPort(node_id node) const
{
    return state_->Process(node).PeerPort();
}

pid_t RealCluster::Pid(node_id node) const
{
    return state_->Process(node).Pid();
}

fs::path RealCluster::StoreFolder(node_id node) const
{
    return state_->StoreFolder(node);
}

uint32_t RealCluster::DiskOf(node_id node) const
{
    return state_->At(node).disk;
}

void RealCluster::SetDisk(node_id node, uint32_t disk)
{
    state_->At(node).disk = disk;
}

bool RealCluster::IsUp(node_id node) const
{
    return state_->At(node).process != nullptr;
}

bool RealCluster::IsPaused(node_id node) const
{
    return state_->At(node).paused;
}

void RealCluster::Crash(node_id node)
{
    state_->Remove(node);
}

void RealCluster::Stop(node_id node)
{
    NodeProcess &process = state_->Process(node);

    if (state_->At(node).paused)
        Resume(node);
    const int status = process.Stop();
    if (status != 0)
        throw InfraError(Format("node {} did not shut down cleanly: {}", node,
                                process.DescribeExitAndLog()));
    state_->Remove(node);
}

void RealCluster::Restart(node_id node)
{
    if (IsUp(node))
        throw InfraError(Format("node {} is already up", node));
    state_->Start(node);
    state_->AwaitStarted(node);
    state_->ExchangeAddresses(node);
}

void RealCluster::Wipe(node_id node)
{
    if (IsUp(node))
        Crash(node);
    fs::remove_all(StoreFolder(node));
    state_->At(node).disk++;
    state_->RecordEvent({{"e", "wipe"}, {"n", node}});
}

void RealCluster::RestartEmpty(node_id node)
{
    Wipe(node);
    Restart(node);
}

void RealCluster::Pause(node_id node)
{
    state_->Process(node).Pause();
    // The node handles its inputs in the order in which they became readable.
    // Send a clock update first, so that on resuming it updates its clock
    // before it handles any queued request.
    if (state_->trace.lockstep)
        state_->Process(node).SendClock(kClockStartMs + state_->stepped_ms);
    state_->At(node).paused = true;
    state_->RecordEvent({{"e", "pause"}, {"n", node}});
}

void RealCluster::Resume(node_id node)
{
    state_->RecordEvent({{"e", "resume"}, {"n", node}});
    state_->At(node).paused = false;
    if (Setup().stepped)
        state_->Process(node).SendClock(kClockStartMs + state_->stepped_ms);
    state_->Process(node).Resume();
}

std::optional<NodeFailure> RealCluster::Reap(node_id node)
{
    if (!IsUp(node))
        return std::nullopt;
    NodeProcess &process = state_->Process(node);
    const std::string name = Format("node {}", node);
    std::optional<NodeFailure> failure = process.Failure();

    if (failure && failure->fault == Fault::Student)
        failure->violation.seen = "in " + name + ": " + failure->violation.seen;
    if (const auto status = process.Ended(); status && !failure) {
        // A hosted node reports its program's failures without exiting, so an
        // exit is never the student's fault.
        failure = {{ViolationKind::Crash, "",
                    name + " " +
                        (Setup().data.empty() ? "exited unexpectedly: " +
                                                    process.DescribeExitAndLog()
                                              : DescribeExit(*status))},
                   Setup().node.empty() ? Fault::Kit : Fault::Student};
    }
    if (failure)
        state_->Remove(node);
    return failure;
}

void RealCluster::ExpectAlive()
{
    for (const node_id node : state_->nodes)
        if (const auto failure = Reap(node))
            failure->Throw();
}

// ---- Network ----

void RealCluster::Cut(node_id from, node_id to)
{
    state_->RequireProxy().Cut(from, to);
    state_->cut.insert({from, to});
}

void RealCluster::Join(node_id from, node_id to)
{
    state_->RequireProxy().Join(from, to);
    state_->cut.erase({from, to});
}

void RealCluster::Delay(node_id from, node_id to, uint32_t ms)
{
    state_->RequireProxy().Delay(from, to, ms);
    state_->delayed.insert({from, to});
}

void RealCluster::Fault(node_id from, node_id to, FrameFault fault, uint64_t k)
{
    state_->RequireProxy().Fault(from, to, fault, k);
}

Proxy &RealCluster::Network()
{
    return state_->RequireProxy();
}

LinkCounts RealCluster::Counts(node_id from, node_id to)
{
    return state_->RequireProxy().Counts(from, to);
}

void RealCluster::Heal()
{
    for (const auto &[from, to] : std::set(state_->cut))
        Join(from, to);
    for (const auto &[from, to] : state_->delayed)
        state_->RequireProxy().Delay(from, to, 0);
    state_->delayed.clear();
    for (const node_id node : state_->nodes) {
        if (!IsUp(node))
            Restart(node);
        else if (IsPaused(node))
            Resume(node);
    }
    AwaitConnected();
}

void RealCluster::AwaitConnected()
{
    Await("all nodes are connected", [this] {
        std::vector<node_id> running;

        // A reply also proves that the node has read the latest addresses of
        // its peers.
        for (const node_id node : state_->nodes)
            if (Ask(node, {"PING"}))
                running.push_back(node);
        if (!state_->proxy)
            return std::ranges::all_of(running, [&](node_id node) {
                return std::stoull("0" + Info(node)["peers_up"]) + 1 >=
                       running.size();
            });
        const auto links = state_->proxy->Connections();
        for (const node_id from : running)
            for (const node_id to : running)
                if (from != to && !links.contains({from, to}))
                    return false;
        return true;
    });
}

// ---- Time ----

uint64_t RealCluster::NowUs() const
{
    return Setup().stepped ? state_->stepped_ms * 1000
                           : MonotonicUs() - state_->trace.start_us;
}

void RealCluster::EnableLockstep()
{
    state_->trace.lockstep = true;
    state_->RequireProxy().EnableLockstep();
}

void RealCluster::AdvanceClock(uint32_t ms)
{
    state_->stepped_ms += ms;
    state_->trace.steps_us[MonotonicUs()] = state_->stepped_ms * 1000;
    for (const node_id node : state_->nodes)
        if (state_->IsRunning(node))
            state_->Process(node).SendClock(kClockStartMs + state_->stepped_ms);
    state_->RequireProxy().SetClock(state_->stepped_ms);
}

// The nodes and the proxy handle all received messages before they report
// their counters. Therefore, if a message is in flight, at least one counter
// changes between two rounds. A chain of 0 ms timers changes no counter, but
// always has a timer that is due.
bool RealCluster::AwaitIdle(int rounds)
{
    std::optional<uint64_t> previous;

    for (int round = 0; round < rounds; round++) {
        uint64_t activity = state_->RequireProxy().Activity();
        bool timer_due = false;

        for (const node_id node : state_->nodes) {
            auto info = Info(node);

            timer_due = timer_due || info["next_timer_ms"] == "0";
            for (const char *name :
                 {"requests", "replies", "messages_sent", "messages_received"})
                activity += std::stoull("0" + info[name]);
        }
        if (activity == previous && !timer_due)
            return true;
        previous = activity;
    }
    return false;
}

// ---- Queries ----

std::optional<RespReply> RealCluster::Ask(node_id node,
                                          const std::vector<std::string> &words)
{
    if (!state_->IsRunning(node))
        return std::nullopt;
    NodeProcess &process = state_->Process(node);
    std::unique_ptr<RespClient> &client = state_->At(node).client;
    const auto deadline = TimeoutClock::now() + kDefaultTimeout;

    if (!client)
        client = std::make_unique<RespClient>(process.ClientPort());
    client->Send(words);
    while (!client->Ended()) {
        pollfd descriptor = client->PollFd();

        if (poll(&descriptor, 1, 5) > 0) {
            if (auto reply = client->Poll())
                return reply;
        } else if (process.Failure() ||
                   (!Setup().stepped && ProcessState(process.Pid()) == 'T')) {
            // With a stepped clock, keep waiting for a node that was suspended
            // externally. Otherwise its peers would time out.
            break;
        } else if (TimeoutClock::now() > deadline) {
            client.reset();
            throw InfraError(Format("node {} has not replied to {} for a "
                                    "minute; is the machine overloaded?",
                                    node, words[0]));
        }
    }
    client.reset();
    return std::nullopt;
}

std::map<std::string, std::string> RealCluster::Info(node_id node)
{
    std::istringstream lines(
        Ask(node, {"INFO", "counts"}).value_or(RespReply()).text);
    std::map<std::string, std::string> info;

    for (std::string line; std::getline(lines, line);) {
        const size_t colon = line.find(':');

        if (!line.empty() && line.back() == '\r')
            line.pop_back();
        if (colon != std::string::npos)
            info[line.substr(0, colon)] = line.substr(colon + 1);
    }
    return info;
}

bool RealCluster::IsTraceTruncated()
{
    std::error_code missing;

    for (const auto &[node, member] : state_->members)
        for (int start = 0; start < member.starts; start++)
            if (fs::file_size(state_->TraceFile(node, start), missing) >=
                    uintmax_t{Setup().trace_mb} << 20 &&
                !missing)
                return Setup().trace_mb > 0;
    return false;
}

std::string RealCluster::Trace(const std::string &head)
{
    const RealSetup &setup = state_->setup;
    nlohmann::ordered_json header = {{"trace", 1},
                                     {"world", "real"},
                                     {"program", setup.program},
                                     {"nodes", state_->nodes}};

    for (const auto &[name, value] : TracedFacts(setup.program))
        header[name] = value;
#define CONFIG_VALUE(name, least, most, usual, text) header[#name] = setup.name;
#define CONFIG_VALUE_LAB4(name, least, most, usual, text)
#include "dynamo/config.def"
    if (!setup.traced)
        throw InfraError("tracing is not enabled for this cluster");
    TraceParts &parts = state_->trace;
    parts.header = JsonText(header);
    parts.header.insert(parts.header.size() - 1, head);
    parts.nodes.clear();
    for (const auto &[node, member] : state_->members)
        for (int start = 0; start < member.starts; start++)
            parts.nodes.push_back(FileText(state_->TraceFile(node, start)));
    if (state_->proxy)
        for (const ProxyEvent &event : state_->proxy->TakeEvents())
            parts.proxy.push_back(event);
    return MergeTraces(parts);
}

void RealCluster::TraceEvent(const std::string &json, const std::string &call,
                             int op)
{
    if (!state_->setup.traced)
        return;
    state_->trace.harness.push_back({MonotonicUs(), json});
    if (!call.empty())
        state_->trace.calls[call] = op;
}

fs::path WitnessFile(const fs::path &data, node_id node)
{
    return data / Format("node-{}.witness", node);
}

std::string CallName(node_id node, uint16_t port, uint64_t number)
{
    return Format("{}:{}.{}", node, port, number);
}

} // namespace judge
