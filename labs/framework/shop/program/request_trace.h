// request_trace.h: reduces the store's trace to the events that one customer's
// request waited for. The shop's calls appear as the operations of clients.
#pragma once

#include "shop/play_day.h"

#include <nlohmann/json.hpp>

namespace judge
{

class DayTrace
{
  public:
    // `trace` is the result of TraceOfDay.
    explicit DayTrace(const std::string &trace);

    // Returns a trace (labs/framework/trace/schema.md) of these calls during
    // `period`. `title` takes the place of the test's name.
    std::string Reduce(const SalesDay &day, const std::vector<StoreCall> &calls,
                       Period period, const std::string &title) const;

  private:
    nlohmann::ordered_json header_;
    // The unparsed events by time. Most of them are never needed.
    std::vector<std::pair<uint64_t, std::string>> lines_;
};

} // namespace judge
