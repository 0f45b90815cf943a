// day_record.h: everything that happened on a sales day.
#pragma once

#include "shop/day_store.h"

namespace judge
{

// A get or put that the shop sent to a node.
struct StoreCall {
    uint32_t instance;
    node_id node;
    bool is_put;
    uint32_t key;
    uint64_t sent_us;
    uint64_t done_us = kNever; // when the shop received the result
    int code = DYN_EUNAVAILABLE;
    int op = -1; // in the store's history; -1 if the node was unreachable
    size_t siblings = 0; // the number of values that a get found
    size_t queued = 0;   // the longest queue of any node when the call arrived
    bool is_direct = false; // part of a direct read
    // True if this call was sent from a timer while another call of the same
    // kind was in flight for the same key.
    bool is_hedge = false;
    bool is_forwarded = false; // a put that was sent to a non-replica
    // True if this put writes a key that no open request is changing.
    bool is_stray = false;
    // The request whose arrival led to this call, through any chain of results
    // and timers. Unset if the chain began when the shop received a view.
    std::optional<size_t> origin = {};
};

struct CustomerReply {
    uint64_t at_us = kNever; // kNever if the request got no reply
    int code = DYN_EUNAVAILABLE;
};

// The requests that broke one rule of the goal.
struct Offences {
    std::vector<size_t> requests; // indexes into SalesDay::requests
    std::string example;          // describes the first one
};

struct ItemFindings {
    Offences wrong, stale, outdated, invented; // pages
    Offences lost;        // adds, and removals that were skipped
    Offences resurrected; // removals
    size_t pages = 0, added = 0, removed = 0; // successful requests
};

// A line that the shop printed or logged with env_note.
struct ShopNote {
    uint64_t at_us;
    uint32_t instance;
    std::string text;
};

struct DayRecord {
    SalesDay day;
    StoreMode mode = StoreMode::Simulated;
    shop_settings settings = {};
    std::vector<CustomerReply> replies; // one for each request
    std::vector<StoreCall> calls;       // in the order of sending
    std::vector<ShopNote> notes;
    ItemFindings items;
    StoreTraffic traffic; // until the last request had finished
    // The fraction of each second that the nodes spent working, on average.
    std::vector<double> utilisation;
    // The longest delay in submitting a request. Only the system clock has any.
    uint64_t max_lag_us = 0;
    // Set if the day was cut short, because the store was hopelessly behind.
    std::optional<uint64_t> collapsed_us;
    // The time from closing until all hints were delivered and all replicas
    // agreed. Unset if that took longer than kMaxConvergenceUs.
    std::optional<uint64_t> convergence_us;

    // Returns whether the machine stalled for so long that the day is invalid.
    bool HasStalled() const
    {
        return mode == StoreMode::Real && max_lag_us > 2000 * kUsPerMs;
    }
    // Returns the latency of a request, or kNever unless it succeeded.
    uint64_t LatencyUs(size_t request) const
    {
        return replies[request].code == DYN_OK
                   ? replies[request].at_us - day.requests[request].due_us
                   : kNever;
    }
    bool IsMissed(size_t request) const
    {
        return LatencyUs(request) > SHOP_DEADLINE_MS * kUsPerMs &&
               !day.IsExcused(day.requests[request]);
    }
};

constexpr uint64_t kMaxConvergenceUs = 20 * 1000 * kUsPerMs;

} // namespace judge
