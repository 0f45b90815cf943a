// damage_test.cc: tests that no read returns or hides a damaged entry.
#include "kit/store/store_helpers.h"

extern "C" {
#include "store/crc32c.h"
}

namespace
{

TEST(Crc32c, MatchesTheExamplesOfRfc3720)
{
    std::string ascending;

    while (ascending.size() < 32)
        ascending += static_cast<char>(ascending.size());
    EXPECT_EQ(crc32c(0, Slice(std::string(32, '\0'))), 0x8a9136aau);
    EXPECT_EQ(crc32c(0, Slice(std::string(32, '\xff'))), 0x62a8ab43u);
    for (size_t cut = 0; cut <= ascending.size(); cut++)
        for (const auto function : {crc32c, crc32c_portable})
            EXPECT_EQ(function(function(0, Slice(ascending.substr(0, cut))),
                               Slice(ascending.substr(cut))),
                      0x46dd794eu);
}

// An open store with several leaf pages, whose file is then modified.
class DamagedStore : public testing::Test
{
  protected:
    DamagedStore()
    {
        for (int i = 100; i < 200; i++) {
            const std::string number = std::to_string(i);

            intact_["key " + number] = "value " + number + std::string(99, '.');
        }
        intact_["large"] = std::string(9000, '.') + "its end";
        for (const auto &[key, value] : intact_)
            Put(store_, key, value);
        store_->engine->sync(store_);
        file_ = ReadFile(path_);
    }
    ~DamagedStore() override
    {
        store_->engine->close(store_);
    }

    void Overwrite(size_t at, const std::string &bytes) const
    {
        std::fstream file(path_, std::ios::in | std::ios::out);

        file.seekp(static_cast<std::streamoff>(at)) << bytes;
    }

    // Returns the number of gets that fail. The others must be correct.
    size_t FailedGets() const
    {
        size_t failed = 0;

        for (const auto &[key, value] : intact_) {
            const std::string found = Get(store_, key);

            if (found != "DYN_EIO")
                EXPECT_EQ(found, value) << key;
            else
                failed++;
        }
        return failed;
    }

    // Returns true if a scan fails. Until then, it must skip no entry.
    bool ScanFails() const
    {
        slice key = {nullptr, 0}, value;

        for (const auto &[expected_key, expected_value] : intact_) {
            const int rv = store_->engine->next(store_, key, &key, &value);

            if (rv != DYN_OK)
                return rv == DYN_EIO;
            EXPECT_EQ(Text(key), expected_key);
            EXPECT_EQ(Text(value), expected_value);
        }
        return false;
    }

    const Folder folder_;
    const std::string path_ = folder_.Path() + std::string("/data.mdb");
    store *store_ = folder_.Open();
    std::string file_;
    Map intact_;
};

TEST_F(DamagedStore, DetectsEveryFlippedBitOfAnEntry)
{
    const std::string entry = "key 150" + intact_["key 150"];
    const size_t start = file_.find(entry); // a split may leave a second copy

    ASSERT_NE(start, std::string::npos);
    for (size_t at = start; at < start + entry.size() + ENTRY_TRAILER_SIZE;
         at++) {
        for (int bit = 0; bit < 8; bit++) {
            Overwrite(at, {static_cast<char>(file_[at] ^ 1 << bit)});
            ASSERT_EQ(Get(store_, "key 150"), "DYN_EIO") << at - start;
            ASSERT_TRUE(store_error_is_damage(store_->error));
            ASSERT_TRUE(ScanFails());
        }
        Overwrite(at, {file_[at]});
    }
    EXPECT_EQ(FailedGets(), 0u);
}

TEST_F(DamagedStore, DetectsDamageOnAnOverflowPage)
{
    Overwrite(file_.find("its end"), "Its");
    EXPECT_EQ(FailedGets(), 1u);
    EXPECT_TRUE(ScanFails());
}

TEST_F(DamagedStore, DetectsTheValueOfAnotherKey)
{
    const size_t size = intact_["key 151"].size() + ENTRY_TRAILER_SIZE;

    Overwrite(file_.find("value 150"),
              file_.substr(file_.find("value 151"), size));
    EXPECT_EQ(Get(store_, "key 150"), "DYN_EIO");
}

// This includes the keys on the branch page, which have no checksums. Damage to
// any key can send a search the wrong way.
TEST_F(DamagedStore, NeverReportsAnEntryAsMissing)
{
    size_t keys = 0;

    for (size_t at = 0; (at = file_.find("key 1", at + 1)) != file_.npos;) {
        for (const size_t digit : {at + 4, at + 5, at + 6})
            for (const int change : {-1, 1}) {
                SCOPED_TRACE(file_.substr(at, 7));
                Overwrite(digit, {static_cast<char>(file_[digit] + change)});
                const bool failed = FailedGets() > 0;
                EXPECT_EQ(ScanFails(), failed);
                Overwrite(digit, {file_[digit]});
            }
        keys++;
    }
    EXPECT_GT(keys, intact_.size());
}

} // namespace
