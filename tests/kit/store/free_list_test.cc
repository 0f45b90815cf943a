// free_list_test.cc: tests that a store opens only if its free list is intact.
#include "kit/store/store_helpers.h"

#include <cstring>
#include <lmdb.h>
#include <random>
#include <vector>

namespace
{

// A closed store whose free list has a branch page and overflow pages.
class FreeList : public testing::Test
{
  protected:
    // The offsets of a record's key and value in the file.
    struct Record {
        size_t key, value, count;
    };

    void SetUp() override
    {
        MDB_env *env;
        MDB_txn *reader;
        MDB_stat tree;

        ASSERT_EQ(mdb_env_create(&env), 0);
        mdb_env_set_mapsize(env, kMapSize);
        ASSERT_EQ(
            mdb_env_open(env, folder_.Path(), MDB_NOTLS | MDB_NOSYNC, 0600), 0);
        mdb_env_stat(env, &tree);
        // While this snapshot is open, each commit adds a record to the list.
        ASSERT_EQ(mdb_txn_begin(env, nullptr, MDB_RDONLY, &reader), 0);
        for (size_t i = 0; i < tree.ms_psize / 40; i++)
            Commit(env, "key " + std::to_string(i), i % 9 == 0 ? 9000 : 300);
        Commit(env, "large", size_t{tree.ms_psize} * tree.ms_psize / 12);
        Commit(env, "large", 1);
        mdb_txn_reset(reader);
        ASSERT_EQ(mdb_txn_renew(reader), 0);
        FindRecords(reader, tree.ms_psize);
        mdb_stat(reader, kFreeList, &tree);
        mdb_txn_abort(reader);
        mdb_env_close(env);
        ASSERT_GT(tree.ms_branch_pages, 0u);
        ASSERT_GT(tree.ms_overflow_pages, 0u);
    }

    // Returns the result of opening the store while the word at `at` is XORed
    // with `mask`.
    int OpenWithFlip(size_t at, size_t mask) const
    {
        store *opened;
        int error;

        Flip(at, mask);
        const int rv = store_lmdb(&opened, folder_.Path(), kMapSize, &error);
        if (rv == DYN_OK)
            opened->engine->close(opened);
        Flip(at, mask);
        return rv;
    }

    std::vector<Record> records_;

  private:
    static constexpr MDB_dbi kFreeList = 0;
    static constexpr size_t kMapSize = 1 << 30;

    static void Commit(MDB_env *env, std::string key, size_t size)
    {
        std::string value(size, 'v');
        MDB_val name = {key.size(), key.data()}, content = {size, value.data()};
        MDB_txn *txn;
        MDB_dbi entries;

        ASSERT_EQ(mdb_txn_begin(env, nullptr, 0, &txn), 0);
        ASSERT_EQ(mdb_dbi_open(txn, nullptr, 0, &entries), 0);
        ASSERT_EQ(mdb_put(txn, entries, &name, &content, 0), 0);
        ASSERT_EQ(mdb_txn_commit(txn), 0);
    }

    // Converts an address in LMDB's map to a file offset, using the page number
    // in the page's header.
    static size_t OffsetOf(const void *address, size_t page_size)
    {
        const size_t in_page = reinterpret_cast<uintptr_t>(address) % page_size;

        return Word(static_cast<const char *>(address) - in_page) * page_size +
               in_page;
    }

    static size_t Word(const void *address)
    {
        size_t word;

        std::memcpy(&word, address, sizeof word);
        return word;
    }

    void FindRecords(MDB_txn *txn, size_t page_size)
    {
        MDB_cursor *cursor;
        MDB_val key, value;

        ASSERT_EQ(mdb_cursor_open(txn, kFreeList, &cursor), 0);
        while (mdb_cursor_get(cursor, &key, &value, MDB_NEXT) == 0)
            records_.push_back({OffsetOf(key.mv_data, page_size),
                                OffsetOf(value.mv_data, page_size),
                                Word(value.mv_data)});
        mdb_cursor_close(cursor);
    }

    void Flip(size_t at, size_t mask) const
    {
        std::fstream file(folder_.Path() + std::string("/data.mdb"));
        char bytes[sizeof mask];

        file.seekg(static_cast<std::streamoff>(at)).read(bytes, sizeof bytes);
        mask ^= Word(bytes);
        std::memcpy(bytes, &mask, sizeof mask);
        file.seekp(static_cast<std::streamoff>(at)).write(bytes, sizeof bytes);
    }

    const Folder folder_;
};

TEST_F(FreeList, RefusesFlippedKeysCountsAndPageNumbers)
{
    EXPECT_EQ(OpenWithFlip(0, 0), DYN_OK);
    // Skip the first record, because lowering its key keeps the keys in order.
    for (size_t i = 1; i < records_.size(); i++) {
        const auto [key, value, count] = records_[i];
        const size_t mask = size_t{1} << (i % 13 == 12 ? 40 : i % 13);

        for (const size_t at : {key, value, value + sizeof(size_t),
                                value + count * sizeof(size_t)})
            ASSERT_EQ(OpenWithFlip(at, mask), DYN_ECORRUPT) << i << " " << at;
    }
}

// The masks reach live branch, leaf and overflow pages of both trees.
TEST_F(FreeList, RefusesAnyOtherPageNumber)
{
    for (size_t mask = 1; mask < 2048; mask++)
        ASSERT_EQ(OpenWithFlip(records_[0].value + sizeof(size_t), mask),
                  DYN_ECORRUPT)
            << mask;
}

TEST(IntactFreeList, SurvivesDeletionsLargeValuesAndAFullMap)
{
    const Folder folder;
    std::mt19937 random(1);
    int times_full = 0;

    for (int round = 0; round < 30; round++) {
        store *s = folder.Open(2 << 20);
        int rv = DYN_OK;

        ASSERT_NE(s, nullptr) << round;
        for (int i = 0; i < 200 && rv == DYN_OK; i++) {
            const std::string key = std::to_string(random() % 300);
            const size_t size = random() % (i % 16 == 0 ? 200'000 : 1000);

            rv = round % 3 == 2 ? Remove(s, key)
                                : Put(s, key, std::string(size, 'v'));
        }
        times_full += s->engine->sync(s) != DYN_OK;
        s->engine->close(s);
    }
    EXPECT_GT(times_full, 0);
}

} // namespace
