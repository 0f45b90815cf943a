// utf8_test.cc: tests that truncated and serialized text is valid UTF-8.
#include "consistency/history.h"
#include "judge/support/columns.h"
#include "judge/support/json_text.h"

#include <gtest/gtest.h>

namespace judge
{
namespace
{

TEST(Utf8, AbbreviationKeepsEightCharacters)
{
    EXPECT_EQ(Abbreviated("a \"0123456789...(70 bytes)\" b...("),
              "a \"01234567...(70 bytes)\" b...(");
    EXPECT_EQ(Abbreviated("...( 日本語...("), "...( 日本語...(");
    EXPECT_EQ(Abbreviated("aéééééééé...("), "aééééééé...(");
}

TEST(Utf8, QuotingDoesNotSplitACharacter)
{
    for (std::string text : {"", "a", "aa"}) {
        while (text.size() < 1000)
            text += "語";
        EXPECT_TRUE(Quoted(text).contains("語...(")) << Quoted(text);
    }
}

TEST(Utf8, JsonReplacesInvalidBytes)
{
    const nlohmann::json text = "é\xff";

    EXPECT_EQ(JsonText(text), "\"é\xef\xbf\xbd\"");
    EXPECT_EQ(JsonText(text, JsonCharset::Ascii), R"("\u00e9\ufffd")");
}

} // namespace
} // namespace judge
