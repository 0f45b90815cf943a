#include "shop/miss_causes.h"

#include <algorithm>

namespace judge
{
namespace
{

// A hint asks for an edit only if the run shows that the edit applies.
// tests/verdicts/shops/test_hints.py checks that following the hints works.
constexpr MissCause kNodeDown = {
    "down", "was sent to a node that was down",
    "A call to a crashed node fails immediately, so there is time to retry it. "
    "Try the key's replicas in turn, and then the other nodes."};
constexpr MissCause kUnreachable = {
    "unreachable", "was sent across the network partition",
    "An instance reaches only the nodes on its own side, which may include "
    "none of a key's replicas. Once the replicas have failed, try the other "
    "nodes. With sloppy quorums, any of them can coordinate the call."};
constexpr MissCause kStoppedRetrying = {
    "untried", "failed before the shop had tried all of the key's replicas",
    "The shop retried other calls, but gave up on these. Check its attempt "
    "limit and its budget. A retry after an immediate failure needs no credit, "
    "because the failed call added no load."};
constexpr MissCause kAbandoned = {
    "abandoned", "failed while another copy of its call was still in flight",
    "One copy of a hedged call failed, but another would have succeeded in "
    "time. Fail a request only once none of its calls is in flight."};
constexpr MissCause kNodePaused = {
    "paused", "waited for a paused node",
    "A paused node neither replies nor fails, so only a timer can reveal it. "
    "Hedge a slow call early enough to leave time for both a get and a put. "
    "Send each call to the replica with the fewest calls in flight, so that "
    "later requests avoid the paused node."};
// Replaces kNodePaused on a day without any hedges.
constexpr MissCause kNeverHedged = {
    kNodePaused.name, kNodePaused.what,
    "The shop never sent a slow call to a second node. A paused node neither "
    "replies nor fails, so only a timer can reveal it. Hedge a slow call when "
    "its timer fires. If you already set a timer, check that shop_on_timer "
    "finds the call: pass the call's tag as the timer's arg."};
constexpr MissCause kNodeSlow = {
    "slow", "waited in the queue of a slow node",
    "A slow node's queue grows for as long as it gets its usual share of "
    "calls. Send each call to the replica with the fewest calls in flight."};
constexpr MissCause kOverload = {
    "overload", "waited in the queues of an overloaded store",
    "When every node is busy, every call is slow, and hedges and retries only "
    "add load. Limit hedging with a budget that all requests share, limit the "
    "attempts for each call, and do not send a call to several nodes at once. "
    "The nodes retransmit too, at the interval retry_ms."};
constexpr MissCause kHedgeStorm = {
    "hedges", "was slow while the shop sent a flood of hedged calls",
    "Each hedged call adds to the queues of all the key's replicas, which "
    "slows down more calls. Limit hedging with a budget that all requests "
    "share, and keep the delay well above the usual latency."};
constexpr MissCause kStrayPuts = {
    "stray-puts", "was slow while the shop wrote keys that no request changed",
    "These puts add load to the store. They may come from a timer that fires "
    "after its task has finished. Cancel the timer when the task finishes, or "
    "check the task's stage when the timer fires."};
constexpr MissCause kForwarded = {
    "forwarded", "waited for a put that was sent to a non-replica",
    "A node that is not a replica forwards a put, and then depends on that one "
    "replica. Send each call to one of the key's replicas first."};
constexpr MissCause kFullQuorum = {
    "full-quorum", "waited for all N replicas, one of which was faulty",
    "If R or W equals N, every get or put waits for the slowest replica. Keep "
    "both below N."};
constexpr MissCause kReplicaTrouble = {
    "replica", "waited for a healthy node while another node was faulty",
    "The run does not show which mistake caused this, if any. In the trace of "
    "a slow request, check whether the node was working off a backlog, or was "
    "waiting to retransmit a lost message after retry_ms."};
constexpr MissCause kNoQuorum = {
    "quorum", "waited for a node that could not reach a quorum",
    "If too few replicas reply, a coordinator needs fallback nodes. It uses "
    "them only with sloppy quorums, and only after two intervals of retry_ms, "
    "so enable sloppy quorums and keep retry_ms at 100 or less. The trace "
    "shows when your store turns to a fallback node."};
// Replaces kNoQuorum if retry_ms is less than kMinUsefulRetryMs.
constexpr MissCause kEarlyRetransmits = {
    kNoQuorum.name, kNoQuorum.what,
    "retry_ms is so short that nodes retransmit before a busy replica can "
    "reply, which adds to its load. Raise retry_ms to well above the usual "
    "latency of a call."};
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
    "after the original cause has ended. Limit the attempts for each request, "
    "and limit hedging with a budget that all requests share."};
constexpr MissCause kUnexplained = {
    "other", "waited for the store while all nodes were healthy",
    "A node may have been working off a backlog, or a message may have been "
    "lost and retransmitted after retry_ms. The trace shows which."};

// About a third of the deadline's worth of handlers.
constexpr size_t kOverloadedQueue = 250;
// A call to a healthy store takes almost this long.
constexpr uint32_t kMinUsefulRetryMs = 10;

uint64_t TimeInFlight(const StoreCall &call, uint64_t from_us, uint64_t to_us)
{
    const uint64_t begin_us = std::max(call.sent_us, from_us);

    return std::max(begin_us, std::min(call.done_us, to_us)) - begin_us;
}

// Explains why a call to a healthy node was delayed by a fault on another node.
const MissCause &CauseAtHealthyNode(const shop_settings &settings,
                                    const StoreCall &call)
{
    if (call.is_forwarded)
        return kForwarded;
    if (!call.is_direct &&
        (call.is_put ? settings.w : settings.r) == settings.n)
        return kFullQuorum;
    return kReplicaTrouble;
}

// Explains why a call took long or failed in the given period.
const MissCause &CauseOfCall(const DayRecord &record, const StoreCall &call,
                             uint64_t from_us, uint64_t to_us)
{
    const MissCause &indirect = CauseAtHealthyNode(record.settings, call);
    const MissCause *cause = &kUnexplained;

    for (const DayFault &fault : record.day.faults) {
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
            return is_target ? kNodeSlow : indirect;
        case FaultKind::Partition:
            if (fault.Separates(call.instance, call.node))
                return kUnreachable;
            break;
        }
        cause = fault.nodes.size() > 1 ? &kNoQuorum : &indirect;
    }
    if (cause == &kNoQuorum && record.settings.sloppy &&
        record.settings.retry_ms < kMinUsefulRetryMs)
        cause = &kEarlyRetransmits;
    return call.queued >= kOverloadedQueue ? kOverload : *cause;
}

