// data_folder.h: the folder in which `make cluster` keeps its stores from run to run.
//
//     lock           held by the running launcher
//     cluster.json   the settings that must not change, and the disk numbers other than 1
//     node-1/ ...    the LMDB store of each node
#pragma once

#include "harness/cluster/real_cluster.h"

#include <map>
#include <set>

namespace judge
{

// All methods throw a UsageError.
class DataFolder
{
  public:
    // Locks setup.data, and checks that the stores in it belong to this kind of cluster.
    explicit DataFolder(const RealSetup &setup);
    // If the first start never completed, removes the stores that it created.
    ~DataFolder();
    DataFolder(const DataFolder &) = delete;
    DataFolder &operator=(const DataFolder &) = delete;

    // Whether the folder held no store when it was opened, or has been erased since.
    bool WasEmpty() const
    {
        return was_empty_;
    }

    // Records that all nodes have started once. From then on, a missing store is a lost disk.
    void MarkStarted();

    // Returns the disk number with which the node must start. If its store is missing, a node of
    // lab 4 gets a new number. Any other program is refused, because it would reuse version
    // numbers and lose acknowledged writes.
    uint32_t PrepareStart(node_id node);

    // Lets any program start once without its store, because the user asked for a wipe.
    void AllowEmptyStart(node_id node);

    // Deletes all stores, so that the next cluster starts empty. No node may be running.
    void Erase();

  private:
    std::filesystem::path StoreOf(node_id node) const;
    bool HasStore(node_id node) const;
    void Lock();
    void Load();
    void Save() const;

    const RealSetup setup_;
    const std::filesystem::path settings_file_;
    int lock_ = -1;
    bool was_empty_ = true, started_ = false;
    std::map<node_id, uint32_t> disks_;
    std::set<node_id> wiped_, created_;
};

} // namespace judge
