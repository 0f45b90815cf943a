// forwards_test.cc: tests the duplicate table.
#include "kit/lib/fixture.h"

extern "C" {
#include "dynamo/coordinator.h"
#include "lib/forward_table.h"
}

class Forwards : public LibraryTest
{
  protected:
    ~Forwards() override
    {
        forward_table_clear(&table_);
    }

    forward_state StateOf(forward_id id)
    {
        return forwards_lookup(&table_, env_, id, &code_);
    }

    forward_table table_ = {};
    int code_ = DYN_OK;
};

TEST_F(Forwards, RememberEachSendersResults)
{
    EXPECT_EQ(StateOf({2, 7}), FORWARD_NEW);
    FailEachAllocation([&] { return forwards_begin(&table_, env_, {2, 7}); });
    EXPECT_EQ(StateOf({2, 7}), FORWARD_RUNNING);
    forwards_end(&table_, {2, 7}, DYN_ERANGE);
    EXPECT_EQ(StateOf({2, 7}), FORWARD_DONE);
    EXPECT_EQ(code_, DYN_ERANGE);
    EXPECT_EQ(StateOf({2, 6}), FORWARD_NEW);
    EXPECT_EQ(StateOf({3, 7}), FORWARD_NEW);
}

TEST_F(Forwards, KeepTheHighestNumberAcrossACrash)
{
    (void)forwards_begin(&table_, env_, {2, 7});
    (void)forwards_begin(&table_, env_, {2, 5});
    forward_table_clear(&table_);
    EXPECT_EQ(Stored(Raw("o\0\0\0\2")), Raw("\0\0\0\0\0\0\0\7"));
    EXPECT_EQ(StateOf({2, 7}), FORWARD_FORGOTTEN);
    EXPECT_EQ(StateOf({2, 8}), FORWARD_NEW);
}

TEST_F(Forwards, EvictTheLowestNumber)
{
    for (uint64_t i = 1; i <= FORWARDS_KEPT + 1; i++)
        (void)forwards_begin(&table_, env_, {2, 10 * i});
    EXPECT_EQ(StateOf({2, 10}), FORWARD_FORGOTTEN);
    EXPECT_EQ(StateOf({2, 15}), FORWARD_FORGOTTEN);
    EXPECT_EQ(StateOf({2, 20}), FORWARD_RUNNING);
    EXPECT_EQ(StateOf({2, 25}), FORWARD_NEW);
}
