#include "trace/key_replicas.h"

#include "trace/event_text.h"

#include <algorithm>

namespace judge
{

KeyReplicas::KeyReplicas(const Trace &trace, const TraceLinks &links,
                         std::string key)
    : trace_(trace), links_(links), key_(std::move(key))
{
}

std::optional<KeyReplicas::Entries> KeyReplicas::Apply(size_t index)
{
    const TraceEvent &event = trace_.events[index];

    if (!event.n)
        return std::nullopt;
    Entries &entries = entries_[*event.n];
    std::vector<Entries> &unsynced = unsynced_[*event.n];
    const Entries before = entries;

    if (event.kind == "put" || event.kind == "delete")
        unsynced.push_back(before);
    if (event.kind == "put" &&
        (entries.contains(*event.key) ||
         StoreKeyOf(trace_, links_, index).client_key == key_))
        entries[*event.key] = index;
    else if (event.kind == "delete")
        entries.erase(*event.key);
    else if (event.kind == "wipe")
        entries.clear();
    else if (event.kind == "crash" && *event.lost > 0 && !unsynced.empty())
        entries = unsynced[unsynced.size() -
                           std::min<size_t>(*event.lost, unsynced.size())];
    if (event.kind == "sync" || event.kind == "crash")
        unsynced.clear();
    return entries == before ? std::nullopt : std::optional(before);
}

} // namespace judge
