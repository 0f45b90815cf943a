// md5_test.cc: tests the caching md5 that student code calls in an explorer.
#include <gtest/gtest.h>

#include <cstring>
#include <string>

extern "C" {
#include "dynamo/hash.h"

struct digest host_md5(struct slice bytes);
}

namespace judge
{
namespace
{

TEST(DirectMd5, MatchesMd5WithAndWithoutCacheHits)
{
    // Hash more distinct inputs than the cache holds, twice each, with sizes
    // from 0 to 39 bytes.
    for (unsigned i = 0; i < 40 * 1000; i++) {
        std::string text = std::to_string(i / 2 % 500);

        text.resize(i / 1000);
        const slice bytes = {reinterpret_cast<const uint8_t *>(text.data()),
                             text.size()};
        const digest got = host_md5(bytes), expected = md5(bytes);
        ASSERT_EQ(std::memcmp(&got, &expected, sizeof got), 0) << i;
    }
}

} // namespace
} // namespace judge
