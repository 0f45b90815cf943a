#include "lab4-failure/sloppy_model.h"

#include <algorithm>
#include <map>
#include <set>

namespace judge
{

namespace
{

class TargetRules
{
  public:
    TargetRules(const std::vector<node_id> &list,
                const std::vector<bool> &suspected, size_t n)
        : owners_(list.begin(), list.begin() + static_cast<std::ptrdiff_t>(n))
    {
        for (size_t i = 0; i < list.size(); i++) {
            rank_[list[i]] = i;
            if (!suspected[i])
                healthy_.insert(list[i]);
        }
    }

    // Returns the first rule that `targets` violates, or NULL. The list may be
    // incomplete.
    const char *Violated(const std::vector<target> &targets) const
    {
        std::set<node_id> used(owners_.begin(), owners_.end());

        for (size_t i = 0; i < targets.size(); i++) {
            const node_id node = targets[i].node;
            const bool replaced = node != owners_.at(i);
            const auto is_better = [&](node_id other) {
                return !used.contains(other) &&
                       (!replaced || rank_.at(other) < rank_.at(node));
            };

            if (targets[i].owner != owners_[i])
                return "targets[i].owner is list[i]";
            if (replaced && healthy_.contains(owners_[i]))
                return "an owner that is not suspected is its own target";
            if (replaced && !healthy_.contains(node))
                return "a fallback node is in the list and is not suspected";
            if (replaced && !used.insert(node).second)
                return "a fallback node is neither an owner nor the fallback "
                       "node for another owner";
            if (!healthy_.contains(owners_[i]) &&
                std::ranges::any_of(healthy_, is_better))
                return "a suspected owner is replaced by the first available "
                       "node";
        }
        return nullptr;
    }

  private:
    std::vector<node_id> owners_;
    std::map<node_id, size_t> rank_; // each node's index in the list
    std::set<node_id> healthy_;
};

// Finds the only targets that satisfy all rules, by trying every node for every
// owner.
std::vector<target> TargetsOf(const std::vector<node_id> &list,
                              const std::vector<bool> &suspected, size_t n)
{
    const TargetRules rules(list, suspected, n);
    std::vector<target> targets;

    for (size_t i = 0; i < n; i++) {
        targets.push_back({list[i], list[i]});
        for (size_t k = 0; rules.Violated(targets) != nullptr; k++)
            targets.back().node = list.at(k);
    }
    return targets;
}

} // namespace

void ExpectTargets(Trial &t, const std::vector<node_id> &list,
                   const std::vector<bool> &suspected, size_t n)
{
    std::vector<target> seen;

    t.ExpectCode(DYN_OK, SloppyTargets(t, list, suspected, n, &seen),
                 "sloppy_targets");
    if (const char *rule = TargetRules(list, suspected, n).Violated(seen))
        t.Fail("the targets are " + ShowTargets(TargetsOf(list, suspected, n)),
               ShowTargets(seen) + "\nThis breaks the rule that " + rule + ".");
}

} // namespace judge
