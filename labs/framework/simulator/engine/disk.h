// disk.h: one node's simulated disk.
//
// A write is visible at once, but only a sync makes it durable. A crash loses
// the most recent unsynced writes, and keeps the older ones.
#pragma once

#include "simulator/node_host.h"

#include <optional>
#include <string>
#include <vector>

namespace judge::engine
{

class Disk
{
  public:
    // Returns the contents, including unsynced writes.
    const Entries &Stored() const
    {
        return stored_;
    }
    // Returns the disk's generation number, which starts at 1 and is
    // incremented by each wipe.
    uint32_t Number() const
    {
        return number_;
    }
    size_t UnsyncedWrites() const
    {
        return undo_.size();
    }
    // Returns the size of all keys and values that the disk keeps in memory.
    size_t Bytes() const;

    // Stores a value, or deletes the key if `value` is null.
    void Write(std::string_view key, const slice *value);
    // Returns false, and leaves the writes unsynced, if syncs are set to fail.
    bool Sync();
    // Keeps the oldest `kept` unsynced writes, which become durable, and undoes
    // the others. Returns the number of writes that were lost.
    size_t Crash(size_t kept);
    // Returns every state that the disk could be in after a crash, starting
    // with the current state.
    std::vector<Entries> AfterCrash() const;
    // Replaces the disk with an empty one.
    void Wipe();

    // The caller must not write to a full disk.
    void SetFull(bool full)
    {
        full_ = full;
    }
    bool IsFull() const
    {
        return full_;
    }
    void SetFailingSync(bool fails)
    {
        sync_fails_ = fails;
    }
    bool HasFailingSync() const
    {
        return sync_fails_;
    }

  private:
    struct Undo {
        std::string key;
        std::optional<std::string> value; // unset if the key was absent
    };

    static void Revert(const Undo &undo, Entries *entries);

    Entries stored_;
    std::vector<Undo> undo_; // one for each unsynced write, oldest first
    uint32_t number_ = 1;
    bool full_ = false, sync_fails_ = false;
};

} // namespace judge::engine
