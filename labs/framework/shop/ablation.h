// ablation.h: switches off one mechanism of a shop and its store, without
// changing their code, to measure what the mechanism contributes.
#pragma once

#include "judge/support/contract.h"

extern "C" {
#include "dynamo/shop.h"
}

#include <string>

namespace judge
{

enum class Ablation {
    None,
    Replication, // N = R = W = 1
    WriteQuorum, // W = 1
    SloppyQuorums,
    AntiEntropy,
    // storefront.cc implements the remaining ones.
    Siblings,    // a get returns only one of the concurrent versions
    Hedging,     // a hedge goes to the node of the call that it duplicates
    HedgeBudget, // every slow call is hedged repeatedly until it has a result
};

// Returns None for an empty name. Throws std::runtime_error for an unknown one.
Ablation AblationNamed(const std::string &name);

shop_settings SettingsWithout(Ablation ablation, shop_settings settings);

} // namespace judge
