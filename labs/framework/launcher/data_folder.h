// data_folder.h: the folder in which `make cluster` keeps its stores between
// runs.
//
//      lock             locked by the running launcher, and empty otherwise
//      cluster.json     the settings that must not change, and any disk numbers
//                       other than 1
//      cluster.name     the cluster's randomly generated name
//      node-1/ ...      the store of each node
//      node-1.witness   each node's last write (runtime/disk_store.h)
#pragma once

#include "cluster/real_cluster.h"

#include <map>
#include <set>

namespace judge
{

// Methods report errors by throwing a UsageError.
class DataFolder
{
  public:
    // Creates setup.data if necessary, and locks it.
    explicit DataFolder(const RealSetup &setup);
    // If a new cluster failed to start, removes the stores and other files
    // that were created in the attempt.
    ~DataFolder();
    DataFolder(const DataFolder &) = delete;
    DataFolder &operator=(const DataFolder &) = delete;

    // Checks that any existing stores were created with compatible settings.
    // This method must succeed before nodes start, and again after Erase.
    void Open();

    // Checks that the folder has not been deleted, moved or replaced.
    void CheckInPlace() const;

    // Returns whether the folder contained no store when it was opened, or has
    // been erased since.
    bool WasEmpty() const
    {
        return was_empty_;
    }

    const std::string &ClusterName() const
    {
        return name_;
    }

    // Records that all nodes have started once. From then on, a missing store
    // is treated as a lost disk.
    void MarkStarted();

    // Returns the disk number that the node must start with. If the node's
    // store is missing, a lab 4 node gets a new disk number. For any other
    // program this method throws, because the node would reuse version numbers
    // and lose acknowledged writes.
    uint32_t PrepareStart(node_id node);

    // Allows the node to start once without its store, regardless of which
    // program it runs. Used when the user has requested a wipe.
    void AllowEmptyStart(node_id node);

    // Deletes all stores, so that the next cluster starts empty. All nodes must
    // be down.
    void Erase();

  private:
    std::filesystem::path StoreOf(node_id node) const;
    bool HasStore(node_id node) const;
    bool IsInPlace() const;
    void Lock();
    void CheckNotALiveCopy();
    void RemoveWitnesses();
    void LoadName();
    void Load();
    void CheckWithoutSettings() const;
    void Save() const;

    const RealSetup setup_;
    const std::filesystem::path settings_file_;
    int lock_ = -1;
    std::string name_;
    bool was_empty_ = true, opened_ = false, started_ = false;
    std::map<node_id, uint32_t> disks_;
    std::set<node_id> wiped_, created_;
    std::vector<std::filesystem::path> new_files_; // other than stores
};

} // namespace judge
