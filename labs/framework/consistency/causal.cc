#include "consistency/causal.h"

#include "consistency/key_history.h"
#include "judge/support/violation.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

const char kOnlyWrittenValues[] =
    "a get returns only values that were written to that key";
const char kAtMostOnce[] =
    "a put takes effect at most once, even if it is retransmitted";
const char kNoReplacedValues[] =
    "a get never returns both a value and the value that replaced it";
const char kNoLostWrites[] = "a get returns every acknowledged value, unless a "
                             "client has read that value and replaced it";

using Verdict = Finding::Verdict;

// The happens-before relation between the puts of one key.
class Ancestry
{
  public:
    Ancestry(const KeyHistory &key,
             const std::map<int, const Operation *> &gets)
        : puts_(key.Puts()), read_(puts_.size())
    {
        // The puts are sorted by invocation, so each put is processed after all
        // of its possible ancestors.
        for (size_t i = 0; i < puts_.size(); i++) {
            if (!by_value_.emplace(puts_[i]->value, i).second)
                throw InfraError("invalid history: " + Quoted(puts_[i]->value) +
                                 " is written twice to the same key; a test "
                                 "that checks for lost writes must give each "
                                 "put a unique value");
            if (puts_[i]->context_of)
                Read(i, ContextOf(*puts_[i], gets));
        }
    }

    // Returns the index of the put that wrote `value`, if there is one.
    std::optional<size_t> IndexOf(const std::string &value) const
    {
        const auto found = by_value_.find(value);

        if (found == by_value_.end())
            return std::nullopt;
        return found->second;
    }
    const Operation &Put(size_t index) const
    {
        return *puts_[index];
    }
    size_t Size() const
    {
        return puts_.size();
    }
    // Returns whether `later` descends from `earlier`, and therefore replaces
    // it.
    bool Replaces(size_t later, size_t earlier) const
    {
        return !read_[later].empty() && read_[later][earlier];
    }

  private:
    static const Operation &
    ContextOf(const Operation &put,
              const std::map<int, const Operation *> &gets)
    {
        const auto found = gets.find(*put.context_of);

        if (found == gets.end() || !Succeeded(*found->second) ||
            found->second->key != put.key ||
            found->second->returned >= put.invoked)
            throw InfraError(
                Format("invalid history: {} has the context of op {}, which is "
                       "not an earlier successful get of the same key; record "
                       "the get that each context came from",
                       Name(put), *put.context_of));
        return *found->second;
    }

    void Read(size_t put, const Operation &get)
    {
        read_[put].resize(puts_.size());
        for (const std::string &value : get.values) {
            const auto source = IndexOf(value);

            // Invented values are reported by a separate rule.
            if (!source)
                continue;
            read_[put][*source] = true;
            for (size_t i = 0; i < read_[*source].size(); i++)
                if (read_[*source][i])
                    read_[put][i] = true;
        }
    }

    const std::vector<const Operation *> &puts_; // sorted by invocation
    // read_[i][j] is true if put i descends from put j. A row is empty if its
    // put had no context.
    std::vector<std::vector<bool>> read_;
    std::map<std::string, size_t> by_value_;
};

// A lost-write report describes the contexts of at most this many returned
// values.
constexpr size_t kContextsShownMax = 4;

// Describes the context that a put carried, for use in messages.
std::string ContextText(const Operation &put,
                        const std::map<int, const Operation *> &gets)
{
    if (!put.context_of)
        return Name(put) + " carried no context";
    const Operation &get = *gets.at(*put.context_of);
    return Format("{} carried the context of {}, which had returned {}",
                  Name(put), Numbered(get), Outcome(get));
}

std::string DescribeLoss(const Operation &put, const Operation &get)
{
    return Format("{} was acknowledged at {}, and {}, invoked later at {}, "
                  "returned {} at {}. The result contains neither {} nor a "
                  "value that descends from it",
                  DescribeOperation(put), At(put.returned),
                  DescribeOperation(get), At(get.invoked), Outcome(get),
                  At(get.returned), Quoted(put.value));
}

class CausalChecker
{
  public:
    CausalChecker(const KeyHistory &key,
                  const std::map<int, const Operation *> &gets,
                  const CausalRules &rules)
        : key_(key), gets_(gets), rules_(rules), ancestry_(key, gets)
    {
    }

    // Returns a finding for the first get that violates a rule.
    std::optional<Finding> Broken()
    {
        for (const Operation *get : key_.Gets()) {
            if (!Succeeded(*get))
                continue;
            for (const auto rule :
                 {&CausalChecker::NeverWritten, &CausalChecker::Doubled,
                  &CausalChecker::KeptTooLong, &CausalChecker::Lost})
                if (auto finding = (this->*rule)(*get))
                    return finding;
        }
        return std::nullopt;
    }

