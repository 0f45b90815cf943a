// Unit tests of a node's simulated disk.
#include "simulator/engine/disk.h"

#include <gtest/gtest.h>

namespace judge::engine
{
namespace
{

void PutOn(Disk *disk, const std::string &key, const std::string &value)
{
    const slice bytes = Slice(value);

    disk->Write(key, &bytes);
}

// Returns a disk with three unsynced writes: an overwrite, a delete and an
// insert.
Disk DiskWithUnsyncedWrites()
{
    Disk disk;

    PutOn(&disk, "a", "old");
    PutOn(&disk, "b", "");
    disk.Sync();
    PutOn(&disk, "a", "new");
    disk.Write("b", nullptr);
    PutOn(&disk, "c", "added");
    return disk;
}

// The contents of that disk if 3, 2, 1 or 0 of the writes are kept.
const std::vector<Entries> kDiskStates = {{{"a", "new"}, {"c", "added"}},
                                          {{"a", "new"}},
                                          {{"a", "new"}, {"b", ""}},
                                          {{"a", "old"}, {"b", ""}}};

TEST(EngineDisk, ACrashLosesTheNewestUnsyncedWrites)
{
    for (size_t lost = 0; lost <= 3; lost++) {
        Disk disk = DiskWithUnsyncedWrites();

        EXPECT_EQ(disk.Crash(3 - lost), lost);
        EXPECT_EQ(disk.Stored(), kDiskStates[lost]);
    }
}

TEST(EngineDisk, WritesThatSurviveACrashAreDurable)
{
    Disk disk = DiskWithUnsyncedWrites();

    disk.Crash(2);
    EXPECT_EQ(disk.Crash(0), 0u);
    EXPECT_EQ(disk.Stored(), kDiskStates[1]);
}

TEST(EngineDisk, ListsEveryStateAfterACrashWithoutChanging)
{
    const Disk disk = DiskWithUnsyncedWrites();

    EXPECT_EQ(disk.AfterCrash(), kDiskStates);
    EXPECT_EQ(disk.Stored(), kDiskStates[0]);
}

TEST(EngineDisk, OnlyASuccessfulSyncMakesWritesDurable)
{
    Disk disk = DiskWithUnsyncedWrites();

    disk.SetFailingSync(true);
    EXPECT_FALSE(disk.Sync());
    EXPECT_EQ(disk.UnsyncedWrites(), 3u);
    disk.SetFailingSync(false);
    EXPECT_TRUE(disk.Sync());
    EXPECT_EQ(disk.AfterCrash(), std::vector<Entries>{kDiskStates[0]});
}

TEST(EngineDisk, UndoesTheDeletionOfAnAbsentKey)
{
    Disk disk;

    disk.Write("a", nullptr);
    EXPECT_EQ(disk.Crash(0), 1u);
    EXPECT_EQ(disk.Stored(), Entries());
}

TEST(EngineDisk, AWipeLeavesAnEmptyDiskWithANewNumber)
{
    Disk disk = DiskWithUnsyncedWrites();

    EXPECT_EQ(disk.Number(), 1u);
    disk.Wipe();
    EXPECT_EQ(disk.Number(), 2u);
    EXPECT_EQ(disk.AfterCrash(), std::vector<Entries>(1));
}

// Otherwise a node that never syncs could exhaust the judge's memory.
TEST(EngineDisk, OverwrittenValuesCountUntilTheSync)
{
    Disk disk;

    PutOn(&disk, "k", std::string(100, 'x'));
    PutOn(&disk, "k", "y");
    EXPECT_GT(disk.Bytes(), 100u);
    disk.Sync();
    EXPECT_EQ(disk.Bytes(), 2u);
}

} // namespace
} // namespace judge::engine
