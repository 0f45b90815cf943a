#include "consistency/node_record.h"

#include <algorithm>
#include <cstdlib>
#include <iterator>

namespace judge
{

TraceVersion VersionOf(const TraceEvent &event)
{
    const std::string text = event.version.value_or("0.0");
    const size_t point = text.find('.');

    return {std::strtoull(text.c_str(), nullptr, 10),
            point == std::string::npos
                ? 0
                : std::strtoull(text.c_str() + point + 1, nullptr, 10)};
}

std::string Shown(const TraceVersion &version)
{
    return std::to_string(version.first) + "." + std::to_string(version.second);
}

void DiskRecord::Change(uint64_t at)
{
    unsynced_.push_back(at);
}

void DiskRecord::Sync(uint64_t at)
{
    for (const uint64_t change : unsynced_)
        durable_.push_back({change, at});
    unsynced_.clear();
}

void DiskRecord::Crash(uint64_t at, uint64_t lost)
{
    unsynced_.resize(unsynced_.size() -
                     std::min<uint64_t>(lost, unsynced_.size()));
    Sync(at);
}

bool DiskRecord::Durable(uint64_t since, uint64_t until) const
{
    const auto found = std::partition_point(
        durable_.begin(), durable_.end(),
        [&](const DurableWrite &write) { return write.changed <= since; });

    return found != durable_.end() && found->durable < until;
}

void VersionRecord::Learn(const TraceVersion &version, uint64_t at)
{
    const auto next = first_.lower_bound(version);

    if (next != first_.end() && next->second <= at)
        return; // the node already knew this version or a higher one
    const auto learned = first_.insert_or_assign(next, version, at);
    while (learned != first_.begin() && std::prev(learned)->second >= at)
        first_.erase(std::prev(learned));
}

uint64_t VersionRecord::Since(const TraceVersion &version) const
{
    const auto found = first_.lower_bound(version);

    return found == first_.end() ? UINT64_MAX : found->second;
}

} // namespace judge
