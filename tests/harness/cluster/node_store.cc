#include "harness/cluster/node_store.h"

#include "harness/base/violation.h"

#include <lmdb.h>
#include <memory>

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
        throw InfraError("cannot read the store in " + folder.string() + ": " +
                         mdb_strerror(error));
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

} // namespace

// LMDB lets several processes open the same environment, and a reader sees the
// last committed transaction. Only the node runtime insists on exclusive access
// to a store.
Content ReadStore(const std::filesystem::path &folder)
{
    MDB_env *opened = nullptr;
    MDB_txn *raw_txn = nullptr;
    Content content;

    if (!std::filesystem::exists(folder / "data.mdb"))
        return content;
    Check(mdb_env_create(&opened), folder);
    const std::unique_ptr<MDB_env, void (*)(MDB_env *)> env(opened,
                                                            mdb_env_close);
    Check(mdb_env_open(opened, folder.c_str(), MDB_RDONLY | MDB_NOTLS, 0),
          folder);
    Check(mdb_txn_begin(opened, nullptr, MDB_RDONLY, &raw_txn), folder);
    const std::unique_ptr<MDB_txn, void (*)(MDB_txn *)> txn(raw_txn,
                                                            mdb_txn_abort);
    ReadAll(raw_txn, folder, &content);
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
