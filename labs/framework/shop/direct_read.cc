#include "shop/direct_read.h"

#include "judge/support/bytes.h"

#include <algorithm>

namespace judge
{

bool DirectRead::Decode(std::string_view set)
{
    bool is_valid = true;
    const auto take = [&](size_t size) {
        const std::string_view bytes = set.substr(0, size);

        is_valid &= bytes.size() == size;
        set.remove_prefix(bytes.size());
        return bytes;
    };
    const auto number = [&](size_t size) { return FromBigEndian(take(size)); };

    take(4); // the length of the clock
    for (uint64_t left = number(4); left > 0 && is_valid; left--) {
        const uint64_t actor = number(4), counter = number(8);

        clock_[actor] = {counter, number(8)};
    }
    for (uint64_t left = number(4); left > 0 && is_valid; left--) {
        const uint64_t actor = number(4), counter = number(8);

        versions_[{actor, counter}] = take(number(4));
    }
    return is_valid && set.empty();
}

bool DirectRead::Supersedes(const Dot &dot) const
{
    const auto entry = clock_.find(dot.first);

    return entry != clock_.end() && entry->second.first >= dot.second &&
           !versions_.contains(dot);
}

bool DirectRead::Merge(std::string_view set)
{
    DirectRead other;

    if (!set.empty() && !other.Decode(set))
        return false;
    for (auto at = versions_.begin(); at != versions_.end();)
        at = other.Supersedes(at->first) ? versions_.erase(at) : std::next(at);
    for (const auto &[dot, value] : other.versions_)
        if (!Supersedes(dot))
            versions_[dot] = value;
    for (const auto &[actor, entry] : other.clock_)
        clock_[actor] = std::max(clock_[actor], entry);
    return true;
}

std::vector<std::string> DirectRead::Values() const
{
    std::vector<std::string> values;

    for (const auto &[dot, value] : versions_)
        values.push_back(value);
    return values;
}

std::string DirectRead::Context(const std::string &key) const
{
    std::string clock = BigEndian(clock_.size(), 4);

    for (const auto &[actor, entry] : clock_)
        clock += BigEndian(actor, 4) + BigEndian(entry.first, 8) +
                 BigEndian(entry.second, 8);
    const Digest checksum = Md5(BigEndian(key.size(), 4) + key + clock);

    return clock.append(checksum.begin(), checksum.end());
}

} // namespace judge
