#include "runner/output/relevant_steps.h"

#include <algorithm>
#include <cctype>
#include <set>

namespace judge
{
namespace
{

constexpr size_t kShortStepList = 10;
constexpr size_t kMaxFinalQueries = 6;

using ObjectNames = std::set<std::string>;

// Returns whether the function takes its object as a const pointer. A function
// that is missing here is always shown.
bool IsReadOnly(const Step &step)
{
    static const std::set<std::string> functions = {"buffer_at_risk",
                                                    "buffer_get",
                                                    "cart_at",
                                                    "cart_count",
                                                    "cart_encode",
                                                    "client_coordinator",
                                                    "client_next",
                                                    "detector_next",
                                                    "detector_suspects",
                                                    "dvv_at",
                                                    "dvv_context",
                                                    "dvv_count",
                                                    "dvv_encode",
                                                    "hedge_coordinator",
                                                    "hedge_next",
                                                    "histogram_count",
                                                    "histogram_encode",
                                                    "histogram_mean",
                                                    "histogram_over",
                                                    "histogram_percentile",
                                                    "load_late",
                                                    "load_next",
                                                    "merkle_count",
                                                    "quorum_count",
                                                    "quorum_decision",
                                                    "quorum_facts",
                                                    "quorum_silent",
                                                    "race_next",
                                                    "ring_encode",
                                                    "ring_list_across_places",
                                                    "ring_lookup",
                                                    "ring_members",
                                                    "ring_metadata",
                                                    "ring_moved",
                                                    "ring_owner",
                                                    "ring_partition",
                                                    "ring_preference_list",
                                                    "ring_shares",
                                                    "ring_successors",
                                                    "siblings_at",
                                                    "siblings_context",
                                                    "siblings_count",
                                                    "siblings_encode",
                                                    "sloppy_targets",
                                                    "vclock_compare",
                                                    "vclock_counter",
                                                    "vclock_encode",
                                                    "vclock_pairs",
                                                    "view_changes",
                                                    "view_encode",
                                                    "view_hash",
                                                    "view_members"};

    return functions.contains(step.function);
}

// Returns the objects that occur in `text`. Each name ends with a number.
ObjectNames ObjectsIn(const std::string &text, const ObjectNames &all)
{
    ObjectNames found;
    const auto is_alnum = [&](size_t at) {
        return std::isalnum(static_cast<unsigned char>(text[at])) != 0;
    };

    for (size_t begin = 0; begin < text.size(); begin++) {
        if (!is_alnum(begin) || (begin > 0 && is_alnum(begin - 1)))
            continue;
        size_t end = text.find_first_of("0123456789", begin);

        while (end < text.size() && is_alnum(end))
            end++;
        if (const auto at = all.find(text.substr(begin, end - begin));
            at != all.end())
            found.insert(*at);
    }
    return found;
}

// Returns the first step of the failed check: the queries at the end, or else
// the last step.
size_t StartOfFinalCheck(const std::vector<Step> &steps)
{
    size_t first = steps.size() - 1;

    while (steps.size() - first < kMaxFinalQueries && first > 0 &&
           IsReadOnly(steps[first]) && IsReadOnly(steps[first - 1]))
        first--;
    return first;
}

std::vector<size_t> WithoutEarlierQueries(const std::vector<Step> &steps,
                                          const ObjectNames &all)
{
    const size_t check = StartOfFinalCheck(steps);
    std::vector<size_t> kept;
    ObjectNames used;
    size_t repeats = 0;

    for (size_t i = steps.size(); i-- > 0;) {
        const Step &step = steps[i];
        // A test may compare the final result with the previous one.
        const bool is_baseline =
            step.call == steps.back().call && ++repeats == 2;
        const bool follows_remark = i > 0 && steps[i - 1].function.empty();

        if (steps.size() <= kShortStepList || i >= check || !IsReadOnly(step) ||
            is_baseline || follows_remark || used.contains(step.created)) {
            kept.push_back(i);
            used.merge(ObjectsIn(step.call, all));
        }
    }
    return {kept.rbegin(), kept.rend()};
}

} // namespace

std::vector<size_t> RelevantSteps(const std::vector<Step> &steps,
                                  const Violation &violation)
{
    ObjectNames all;

    if (steps.empty())
        return {};
    for (const Step &step : steps)
        if (!step.created.empty())
            all.insert(step.created);
    std::vector<size_t> kept = WithoutEarlierQueries(steps, all);

    // Any object can be the cause of a memory error or a leak.
    if (kept.size() <= kShortStepList ||
        violation.kind != ViolationKind::Expectation ||
        ObjectsIn(steps.back().call, all).empty())
        return kept;
    ObjectNames related =
        ObjectsIn(violation.expected + " " + violation.seen, all);
    const size_t check = StartOfFinalCheck(steps);
    const auto is_unrelated = [&](size_t i) {
        const ObjectNames objects = ObjectsIn(steps[i].call, all);

        return i < check && !objects.empty() &&
               std::ranges::none_of(
                   objects,
                   [&](const auto &name) { return related.contains(name); });
    };

    // Objects that were ever passed to the same call may share memory.
    for (size_t before = SIZE_MAX; before != related.size();) {
        before = related.size();
        for (auto at = kept.rbegin(); at != kept.rend(); ++at)
            if (!is_unrelated(*at))
                related.merge(ObjectsIn(steps[*at].call, all));
    }
    std::erase_if(kept, is_unrelated);
    return kept;
}

} // namespace judge
