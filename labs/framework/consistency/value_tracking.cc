#include "consistency/value_tracking.h"

#include "consistency/history.h"
#include "judge/support/printable.h"

#include <map>
#include <optional>

namespace judge
{
namespace
{

// A trace's `holds` field shows values of up to this many bytes in full.
constexpr size_t kUntruncatedMax = 40;

// Extracts the version of `value` from a formatted set such as "<1:2> a | <2:1>
// b" or "(1, 2) a | (1, 3) b of <1:3>". For the first set and the value "a",
// the result is "<1:2> a". Returns an empty string if the set does not contain
// the value.
std::string VersionOf(const std::string &holds, const std::string &value)
{
    const std::string name = " " + value, between = " | ";

    for (size_t at = holds.find(name); at != std::string::npos;
         at = holds.find(name, at + 1)) {
        const size_t end = at + name.size();

        if (at == 0 || (holds[at - 1] != '>' && holds[at - 1] != ')') ||
            (end < holds.size() && holds.compare(end, 3, between) != 0 &&
             holds.compare(end, 5, " of <") != 0))
            continue;
        const size_t before = holds.rfind(between, at);
        const size_t begin =
            before == std::string::npos ? 0 : before + between.size();
        return holds.substr(begin, end - begin);
    }
    return "";
}

// Truncates a formatted set, which could otherwise fill several screens.
std::string Short(const std::string &holds)
{
    constexpr size_t kMaxLength = 240;

    return holds.size() <= kMaxLength ? holds
                                      : Utf8Prefix(holds, kMaxLength) + "...";
}

// Replays the writes to one node's store. Each program chooses its own key
// layout, so a lookup matches any store key that contains the client's key.
class Store
{
  public:
    // Applies an event, and returns whether it may have changed the store.
    bool Apply(const TraceEvent &event)
    {
        if (event.kind == "put") {
            Change(*event.key, event.holds);
        } else if (event.kind == "delete") {
            Change(*event.key, std::nullopt);
        } else if (event.kind == "sync") {
            unsynced_.clear();
        } else if (event.kind == "wipe") {
            held_.clear();
        } else if (event.kind == "crash") {
            for (uint64_t i = 0; i < *event.lost && !unsynced_.empty(); i++) {
                Set(unsynced_.back().first, unsynced_.back().second);
                unsynced_.pop_back();
            }
            unsynced_.clear();
        } else {
            return false;
        }
        return true;
    }
    // Returns the stored version of `value`, or an empty string if there is
    // none.
    std::string Version(const std::string &client_key,
                        const std::string &value) const
    {
        std::string version;

        for (const auto &[key, holds] : held_)
            if (version.empty() && BelongsTo(key, client_key))
                version = VersionOf(holds, value);
        return version;
    }
    // Returns the formatted set for a client's key, or an empty string if there
    // is none.
    std::string SetText(const std::string &client_key) const
    {
        for (const auto &[key, holds] : held_)
            if (BelongsTo(key, client_key))
                return holds;
        return "";
    }
    static bool BelongsTo(const std::string &key, const std::string &client_key)
    {
        // Reject accidental matches, such as the key "x" in the escape "\x00",
        // or "x1" in "x10".
        for (size_t at = key.find(client_key); at != std::string::npos;
             at = key.find(client_key, at + 1)) {
            const size_t end = at + client_key.size();

            if ((at == 0 || key[at - 1] != '\\') &&
                (end == key.size() || key[end] < '0' || key[end] > '9'))
                return true;
        }
        return false;
    }

  private:
    using Entry = std::optional<std::string>;

    void Change(const std::string &key, const Entry &holds)
    {
        const auto before = held_.find(key);

        unsynced_.emplace_back(
            key, before == held_.end() ? std::nullopt : Entry(before->second));
        Set(key, holds);
    }
    void Set(const std::string &key, const Entry &holds)
    {
        if (holds)
            held_[key] = *holds;
        else
            held_.erase(key);
    }