    // Returns whether some acknowledged put was never checked, because no
    // successful get was required to see it.
    bool HasUncheckedPut() const
    {
        const auto &puts = key_.Puts();

        return std::ranges::any_of(puts, [this](const Operation *put) {
            return Succeeded(*put) &&
                   std::ranges::none_of(key_.Gets(), [&](const Operation *get) {
                       return Succeeded(*get) && MustSee(*get, *put);
                   });
        });
    }

  private:
    bool MustSee(const Operation &get, const Operation &put) const
    {
        return get.invoked >= rules_.sees_all_from && Precedes(put, get);
    }

    bool Sees(const Operation &get, size_t put) const
    {
        return std::ranges::any_of(get.values, [&](const std::string &value) {
            const auto source = ancestry_.IndexOf(value);

            return source &&
                   (*source == put || ancestry_.Replaces(*source, put));
        });
    }

    bool Misses(const Operation &get, size_t put) const
    {
        return MustSee(get, ancestry_.Put(put)) && !Sees(get, put);
    }

    // Returns whether `get` misses a later put that replaced `put`. In that
    // case, the later put is the lost write.
    bool MissesSuccessor(const Operation &get, size_t put) const
    {
        for (size_t later = put + 1; later < ancestry_.Size(); later++)
            if (ancestry_.Replaces(later, put) && Misses(get, later))
                return true;
        return false;
    }

    std::optional<Finding> NeverWritten(const Operation &get)
    {
        for (const std::string &value : get.values)
            if (auto finding = Invented(kOnlyWrittenValues, key_, get, value))
                return finding;
        return std::nullopt;
    }

    std::optional<Finding> Doubled(const Operation &get)
    {
        std::set<std::string> seen;

        for (const std::string &value : get.values) {
            if (seen.insert(value).second)
                continue;
            const Operation &put = ancestry_.Put(*ancestry_.IndexOf(value));
            return Finding{Verdict::Broken,
                           kAtMostOnce,
                           Format("{} returned {} at {}: {} appears more than "
                                  "once, but {} was the only put of that value",
                                  DescribeOperation(get), Outcome(get),
                                  At(get.returned), Quoted(value),
                                  DescribeOperation(put)),
                           {get.id, put.id},
                           get.returned,
                           "doubled write"};
        }
        return std::nullopt;
    }

    std::optional<Finding> KeptTooLong(const Operation &get)
    {
        for (const std::string &old : get.values)
            for (const std::string &value : get.values) {
                const size_t earlier = *ancestry_.IndexOf(old);
                const size_t later = *ancestry_.IndexOf(value);

                if (!ancestry_.Replaces(later, earlier))
                    continue;
                return Finding{
                    Verdict::Broken,
                    kNoReplacedValues,
                    DescribeOperation(get) + " returned " + Outcome(get) +
                        " at " + At(get.returned) + ", but " + Quoted(value) +
                        " replaces " + Quoted(old) + ": " +
                        WhyReplaces(later, earlier),
                    {get.id, ancestry_.Put(later).id,
                     ancestry_.Put(earlier).id},
                    get.returned,
                    "kept too long",
                    {},
                    {{ancestry_.Put(earlier).id, ancestry_.Put(later).id}}};
            }
        return std::nullopt;
    }

    // Explains the chain of reads through which `later` descends from
    // `earlier`.
    std::string WhyReplaces(size_t later, size_t earlier) const
    {
        const Operation &put = ancestry_.Put(later);
        const Operation &read = *gets_.at(*put.context_of);
        const std::string text = ContextText(put, gets_);
        const std::string &old = ancestry_.Put(earlier).value;

        if (std::ranges::contains(read.values, old))
            return text;
        for (const std::string &value : read.values) {
            const auto source = ancestry_.IndexOf(value);

            if (source && ancestry_.Replaces(*source, earlier))
                return text + "; " + WhyReplaces(*source, earlier);
        }
        return text;
    }

    std::optional<Finding> Lost(const Operation &get)
    {
        for (size_t i = 0; i < ancestry_.Size(); i++) {
            const Operation &put = ancestry_.Put(i);

            if (!Misses(get, i) || MissesSuccessor(get, i))
                continue;
            Finding finding = {Verdict::Broken,
                               kNoLostWrites,
                               DescribeLoss(put, get) + ". " +
                                   ContextText(put, gets_),
                               {get.id, put.id},
                               get.returned,
                               SeenAgain(get, i) ? "stale read" : "lost write",
                               put.id};
            size_t count = 0;
            for (const std::string &value : get.values) {
                const Operation &other =
                    ancestry_.Put(*ancestry_.IndexOf(value));

                if (count++ < kContextsShownMax)
                    finding.text += ". " + ContextText(other, gets_);
                finding.operations.push_back(other.id);
                if (get.values.size() == 1)
                    AddContext(other, &finding.operations);
            }
            AddContext(put, &finding.operations);
            if (count > kContextsShownMax)
                finding.text += Format(". The clients of the other {} values "
                                       "had not read it either",
                                       count - kContextsShownMax);
            return finding;
        }
        return std::nullopt;
    }

