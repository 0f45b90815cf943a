#include "simulator/monitors/register_versions.h"

#include "simulator/monitors/node_copy.h"

namespace judge
{

TraceVersion DurableVersion(const MonitoredCluster &cluster, node_id node,
                            const std::string &key)
{
    const version held = AskCopy(cluster.ConfigOf(node), cluster.StoreOf(node),
                                 key, MESSAGE_ASK_VERSION, MESSAGE_VERSION)
                             .version;

    return {held.counter, held.writer};
}

bool VersionValues::Learn(const message &message)
{
    return (message.kind == MESSAGE_STORE || message.kind == MESSAGE_VALUE) &&
           message.version.counter > 0 &&
           values_.try_emplace(VersionIn(message), View(message.value)).second;
}

const std::string *VersionValues::ValueOf(const TraceVersion &version) const
{
    const auto found = values_.find(version);

    return found == values_.end() ? nullptr : &found->second;
}

std::vector<TraceVersion>
VersionValues::VersionsOf(std::string_view value) const
{
    std::vector<TraceVersion> versions;

    for (const auto &[version, known] : values_)
        if (known == value)
            versions.push_back(version);
    return versions;
}

} // namespace judge
