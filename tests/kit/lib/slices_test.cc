// slices_test.cc: tests owned slices.
#include "kit/lib/fixture.h"

extern "C" {
#include "lib/slices.h"
}

using Slices = LibraryTest;

TEST_F(Slices, CompareAllBytes)
{
    EXPECT_TRUE(slice_equal({}, Slice("")));
    EXPECT_TRUE(slice_equal(Slice("a\0b"), Slice(Raw("a\0b"))));
    EXPECT_FALSE(slice_equal(Slice("a\0b"), Slice("a\0c")));
    EXPECT_FALSE(slice_equal(Slice("a"), Slice("ab")));
}

TEST_F(Slices, CanBeAssignedAPartOfThemselves)
{
    slice owned = {};

    ASSERT_EQ(slice_assign(&owned, Slice("green")), DYN_OK);
    ASSERT_EQ(slice_assign(&owned, {owned.data + 1, 3}), DYN_OK);
    EXPECT_EQ(Text(owned), "ree");
    slice_free(&owned);
    EXPECT_EQ(owned.data, nullptr);
    EXPECT_EQ(owned.size, 0u);
}

TEST_F(Slices, AreUnchangedIfAllocationFails)
{
    slice owned = {};

    ASSERT_EQ(slice_assign(&owned, Slice("old")), DYN_OK);
    FailEachAllocation([&] {
        EXPECT_EQ(Text(owned), "old");
        return slice_assign(&owned, Slice("new"));
    });
    EXPECT_EQ(Text(owned), "new");
    slice_free(&owned);
}