    // Appends the get whose context `put` carried, unless it is already listed.
    static void AddContext(const Operation &put, std::vector<int> *operations)
    {
        if (put.context_of &&
            !std::ranges::contains(*operations, *put.context_of))
            operations->push_back(*put.context_of);
    }

    bool SeenAgain(const Operation &get, size_t put) const
    {
        return std::ranges::any_of(key_.Gets(), [&](const Operation *other) {
            return Succeeded(*other) && other->returned > get.returned &&
                   Sees(*other, put);
        });
    }

    const KeyHistory &key_;
    const std::map<int, const Operation *> &gets_;
    const CausalRules &rules_;
    const Ancestry ancestry_;
};

bool RepeatsAValue(const KeyHistory &key)
{
    std::set<std::string_view> values;

    return !std::ranges::all_of(key.Puts(), [&](const Operation *put) {
        return values.insert(put->value).second;
    });
}

// Implements CausalRules::allows_repeats for one key.
std::optional<Finding> BrokenWithRepeats(const History &history,
                                         const KeyHistory &key,
                                         const CausalRules &rules)
{
    std::set<std::string> read; // by the client of some put

    for (const Operation *put : key.Puts())
        for (const Operation *get : key.Gets())
            if (put->context_of == get->id)
                read.insert_range(get->values);
    for (const Operation *get : key.Gets()) {
        for (const std::string &value : get->values)
            if (auto finding = Invented(kOnlyWrittenValues, key, *get, value))
                return finding;
        if (!Succeeded(*get) || get->invoked < rules.sees_all_from)
            continue;
        std::vector<std::string> unmatched = get->values;

        for (const Operation *put : key.Puts()) {
            if (!Precedes(*put, *get))
                continue;
            const auto found = std::ranges::find(unmatched, put->value);

            // If no client has read this value, each put of it must be
            // returned.
            if (!read.contains(put->value) && found != unmatched.end())
                unmatched.erase(found);
            else if (!read.contains(put->value) ||
                     std::ranges::find_first_of(
                         get->values, DescendantValues(history, *put)) ==
                         get->values.end())
                return Finding{
                    Verdict::Broken,
                    kNoLostWrites,
                    std::ranges::contains(get->values, put->value)
                        ? Format("{} returned {}, but more puts of {} were "
                                 "acknowledged earlier, and no client has "
                                 "replaced any of them",
                                 DescribeOperation(*get), Outcome(*get),
                                 Quoted(put->value))
                        : DescribeLoss(*put, *get),
                    {get->id, put->id},
                    get->returned,
                    "lost write",
                    put->id};
        }
    }
    return std::nullopt;
}

} // namespace

Finding NothingIsLost(const History &history, const CausalRules &rules)
{
    Finding first = {Verdict::Holds, kNoLostWrites, "", {}, {}, ""};
    std::map<int, const Operation *> gets;
    std::vector<std::string> unchecked;

    for (const Operation &operation : history)
        if (!operation.is_put)
            gets.emplace(operation.id, &operation);
    for (const auto &[name, key] : SplitByKey(history)) {
        std::optional<CausalChecker> checker;

        if (!rules.allows_repeats || !RepeatsAValue(key))
            checker.emplace(key, gets, rules);
        const auto finding = checker ? checker->Broken()
                                     : BrokenWithRepeats(history, key, rules);

        if (finding && (!first.at || *finding->at < *first.at))
            first = *finding;
        if (rules.sees_all_from != kNever && rules.sees_all_from > 0 &&
            checker && checker->HasUncheckedPut())
            unchecked.push_back(Quoted(name));
    }
    if (first.verdict == Verdict::Holds && !unchecked.empty())
        return {Verdict::Undecided,
                kNoLostWrites,
                "puts of " + Count(unchecked.size(), "key") + " (" +
                    Listed(unchecked) +
                    ") were acknowledged, but no successful get was required "
                    "to see them; end the run with a get of each key",
                {},
                {},
                ""};
    return first;
}

std::set<std::string> DescendantValues(const History &history,
                                       const Operation &put)
{
    std::set<std::string> values = {put.value};
    std::map<int, const Operation *> gets;

    // The history is sorted by invocation, so each put is processed after all
    // of its possible ancestors.
    for (const Operation &operation : history) {
        if (!operation.is_put)
            gets.emplace(operation.id, &operation);
        else if (operation.key == put.key && operation.context_of)
            for (const std::string &read :
                 gets.at(*operation.context_of)->values)
                if (values.contains(read)) {
                    values.insert(operation.value);
                    break;
                }
    }
    return values;
}

} // namespace judge
