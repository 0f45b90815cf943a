#include "consistency/linearizable.h"

#include "consistency/anomaly.h"
#include "consistency/conflict.h"
#include "consistency/key_history.h"
#include "consistency/order_search.h"
#include "judge/support/format.h"

#include <algorithm>
#include <map>
#include <set>

namespace judge
{
namespace
{

using Status = OrderSearch::Status;

const char kLinearizable[] =
    "the register is linearizable: the operations can be arranged in one "
    "order, consistent with real time, in which every get returns the value "
    "of the most recent put";

constexpr size_t kListedMax = 16; // operations listed per message

// A key's operations in the form that FindOrder takes, and the corresponding
// entries of the history.
struct Register {
    std::vector<RegisterOperation> operations;
    std::vector<const Operation *> originals;
};

Register ToRegister(const KeyHistory &key)
{
    Register result;
    std::map<std::string, int> values;
    const auto number = [&](const std::string &value) {
        return values.emplace(value, values.size() + 1).first->second;
    };

    result.originals = key.Puts();
    for (const Operation *get : key.Gets())
        if (Succeeded(*get))
            result.originals.push_back(get);
    std::ranges::sort(result.originals,
                      [](const Operation *a, const Operation *b) {
                          return a->invoked < b->invoked;
                      });
    for (const Operation *it : result.originals) {
        const int value = it->is_put           ? number(it->value)
                          : it->values.empty() ? 0
                                               : number(it->values.front());

        result.operations.push_back({it->is_put, value, it->invoked,
                                     Succeeded(*it) ? it->returned : kNever});
    }
    return result;
}

// Returns the prefix of the history up to position `end`. Gets that return
// later are dropped, and puts that return later are given an unknown outcome.
Register Until(const Register &all, uint64_t end)
{
    Register part;

    for (size_t i = 0; i < all.operations.size(); i++) {
        RegisterOperation it = all.operations[i];

        if (it.invoked > end || (!it.is_put && it.returned > end))
            continue;
        if (it.returned > end)
            it.returned = kNever;
        part.operations.push_back(it);
        part.originals.push_back(all.originals[i]);
    }
    return part;
}

// Returns the earliest get whose return makes the history non-linearizable. A
// put's return never has that effect, because the put can be ordered last.
const Operation &FirstViolatingGet(const Register &all, uint64_t max_steps)
{
    std::vector<const Operation *> gets;

    for (const Operation *it : all.originals)
        if (!it->is_put)
            gets.push_back(it);
    std::ranges::sort(gets, [](const Operation *a, const Operation *b) {
        return a->returned < b->returned;
    });
    // Invariant: the prefix that ends with gets[high] is not linearizable.
    size_t low = 0, high = gets.size() - 1;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        const Register part = Until(all, gets[middle]->returned);

        if (FindOrder(part.operations, max_steps).status == Status::None)
            high = middle;
        else
            low = middle + 1;
    }
    return *gets[high];
}

// Formats an operation, including the result if it is a get.
std::string Step(const Operation &operation)
{
    return Name(operation) +
           (operation.is_put ? "" : " -> " + Outcome(operation));
}

std::string Interval(const Operation &operation)
{
    const std::string from = At(operation.invoked);

    if (!Succeeded(operation))
        return " (from " + from + " onwards, outcome unknown)";
    return Format(" ({} to {})", from, At(operation.returned));
}

// Lists a small set of conflicting operations. Used to explain a violation that
// matches no well-known anomaly.
Finding ExplainConflict(const Register &all, const Operation &get,
                        uint64_t max_steps)
{
    const Register part = Until(all, get.returned);
    const auto conflict = FindConflict(part.operations, max_steps);
    std::vector<bool> listed(part.operations.size());
    std::vector<std::string> words;
    Finding finding = {Finding::Verdict::Broken,
                       kLinearizable,
                       "",
                       {get.id},
                       get.returned,
                       ""};

    for (const size_t i : conflict) {
        listed[i] = true;
        // Also list the puts whose value this get read, regardless of when they
        // were acknowledged.
        for (size_t put = 0; put < part.operations.size(); put++)
            if (part.operations[put].is_put && !part.operations[i].is_put &&
                part.operations[put].value == part.operations[i].value)
                listed[put] = true;
    }
    for (size_t i = 0; i < listed.size(); i++) {
        if (!listed[i])
            continue;
        words.push_back(Step(*part.originals[i]) +
                        Interval(*part.originals[i]));
        if (part.originals[i] != &get)
            finding.operations.push_back(part.originals[i]->id);
    }
    finding.text = Format(
        "When {} returned {} at {}, the history stopped being linearizable. "
        "There is no valid order even for these {} operations: {}",
        DescribeOperation(get), Outcome(get), At(get.returned), words.size(),
        Listed(words, kListedMax));
    return finding;
}

Finding Explain(const KeyHistory &key, const Register &all, uint64_t max_steps)
{
    const Operation &get = FirstViolatingGet(all, max_steps);
    const auto anomaly = FindAnomaly(kLinearizable, key, get);
    Finding finding = anomaly ? *anomaly : ExplainConflict(all, get, max_steps);

    // Remove duplicates, since several gets may have read the same put.
    std::set<int> named;
    std::vector<int> unique;
    for (const int id : finding.operations)
        if (named.insert(id).second)
            unique.push_back(id);
    finding.operations = unique;
    return finding;
}

Finding Undecided(const std::string &name, size_t count, uint64_t steps)
{
    return {Finding::Verdict::Undecided,
            kLinearizable,
            Format("Key {}: after {}, the search has not determined whether "
                   "its {} are linearizable, because too many of them overlap; "
                   "use more keys, fewer clients or a higher step limit",
                   Quoted(name), Count(steps, "step"),
                   Count(count, "operation")),
            {},
            {},
            ""};
}

// Checks one key, and subtracts the number of steps used from *steps_left.
Finding CheckKey(const std::string &name, const KeyHistory &key,
                 uint64_t max_steps, uint64_t *steps_left)
{
    for (const Operation *get : key.Gets())
        if (Succeeded(*get))
            if (auto finding = SeveralValues(kLinearizable, *get))
                return *finding;
    const Register all = ToRegister(key);
    const OrderSearch search = FindOrder(all.operations, *steps_left);

    *steps_left -= std::min(*steps_left, search.steps);
    if (search.status == Status::Found)
        return {Finding::Verdict::Holds, kLinearizable, "", {}, {}, ""};
    if (search.status == Status::StepLimit)
        return Undecided(name, all.operations.size(), max_steps);
    return Explain(key, all, max_steps);
}

} // namespace

Finding Linearizable(const History &history, uint64_t max_steps)
{
    Finding worst = {Finding::Verdict::Holds, kLinearizable, "", {}, {}, ""};
    uint64_t steps_left = max_steps;

    for (const auto &[name, key] : SplitByKey(history)) {
        const Finding finding = CheckKey(name, key, max_steps, &steps_left);
        const bool broken = finding.verdict == Finding::Verdict::Broken;

        if (broken ? !worst.at || *finding.at < *worst.at
                   : worst.verdict == Finding::Verdict::Holds)
            worst = finding;
    }
    return worst;
}

} // namespace judge
