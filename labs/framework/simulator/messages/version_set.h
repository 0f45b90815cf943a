// version_set.h: decoded sets of versions (siblings.h and dvv.h), as the store
// monitors and the model of the peers use them. Timestamps are ignored.
#pragma once

#include "judge/support/contract.h"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

namespace judge::stores
{

// Comparing two sets takes quadratic time, so larger sets are not monitored.
constexpr size_t kMaxVersions = 100, kMaxClockEntries = 200;

// A vector clock, as (actor ID, counter) entries in ascending order of actor.
using Counters = std::vector<std::pair<node_id, uint64_t>>;

uint64_t CounterOf(const Counters &clock, node_id actor);
// Returns whether a >= b.
bool Descends(const Counters &a, const Counters &b);
Counters Merged(const Counters &a, const Counters &b);

// A value is represented by its quoted text. Values are interned, so equal
// values have equal pointers.
using Value = const std::string *;

// Versions are interned too.
struct Version {
    Counters clock; // in a dotted set, the dot as a clock with a single entry
    Value value = nullptr;
};

struct VersionSet {
    bool dotted = false;
    Counters clock; // the context that a get of this set returns
    std::vector<const Version *> versions;
};
using SetRef = std::shared_ptr<const VersionSet>;

bool Contains(const VersionSet &set, const Version *version);
// Returns whether the set contains or supersedes the version.
bool Covers(const VersionSet &set, const Version *version);
// Returns whether merging `b` into `a` would leave `a` unchanged.
bool Includes(const VersionSet &a, const VersionSet &b);
SetRef Merged(const SetRef &a, const SetRef &b);
// Merges two encoded sets of either kind. Returns nullopt if SetDecoder cannot
// decode them.
std::optional<std::string> MergeEncoded(std::string_view a, std::string_view b);
// Returns the set after a put with this context has created `version`.
SetRef AfterPut(const SetRef &set, const Counters &context,
                const Version *version);

std::string Text(const Counters &clock);               // <1:2 3:1>
std::string Text(const Version &version, bool dotted); // (1, 2) "a"
std::string Text(const VersionSet &set); // {(1, 2) "a" | (3, 1) "b"} of <...>

// Decodes the sets and contexts of one key, and caches the results.
class SetDecoder
{
  public:
    SetDecoder(std::string_view key, bool dotted,
               size_t max_clock_entries = kMaxClockEntries);

    const SetRef &Empty() const
    {
        return empty_;
    }
    // Returns NULL if the encoding is invalid, or if the set has so many
    // versions or clock entries that monitoring it would be slow.
    SetRef Decode(std::string_view bytes);
    // Returns nullopt if the context is invalid (coordinator.h).
    const std::optional<Counters> &DecodeContext(std::string_view bytes);
    Value Intern(std::string_view value);

  private:
    struct VersionOrder {
        bool operator()(const Version &a, const Version &b) const
        {
            return a.value != b.value ? std::less<Value>()(a.value, b.value)
                                      : a.clock < b.clock;
        }
    };

    SetRef Parse(std::string_view bytes);

    std::string key_;
    size_t max_clock_entries_;
    SetRef empty_;
    // These caches are indexed by hash, because values can be large.
    std::unordered_map<size_t, SetRef> sets_;
    std::unordered_map<size_t, std::optional<Counters>> contexts_;
    std::unordered_map<size_t, std::string> values_;
    std::set<Version, VersionOrder> versions_;
};

} // namespace judge::stores
