#include "shop/miss_causes.h"

#include <algorithm>

namespace judge
{
namespace
{

constexpr MissCause kNodeDown = {
    "down", "was sent to a node that was down",
    "A call to a crashed node fails immediately, so there is time to try "
    "another one. Which nodes can coordinate a call?"};
constexpr MissCause kUnreachable = {
    "unreachable", "was sent across the network partition",
    "An instance reaches only the nodes on its own side, which may include "
    "none of a key's replicas. Section 4.6 of the paper explains how the store "
    "stays available there."};
constexpr MissCause kNodePaused = {
    "paused", "waited for a paused node",
    "A paused node neither replies nor fails, so only a timer can reveal it. "
    "Use the latencies on this page to decide when a call is unusually slow, "
    "and is worth hedging. If you track each node's calls in flight, later "
    "requests can avoid the paused node."};
constexpr MissCause kNodeSlow = {
    "slow", "waited in the queue of a slow node",
    "A slow node's queue grows for as long as it gets its usual share of "
    "calls. Your calls in flight show which node that is."};
constexpr MissCause kOverload = {
    "overload", "waited in the queues of an overloaded store",
    "When every node is busy, every call is slow, and hedges and retries only "
    "add load. What limits them, across all requests? Compare the calls and "
    "messages per request with those of an "
    "earlier run. The nodes retransmit too, at the interval retry_ms."};
constexpr MissCause kReplicaTrouble = {
    "replica", "waited for a healthy node that was blocked on a faulty replica",
    "A node that is not a replica forwards a put, and then depends on that one "
    "replica. If R or W equals N, every call waits for the slowest replica."};
constexpr MissCause kNoQuorum = {
    "quorum", "waited for a node that could not reach a quorum",
    "If too few replicas reply, a coordinator needs fallback nodes. The trace "
    "shows whether it uses them, and how long it takes to suspect each "
    "unreachable node. Which settings control that?"};
constexpr MissCause kShopIdle = {
    "idle", "had no call in flight for most of the time",
    "Check that every result and timer leads to another call or to a reply, "
    "and that backoff delays add up to less than the deadline."};
constexpr MissCause kGaveUp = {
    "gave-up", "got an error from the shop before its deadline",
    "An error counts as a miss, however early it comes."};
constexpr MissCause kCollapse = {
    "collapse", "came after the store had collapsed and the day was cut short",
    "The extra calls that an overload triggers can keep the store overloaded "
    "after the original cause has ended. What limits their number, for one "
    "request and for the whole instance?"};
constexpr MissCause kUnexplained = {
    "other", "waited for the store while all nodes were healthy",
    "A node may have been working off a backlog, or a message may have been "
    "lost and retransmitted after retry_ms. The trace shows which."};

// About a third of the deadline's worth of handlers.
constexpr size_t kOverloadedQueue = 250;

uint64_t TimeInFlight(const StoreCall &call, uint64_t from_us, uint64_t to_us)
{
    const uint64_t begin_us = std::max(call.sent_us, from_us);

    return std::max(begin_us, std::min(call.done_us, to_us)) - begin_us;
}

// Explains why a call took long or failed in the given period.
const MissCause &CauseOfCall(const SalesDay &day, const StoreCall &call,
                             uint64_t from_us, uint64_t to_us)
{
    const MissCause *cause = &kUnexplained;

    for (const DayFault &fault : day.faults) {
        if (!fault.Overlaps(from_us, to_us))
            continue;
        const bool is_target = fault.Affects(call.node);

        switch (fault.kind) {
        case FaultKind::Join:
            continue;
        case FaultKind::Crash:
        case FaultKind::NewDisk:
        case FaultKind::LostDisk:
            if (is_target)
                return kNodeDown;
            break;
        case FaultKind::Pause:
            if (is_target)
                return call.queued >= kOverloadedQueue ? kOverload
                                                       : kNodePaused;
            break;
        case FaultKind::Slow:
            return is_target ? kNodeSlow : kReplicaTrouble;
        case FaultKind::Partition:
            if (fault.Separates(call.instance, call.node))
                return kUnreachable;
            break;
        }
        cause = fault.nodes.size() > 1 ? &kNoQuorum : &kReplicaTrouble;
    }
    return call.queued >= kOverloadedQueue ? kOverload : *cause;
}

} // namespace

MissAnalysis::MissAnalysis(const DayRecord &record)
    : record_(record), calls_by_key_(SHOP_PARTITIONS)
{
    for (size_t i = 0; i < record.calls.size(); i++) {
        calls_by_key_[record.calls[i].key].push_back(i);
        if (record.calls[i].is_hedge)
            hedges_.push_back(&record.calls[i]);
    }
}

std::vector<StoreCall> MissAnalysis::CallsOf(size_t index) const
{
    const CustomerRequest &request = record_.day.requests[index];
    const uint64_t replied_us = record_.replies[index].at_us;
    const uint64_t end_us = replied_us != kNever
                                ? replied_us
                                : request.due_us + SHOP_DEADLINE_MS * kUsPerMs;
    std::vector<StoreCall> slowest;
    uint64_t slowest_us = 0;

    for (const uint32_t key : request.keys) {
        std::vector<StoreCall> calls;
        uint64_t waited_us = 0;

        for (const size_t number : calls_by_key_[key]) {
            const StoreCall &call = record_.calls[number];

            if (call.instance != request.instance ||
                call.done_us < request.due_us || call.sent_us > end_us ||
                (call.is_put && request.action == SHOP_VIEW))
                continue;
            calls.push_back(call);
            // If a result triggered the reply, the request waited for its key.
            waited_us = std::max(
                waited_us, call.done_us == end_us
                               ? kNever
                               : TimeInFlight(call, request.due_us, end_us));
        }
        if (waited_us >= slowest_us) {
            slowest_us = waited_us;
            slowest = std::move(calls);
        }
    }
    // Omit the calls of earlier requests, unless this one made none of its own.
    const auto own = std::find_if(
        slowest.begin(), slowest.end(),
        [&](const StoreCall &call) { return call.sent_us >= request.due_us; });

    if (own != slowest.end())
        slowest.erase(slowest.begin(), own);
    return slowest;
}

const MissCause &MissAnalysis::CauseOf(size_t index) const
{
    const uint64_t due_us = record_.day.requests[index].due_us;
    const CustomerReply &reply = record_.replies[index];
    const uint64_t end_us =
        std::min(reply.at_us, due_us + SHOP_DEADLINE_MS * kUsPerMs);

    if (due_us > record_.collapsed_us.value_or(kNever))
        return kCollapse;
    const std::vector<StoreCall> calls = CallsOf(index);
    const StoreCall *longest = nullptr;
    uint64_t total_us = 0;

    for (const StoreCall &call : calls) {
        if (call.code != DYN_OK && call.done_us == end_us)
            return CauseOfCall(record_.day, call, due_us, end_us);
        total_us += TimeInFlight(call, due_us, end_us);
        if (longest == nullptr || TimeInFlight(call, due_us, end_us) >
                                      TimeInFlight(*longest, due_us, end_us))
            longest = &call;
    }
    if (longest == nullptr || 2 * total_us < end_us - due_us)
        return reply.at_us == end_us && reply.code != DYN_OK ? kGaveUp
                                                             : kShopIdle;
    return CauseOfCall(record_.day, *longest, due_us, end_us);
}

bool MissAnalysis::WasDeniedHedge(size_t index) const
{
    constexpr uint64_t kLongUs = SHOP_DEADLINE_MS * kUsPerMs / 2,
                       kRecentUs = 1000 * kUsPerMs;
    constexpr long kMinHedges = 3;
    const uint64_t due_us = record_.day.requests[index].due_us;
    const uint64_t end_us = std::min(record_.replies[index].at_us,
                                     due_us + SHOP_DEADLINE_MS * kUsPerMs);
    const std::vector<StoreCall> calls = CallsOf(index);
    const auto slow =
        std::find_if(calls.begin(), calls.end(), [&](const StoreCall &call) {
            return TimeInFlight(call, due_us, end_us) >= kLongUs;
        });

    // The hedging budget is expected to run out under overload.
    if (slow == calls.end() || &CauseOf(index) == &kOverload)
        return false;
    for (const StoreCall &call : calls)
        if (call.is_hedge && call.is_put == slow->is_put &&
            call.sent_us >= slow->sent_us)
            return false;
    // A shop may hedge only its gets, so compare calls of the same kind.
    const auto is_recent = [&](const StoreCall *hedge) {
        return hedge->instance == slow->instance &&
               hedge->is_put == slow->is_put &&
               hedge->sent_us + kRecentUs >= slow->sent_us &&
               hedge->sent_us <= slow->sent_us + kLongUs;
    };

    return std::count_if(hedges_.begin(), hedges_.end(), is_recent) >=
           kMinHedges;
}

} // namespace judge
