#include "check/linearizable.h"

#include "check/anomaly.h"
#include "check/conflict.h"
#include "check/key_history.h"
#include "check/order_search.h"

#include <algorithm>
#include <map>
#include <set>

namespace judge
{
namespace
{

using Ending = OrderSearch::Ending;

const char kLinearizable[] =
    "the register is linearizable: all operations fit into one order, each "
    "between its beginning and its end, in which every get returns the value "
    "of the last put before it";

constexpr size_t kNamed = 16; // the most operations to list in a message

// A key's operations in the form that FindOrder takes, and the corresponding
// entries of the history.
struct Register {
    std::vector<RegisterOperation> operations;
    std::vector<const Operation *> originals;
};

Register TheRegister(const KeyHistory &key)
{
    Register made;
    std::map<std::string, int> values;
    const auto number = [&](const std::string &value) {
        return values.emplace(value, values.size() + 1).first->second;
    };

    made.originals = key.Puts();
    for (const Operation *get : key.Gets())
        if (Succeeded(*get))
            made.originals.push_back(get);
    std::sort(made.originals.begin(), made.originals.end(),
              [](const Operation *a, const Operation *b) {
                  return a->invoked < b->invoked;
              });
    for (const Operation *it : made.originals) {
        const int value = it->is_put           ? number(it->value)
                          : it->values.empty() ? 0
                                               : number(it->values.front());

        made.operations.push_back({it->is_put, value, it->invoked,
                                   Succeeded(*it) ? it->returned : kNever});
    }
    return made;
}

// Returns the prefix of the history up to position `end`. Gets that return
// later are dropped, and puts that return later have an unknown outcome.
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
const Operation &FirstUnplaced(const Register &all, uint64_t steps_most)
{
    std::vector<const Operation *> gets;

    for (const Operation *it : all.originals)
        if (!it->is_put)
            gets.push_back(it);
    std::sort(gets.begin(), gets.end(),
              [](const Operation *a, const Operation *b) {
                  return a->returned < b->returned;
              });
    // Invariant: the prefix that ends with gets[high] is not linearizable.
    size_t low = 0, high = gets.size() - 1;
    while (low < high) {
        const size_t middle = low + (high - low) / 2;
        const Register part = Until(all, gets[middle]->returned);

        if (FindOrder(part.operations, steps_most).ending == Ending::None)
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

std::string Period(const Operation &operation)
{
    const std::string from = At(operation.invoked);

    if (!Succeeded(operation))
        return " (from " + from + " on, outcome unknown)";
    return " (" + from + " to " + At(operation.returned) + ")";
}

// Explains a violation that matches no well-known anomaly by listing a small
// set of conflicting operations.
Finding Tangle(const Register &all, const Operation &get, uint64_t steps_most)
{
    const Register part = Until(all, get.returned);
    const auto conflict = FindConflict(part.operations, steps_most);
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
        words.push_back(Step(*part.originals[i]) + Period(*part.originals[i]));
        if (part.originals[i] != &get)
            finding.operations.push_back(part.originals[i]->id);
    }
    finding.text = "When " + Told(get) + " returned " + Outcome(get) + " at " +
                   At(get.returned) + ", no order was left. No order fits " +
                   "even these " + std::to_string(words.size()) +
                   " alone: " + Listed(words, kNamed);
    return finding;
}

Finding Explain(const KeyHistory &key, const Register &all, uint64_t steps_most)
{
    const Operation &get = FirstUnplaced(all, steps_most);
    const auto anomaly = FindAnomaly(kLinearizable, key, get);
    Finding finding = anomaly ? *anomaly : Tangle(all, get, steps_most);

    // Remove duplicates, since several gets may have read the same put.
    std::set<int> named;
    std::vector<int> once;
    for (const int id : finding.operations)
        if (named.insert(id).second)
            once.push_back(id);
    finding.operations = once;
    return finding;
}

Finding Undecided(const std::string &name, size_t count, uint64_t steps)
{
    return {Finding::Verdict::Undecided,
            kLinearizable,
            "Key " + Quoted(name) + ": after " + Count(steps, "step") +
                " it is not known whether its " + Count(count, "operation") +
                " have an order, because too many overlap; use more keys, "
                "fewer clients, or a larger number of steps",
            {},
            {},
            ""};
}

// Checks one key, and subtracts the number of steps used from *steps_left.
Finding CheckKey(const std::string &name, const KeyHistory &key,
                 uint64_t steps_most, uint64_t *steps_left)
{
    for (const Operation *get : key.Gets())
        if (Succeeded(*get))
            if (auto finding = SeveralValues(kLinearizable, *get))
                return *finding;
    const Register all = TheRegister(key);
    const OrderSearch search = FindOrder(all.operations, *steps_left);

    *steps_left -= std::min(*steps_left, search.steps);
    if (search.ending == Ending::Found)
        return {Finding::Verdict::Holds, kLinearizable, "", {}, {}, ""};
    if (search.ending == Ending::GivenUp)
        return Undecided(name, all.operations.size(), steps_most);
    return Explain(key, all, steps_most);
}

} // namespace

Finding Linearizable(const History &history, uint64_t steps_most)
{
    Finding worst = {Finding::Verdict::Holds, kLinearizable, "", {}, {}, ""};
    uint64_t steps_left = steps_most;

    for (const auto &[name, key] : SplitByKey(history)) {
        const Finding finding = CheckKey(name, key, steps_most, &steps_left);
        const bool broken = finding.verdict == Finding::Verdict::Broken;

        if (broken ? !worst.at || *finding.at < *worst.at
                   : worst.verdict == Finding::Verdict::Holds)
            worst = finding;
    }
    return worst;
}

} // namespace judge