// Returns the kind of needless call that made up much of the load in the given
// period, or null. A shop with a hedging budget stays below the threshold.
const MissCause *ExcessLoad(const std::vector<StoreCall> &calls,
                            uint64_t from_us, uint64_t to_us)
{
    const auto first = std::partition_point(
        calls.begin(), calls.end(),
        [&](const StoreCall &call) { return call.sent_us < from_us; });
    size_t all = 0, hedges = 0, strays = 0;

    for (auto at = first; at != calls.end() && at->sent_us <= to_us; ++at) {
        all++;
        hedges += at->is_hedge;
        strays += at->is_stray;
    }
    if (20 * strays > all) // a put costs several times as much as a get
        return &kStrayPuts;
    return 4 * hedges > all ? &kHedgeStorm : nullptr;
}

bool IsRetryOf(const StoreCall &call, const StoreCall &earlier)
{
    return earlier.code != DYN_OK && earlier.done_us <= call.sent_us &&
           earlier.origin == call.origin && earlier.is_put == call.is_put;
}

// Returns whether another copy of a failed call succeeded by the deadline.
bool HasLaterSuccess(const std::vector<StoreCall> &calls,
                     const StoreCall &failed, uint64_t deadline_us)
{
    return std::ranges::any_of(calls, [&](const StoreCall &copy) {
        return copy.origin == failed.origin && copy.is_put == failed.is_put &&
               copy.code == DYN_OK && copy.done_us > failed.done_us &&
               copy.done_us <= deadline_us;
    });
}

