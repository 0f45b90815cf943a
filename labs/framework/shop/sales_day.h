// sales_day.h: the customers' requests and the faults of a sales day. Both are
// fixed in advance by a seed, so the load is an open loop.
#pragma once

#include "shop/ablation.h"
#include "shop/day_plans.h"

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace judge
{

constexpr uint64_t kUsPerMs = 1000;

// Formats a time of the day, as in "12.345 s".
std::string DayTime(uint64_t us);

struct Period {
    uint64_t begin_us, end_us;
};

struct CustomerRequest {
    uint64_t due_us = 0;
    shop_action action = SHOP_VIEW;
    std::vector<uint32_t> keys; // see ShopKeyName
    std::string item;
    uint32_t instance = 0; // the shop instance that receives the request
};

struct DayFault {
    FaultKind kind;
    uint64_t begin_us, end_us;
    std::vector<node_id> nodes; // for a partition, its smaller side
    // The shop instance on the smaller side, if a partition divides the shop.
    std::optional<uint32_t> instance = {};

    const char *Name() const; // such as "crash"
    // Returns the fault in the language of fault scripts, without its times.
    std::string Command() const;
    bool Affects(node_id node) const;
    // Returns whether the fault keeps a shop instance from reaching a node.
    bool Separates(uint32_t from, node_id to) const
    {
        return instance && (from == *instance) != Affects(to);
    }
    bool Overlaps(uint64_t from_us, uint64_t to_us) const
    {
        return begin_us <= to_us && from_us < end_us;
    }
};

struct SalesDay {
    std::string name;
    uint64_t seed = 0;
    uint64_t closing_us = 0; // all requests and faults end by this time
    std::vector<CustomerRequest> requests; // sorted by time
    std::vector<DayFault> faults;          // sorted by start time
    // A period in which no shop could meet the deadline, because every node is
    // paused or recovering from that.
    std::optional<Period> excused = {};
    std::vector<uint32_t> flash_sales_ms = {};
    uint64_t night_us = 0; // the start of the night, or else the closing time
    const DayRules *rules = nullptr;
    Ablation ablation = Ablation::None;

    bool IsExcused(const CustomerRequest &request) const
    {
        return excused && request.due_us >= excused->begin_us &&
               request.due_us <= excused->end_us;
    }
    // Finds the names of items in any text, and returns the indexes of the
    // requests that add them.
    std::vector<size_t> ItemsIn(std::string_view text) const;
};

// The last node joins during the day. The others are members from the start.
constexpr node_id kJoiningNode = SHOP_NODES;
constexpr uint32_t kSlowFactor = 8;

// Returns the name of key 0 .. SHOP_PARTITIONS - 1, such as "cart:17".
std::string ShopKeyName(uint32_t key);

// Returns the named day, or nullopt if there is no such day.
std::optional<SalesDay> PlanSalesDay(const std::string &name, uint64_t seed);

} // namespace judge
