#include "consistency/safe.h"

#include "consistency/key_history.h"
#include "judge/support/contract.h"
#include "judge/support/format.h"

#include <algorithm>

namespace judge
{
namespace
{

const char kSafe[] =
    "a get that does not overlap a put returns the latest value; any other "
    "get returns only values that were written";

// Determines whether a get overlaps any put of its key.
class Overlaps
{
  public:
    explicit Overlaps(const KeyHistory &key) : puts_(key.Puts())
    {
        uint64_t end = 0;

        for (const Operation *put : puts_) {
            end = std::max(end, Succeeded(*put) ? put->returned : kNever);
            ends_.push_back(end);
        }
    }

    bool Has(const Operation &get) const
    {
        const auto end = std::partition_point(
            puts_.begin(), puts_.end(),
            [&](const Operation *put) { return put->invoked < get.returned; });

        return end != puts_.begin() &&
               ends_[end - puts_.begin() - 1] > get.invoked;
    }

  private:
    const std::vector<const Operation *> &puts_;
    // the latest end position in puts_[0..i]
    std::vector<uint64_t> ends_;
};

Finding Failed(const Operation &get)
{
    return {Finding::Verdict::Broken,
            "a get that does not overlap a put succeeds",
            Format("{} was invoked at {} and failed with {} at {}, although no "
                   "put of that key was in progress",
                   DescribeOperation(get), At(get.invoked),
                   dyn_error_name(get.code), At(get.returned)),
            {get.id},
            get.returned,
            "unanswered read"};
}

std::optional<Finding> CheckSafeGet(const KeyHistory &key,
                                    const Overlaps &overlaps,
                                    const Operation &get,
                                    GetFailurePolicy answering)
{
    const bool overlapped = overlaps.Has(get);

    if (!Succeeded(get)) {
        if (answering == GetFailurePolicy::UnlessOverlapped && !overlapped)
            return Failed(get);
        return std::nullopt;
    }
    auto finding = SeveralValues(kSafe, get);
    if (!finding && !get.values.empty())
        finding = Invented(kSafe, key, get, get.values.front());
    if (!finding && !overlapped)
        if (const Operation *newer = ReplacedForAll(key, get)) {
            finding = Stale(kSafe, key, get, *newer);
            finding->text += ". No put was in progress during the get";
        }
    return finding;
}

} // namespace

Finding Safe(const History &history, GetFailurePolicy answering)
{
    Finding first = {Finding::Verdict::Holds, kSafe, "", {}, {}, ""};

    for (const auto &[name, key] : SplitByKey(history)) {
        const Overlaps overlaps(key);

        for (const Operation *get : key.Gets()) {
            const auto finding = CheckSafeGet(key, overlaps, *get, answering);

            if (finding && (!first.at || *finding->at < *first.at))
                first = *finding;
        }
    }
    return first;
}

} // namespace judge
