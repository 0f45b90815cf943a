// scorecard.h: the figures of a sales day, and whether they meet the goal in
// dynamo/shop.h.
#pragma once

#include "shop/miss_causes.h"

namespace judge
{

// One rule of the goal.
struct GoalRow {
    const char *name;  // a stable identifier for the JSON
    const char *title; // such as "Missed requests"
    size_t count, limit, out_of;
    std::string explanation; // an example and advice; empty if the count is 0

    bool IsMet() const
    {
        return count <= limit;
    }
};

struct CauseCount {
    const MissCause *cause;
    size_t count;
    size_t first; // the first request with this cause
};

struct Scorecard {
    explicit Scorecard(const DayRecord &record);

    std::vector<GoalRow> goal;
    std::vector<CauseCount> causes; // of the misses, most frequent first
    // The latencies of all requests in ascending order, with kNever for those
    // that did not succeed.
    std::vector<uint64_t> latencies_us;
    double cost_ms = 0; // the nodes' working time per request
    double calls_per_request = 0, messages_per_request = 0;
    double sibling_share = 0; // of the successful gets

    bool MeetsGoal() const;
    uint64_t PercentileUs(uint32_t per_million) const;
};

// Explains the rules of the goal that are not met, in unwrapped paragraphs.
std::vector<std::string> ExplainScorecard(const DayRecord &record,
                                          const Scorecard &card);

// Returns the summary that `make shop` prints.
std::string SummaryOf(const DayRecord &record, const Scorecard &card);

// Describes a request, as in "add tea123-10042 to cart:7".
std::string DescribeRequest(const CustomerRequest &request);

} // namespace judge
