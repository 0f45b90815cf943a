// counter_test.cc: tests durable counters.
#include "kit/lib/fixture.h"

extern "C" {
#include "lib/counter.h"
}

using Counters = LibraryTest;

TEST_F(Counters, StartAtZero)
{
    uint64_t value = 7;

    EXPECT_EQ(counter_load(env_, "n", &value), DYN_OK);
    EXPECT_EQ(value, 0u);
}

TEST_F(Counters, UseTheReleasedEncoding)
{
    uint64_t value = 0;

    ASSERT_EQ(counter_save(env_, "n", 0xff02030405060700), DYN_OK);
    EXPECT_EQ(Stored("n"), Raw("\xff\2\3\4\5\6\7\0"));
    EXPECT_EQ(counter_load(env_, "n", &value), DYN_OK);
    EXPECT_EQ(value, 0xff02030405060700);
}

TEST_F(Counters, RejectOtherData)
{
    uint64_t value;

    for (const size_t size : {0, 7, 9}) {
        (void)env_put(env_, Slice("n"), Slice(std::string(size, 'x')));
        EXPECT_EQ(counter_load(env_, "n", &value), DYN_ECORRUPT);
    }
}
