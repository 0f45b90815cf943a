// scorecard_json.h: the scorecard as JSON, from which labs/experiments/ draws
// the page. labs/framework/shop/README.md describes the format.
#pragma once

#include "shop/scorecard.h"

namespace judge
{

// `store` describes the origin of the store's files. Unless `replayed` is
// null, that simulated day is played again to trace the slowest requests.
std::string ScorecardJson(const DayRecord &record, const Scorecard &card,
                          const std::string &store, const SalesDay *replayed);

} // namespace judge
