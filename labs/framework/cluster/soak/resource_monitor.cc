#include "cluster/soak/resource_monitor.h"

#include "cluster/node_store.h"

#include <algorithm>
#include <fstream>
#include <iterator>

namespace fs = std::filesystem;

namespace judge
{
namespace
{

constexpr uint64_t kMiB = 1 << 20;
constexpr uint64_t kDescriptors = 24;
constexpr uint64_t kMemory = 4 * kMiB, kMemoryPerByte = 16;
constexpr uint64_t kStore = kMiB, kStorePerByte = 8;

const char kRule[] =
    "a node's resource usage stays bounded: an idle node uses at most 24 "
    "file descriptors plus one per client and two per peer, 4 MiB of memory "
    "plus 16 times its peak data size, and 1 MiB of disk plus 8 times its "
    "peak data size";

uint64_t MemoryOf(pid_t pid)
{
    std::ifstream file(Format("/proc/{}/status", pid));
    const std::string name = "RssAnon:";

    for (std::string line; std::getline(file, line);)
        if (line.starts_with(name))
            return std::stoull(line.substr(name.size())) * 1024;
    return 0; // the process has just exited
}

ResourceUsage UsageOf(const RealCluster &cluster, node_id node)
{
    const fs::path descriptors = Format("/proc/{}/fd", cluster.Pid(node));
    std::error_code ignored;
    ResourceUsage size;

    size.descriptors = static_cast<uint64_t>(
        std::distance(fs::directory_iterator(descriptors, ignored),
                      fs::directory_iterator()));
    size.memory = MemoryOf(cluster.Pid(node));
    size.store = fs::file_size(cluster.StoreFolder(node) / "data.mdb", ignored);
    return size;
}

uint64_t DataSizeOf(const RealCluster &cluster, node_id node)
{
    uint64_t bytes = 0;

    for (const auto &[key, value] : ReadStore(cluster.StoreFolder(node)))
        bytes += key.size() + value.size();
    return bytes;
}

std::string Excess(const char *what, uint64_t used, uint64_t limit)
{
    return used <= limit
               ? ""
               : Format("{} {} (the limit is {}); ", used, what, limit);
}

} // namespace

void ResourceMonitor::UpdatePeak(node_id node, const ResourceUsage &size)
{
    ResourceUsage &peak = records_[node].peak;

    peak.descriptors = std::max(peak.descriptors, size.descriptors);
    peak.memory = std::max(peak.memory, size.memory);
    peak.store = std::max(peak.store, size.store);
}

void ResourceMonitor::Sample(const RealCluster &cluster)
{
    for (const node_id node : cluster.Nodes())
        if (cluster.IsUp(node))
            UpdatePeak(node, UsageOf(cluster, node));
}

Finding ResourceMonitor::CheckIdle(const RealCluster &cluster)
{
    const uint64_t peers = cluster.Nodes().size() - 1;
    Finding finding = {Finding::Verdict::Holds, kRule, "", {}, {}, ""};

    for (const node_id node : cluster.Nodes()) {
        const ResourceUsage size = UsageOf(cluster, node);
        Record &record = records_[node];

        UpdatePeak(node, size);
        record.entries = DataSizeOf(cluster, node);
        record.entries_peak = std::max(record.entries_peak, record.entries);
        record.last = size;
        if (!record.checked)
            record.first = size;
        record.checked = true;
        const std::string excess =
            Excess("file descriptors", size.descriptors,
                   kDescriptors + clients_ + 2 * peers) +
            Excess("bytes of memory", size.memory,
                   kMemory + kMemoryPerByte * record.entries_peak) +
            Excess("bytes of disk", size.store,
                   kStore + kStorePerByte * record.entries_peak);
        if (excess.empty())
            continue;
        finding.verdict = Finding::Verdict::Broken;
        finding.text += Format(
            "node {} has {}its data size is {} bytes, with a peak of {}. ",
            node, excess, record.entries, record.entries_peak);
    }
    if (finding.verdict == Finding::Verdict::Broken)
        finding.text += "\n" + Show();
    return finding;
}

std::string ResourceMonitor::Show() const
{
    if (records_.empty())
        return "";
    std::string text = "        descriptors       KiB of memory        KiB of "
                       "disk          bytes of\n"
                       "node  first peak last    first   peak   last  first   "
                       "peak   last  entries\n";
    for (const auto &[node, record] : records_) {
        const ResourceUsage &first = record.first, &peak = record.peak,
                            &last = record.last;

        text +=
            Format("{:4} {:5}{:5}{:5}  {:7}{:7}{:7}{:7}{:7}{:7}{:9}\n", node,
                   first.descriptors, peak.descriptors, last.descriptors,
                   first.memory / 1024, peak.memory / 1024, last.memory / 1024,
                   first.store / 1024, peak.store / 1024, last.store / 1024,
                   record.entries);
    }
    return text;
}

} // namespace judge
