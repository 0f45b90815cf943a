// wal_test.cc: tests that the write-ahead log recovers from power failures and
// refuses damaged files.
#include "judge/support/format.h"
#include "kit/store/store_helpers.h"

extern "C" {
#include "dynamo/prng.h"
}

#include <functional>
#include <sys/syscall.h>
#include <unistd.h>

namespace
{

using judge::Format;

// If set, fdatasync calls this function with the file's name instead of syncing
// the file.
std::function<void(const std::string &)> on_fdatasync;

} // namespace

// Overrides the C library's function, for both the log and LMDB.
extern "C" int fdatasync(int file)
{
    if (!on_fdatasync)
        return static_cast<int>(syscall(SYS_fdatasync, file));
    // The callback opens other stores, whose syncs must not call it again.
    const auto callback = std::exchange(on_fdatasync, [](const auto &) {});

    callback(std::filesystem::read_symlink(Format("/proc/self/fd/{}", file))
                 .filename());
    on_fdatasync = callback;
    return 0;
}

namespace
{

using Files = std::map<std::string, std::string>; // contents by name

constexpr uint32_t kLogSize = 16 << 10;
constexpr size_t kSector = 512;
// These tests simulate the disk, so they use a memory file system if possible.
const char *const kFastParent = access("/dev/shm", W_OK) == 0 ? "/dev/shm" : "";

Files ReadFiles(const Folder &folder)
{
    Files files;

    for (const std::string name : {"data.mdb", WAL_FILE})
        if (std::filesystem::exists(folder.Path() + ("/" + name)))
            files[name] = ReadFile(folder.Path() + ("/" + name));
    return files;
}

void WriteFiles(const Folder &folder, const Files &files)
{
    std::filesystem::remove(folder.Path() + std::string("/" WAL_FILE));
    for (const auto &[name, bytes] : files)
        std::ofstream(folder.Path() + ("/" + name), std::ios::binary) << bytes;
}

// Recovers a store from `files`. Returns its contents, or {"error": message}.
Map Recover(const Files &files)
{
    const Folder folder(kFastParent);
    int error = 0;
    store *s = nullptr;

    WriteFiles(folder, files);
    if (wal_recover(&s, folder.Open(), folder.Path(), &error) != DYN_OK) {
        EXPECT_EQ(ReadFiles(folder), files) << "a refused store was modified";
        return {{"error", store_error_message(error)}};
    }
    const Map contents = Contents(s);
    s->engine->close(s);
    return contents;
}

// Runs random writes on a store, and simulates a power failure during and after
// every sync.
class PowerFailures
{
  public:
    int crashes = 0, lost_syncs = 0, surviving_syncs = 0;

    explicit PowerFailures(uint64_t seed) : random_(prng_seeded(seed))
    {
        store *s = folder_.OpenWal(kLogSize);

        s->engine->close(s);
        image_ = ReadFiles(folder_);
    }
    ~PowerFailures()
    {
        on_fdatasync = nullptr;
    }

    // Opens the store, writes to it, and closes it. The store's files are those
    // of a random crash of the previous run.
    void Run()
    {
        WriteFiles(folder_, durable_ = image_);
        synced_ = written_ = image_contents_;
        run_crashes_ = 0;
        on_fdatasync = [this](const std::string &name) {
            Crash();
            Crash();
            durable_[name] = ReadFiles(folder_)[name];
        };
        store *s = folder_.OpenWal(kLogSize);
        for (uint64_t syncs = Below(40); syncs > 0; syncs--) {
            for (uint64_t writes = Below(6); writes > 0; writes--)
                Write(s);
            ASSERT_EQ(s->engine->sync(s), DYN_OK);
            synced_ = written_;
            Crash();
        }
        s->engine->close(s);
        Crash();
    }

  private:
    uint64_t Below(uint64_t bound)
    {
        return prng_below(&random_, bound);
    }

    void Write(store *s)
    {
        const std::string key = Format("key {}", Below(12));

        if (Below(4) == 0) {
            written_.erase(key);
            ASSERT_EQ(Remove(s, key), DYN_OK);
            return;
        }
        // A few values do not fit into the log.
        std::string &value = written_[key] = std::to_string(Below(UINT64_MAX));
        value.resize(Below(Below(50) == 0 ? 2 * kLogSize : 700), 'v');
        ASSERT_EQ(Put(s, key, value), DYN_OK);
    }

    // Returns the contents of a file after a power failure. Each sector that
    // has not been synced may be new, old or garbage, in any combination.
    std::string Tear(const std::string &name, std::string bytes)
    {
        // LMDB writes its two meta pages synchronously.
        const size_t first = name == WAL_FILE ? 0 : 2 * size_t(getpagesize());
        const uint64_t one_in = 1 + Below(8);
        std::string old = durable_[name];

        old.resize(bytes.size());
        for (size_t at = first; at < bytes.size(); at += kSector) {
            if (bytes.compare(at, kSector, old, at, kSector) == 0 ||
                Below(one_in) != 0)
                continue;
            if (Below(3) == 0)
                bytes[at + Below(kSector)] ^= static_cast<char>(1 + Below(255));
            else
                bytes.replace(at, kSector, old, at, kSector);
        }
        return bytes;
    }

