#include "shop/miss_causes.h"

#include <algorithm>

namespace judge
{
namespace
{

constexpr MissCause kNodeDown = {
    "down", "was sent to a node that was down",
    "A call to a crashed node fails at once. Retry a failed get or put on a "
    "node that you have not tried yet. Two nodes can be down at once, and any "
    "node can coordinate a call."};
constexpr MissCause kNodePaused = {
    "paused", "waited for a paused node",
    "A paused node neither replies nor fails. Set a timer with each get and "
    "put, and hedge on another node if it fires first. Start with about 80 ms, "
    "because hedging sooner can overload the store."};
constexpr MissCause kNodeSlow = {
    "slow", "waited in the queue of a slow node",
    "Hedge on another node, and prefer nodes that have few of your calls in "
    "flight."};
constexpr MissCause kOverload = {
    "overload", "waited in the queues of an overloaded store",
    "Every call creates work for all N replicas. Send each call to one of its "
    "key's replicas, wait longer before hedging, limit the number of retries, "
    "and check that N is "
    "not too high or retry_ms too low."};
constexpr MissCause kReplicaTrouble = {
    "replica", "waited for a healthy node that was blocked on a faulty replica",
    "A node that is not a replica forwards a put, and then depends on that one "
    "replica. Send calls to the nodes that shop_replicas returns, and hedge. "
    "If R or W equals N, "
    "every call waits for the slowest replica."};
constexpr MissCause kNoQuorum = {
    "quorum", "waited for a node that could not reach a quorum",
    "With several replicas unreachable, a node needs fallback nodes, which it "
    "contacts only after two to three times retry_ms. Lower retry_ms in "
    "shop_configure, keep sloppy quorums on, or try the other replicas."};
constexpr MissCause kShopIdle = {
    "idle", "had no call in flight for most of the time",
    "Check that every result and timer leads to another call or to a reply, "
    "and that backoff delays add up to less than the deadline."};
constexpr MissCause kGaveUp = {
    "gave-up", "got an error from the shop before its deadline",
    "An error counts as a miss, however early it comes. Keep trying until the "
    "deadline."};
constexpr MissCause kCollapse = {
    "collapse", "came after the store had collapsed",
    "Calls arrived faster than the nodes could handle them, and retries added "
    "to the backlog. Make fewer calls per request, and limit the retries."};
constexpr MissCause kUnexplained = {
    "other", "waited for calls, although no fault was active",
    "Open its trace. A node may still have been working off a backlog."};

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
        if (fault.kind == DayFault::Kind::Join ||
            !fault.Overlaps(from_us, to_us))
            continue;
        const bool is_target =
            std::count(fault.nodes.begin(), fault.nodes.end(), call.node) > 0;

        if (is_target && fault.kind == DayFault::Kind::Crash)
            return kNodeDown;
        if (is_target && fault.kind == DayFault::Kind::Pause)
            return call.queued >= kOverloadedQueue ? kOverload : kNodePaused;
        if (fault.kind == DayFault::Kind::Slow)
            return is_target ? kNodeSlow : kReplicaTrouble;
        cause = fault.nodes.size() > 1 ? &kNoQuorum : &kReplicaTrouble;
    }
    return call.queued >= kOverloadedQueue ? kOverload : *cause;
}

} // namespace

MissAnalysis::MissAnalysis(const DayRecord &record)
    : record_(record), calls_by_key_(SHOP_PARTITIONS)
{
    for (size_t i = 0; i < record.calls.size(); i++)
        calls_by_key_[record.calls[i].key].push_back(i);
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

} // namespace judge
