// context_test.cc: tests the encoding of contexts.
#include "kit/lib/fixture.h"

extern "C" {
#include "lib/context.h"
#include "lib/slices.h"
}

using Contexts = LibraryTest;

TEST_F(Contexts, DecodeOnlyUnmodifiedAndForTheSameKey)
{
    vclock *clock;
    slice context = {};

    ASSERT_EQ(context_decode(Slice("key"), {}, &clock), DYN_OK);
    FailEachAllocation(
        [&] { return context_encode(Slice("key"), clock, &context); });
    vclock_close(clock);
    ASSERT_EQ(context_decode(Slice("key"), context, &clock), DYN_OK);
    vclock_close(clock);
    EXPECT_EQ(context_decode(Slice("kez"), context, &clock), DYN_ECORRUPT);
    for (size_t i = 1; i < context.size; i++) {
        std::string flipped = Text(context);

        flipped[i] ^= 1;
        for (const slice bad : {Slice(flipped), slice{context.data, i}})
            EXPECT_EQ(context_decode(Slice("key"), bad, &clock), DYN_ECORRUPT);
    }
    slice_free(&context);
}
