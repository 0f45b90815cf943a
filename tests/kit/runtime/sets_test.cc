// sets_test.cc: tests that SETs of the same key are serialized, with a timeout.
#include <gtest/gtest.h>
#include <string>

extern "C" {
#include "runtime/sets.h"
}

namespace judge
{
namespace
{

class Sets : public testing::Test
{
  protected:
    Sets()
    {
        sets_open(&sets_);
    }

    ~Sets() override
    {
        for (pending_response &response : responses_)
            buffer_free(&response.key);
        sets_close(&sets_);
    }

    // Queues a SET and attaches responses_[number] to it.
    void Add(int number, const std::string &value, const std::string &key = "k")
    {
        pending_response &response = responses_[number];

        buffer_add(&response.key, key.data(), key.size());
        ASSERT_TRUE(sets_add(
            &sets_, &response,
            {reinterpret_cast<const uint8_t *>(value.data()), value.size()}));
    }

    bool Waits(int number) const
    {
        return responses_[number].set != nullptr;
    }

    static std::string Value(const set *set)
    {
        if (set == nullptr)
            return "none";
        return {reinterpret_cast<const char *>(set->value.data),
                set->value.size};
    }

    sets sets_;
    pending_response responses_[4] = {};
};

TEST_F(Sets, AreSerializedPerKeyAndTheLastValueWins)
{
    Add(0, "a");
    set *first = sets_next(&sets_, 1, false);
    ASSERT_NE(nullptr, first);
    Add(1, "b");
    Add(2, "c");
    EXPECT_EQ(nullptr, sets_next(&sets_, 2, false));
    Add(3, "x", "other");
    EXPECT_EQ("x", Value(sets_next(&sets_, 2, false)));

    ASSERT_EQ(first, sets_take(&sets_, 1));
    EXPECT_TRUE(sets_put(&sets_, first, {nullptr, 0}));
    EXPECT_EQ(first, sets_next(&sets_, 3, false));
    EXPECT_EQ("a", Value(first));
    sets_finish(&sets_, sets_take(&sets_, 3));
    EXPECT_FALSE(Waits(0));
    EXPECT_TRUE(Waits(1) && Waits(2));
    EXPECT_EQ("c", Value(sets_next(&sets_, 4, false)));
    sets_finish(&sets_, sets_take(&sets_, 4));
    EXPECT_FALSE(Waits(1) || Waits(2));
    EXPECT_TRUE(Waits(3));
}

// A request that the program never replies to must not block its key forever.
TEST_F(Sets, DoNotWaitForAnExpiredSet)
{
    Add(0, "a");
    set *lost = sets_next(&sets_, 1, false);
    Add(1, "b");
    EXPECT_EQ(nullptr, sets_next(&sets_, 2, false));
    lost->submitted_ns -= 60000000000; // backdate by one minute
    Add(2, "c");
    EXPECT_EQ("c", Value(sets_next(&sets_, 2, false)));
    EXPECT_TRUE(Waits(0) && Waits(1));
    sets_finish(&sets_, sets_take(&sets_, 2));
    EXPECT_TRUE(Waits(0));
    EXPECT_FALSE(Waits(1) || Waits(2));

    // The reply finally arrives.
    EXPECT_EQ(lost, sets_take(&sets_, 1));
    sets_finish(&sets_, lost);
    EXPECT_FALSE(Waits(0));
}

} // namespace
} // namespace judge
