#include "lab4-failure/set_model.h"

#include "judge/api/contract_checks.h"
#include "judge/support/bytes.h"
#include "simulator/set_text.h"
#include "simulator/world.h"

#include <algorithm>

namespace judge
{

std::string SetOf(const std::vector<DottedValue> &versions,
                  const std::vector<node_id> &superseded)
{
    std::map<node_id, uint64_t> clock;
    std::string entries, rest;

    for (const node_id actor : superseded)
        clock[actor] = 1;
    for (const DottedValue &version : versions) {
        clock[version.name] = std::max(clock[version.name], version.counter);
        rest += BigEndian(version.name, 4) + BigEndian(version.counter, 8) +
                BigEndian(version.value.size(), 4) + version.value;
    }
    for (const auto &[name, counter] : clock)
        entries += BigEndian(name, 4) + BigEndian(counter, 8) + BigEndian(0, 8);
    entries = BigEndian(clock.size(), 4) + entries;
    return BigEndian(entries.size(), 4) + entries +
           BigEndian(versions.size(), 4) + rest;
}

std::optional<std::vector<DottedValue>> ReadSet(const std::string &set)
{
    std::vector<DottedValue> versions;
    size_t at = 0;
    bool complete = true;
    const auto take = [&](size_t size) {
        complete = complete && size <= set.size() - at;
        at += complete ? size : 0;
        return complete ? set.substr(at - size, size) : "";
    };
    const auto number = [&](size_t size) { return FromBigEndian(take(size)); };

    if (set.empty())
        return versions;
    take(number(4));
    for (uint64_t left = number(4); complete && left > 0; left--) {
        DottedValue version;

        version.name = static_cast<node_id>(number(4));
        version.counter = number(8);
        version.value = take(number(4));
        versions.push_back(version);
    }
    return complete ? std::optional(versions) : std::nullopt;
}

std::vector<DottedValue> VersionsOf(Trial &t, const std::string &set)
{
    const auto versions = ReadSet(set);

    t.Expect(versions.has_value(), "a set encoded as specified in dvv.h",
             "a truncated encoding: " + ShowBytes(set));
    return *versions;
}

std::vector<node_id> ActorsOf(const std::string &set)
{
    constexpr size_t kFirstEntry = 4 + 4, kEntrySize = 4 + 8 + 8;
    const size_t end = std::min<size_t>(
        set.size(), set.empty() ? 0 : 4 + FromBigEndian(set.substr(0, 4)));
    std::vector<node_id> actors;

    for (size_t at = kFirstEntry; at < end; at += kEntrySize)
        actors.push_back(
            static_cast<node_id>(FromBigEndian(set.substr(at, 4))));
    return actors;
}

bool IsEmptySet(const std::string &set)
{
    const auto versions = ReadSet(set);

    return versions && versions->empty();
}

bool HasValue(const std::string &set, const std::string &value)
{
    const std::vector<std::string> values = SetValues(set);

    return std::ranges::contains(values, value);
}

void ExpectSet(Trial &t, const std::string &seen, const std::string &expected,
               const std::string &what)
{
    if (seen == expected)
        return;
    const std::string text = SetText(Slice(expected));

    t.Expect(SetText(Slice(seen)) == text, what + " is " + text,
             SetText(Slice(seen)));
    // The sets differ in a field that their text omits.
    ExpectBytes(t, seen, expected, "the encoding of " + what);
}

std::vector<std::string> SimilarSets()
{
    std::vector<DottedValue> versions;
    std::vector<std::string> sets;

    for (node_id actor = 71; actor < 91; actor++)
        versions.push_back({actor, 1, ""});
    sets.push_back(SetOf(versions));
    versions.back().counter++;
    sets.push_back(SetOf(versions));
    versions.back().counter--;
    versions[10].counter++;
    sets.push_back(SetOf(versions));
    return sets;
}

SetModel SetModel::Draw(Trial &t, std::optional<node_id> actor)
{
    constexpr node_id kFirstActor = 71;
    // All sets share one history, in which only actor i + kSuccessor supersedes
    // the version of actor i.
    constexpr node_id kSuccessor = 100;
    const node_id highest = kFirstActor + static_cast<node_id>(t.Choose(3));
    SetModel set = Of(highest);
    const auto add = [&](node_id earlier) {
        const uint64_t state = t.Choose(3);

        if (state > 0)
            set.is_live_[earlier] = state == 1;
        if (state == 2)
            set.is_live_[earlier + kSuccessor] = true;
    };

    for (node_id earlier = kFirstActor; earlier < highest; earlier++)
        add(earlier);
    if (actor)
        add(*actor);
    set.Encode();
    return set;
}

SetModel SetModel::Of(node_id actor)
{
    SetModel set;

    set.is_live_[actor] = true;
    set.Encode();
    return set;
}

void SetModel::Merge(const SetModel &other)
{
    for (const auto &[actor, is_live] : other.is_live_)
        is_live_.emplace(actor, true).first->second &= is_live;
    Encode();
}

void SetModel::Encode()
{
    std::vector<DottedValue> versions;
    std::vector<node_id> superseded;

    // Some versions have an empty value.
    for (const auto &[actor, is_live] : is_live_)
        if (is_live)
            versions.push_back(
                {actor, 1, actor % 8 == 0 ? "" : ValueName(actor % 26)});
        else
            superseded.push_back(actor);
    bytes_ = is_live_.empty() ? "" : SetOf(versions, superseded);
}

} // namespace judge