    // The store must recover the data of the last completed sync, or of the
    // sync in progress.
    void Crash()
    {
        Files files = ReadFiles(folder_);

        for (auto &[name, bytes] : files)
            bytes = Tear(name, bytes);
        const Map found = Recover(files);
        ASSERT_TRUE(found == synced_ || found == written_)
            << "crash " << crashes << " "
            << (found.contains("error") ? found.at("error") : "");
        crashes++;
        lost_syncs += found != written_;
        surviving_syncs += found != synced_;
        if (Below(++run_crashes_) == 0) {
            image_ = files;
            image_contents_ = found;
        }
    }

    prng random_;
    const Folder folder_{kFastParent};
    Files durable_, image_;
    Map synced_, written_, image_contents_;
    uint64_t run_crashes_ = 0;
};

TEST(WriteAheadLog, SurvivesPowerFailures)
{
    const char *const given = std::getenv("SEED");
    const uint64_t seed =
        given != nullptr ? std::strtoull(given, nullptr, 0) : 1;
    SCOPED_TRACE(Format("SEED={}", seed));
    PowerFailures failures(seed);

    while (failures.crashes < 4000 && !HasFailure())
        failures.Run();
    EXPECT_GT(failures.lost_syncs, 300);
    EXPECT_GT(failures.surviving_syncs, 300);
}

// Returns the files of a store that has crashed after `syncs` syncs. Each sync
// writes one key, and its record takes up one sector.
Files CrashedStore(int syncs)
{
    const Folder folder(kFastParent);
    store *s = folder.OpenWal(kLogSize);

    for (int i = 0; i < syncs; i++) {
        Put(s, std::to_string(i), "value");
        s->engine->sync(s);
    }
    const Files files = ReadFiles(folder);
    s->engine->close(s);
    return files;
}

void ExpectRefused(const Files &files, const std::string &fragment)
{
    const std::string error = Recover(files)["error"];

    EXPECT_TRUE(error.contains(fragment)) << error;
}

TEST(WriteAheadLog, RefusesDamageBeforeTheLastRecord)
{
    const Files intact = CrashedStore(3);
    const size_t size = WAL_HEADER_SIZE + WAL_WRITE_HEADER_SIZE + 1 + 5;

    ASSERT_EQ(Recover(intact).size(), 3u);
    for (size_t record = 0; record < 3; record++)
        for (size_t at = 0; at < size; at++) {
            Files files = intact;

            files[WAL_FILE][record * kSector + at] ^= 0x10;
            if (record < 2)
                ExpectRefused(files, "committed writes are missing");
            else
                EXPECT_EQ(Recover(files),
                          (Map{{"0", "value"}, {"1", "value"}}));
        }
}

TEST(WriteAheadLog, RefusesALogThatIsMissingOrForeign)
{
    Files files = CrashedStore(3);

    files[WAL_FILE].resize(kLogSize - 1);
    ExpectRefused(files, "missing or truncated");
    files.erase(WAL_FILE);
    ExpectRefused(files, "missing or truncated");
    files[WAL_FILE] = CrashedStore(3)[WAL_FILE];
    ExpectRefused(files, "belong to different stores");
    // A log must not be discarded just because the data file has been emptied.
    const Folder empty(kFastParent);
    store *s = empty.Open();
    s->engine->close(s);
    files["data.mdb"] = ReadFiles(empty)["data.mdb"];
    ExpectRefused(files, "data.mdb is empty");
}

TEST(WriteAheadLog, RefusesADataFileThatIsOlderThanTheLog)
{
    const Folder folder(kFastParent);
    store *s = folder.OpenWal(kLogSize);
    const std::string old = ReadFiles(folder)["data.mdb"];

    for (size_t i = 0; i < kLogSize / kSector + 3; i++) {
        Put(s, "key", std::to_string(i));
        s->engine->sync(s);
    }
    Files files = ReadFiles(folder);
    s->engine->close(s);
    files["data.mdb"] = old;
    ExpectRefused(files, "committed writes are missing");
}

TEST(WriteAheadLog, OpensAStoreWithoutACheckpoint)
{
    const Folder folder;
    store *s = folder.Open();

    Put(s, "old", "1");
    s->engine->sync(s);
    s->engine->close(s);
    s = folder.OpenWal(kLogSize);
    Put(s, "new", "2");
    EXPECT_EQ(Contents(s), (Map{{"new", "2"}, {"old", "1"}}));
    s->engine->close(s);
    // After a clean shutdown, data.mdb alone holds all the data.
    EXPECT_EQ(ReadFiles(folder).count(WAL_FILE), 0u);
    s = folder.Open();
    EXPECT_EQ(Get(s, "new"), "2");
    s->engine->close(s);
}

} // namespace