// Returns whether a request made too few attempts to reach every replica.
bool HasUntriedReplicas(const std::vector<StoreCall> &calls, bool is_put,
                        uint32_t n)
{
    return std::ranges::count_if(calls, [&](const StoreCall &call) {
               return call.is_put == is_put;
           }) < long{n};
}

} // namespace

MissAnalysis::MissAnalysis(const DayRecord &record)
    : record_(record), calls_by_key_(SHOP_PARTITIONS)
{
    for (size_t i = 0; i < record.calls.size(); i++) {
        std::vector<size_t> &same_key = calls_by_key_[record.calls[i].key];

        if (!same_key.empty() &&
            IsRetryOf(record.calls[i], record.calls[same_key.back()]))
            has_retries_ = true;
        same_key.push_back(i);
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
    const auto own = std::ranges::find_if(slowest, [&](const StoreCall &call) {
        return call.sent_us >= request.due_us;
    });

    if (own != slowest.end())
        slowest.erase(slowest.begin(), own);
    return slowest;
}

const MissCause &MissAnalysis::CauseOf(size_t index) const
{
    const uint64_t due_us = record_.day.requests[index].due_us;
    const CustomerReply &reply = record_.replies[index];
    const uint64_t deadline_us = due_us + SHOP_DEADLINE_MS * kUsPerMs;
    const uint64_t end_us = std::min(reply.at_us, deadline_us);

    if (due_us > record_.collapsed_us.value_or(kNever))
        return kCollapse;
    const std::vector<StoreCall> calls = CallsOf(index);
    const StoreCall *longest = nullptr;
    uint64_t total_us = 0;

    for (const StoreCall &call : calls) {
        if (call.code != DYN_OK && call.done_us == end_us) {
            const MissCause &cause = CauseOfCall(record_, call, due_us, end_us);
            const bool failed_immediately =
                &cause == &kNodeDown || &cause == &kUnreachable;

            if (HasLaterSuccess(calls, call, deadline_us))
                return kAbandoned;
            if (failed_immediately && has_retries_ &&
                HasUntriedReplicas(calls, call.is_put, record_.settings.n))
                return kStoppedRetrying;
            return cause;
        }
        total_us += TimeInFlight(call, due_us, end_us);
        if (longest == nullptr || TimeInFlight(call, due_us, end_us) >
                                      TimeInFlight(*longest, due_us, end_us))
            longest = &call;
    }
    if (longest == nullptr || 2 * total_us < end_us - due_us)
        return reply.at_us == end_us && reply.code != DYN_OK ? kGaveUp
                                                             : kShopIdle;
    // Queues take time to build up, so include the calls before the request.
    const uint64_t from_us =
        due_us - std::min<uint64_t>(due_us, SHOP_DEADLINE_MS * kUsPerMs);
    const MissCause *const excess = ExcessLoad(record_.calls, from_us, end_us);
    const MissCause &cause =
        excess ? *excess : CauseOfCall(record_, *longest, due_us, end_us);

    return &cause == &kNodePaused && hedges_.empty() ? kNeverHedged : cause;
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
    const auto slow = std::ranges::find_if(calls, [&](const StoreCall &call) {
        return TimeInFlight(call, due_us, end_us) >= kLongUs;
    });

    if (slow == calls.end())
        return false;
    const MissCause *const cause = &CauseOf(index);

    // The hedging budget is expected to run out under overload.
    if (cause == &kOverload || cause == &kHedgeStorm || cause == &kStrayPuts)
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

    return std::ranges::count_if(hedges_, is_recent) >= kMinHedges;
}

} // namespace judge
