// store_helpers.h: helpers for the tests of the storage engines.
#pragma once

#include "judge/support/contract.h"
#include "kit/slices.h"

extern "C" {
#include "store/errors.h"
#include "store/wal.h"
}

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <map>
#include <sstream>
#include <string>

namespace
{

using Map = std::map<std::string, std::string>;

constexpr size_t kSize = 64 << 20;

int Put(store *s, const std::string &key, const std::string &value)
{
    return s->engine->put(s, Slice(key), Slice(value));
}
int Remove(store *s, const std::string &key)
{
    return s->engine->remove(s, Slice(key));
}
// Returns the value of `key`, or the name of the error.
std::string Get(store *s, const std::string &key)
{
    slice value;
    const int rv = s->engine->get(s, Slice(key), &value);

    return rv == DYN_OK ? Text(value) : dyn_error_name(rv);
}

// Returns the store's contents, and checks that `next` visits the keys in
// strictly ascending order.
Map Contents(store *s)
{
    Map contents;
    std::string last;
    slice key, value;
    int rv;

    while ((rv = s->engine->next(s, Slice(last), &key, &value)) == DYN_OK) {
        EXPECT_LT(last, Text(key));
        last = Text(key);
        contents[last] = Text(value);
    }
    EXPECT_EQ(rv, DYN_ENOENT);
    return contents;
}

// A temporary directory that is deleted recursively by the destructor.
class Folder
{
  public:
    explicit Folder(std::filesystem::path parent = "")
    {
        if (parent.empty())
            parent = std::filesystem::temp_directory_path();
        path_ = parent / "storeXXXXXX";
        if (mkdtemp(path_.data()) == nullptr)
            path_.clear();
    }
    ~Folder()
    {
        std::filesystem::remove_all(path_);
    }
    const char *Path() const
    {
        return path_.c_str();
    }
    store *Open(size_t size = kSize) const
    {
        store *opened = nullptr;
        int error = 0;

        EXPECT_EQ(store_lmdb(&opened, Path(), size, &error), DYN_OK)
            << store_error_message(error);
        return opened;
    }
    // Opens the store behind a write-ahead log.
    store *OpenWal(uint32_t log_size = WAL_SIZE) const
    {
        const store_owner owner = {"test", 1, 1, 1};
        store *opened = nullptr;
        int error = 0;

        EXPECT_EQ(wal_recover(&opened, Open(), Path(), &error), DYN_OK)
            << store_error_message(error);
        EXPECT_EQ(wal_start(opened, &owner, log_size), DYN_OK)
            << store_error_message(opened->error);
        return opened;
    }

  private:
    std::string path_;
};

std::string ReadFile(const std::string &path)
{
    std::ostringstream bytes;

    bytes << std::ifstream(path, std::ios::binary).rdbuf();
    return bytes.str();
}

} // namespace
