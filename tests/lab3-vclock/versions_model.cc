#include "lab3-vclock/versions_model.h"

#include <algorithm>
#include <set>

namespace judge
{
namespace
{

std::string AfterLength(const std::string &bytes)
{
    return BigEndian(bytes.size(), 4) + bytes;
}

std::vector<std::string>
ItemsOf(const std::map<std::string, ClockedVersion> &versions)
{
    std::vector<std::string> items;

    for (const auto &[bytes, version] : versions)
        items.push_back(Show(version.clock) + " " + ShowValue(version.value));
    return items;
}

std::vector<std::string> ItemsOf(const std::map<Dot, std::string> &versions)
{
    std::vector<std::string> items;

    for (const auto &[dot, value] : versions)
        items.push_back(Show(dot) + " " + ShowValue(value));
    return items;
}

std::vector<std::string> ItemsOf(const Clock &clock)
{
    std::vector<std::string> items;

    for (const auto &[node, stamp] : clock)
        items.push_back(Format("{}:{} @{}", node, ShowNumber(stamp.counter),
                               ShowNumber(stamp.time_ms)));
    return items;
}

// Returns true if some node has a higher counter in `a` than in `b`.
bool HasMore(const Clock &a, const Clock &b)
{
    return std::ranges::any_of(a, [&](const auto &pair) {
        return pair.second.counter > CounterOf(b, pair.first);
    });
}

// Keeps the later of a node's entry in `clock` and `stamp`.
void Include(Clock *clock, node_id node, const Stamp &stamp)
{
    Stamp &entry = (*clock)[node];

    if (std::pair(entry.counter, entry.time_ms) <
        std::pair(stamp.counter, stamp.time_ms))
        entry = stamp;
}

} // namespace

// ---- vclock.h ----

uint64_t CounterOf(const Clock &clock, node_id node)
{
    const auto found = clock.find(node);

    return found != clock.end() ? found->second.counter : 0;
}

int OrderOf(const Clock &a, const Clock &b)
{
    const bool higher = HasMore(a, b), lower = HasMore(b, a);

    if (higher && lower)
        return VCLOCK_CONCURRENT;
    return higher ? VCLOCK_AFTER : lower ? VCLOCK_BEFORE : VCLOCK_EQUAL;
}

Clock Merged(const Clock &a, const Clock &b)
{
    Clock merged = a;

    for (const auto &[node, stamp] : b)
        Include(&merged, node, stamp);
    return merged;
}

Clock Truncated(Clock clock, size_t most)
{
    std::set<std::pair<uint64_t, node_id>, std::greater<>> newest_first;
    Clock kept;

    for (const auto &[node, stamp] : clock)
        newest_first.emplace(stamp.time_ms, node);
    for (const auto &[time_ms, node] : newest_first)
        if (kept.size() < most)
            kept[node] = clock[node];
    return kept;
}

std::string BytesOf(const Clock &clock)
{
    std::string bytes = BigEndian(clock.size(), 4);

    for (const auto &[node, stamp] : clock)
        bytes += BigEndian(node, 4) + BigEndian(stamp.counter, 8) +
                 BigEndian(stamp.time_ms, 8);
    return bytes;
}

std::vector<Clock> ClocksOf(const vclock_history &history, size_t most)
{
    std::map<node_id, uint64_t> counters;
    std::vector<Clock> clocks;

    for (size_t i = 0; i < history.count; i++) {
        const vclock_write &write = history.writes[i];
        Clock clock;

        for (size_t k = 0; k < i; k++)
            if ((write.read >> k & 1) != 0)
                clock = Merged(clock, clocks[k]);
        clock[write.node] = {++counters[write.node], write.time_ms};
        clocks.push_back(most > 0 ? Truncated(clock, most) : clock);
    }
    return clocks;
}

bool DescendsFrom(const vclock_history &history, size_t later, size_t earlier)
{
    uint64_t seen = uint64_t{1} << later; // one bit per write

    for (size_t k = later; k > earlier; k--)
        if ((seen >> k & 1) != 0)
            seen |= history.writes[k].read & ((uint64_t{1} << k) - 1);
    return (seen >> earlier & 1) != 0;
}

// ---- siblings.h ----

bool SiblingsModel::IsCurrent(size_t index) const
{
    const Clock &clock = history_[index].clock;

    for (size_t other = history_.size(); other-- > 0;)
        if (!HasMore(clock, history_[other].clock) &&
            (other < index || HasMore(history_[other].clock, clock)))
            return false;
    return true;
}

std::map<std::string, ClockedVersion> SiblingsModel::Versions() const
{
    std::map<std::string, ClockedVersion> versions;

    for (size_t i = 0; i < history_.size(); i++)
        if (IsCurrent(i))
            versions[BytesOf(history_[i].clock)] = history_[i];
    return versions;
}

int SiblingsModel::Add(const Clock &clock, const std::string &value)
{
    history_.push_back({clock, value});
    return IsCurrent(history_.size() - 1) ? DYN_OK : DYN_EEXIST;
}

void SiblingsModel::Merge(const SiblingsModel &from)
{
    for (const auto &[bytes, version] : from.Versions())
        history_.push_back(version);
}

Clock SiblingsModel::Context() const
{
    Clock context;

    for (const auto &[bytes, version] : Versions())
        for (const auto &[node, stamp] : version.clock)
            Include(&context, node, stamp);
    return context;
}

int SiblingsModel::Put(const Clock &context, node_id node, uint64_t time_ms,
                       const std::string &value, size_t most)
{
    uint64_t highest = CounterOf(context, node);
    Clock clock = context;

    for (const ClockedVersion &version : history_)
        highest = std::max(highest, CounterOf(version.clock, node));
    if (highest == UINT64_MAX)
        return DYN_ERANGE;
    clock.erase(node);
    if (most > 0)
        clock = Truncated(clock, most - 1); // leave room for the new entry
    clock[node] = {highest + 1, time_ms};
    return Add(clock, value);
}

std::vector<PutOutcome> OutcomesOfPut(const SiblingsModel &set,
                                      const Clock &context, node_id node,
                                      uint64_t time_ms,
                                      const std::string &value, size_t most)
{
    PutOutcome kept = {DYN_OK, set}, earlier = {DYN_OK, set};
    Clock clock = context;

    kept.code = kept.set.Put(context, node, time_ms, value, most);
    // the counter does not affect truncation
    clock[node] = {UINT64_MAX, time_ms};
    clock = Truncated(clock, most);
    if (kept.code != DYN_OK || most == 0 || clock.contains(node))
        return {kept};
    earlier.code = earlier.set.Add(clock, value);
    return {kept, {DYN_EEXIST, set}, earlier};
}

std::string SiblingsModel::Bytes() const
{
    const std::map<std::string, ClockedVersion> versions = Versions();
    std::string text = BigEndian(versions.size(), 4);

    for (const auto &[bytes, version] : versions)
        text += AfterLength(bytes) + AfterLength(version.value);
    return text;
}

// ---- dvv.h ----

int DvvModel::Put(const Clock &context, node_id node, uint64_t time_ms,
                  const std::string &value)
{
    uint64_t highest = CounterOf(context, node);

    for (const auto &write : history_)
        highest = std::max({highest, CounterOf(write->read, node),
                            write->node == node ? write->stamp.counter : 0});
    if (highest == UINT64_MAX)
        return DYN_ERANGE;
    history_.push_back(std::make_shared<const Write>(
        Write{context, node, {highest + 1, time_ms}, value}));
    return DYN_OK;
}

void DvvModel::Merge(const DvvModel &from)
{
    for (const auto &write : from.history_)
        if (!std::ranges::contains(history_, write))
            history_.push_back(write);
}

Clock DvvModel::Context() const
{
    Clock context;

    for (const auto &write : history_) {
        Include(&context, write->node, write->stamp);
        for (const auto &[node, stamp] : write->read)
            Include(&context, node, stamp);
    }
    return context;
}

std::map<Dot, std::string> DvvModel::Versions() const
{
    std::map<Dot, std::string> versions;

    for (const auto &write : history_) {
        const auto has_read = [&](const auto &other) {
            return CounterOf(other->read, write->node) >= write->stamp.counter;
        };

        if (std::none_of(history_.rbegin(), history_.rend(), has_read))
            versions.insert(
                {{write->node, write->stamp.counter}, write->value});
    }
    return versions;
}

std::string DvvModel::Bytes() const
{
    const std::map<Dot, std::string> versions = Versions();
    std::string bytes =
        AfterLength(BytesOf(Context())) + BigEndian(versions.size(), 4);

    for (const auto &[dot, value] : versions)
        bytes += BigEndian(dot.first, 4) + BigEndian(dot.second, 8) +
                 AfterLength(value);
    return bytes;
}

// ---- Inputs ----

Clock ChooseClock(Trial &t, uint64_t nodes, uint64_t most)
{
    Clock clock;

    for (node_id node = 1; node <= nodes; node++) {
        const uint64_t counter = t.Choose(most + 1);

        if (counter > 0)
            clock[node] = {counter, t.Choose(4)};
    }
    return clock;
}

Clock ChooseWideClock(Trial &t, bool extreme)
{
    const node_id nodes[] = {1, 0, 2, 255, 256, 65536, 1u << 31, UINT32_MAX};
    const uint64_t numbers[] = {
        1,          2,         255, 256, (1ull << 32) + 1, (1ull << 57) + 1,
        1ull << 63, UINT64_MAX};
    const uint64_t pairs = t.Choose(6), choices = extreme ? 8 : 6;
    Clock clock;

    for (uint64_t i = 0; i < pairs; i++)
        clock[nodes[t.Choose(8)]] = {numbers[t.Choose(choices)],
                                     numbers[t.Choose(choices)] - 1};
    return clock;
}

NumberRange::NumberRange(Trial &t) : t_(t), wide_(t.Choose(4) == 3)
{
}

node_id NumberRange::Node(uint64_t small) const
{
    const node_id nodes[] = {256, 0, (1u << 31) + 256, UINT32_MAX};

    return wide_ ? nodes[small - 1] : static_cast<node_id>(small);
}

uint64_t NumberRange::Time(uint64_t small) const
{
    const uint64_t times[] = {0,          1ull << 31, 1ull << 32,
                              1ull << 33, 1ull << 40, 1ull << 41};

    return wide_ ? times[small] : 10 * small;
}

Clock NumberRange::Choose(uint64_t nodes, uint64_t most) const
{
    Clock clock;

    for (const auto &[node, stamp] : ChooseClock(t_, nodes, most))
        clock[Node(node)] = {stamp.counter, Time(stamp.time_ms)};
    return clock;
}

bool CanTruncate(Trial &t)
{
    StudentClock clock(t);

    if (clock.Truncate(0) != DYN_ETODO)
        return true;
    // Call another function, because the judge would blame any later node
    // failure in this test on the stub if it were the last function called.
    (void)clock.Counter(0);
    return false;
}

// ---- Checks ----

Clock ExpectTruncates(Trial &t, StudentClock *made, const Clock &clock,
                      size_t most)
{
    const Clock example = Truncated(clock, most);
    const auto times = [](const Clock &of) {
        std::multiset<uint64_t> all;

        for (const auto &[node, stamp] : of)
            all.insert(stamp.time_ms);
        return all;
    };
    Clock kept;

    t.ExpectCode(DYN_OK, made->Truncate(most), "vclock_truncate");
    const Clock all = made->All();
    for (const auto &entry : clock)
        if (all.contains(entry.first))
            kept.insert(entry);
    ExpectClock(t, *made, all, times(kept) == times(example) ? kept : example,
                Format("{}, truncated to {} with ties broken in any way",
                       Show(clock), most));
    return kept;
}

void ExpectClock(Trial &t, const StudentClock &seen, const Clock &expected,
                 const std::string &what)
{
    ExpectClock(t, seen, seen.All(), expected, what);
}

void ExpectClock(Trial &t, const StudentClock &seen, const Clock &all,
                 const Clock &expected, const std::string &what)
{
    if (!(all == expected))
        FailWithDifference(t, what, "counter", ItemsOf(expected), ItemsOf(all));
    // vclock_counter must agree with the entries that vclock_pairs returned.
    for (const auto &[node, stamp] : expected) {
        const uint64_t counter = seen.Counter(node);

        t.Expect(
            counter == stamp.counter,
            Format("{}: counter {} for node {}", what, stamp.counter, node),
            std::to_string(counter));
    }
}

bool HasVersions(const StudentSiblings &seen, const SiblingsModel &expected)
{
    const std::vector<ClockedVersion> all = seen.All();
    const auto &versions = expected.Versions();

    return all.size() == versions.size() &&
           std::ranges::all_of(all, [&](const ClockedVersion &each) {
               const auto found = versions.find(BytesOf(each.clock));

               return found != versions.end() &&
                      found->second.value == each.value;
           });
}

void ExpectVersions(Trial &t, const StudentSiblings &seen,
                    const SiblingsModel &expected, const std::string &what)
{
    ExpectVersions(t, seen.All(), expected, what);
}

void ExpectVersions(Trial &t, const std::vector<ClockedVersion> &seen,
                    const SiblingsModel &expected, const std::string &what)
{
    const std::map<std::string, ClockedVersion> versions = expected.Versions();
    std::map<std::string, ClockedVersion> all;

    for (const ClockedVersion &version : seen)
        t.Expect(all.emplace(BytesOf(version.clock), version).second,
                 "each version appears in the set only once",
                 "the version " + Show(version.clock) + " appears twice");
    const bool equal = all.size() == versions.size() &&
                       std::equal(all.begin(), all.end(), versions.begin(),
                                  [](const auto &a, const auto &b) {
                                      return a.first == b.first &&
                                             a.second.value == b.second.value;
                                  });
    if (!equal)
        FailWithDifference(t, what, "version", ItemsOf(versions), ItemsOf(all));
}

void ExpectVersions(Trial &t, const std::map<Dot, std::string> &seen,
                    const DvvModel &expected, const std::string &what)
{
    const std::map<Dot, std::string> versions = expected.Versions();

    if (seen != versions)
        FailWithDifference(t, what, "version", ItemsOf(versions),
                           ItemsOf(seen));
}

void ExpectVersions(Trial &t, const StudentDvv &seen, const DvvModel &expected,
                    const std::string &what)
{
    ExpectVersions(t, seen.All(), expected, what);
    ExpectClock(t, seen.Context(), expected.Context(),
                what + " (checking the set's clock)");
}

} // namespace judge