    std::map<std::string, std::string> held_;
    std::vector<std::pair<std::string, Entry>> unsynced_;
};

std::string HowValueWasLost(const TraceEvent &last)
{
    const std::string at = " at " + At(last.number);

    if (last.kind == "put")
        return "it overwrote that version with " + Short(*last.holds) + at;
    if (last.kind == "delete")
        return "it deleted the entry" + at;
    if (last.kind == "wipe")
        return "it lost its disk" + at;
    return "it crashed" + at + " without having synced the write";
}

// Returns the invoke event of put `op`. Returns null if there is no such event,
// or if the value is empty or too long to appear in full in a formatted set.
const TraceEvent *PutOf(const Trace &trace, uint64_t op)
{
    for (const TraceEvent &event : trace.events)
        if (event.kind == "invoke" && event.op == op && event.value)
            return event.value->empty() || event.value->size() > kUntruncatedMax
                       ? nullptr
                       : &event;
    return nullptr;
}

// Returns whether the event stores data for `key` that the trace could not
// decode as a version set.
bool IsUndecodedWrite(const TraceEvent &event, const std::string &key)
{
    return event.kind == "put" && !event.holds &&
           Store::BelongsTo(*event.key, key);
}

} // namespace

std::string ExplainMissingValue(const Trace &trace, uint64_t op, uint64_t until)
{
    const TraceEvent *put = PutOf(trace, op), *last = nullptr;
    std::map<uint64_t, Store> stores;
    std::map<uint64_t, std::string> holders; // maps each node to its version
    // `kept` is the set that the coordinator held when it acknowledged the put.
    std::string last_version, kept;

    if (put == nullptr)
        return "";
    for (const TraceEvent &event : trace.events) {
        if (event.number > until)
            break;
        if (event.kind == "reply" && event.op == op)
            kept = stores[*event.n].SetText(*put->key);
        if (IsUndecodedWrite(event, *put->key))
            return "";
        if (!event.n || !stores[*event.n].Apply(event))
            continue;
        const Store &store = stores[*event.n];
        const std::string version = store.Version(*put->key, *put->value);
        const auto holder = holders.find(*event.n);
        if (!version.empty()) {
            holders[*event.n] = version;
        } else if (holder != holders.end()) {
            last = &event;
            last_version = holder->second;
            holders.erase(holder);
        }
    }
    const std::string value = Quoted(*put->value);
    if (!holders.empty()) {
        std::vector<std::string> names;

        for (const auto &[node, version] : holders)
            names.push_back(NodeName(node));
        return "At " + At(until) + " " + Listed(names) + " held " + value;
    }
    if (last != nullptr)
        return NodeName(*last->n) + " was the last node to hold " + value +
               ", as " + last_version + ", until " + HowValueWasLost(*last);
    if (kept.empty())
        return "";
    return "No node ever stored " + value + ": when " + NodeName(*put->n) +
           " acknowledged the put, its store held " + Short(kept);
}

std::string ExplainObsoleteValue(const Trace &trace, uint64_t op,
                                 uint64_t other, uint64_t until)
{
    const TraceEvent *first = PutOf(trace, op), *second = PutOf(trace, other);
    std::map<uint64_t, Store> stores;
    bool any_set_stored = false;

    if (first == nullptr || second == nullptr)
        return "";
    const std::string &key = *first->key;
    for (const TraceEvent &event : trace.events) {
        if (event.number > until)
            break;
        if (IsUndecodedWrite(event, key))
            return "";
        if (!event.n || !stores[*event.n].Apply(event))
            continue;
        const Store &store = stores[*event.n];
        any_set_stored = any_set_stored || !store.SetText(key).empty();
        if (!store.Version(key, *first->value).empty() &&
            !store.Version(key, *second->value).empty())
            return NodeName(*event.n) +
                   " was the first node to hold both values, " +
                   Short(store.SetText(key)) + ", at " + At(event.number);
    }
    return any_set_stored
               ? "No node had stored both values; they were first combined "
                 "when the get's coordinator merged the replies"
               : "";
}

std::string DescribeHolders(const std::string &trace, const Finding &finding)
{
    if (finding.missing)
        return ExplainMissingValue(ReadTrace(trace),
                                   static_cast<uint64_t>(*finding.missing),
                                   *finding.at);
    if (finding.kept)
        return ExplainObsoleteValue(
            ReadTrace(trace), static_cast<uint64_t>(finding.kept->first),
            static_cast<uint64_t>(finding.kept->second), *finding.at);
    return "";
}

} // namespace judge
