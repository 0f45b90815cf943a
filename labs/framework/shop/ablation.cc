#include "shop/ablation.h"

#include <stdexcept>

namespace judge
{

Ablation AblationNamed(const std::string &name)
{
    constexpr std::pair<const char *, Ablation> kNames[] = {
        {"", Ablation::None},
        {"replication", Ablation::Replication},
        {"write-quorum", Ablation::WriteQuorum},
        {"sloppy-quorums", Ablation::SloppyQuorums},
        {"anti-entropy", Ablation::AntiEntropy},
        {"siblings", Ablation::Siblings},
        {"hedging", Ablation::Hedging},
        {"hedge-budget", Ablation::HedgeBudget}};

    for (const auto &[known, ablation] : kNames)
        if (name == known)
            return ablation;
    throw std::runtime_error("unknown mechanism " + name);
}

shop_settings SettingsWithout(Ablation ablation, shop_settings settings)
{
    if (ablation == Ablation::Replication)
        settings.n = settings.r = settings.w = 1;
    if (ablation == Ablation::WriteQuorum)
        settings.w = 1;
    if (ablation == Ablation::SloppyQuorums)
        settings.sloppy = 0;
    if (ablation == Ablation::AntiEntropy)
        settings.sync_ms = 0;
    return settings;
}

} // namespace judge
