// scorecard_json.h: the scorecard as JSON, from which labs/experiments/ draws
// the page. labs/framework/shop/README.md describes the format.
#pragma once

#include "shop/scorecard.h"

namespace judge
{

// `store` describes the origin of the store's files. With `traces`, a simulated
// day is replayed to trace its slowest requests.
std::string ScorecardJson(const DayRecord &record, const Scorecard &card,
                          const std::string &store, bool traces);

} // namespace judge
