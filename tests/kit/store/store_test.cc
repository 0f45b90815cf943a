// store_test.cc: tests the local storage engines (labs/framework/store) against
// a std::map.
#include "judge/support/format.h"
#include "kit/store/store_helpers.h"

extern "C" {
#include "dynamo/prng.h"
#include "store/memory.h"
}

#include <algorithm>
#include <climits>
#include <csignal>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <iterator>
#include <map>
#include <string>
#include <sys/wait.h>
#include <unistd.h>
#include <utility>
#include <vector>

namespace
{

using judge::Format;

// ---- All engines ----

class AllStores : public testing::TestWithParam<const char *>
{
  protected:
    AllStores()
        : store_(GetParam() == std::string("lmdb")  ? folder_.Open()
                 : GetParam() == std::string("wal") ? folder_.OpenWal()
                                                    : store_memory())
    {
    }
    ~AllStores() override
    {
        store_->engine->close(store_);
    }
    Folder folder_;
    store *store_;
};

INSTANTIATE_TEST_SUITE_P(Engines, AllStores,
                         testing::Values("memory", "lmdb", "wal"),
                         [](const auto &test) { return test.param; });

std::string RandomKey(prng *random)
{
    // Most keys are short, so that they repeat often. One in twenty may be
    // long.
    const size_t size = prng_below(random, 20) == 0
                            ? 1 + prng_below(random, STORE_KEY_MAX)
                            : 1 + prng_below(random, 3);
    std::string key(size, '\0');

    for (char &byte : key)
        byte = "\x00\x01\x7f\x80\xff"[prng_below(random, 5)];
    return key;
}

TEST_P(AllStores, AgreeWithAMapOverRandomOperations)
{
    prng random = prng_seeded(1);
    Map map;

    for (int step = 0; step < 20000; step++) {
        const std::string key = RandomKey(&random);
        switch (prng_below(&random, 8)) {
        case 0:
        case 1:
        case 2: {
            const std::string value(prng_below(&random, 300), char(step));
            ASSERT_EQ(Put(store_, key, value), DYN_OK);
            map[key] = value;
            break;
        }
        case 3:
            ASSERT_EQ(Remove(store_, key), DYN_OK);
            map.erase(key);
            break;
        case 4:
        case 5: {
            const auto found = map.find(key);
            ASSERT_EQ(Get(store_, key),
                      found != map.end() ? found->second : "DYN_ENOENT");
            break;
        }
        case 6: {
            slice next = {}, value = {};
            const auto found = map.upper_bound(key);
            const int rv =
                store_->engine->next(store_, Slice(key), &next, &value);
            ASSERT_EQ(rv, found != map.end() ? DYN_OK : DYN_ENOENT);
            if (rv == DYN_OK) {
                ASSERT_EQ(Text(next), found->first);
                ASSERT_EQ(Text(value), found->second);
            }
            break;
        }
        default:
            // Sync rarely, because LMDB waits for the disk.
            if (prng_below(&random, 50) == 0) {
                ASSERT_EQ(store_->engine->sync(store_), DYN_OK);
            }
        }
    }
    EXPECT_EQ(Contents(store_), map);
    EXPECT_GT(map.size(), 100u);
}

TEST_P(AllStores, KeysAreOrderedLexicographically)
{
    const std::string longest(STORE_KEY_MAX, '\xff');
    const std::vector<std::string> keys = {std::string("\0", 1),
                                           std::string("\0\0", 2),
                                           "A",
                                           "a",
                                           std::string("a\0", 2),
                                           "aa",
                                           "b",
                                           "\x80",
                                           "\xff",
                                           longest};

    for (size_t i = 0; i < keys.size(); i++)
        ASSERT_EQ(Put(store_, keys[(i * 7) % keys.size()], "v"), DYN_OK);
    slice key = {}, value;
    for (const std::string &expected : keys) {
        ASSERT_EQ(store_->engine->next(store_, key, &key, &value), DYN_OK);
        EXPECT_EQ(Text(key), expected);
    }
    EXPECT_EQ(store_->engine->next(store_, key, &key, &value), DYN_ENOENT);
    EXPECT_EQ(Text(key), longest);
}

TEST_P(AllStores, HoldTheLargestKeyAndValue)
{
    const std::string key(STORE_KEY_MAX, 'k'), value(STORE_VALUE_MAX, 'v');

    ASSERT_EQ(Put(store_, key, value), DYN_OK);
    EXPECT_EQ(Get(store_, key), value);
    ASSERT_EQ(store_->engine->sync(store_), DYN_OK);
    EXPECT_EQ(Get(store_, key), value);
    ASSERT_EQ(Put(store_, key, ""), DYN_OK);
    EXPECT_EQ(Get(store_, key), "");
}

// ---- The in-memory engine ----

TEST(StoreInMemory, CountsUnsyncedWrites)
{
    store *s = store_memory();

    ASSERT_EQ(Put(s, "a", "1"), DYN_OK);
    ASSERT_EQ(Put(s, "a", "2"), DYN_OK);
    ASSERT_EQ(Remove(s, "a"), DYN_OK);
    ASSERT_EQ(Remove(s, "missing"), DYN_OK);
    EXPECT_EQ(store_memory_unsynced(s), 3u);
    ASSERT_EQ(s->engine->sync(s), DYN_OK);
    EXPECT_EQ(store_memory_unsynced(s), 0u);
    s->engine->close(s);
}

// The skip list must not degenerate into a linked list.
TEST(StoreInMemory, ScalesToManyKeys)
{
    constexpr int kKeys = 200000;
    store *s = store_memory();

    for (int i = 0; i < kKeys; i++)
        ASSERT_EQ(Put(s, Format("key{}", i), std::to_string(i)), DYN_OK);
    ASSERT_EQ(s->engine->sync(s), DYN_OK);
    for (int i = 0; i < kKeys; i += 7)
        ASSERT_EQ(Get(s, Format("key{}", i)), std::to_string(i));
    EXPECT_EQ(Contents(s).size(), size_t(kKeys));
    s->engine->close(s);
}

// ---- The LMDB engine ----

TEST(StoreOnDisk, KeepsOnlySyncedWrites)
{
    const Folder folder;
    store *s = folder.Open();

    Put(s, "synced", "1");
    Put(s, "removed", "2");
    EXPECT_EQ(s->engine->sync(s), DYN_OK);
    Put(s, "unsynced", "3");
    Remove(s, "removed");
    EXPECT_EQ(Contents(s), (Map{{"synced", "1"}, {"unsynced", "3"}}));
    s->engine->close(s);
    s = folder.Open();
    EXPECT_EQ(Contents(s), (Map{{"synced", "1"}, {"removed", "2"}}));
    s->engine->close(s);
}

// Calls `run` in a child process and returns the child's wait status.
template <typename Run>
int InAnotherProcess(Run run)
{
    int status = -1;
    const pid_t child = fork();

    if (child == 0) {
        run();
        _exit(0);
    }
    EXPECT_EQ(waitpid(child, &status, 0), child);
    return status;
}

TEST(StoreOnDisk, SurvivesSigkill)
{
    const Folder folder;
    const int status = InAnotherProcess([&] {
        store *s = folder.Open();
        for (int i = 0; i < 100; i++)
            Put(s, std::to_string(i), "value");
        s->engine->sync(s);
        Put(s, "unsynced", "value");
        kill(getpid(), SIGKILL);
    });

    ASSERT_TRUE(WIFSIGNALED(status) && WTERMSIG(status) == SIGKILL);
    store *s = folder.Open();
    EXPECT_EQ(Contents(s).size(), 100u);
    EXPECT_EQ(Get(s, "unsynced"), "DYN_ENOENT");
    s->engine->close(s);
}

// Simulates a power failure during a commit. Any subset of the data pages may
// have been written, fully or partially, but not the meta page, which is
// written last and fits in one sector. The store must then contain exactly the
// data that was synced earlier. Simulated crashes provide the same guarantee.
TEST(StoreOnDisk, DiscardsATornWrite)
{
    constexpr size_t kPage = 4096, kMetaPages = 2;
    const Folder folder;
    const std::string path = std::string(folder.Path()) + "/data.mdb";
    Map synced, both;
    prng random = prng_seeded(7);
    store *s = folder.Open();

    for (int i = 0; i < 200; i++)
        Put(s, std::to_string(i),
            synced[std::to_string(i)] = std::string(300, 'a'));
    EXPECT_EQ(s->engine->sync(s), DYN_OK);
    s->engine->close(s);
    const std::string before = ReadFile(path);
    s = folder.Open();
    both = synced;
    for (int i = 100; i < 300; i++)
        Put(s, std::to_string(i),
            both[std::to_string(i)] = std::string(900, 'b'));
    Put(s, "large", both["large"] = std::string(20000, 'c'));
    EXPECT_EQ(s->engine->sync(s), DYN_OK);
    s->engine->close(s);
    const std::string after = ReadFile(path);
    ASSERT_GT(after.size(), before.size());

    for (int round = 0; round < 60; round++) {
        std::string torn = before;
        size_t changed = 0;

        torn.resize(after.size(), '\0');
        for (size_t at = kMetaPages * kPage; at < after.size(); at += kPage) {
            const size_t kept = std::min<size_t>(
                prng_below(&random, 3) * prng_below(&random, kPage + 1), kPage);

            changed += torn.compare(at, kept, after, at, kept) != 0;
            torn.replace(at, kept, after, at, kept);
        }
        EXPECT_GT(changed, 5u);
        // In the last round, only the meta pages are left unwritten.
        if (round == 59)
            torn = before.substr(0, kMetaPages * kPage) +
                   after.substr(kMetaPages * kPage);
        std::ofstream(path, std::ios::binary) << torn;
        s = folder.Open();
        EXPECT_EQ(Contents(s), synced) << round;
        // The recovered store must accept new writes.
        Put(s, "large", "d");
        EXPECT_EQ(s->engine->sync(s), DYN_OK);
        s->engine->close(s);
        s = folder.Open();
        EXPECT_EQ(Get(s, "large"), "d");
        EXPECT_EQ(Contents(s).size(), synced.size() + 1);
        s->engine->close(s);
    }
    std::ofstream(path, std::ios::binary) << after;
    s = folder.Open();
    EXPECT_EQ(Contents(s), both);
    s->engine->close(s);
}

// Checks that opening the store fails with `code` and a message that contains
// `fragment`.
void ExpectOpenFails(const char *folder, size_t size, int code,
                     const std::string &fragment)
{
    store *s = reinterpret_cast<store *>(1);
    int error = 0;

    EXPECT_EQ(store_lmdb(&s, folder, size, &error), code) << error;
    const std::string why = store_error_message(error);
    EXPECT_TRUE(why.contains(fragment)) << why;
    EXPECT_EQ(s, reinterpret_cast<store *>(1));
}

// Two nodes that shared a store would corrupt each other's state.
TEST(StoreOnDisk, CannotBeOpenedTwice)
{
    const Folder folder;
    store *s = folder.Open();

    ExpectOpenFails(folder.Path(), kSize, DYN_EEXIST, "another process");
    EXPECT_EQ(InAnotherProcess([&] {
                  ExpectOpenFails(folder.Path(), kSize, DYN_EEXIST,
                                  "another process");
                  if (testing::Test::HasFailure())
                      _exit(1);
              }),
              0);
    EXPECT_EQ(Put(s, "k", "v"), DYN_OK);
    s->engine->close(s);
    s = folder.Open();
    s->engine->close(s);
}

TEST(StoreOnDisk, SaysWhyAFolderCannotBeUsed)
{
    const Folder folder;
    const std::string file = std::string(folder.Path()) + "/file";

    std::ofstream(file) << "x";
    ExpectOpenFails((file + "s").c_str(), kSize, DYN_EINVAL, "does not exist");
    ExpectOpenFails(file.c_str(), kSize, DYN_EINVAL, "not a folder");
    ExpectOpenFails(folder.Path(), 0, DYN_EINVAL, "size");
    ExpectOpenFails(folder.Path(), size_t(1) << 60, DYN_ENOMEM, "no memory");
    // The failed attempts must leave the folder usable.
    store *s = folder.Open();
    s->engine->close(s);

    const Folder damaged;
    std::ofstream(std::string(damaged.Path()) + "/data.mdb")
        << std::string(100000, 'x');
    ExpectOpenFails(damaged.Path(), kSize, DYN_ECORRUPT, "damaged");
}

TEST(StoreOnDisk, ReportsAReadOnlyFolder)
{
    constexpr uid_t kNobody = 65534;
    constexpr int kStillRoot = 77;
    const Folder folder;

    std::filesystem::permissions(folder.Path(),
                                 std::filesystem::perms::owner_read |
                                     std::filesystem::perms::owner_exec |
                                     std::filesystem::perms::others_read |
                                     std::filesystem::perms::others_exec);
    const int status = InAnotherProcess([&] {
        // Drop privileges, because root ignores file permissions.
        if (geteuid() == 0 && setuid(kNobody) != 0)
            _exit(kStillRoot);
        ExpectOpenFails(folder.Path(), kSize, DYN_EIO, "is not writable");
        if (testing::Test::HasFailure())
            _exit(1);
    });
    if (WIFEXITED(status) && WEXITSTATUS(status) == kStillRoot)
        GTEST_SKIP() << "running as root, and cannot switch to another user";
    EXPECT_EQ(status, 0);
}

// A failed write also discards the unsynced writes, so every later call must
// fail.
TEST(StoreOnDisk, FailsAllCallsOnceFull)
{
    const Folder folder;
    store *s = folder.Open(1 << 20);
    int rv = DYN_OK;

    EXPECT_EQ(s->error, 0);
    Put(s, "synced", "v");
    EXPECT_EQ(s->engine->sync(s), DYN_OK);
    for (int i = 0; i < 100 && rv == DYN_OK; i++)
        rv = Put(s, std::to_string(i), std::string(50000, 'v'));
    EXPECT_EQ(rv, DYN_EIO);
    const std::string why = store_error_message(s->error);
    EXPECT_TRUE(why.contains("is full")) << why;
    EXPECT_EQ(Get(s, "synced"), "DYN_EIO");
    EXPECT_EQ(Put(s, "k", "v"), DYN_EIO);
    EXPECT_EQ(Remove(s, "k"), DYN_EIO);
    EXPECT_EQ(s->engine->sync(s), DYN_EIO);
    s->engine->close(s);
    s = folder.Open(1 << 20);
    EXPECT_EQ(Contents(s), (Map{{"synced", "v"}}));
    s->engine->close(s);
}

} // namespace
