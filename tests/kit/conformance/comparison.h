// comparison.h: compares the results of a script on several kinds of cluster.
#pragma once

#include "kit/conformance/play.h"

#include <string>
#include <utility>
#include <vector>

namespace judge
{

// The name of each kind of cluster, with the script's transcript on it.
using Transcripts = std::vector<std::pair<std::string, Transcript>>;

// Returns an empty string if every cluster produced the expected results.
// Otherwise returns a listing of the script's actions and results, which shows
// each cluster's result wherever there is a mismatch.
std::string Differences(const Script &script, const Transcripts &clusters);

} // namespace judge
