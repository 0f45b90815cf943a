#include "cluster/node_store.h"

#include "judge/support/contract.h"
#include "judge/support/violation.h"

extern "C" {
#include "store/wal_format.h"
}

#include <algorithm>
#include <fcntl.h>
#include <lmdb.h>
#include <memory>
#include <sys/mman.h>
#include <unistd.h>

namespace judge
{
namespace
{

// The prefix of replica entries in the reference solution's store (see
// coordinator.c).
constexpr char kReplicaPrefix = 'k';

void Check(int error, const std::filesystem::path &folder)
{
    if (error != 0)
        throw InfraError(Format("cannot read the store in {}: {}",
                                folder.string(), mdb_strerror(error)));
}

std::string Bytes(const MDB_val &value)
{
    return {static_cast<const char *>(value.mv_data), value.mv_size};
}

void ReadAll(MDB_txn *txn, const std::filesystem::path &folder,
             Content *content)
{
    MDB_dbi dbi;
    MDB_cursor *opened = nullptr;
    MDB_val key, value;

    Check(mdb_dbi_open(txn, nullptr, 0, &dbi), folder);
    Check(mdb_cursor_open(txn, dbi, &opened), folder);
    const std::unique_ptr<MDB_cursor, void (*)(MDB_cursor *)> cursor(
        opened, mdb_cursor_close);
    int error;
    while ((error = mdb_cursor_get(opened, &key, &value, MDB_NEXT)) == 0)
        content->emplace(Bytes(key), Bytes(value));
    if (error != MDB_NOTFOUND)
        Check(error, folder);
}

// Verifies and removes the entries' trailers. Stores in formats 1 and 2 have
// none, and are recognized as in store/lmdb.c.
void RemoveTrailers(const std::filesystem::path &folder, Content *content)
{
    const auto checkpoint =
        content->find(std::string(View(wal_checkpoint_key())));
    const auto is_intact = [](const auto &entry) {
        slice stored = Slice(entry.second);

        return entry_decode(Slice(entry.first), &stored);
    };

    if (checkpoint != content->end()
            ? wal_checkpoint_is_format_2(Slice(checkpoint->second))
            : std::ranges::none_of(*content, is_intact))
        return;
    for (auto &entry : *content) {
        if (!is_intact(entry))
            throw InfraError("cannot read the store in " + folder.string() +
                             ": an entry does not match its checksum");
        entry.second.resize(entry.second.size() - ENTRY_TRAILER_SIZE);
    }
}

// Replaces the checkpoint entry in `content` with the writes that follow it in
// the log.
void ReplayLog(const std::filesystem::path &path, Content *content)
{
    const auto entry =
        content->extract(std::string(View(wal_checkpoint_key())));
    wal_apply *const apply = [](void *context, slice key, const slice *value) {
        Content &into = *static_cast<Content *>(context);

        if (value != nullptr)
            into[std::string(View(key))] = View(*value);
        else
            into.erase(std::string(View(key)));
        return true;
    };
    wal_checkpoint checkpoint;

    if (!entry || !wal_checkpoint_decode(&checkpoint, Slice(entry.mapped())))
        return;
    const int file = open(path.c_str(), O_RDONLY | O_CLOEXEC);
    if (file < 0)
        return; // the store was shut down cleanly
    const off_t end = lseek(file, 0, SEEK_END);
    const size_t size = static_cast<size_t>(std::max<off_t>(end, 0));
    void *const log = mmap(nullptr, size, PROT_READ, MAP_PRIVATE, file, 0);

    close(file);
    if (log == MAP_FAILED)
        return;
    (void)wal_replay({static_cast<const uint8_t *>(log), size}, &checkpoint,
                     apply, content);
    munmap(log, size);
}

} // namespace

// LMDB lets several processes open the same environment, and a reader sees the
// last committed transaction. Only the node runtime insists on exclusive access
// to a store.
Content ReadStore(const std::filesystem::path &folder)
{
    MDB_env *opened = nullptr;
    Content content;

    if (!std::filesystem::exists(folder / "data.mdb"))
        return content;
    Check(mdb_env_create(&opened), folder);
    const std::unique_ptr<MDB_env, void (*)(MDB_env *)> env(opened,
                                                            mdb_env_close);
    Check(mdb_env_open(opened, folder.c_str(), MDB_RDONLY | MDB_NOTLS, 0),
          folder);
    // After a checkpoint, the node overwrites the log, so start again if there
    // has been one in the meantime.
    for (bool current = false; !current;) {
        MDB_txn *raw_txn = nullptr;
        MDB_envinfo info;

        Check(mdb_txn_begin(opened, nullptr, MDB_RDONLY, &raw_txn), folder);
        const std::unique_ptr<MDB_txn, void (*)(MDB_txn *)> txn(raw_txn,
                                                                mdb_txn_abort);
        content.clear();
        ReadAll(raw_txn, folder, &content);
        RemoveTrailers(folder, &content);
        ReplayLog(folder / WAL_FILE, &content);
        Check(mdb_env_info(opened, &info), folder);
        current = info.me_last_txnid == mdb_txn_id(raw_txn);
    }
    return content;
}

Content ReplicaEntriesIn(const Content &store)
{
    Content replicas;

    for (const auto &[store_key, set] : store)
        if (store_key[0] == kReplicaPrefix)
            replicas.emplace(store_key.substr(1), set);
    return replicas;
}

} // namespace judge
