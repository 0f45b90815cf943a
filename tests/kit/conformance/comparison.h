// comparison.h: compares the results of a script on several kinds of cluster.
#pragma once

#include "kit/conformance/script_runner.h"

#include <string>
#include <utility>
#include <vector>

namespace judge
{

// Pairs the name of each kind of cluster with the transcript that the script
// produced on that cluster.
using Transcripts = std::vector<std::pair<std::string, Transcript>>;

// Returns an empty string if every cluster produced the expected results.
// Otherwise returns a listing of the script's actions and results. Wherever
// there is a mismatch, the listing shows each cluster's result.
std::string Differences(const Script &script, const Transcripts &clusters);

} // namespace judge
