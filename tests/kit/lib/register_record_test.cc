// register_record_test.cc: tests the register's stored records.
#include "kit/lib/fixture.h"

extern "C" {
#include "lib/register_record.h"
}

using Records = LibraryTest;

TEST_F(Records, UseTheReleasedEncoding)
{
    record loaded = {};

    FailEachAllocation([&] {
        return record_save(env_, Slice("a\0b"), {{258, 3}, Slice("tea")});
    });
    EXPECT_EQ(Stored(Raw("ka\0b")), Raw("\0\0\0\0\0\0\1\2\0\0\0\3tea"));
    ASSERT_EQ(record_load(env_, Slice("a\0b"), &loaded), DYN_OK);
    EXPECT_EQ(loaded.version.counter, 258u);
    EXPECT_EQ(loaded.version.writer, 3u);
    EXPECT_EQ(Text(loaded.value), "tea");
}

TEST_F(Records, DistinguishEmptyValuesFromMissingKeys)
{
    record loaded = {};

    ASSERT_EQ(record_save(env_, Slice("empty"), {{1, 1}, {}}), DYN_OK);
    ASSERT_EQ(record_load(env_, Slice("empty"), &loaded), DYN_OK);
    EXPECT_EQ(loaded.version.counter, 1u);
    ASSERT_EQ(record_load(env_, Slice("missing"), &loaded), DYN_OK);
    EXPECT_EQ(loaded.version.counter, 0u);
}

TEST_F(Records, RejectInvalidSizes)
{
    const std::string key(KEY_SIZE_MAX, 'k'), value(VALUE_SIZE_MAX, 'v');
    record loaded;

    EXPECT_EQ(record_save(env_, Slice(key), {{}, Slice(value)}), DYN_OK);
    EXPECT_EQ(record_save(env_, Slice(key), {{}, Slice(value + "v")}),
              DYN_EINVAL);
    EXPECT_EQ(record_save(env_, Slice(key + "k"), {}), DYN_EINVAL);
    EXPECT_EQ(record_load(env_, {}, &loaded), DYN_EINVAL);
    (void)env_put(env_, Slice("kx"), Slice("eleven byte"));
    EXPECT_EQ(record_load(env_, Slice("x"), &loaded), DYN_ECORRUPT);
}
