// encoding_text_test.cc: tests that reports decode the labs' encodings, and
// fall back to hex for anything else.
#include "judge/support/encoding_text.h"

#include "judge/support/bytes.h"

extern "C" {
#include "dynamo/view.h"
}

#include <gtest/gtest.h>

namespace judge
{
namespace
{

std::string Sized(const std::string &bytes)
{
    return BigEndian(bytes.size(), 4) + bytes;
}

// Encodes the clock <5:4>.
std::string EncodedClock(uint64_t timestamp = 1000)
{
    return BigEndian(1, 4) + BigEndian(5, 4) + BigEndian(4, 8) +
           BigEndian(timestamp, 8);
}

std::string EncodedChange(uint64_t number, int kind, uint64_t weight)
{
    return BigEndian(number, 8) + BigEndian(1, 4) + BigEndian(6, 4) +
           BigEndian(kind, 1) + BigEndian(weight, 4);
}

TEST(EncodingTextTest, DecodesEveryEncoding)
{
    const std::string one = BigEndian(1, 4), md5(16, '\xab');
    const std::string view = BigEndian(2, 4) + EncodedChange(1, VIEW_JOIN, 3) +
                             EncodedChange(2, VIEW_LEAVE, 0);

    EXPECT_EQ(ShowBytes(EncodedClock()), "24 bytes: <5:4>");
    EXPECT_EQ(ShowBytes(EncodedClock() + md5),
              "40 bytes: <5:4> and a checksum");
    EXPECT_EQ(ShowBytes(one + Sized(EncodedClock()) + Sized("a\n")),
              "38 bytes: <5:4> a\\x0a");
    EXPECT_EQ(ShowBytes(Sized(EncodedClock()) + one + BigEndian(5, 4) +
                        BigEndian(4, 8) + Sized("")),
              "48 bytes: (5, 4) '' of <5:4>");
    EXPECT_EQ(ShowBytes(view),
              "46 bytes: [1 by 1: 6 joins, weight 3; 2 by 1: 6 leaves]");
    EXPECT_EQ(ViewText(view, 1), "[2 changes, ending with 2 by 1: 6 leaves]");
    EXPECT_EQ(ShowBytes("L" + BigEndian(1, 2) + BigEndian(3, 2) + "tea" + md5),
              "24 bytes: 1 key: tea");
    EXPECT_EQ(ShowBytes(BigEndian(0, 4)), "4 bytes: no entries");
}

TEST(EncodingTextTest, MarksATruncatedValue)
{
    const std::string set = BigEndian(1, 4) + Sized(EncodedClock());
    const std::string shown(40, 'a');

    EXPECT_EQ(VersionSetText(set + Sized(shown)), "<5:4> " + shown);
    EXPECT_EQ(VersionSetText(set + Sized(shown + "b")),
              "<5:4> " + shown + "...");
}

TEST(EncodingTextTest, ShowsInvalidEncodingsInHex)
{
    EXPECT_EQ(ShowBytes(EncodedClock().substr(0, 9)),
              "9 bytes 00000001 00000005 00");
    EXPECT_EQ(ShowBytes(std::string(4, '\xff')), "4 bytes ffffffff");
    EXPECT_FALSE(AnyEncodingText(EncodedClock() + "x"));
}

TEST(EncodingTextTest, ShowExactlyDistinguishesHiddenFields)
{
    EXPECT_EQ(ShowBytes(EncodedClock(1)), ShowBytes(EncodedClock(2)));
    EXPECT_NE(ShowExactly(EncodedClock(1)), ShowExactly(EncodedClock(2)));
}

} // namespace
} // namespace judge
