#include "simulator/messages/version_set.h"

#include "judge/support/actor_text.h"
#include "judge/support/format.h"

#include "consistency/history.h"
#include "judge/support/bytes.h"

#include <algorithm>
#include <cstring>

namespace judge::stores
{
namespace
{

constexpr size_t kDotSize = 4 + 8, kClockEntrySize = 4 + 8 + 8;

// Reads big-endian numbers and byte strings. Reading past the end sets
// `failed`.
struct SetReader {
    std::string_view rest;
    bool failed = false;

    std::string_view Take(uint64_t size)
    {
        const std::string_view taken = rest.substr(0, size);

        failed = failed || size > rest.size();
        rest.remove_prefix(taken.size());
        return taken;
    }
    uint64_t Number(size_t size)
    {
        return FromBigEndian(Take(size));
    }
};

std::optional<Counters> ParseClock(std::string_view bytes)
{
    SetReader in = {bytes};
    const uint64_t count = in.Number(4);
    Counters clock;

    if (in.failed || in.rest.size() != count * kClockEntrySize)
        return std::nullopt;
    clock.reserve(count);
    while (!in.rest.empty()) {
        const auto actor = static_cast<node_id>(in.Number(4));
        const uint64_t counter = in.Number(8);

        in.Take(8); // skip the timestamp
        if (counter == 0 || (!clock.empty() && clock.back().first >= actor))
            return std::nullopt;
        clock.emplace_back(actor, counter);
    }
    return clock;
}

// Encodes `merged` by copying its parts from the encodings of its sources,
// because a decoded set has no timestamps and no raw values.
std::string
Splice(const VersionSet &merged,
       std::initializer_list<std::pair<SetRef, std::string_view>> sources)
{
    // The encoded clock entries by actor ID, and the values by clock or dot.
    std::map<std::string_view, std::string_view> entries, values;
    const auto sized = [](std::string_view bytes) {
        return BigEndian(bytes.size(), 4) + std::string(bytes);
    };

    for (const auto &[set, bytes] : sources) {
        SetReader in = {bytes};
        SetReader clock = {merged.dotted ? in.Take(in.Number(4)) : ""};

        clock.Take(4); // skip the number of entries
        while (!clock.rest.empty()) {
            std::string_view &entry = entries[clock.rest.substr(0, 4)];

            entry = std::max(entry, clock.Take(kClockEntrySize));
        }
        in.Take(4); // skip the number of versions
        for (const Version *version : set->versions) {
            const auto id = in.Take(merged.dotted ? kDotSize : in.Number(4));
            const auto value = in.Take(in.Number(4));

            if (Contains(merged, version))
                values[id] = value;
        }
    }
    std::string clock = BigEndian(entries.size(), 4),
                versions = BigEndian(values.size(), 4);

    for (const auto &[actor, entry] : entries)
        clock += entry;
    for (const auto &[id, value] : values)
        versions +=
            (merged.dotted ? std::string(id) : sized(id)) + sized(value);
    return merged.dotted ? sized(clock) + versions : versions;
}

} // namespace

uint64_t CounterOf(const Counters &clock, node_id actor)
{
    for (const auto &[id, counter] : clock)
        if (id == actor)
            return counter;
    return 0;
}

bool Descends(const Counters &a, const Counters &b)
{
    auto at = a.begin();

    for (const auto &[actor, counter] : b) {
        while (at != a.end() && at->first < actor)
            ++at;
        if (at == a.end() || at->first != actor || at->second < counter)
            return false;
    }
    return true;
}

Counters Merged(const Counters &a, const Counters &b)
{
    Counters merged = a;

    for (const auto &[actor, counter] : b) {
        const auto at =
            std::ranges::lower_bound(merged, Counters::value_type(actor, 0));

        if (at == merged.end() || at->first != actor)
            merged.emplace(at, actor, counter);
        else
            at->second = std::max(at->second, counter);
    }
    return merged;
}

bool Contains(const VersionSet &set, const Version *version)
{
    return std::ranges::contains(set.versions, version);
}

bool Covers(const VersionSet &set, const Version *version)
{
    if (set.dotted)
        return Descends(set.clock, version->clock);
    for (const Version *other : set.versions)
        if (other == version || Descends(other->clock, version->clock))
            return true;
    return false;
}

bool Includes(const VersionSet &a, const VersionSet &b)
{
    if (&a == &b)
        return true;
    if (!Descends(a.clock, b.clock))
        return false;
    if (a.dotted) {
        for (const Version *version : a.versions)
            if (!Contains(b, version) && Covers(b, version))
                return false;
    } else {
        for (const Version *version : b.versions)
            if (!Covers(a, version))
                return false;
    }
    return true;
}

SetRef Merged(const SetRef &a, const SetRef &b)
{
    if (Includes(*b, *a))
        return b;
    if (Includes(*a, *b))
        return a;
    auto merged = std::make_shared<VersionSet>();

    merged->dotted = a->dotted;
    merged->clock = Merged(a->clock, b->clock);
    for (const Version *version : a->versions)
        if (Contains(*b, version) || !Covers(*b, version))
            merged->versions.push_back(version);
    for (const Version *version : b->versions)
        if (!Covers(*a, version))
            merged->versions.push_back(version);
    return merged;
}

std::optional<std::string> MergeEncoded(std::string_view a, std::string_view b)
{
    for (const bool dotted : {true, false}) {
        SetDecoder decoder(/*key=*/"", dotted);
        const SetRef first = decoder.Decode(a), second = decoder.Decode(b);

        if (first == nullptr || second == nullptr)
            continue;
        if (Includes(*first, *second))
            return std::string(a);
        if (Includes(*second, *first))
            return std::string(b);
        return Splice(*Merged(first, second), {{first, a}, {second, b}});
    }
    return std::nullopt;
}

SetRef AfterPut(const SetRef &set, const Counters &context,
                const Version *version)
{
    auto after = std::make_shared<VersionSet>();
    const Counters &superseded = set->dotted ? context : version->clock;

    after->dotted = set->dotted;
    after->clock = Merged(Merged(set->clock, context), version->clock);
    for (const Version *other : set->versions)
        if (other == version || !Descends(superseded, other->clock))
            after->versions.push_back(other);
    if (!Covers(*set, version))
        after->versions.push_back(version);
    return after;
}

std::string Text(const Counters &clock)
{
    // For a very long clock, show only the first and last few entries.
    constexpr size_t kMaxEntries = 30, kEnd = 2;
    std::string text;

    for (size_t i = 0; i < clock.size(); i++) {
        if (clock.size() > kMaxEntries && i == kEnd) {
            i = clock.size() - kEnd;
            text += Format(" ({} more)", i - kEnd);
        }
        text += (text.empty() ? "" : " ") + ActorText(clock[i].first) + ":" +
                std::to_string(clock[i].second);
    }
    return "<" + text + ">";
}

std::string Text(const Version &version, bool dotted)
{
    if (!dotted)
        return Text(version.clock) + " " + *version.value;
    return Format("({}, {}) {}", ActorText(version.clock[0].first),
                  version.clock[0].second, *version.value);
}

std::string Text(const VersionSet &set)
{
    std::vector<const Version *> sorted = set.versions;
    std::string text;

    if (set.clock.empty() && sorted.empty())
        return "an empty set";
    std::ranges::stable_sort(sorted, [](const Version *a, const Version *b) {
        return a->clock < b->clock;
    });
    for (const Version *version : sorted)
        text += (text.empty() ? "" : " | ") + Text(*version, set.dotted);
    return "{" + (text.empty() ? "nothing" : text) +
           (set.dotted ? " of " + Text(set.clock) : "") + "}";
}

SetDecoder::SetDecoder(std::string_view key, bool dotted,
                       size_t max_clock_entries)
    : key_(key), max_clock_entries_(max_clock_entries),
      empty_(std::make_shared<VersionSet>(VersionSet{dotted, {}, {}}))
{
}

SetRef SetDecoder::Decode(std::string_view bytes)
{
    if (bytes.empty())
        return empty_;
    const auto [at, is_new] =
        sets_.try_emplace(std::hash<std::string_view>()(bytes));

    if (is_new)
        at->second = Parse(bytes);
    return at->second;
}

SetRef SetDecoder::Parse(std::string_view bytes)
{
    SetReader in = {bytes};
    auto set = std::make_shared<VersionSet>(*empty_);

    if (set->dotted) {
        auto clock = ParseClock(in.Take(in.Number(4)));

        if (!clock || clock->size() > max_clock_entries_)
            return nullptr;
        set->clock = std::move(*clock);
    }
    const uint64_t count = in.Number(4);
    if (count > kMaxVersions)
        return nullptr;
    set->versions.reserve(count);
    for (uint64_t i = 0; i < count; i++) {
        std::optional<Counters> clock;

        if (set->dotted) {
            const auto actor = static_cast<node_id>(in.Number(4));

            clock = Counters{{actor, in.Number(8)}};
        } else {
            clock = ParseClock(in.Take(in.Number(4)));
        }
        const std::string_view value = in.Take(in.Number(4));
        if (!clock || in.failed || clock->size() > max_clock_entries_ ||
            (set->dotted && !Descends(set->clock, *clock)))
            return nullptr;
        if (!set->dotted)
            set->clock = Merged(set->clock, *clock);
        set->versions.push_back(
            &*versions_.insert({std::move(*clock), Intern(value)}).first);
    }
    return in.failed || !in.rest.empty() ? nullptr : set;
}

const std::optional<Counters> &SetDecoder::DecodeContext(std::string_view bytes)
{
    const auto [at, is_new] =
        contexts_.try_emplace(std::hash<std::string_view>()(bytes));

    if (is_new && bytes.empty()) {
        at->second.emplace();
    } else if (is_new && bytes.size() >= sizeof(Digest)) {
        const std::string_view clock =
            bytes.substr(0, bytes.size() - sizeof(Digest));
        const Digest checksum =
            Md5(BigEndian(key_.size(), 4) + key_ + std::string(clock));

        if (std::memcmp(checksum.data(), bytes.data() + clock.size(),
                        checksum.size()) == 0)
            at->second = ParseClock(clock);
    }
    return at->second;
}

Value SetDecoder::Intern(std::string_view value)
{
    const auto [at, is_new] =
        values_.try_emplace(std::hash<std::string_view>()(value));

    if (is_new)
        at->second = Quoted(std::string(value));
    return &at->second;
}

} // namespace judge::stores
