// reader_test.cc: tests the trace parser. A trace may come from a run
// that crashed, so errors must give a line number, and strings must be safe to
// print on a terminal.
#include "trace/reader.h"

#include "trace/escapes.h"
#include "trace/event_text.h"

#include <gtest/gtest.h>
#include <stdexcept>

namespace judge
{
namespace
{

const char kFirstLine[] = "{\"trace\":1,\"nodes\":[1,2]}\n";
const char kOpen[] = "{\"i\":0,\"t\":5,\"e\":\"open\",\"n\":1,\"code\":0}\n";

std::string ParseError(const std::string &jsonl)
{
    try {
        ReadTrace(jsonl);
    } catch (const std::runtime_error &error) {
        return error.what();
    }
    ADD_FAILURE() << "the invalid trace was accepted:\n" << jsonl;
    return "";
}

void ExpectRejected(const std::string &jsonl, const std::string &line,
                    const std::string &fragment)
{
    const std::string error_text = ParseError(jsonl);

    EXPECT_TRUE(error_text.contains("line " + line + " ")) << error_text;
    EXPECT_TRUE(error_text.contains(fragment)) << error_text;
}

std::string Event(const std::string &rest)
{
    return std::string(kFirstLine) + kOpen + "{\"i\":1,\"t\":6,\"e\":" + rest +
           "}\n";
}

TEST(TraceReader, ReadsRunAndEvents)
{
    const Trace trace = ReadTrace(
        "{\"trace\":1,\"world\":\"isolated\",\"test\":\"A.B\",\"seed\":"
        "\"0x2a\","
        "\"case\":3,\"program\":\"register\",\"nodes\":[1,7],\"n\":3,\"r\":2,"
        "\"w\":1,\"f\":0,\"lab\":\"lab2\",\"page\":\"p.html\"}\n"
        "{\"i\":0,\"t\":100,\"e\":\"send\",\"n\":1,\"to\":7,\"m\":4,\"kind\":"
        "\"store\",\"operation\":9,\"key\":\"x\",\"version\":\"3.1\","
        "\"value\":\"b\",\"hops\":2}\n"
        "{\"i\":2,\"t\":150,\"e\":\"timer\",\"n\":1,\"timer\":1,\"after_ms\":5,"
        "\"kind\":-2,\"arg\":18446744073709551615}");

    EXPECT_EQ(trace.run.test, "A.B");
    EXPECT_EQ(trace.run.seed, "0x2a");
    EXPECT_EQ(trace.run.case_number, 3u);
    EXPECT_EQ(trace.run.nodes, (std::vector<uint64_t>{1, 7}));
    EXPECT_EQ(trace.run.w, 1u);
    EXPECT_EQ(trace.run.page, "p.html");
    ASSERT_EQ(trace.events.size(), 2u);
    EXPECT_EQ(trace.events[0].label, "store");
    EXPECT_EQ(trace.events[0].to, 7u);
    EXPECT_EQ(trace.events[0].version, "3.1");
    ASSERT_EQ(trace.events[0].others.size(), 1u);
    EXPECT_EQ(trace.events[0].others[0].first, "hops");
    EXPECT_EQ(trace.events[1].number, 2u);
    EXPECT_EQ(trace.events[1].timer_kind, -2);
    EXPECT_EQ(trace.events[1].arg, UINT64_MAX);
    EXPECT_EQ(trace.time_decimals, 3);
}

TEST(TraceReader, ParsesTheTestsClientNumber)
{
    const Trace trace = ReadTrace(
        Event("\"abandon\",\"op\":0,\"client\":18446744073709551615"));

    EXPECT_EQ(trace.events[1].client, -1);
}

TEST(TraceReader, ReportsTheLineOfInvalidJson)
{
    ExpectRejected(Event("\"note\"") + "{\"i\":2,\"t\":6,\"e\":\"se", "3",
                   "note");
    ExpectRejected(std::string(kFirstLine) + kOpen +
                       "{\"i\":2,\"t\":6,\"e\":\"se",
                   "3", "not valid JSON");
    ExpectRejected(std::string(kFirstLine) + "\n" + kOpen, "2",
                   "not valid JSON");
    ExpectRejected(std::string(kFirstLine) + "[1]\n", "2", "not a JSON object");
    ExpectRejected(std::string(kFirstLine) +
                       "{\"i\":0,\"t\":0,\"e\":\"note\",\"n\":1,"
                       "\"text\":\"\xff\"}\n",
                   "2", "not valid JSON");
    ExpectRejected(std::string(kFirstLine) + std::string(100000, '['), "2",
                   "not valid JSON");
}

TEST(TraceReader, RejectsAnInvalidFirstLine)
{
    ExpectRejected("", "1", "empty");
    ExpectRejected("{}\n", "1", "\"trace\":1");
    ExpectRejected("{\"trace\":2}\n", "1", "\"trace\":1");
    ExpectRejected("{\"trace\":1,\"nodes\":3}\n", "1", "nodes");
    ExpectRejected("{\"trace\":1,\"nodes\":[-3]}\n", "1", "nodes");
    ExpectRejected("{\"trace\":1,\"w\":\"two\"}\n", "1", "'w'");
    ExpectRejected("{\"trace\":1,\"test\":[]}\n", "1", "'test'");
}

TEST(TraceReader, RejectsMissingRequiredFields)
{
    ExpectRejected(std::string(kFirstLine) + "{\"i\":0,\"t\":1}\n", "2", "'e'");
    ExpectRejected(std::string(kFirstLine) +
                       "{\"i\":0,\"e\":\"sync\",\"n\":1}\n",
                   "2", "'t'");
    ExpectRejected(Event("\"send\",\"n\":1,\"m\":4,\"kind\":\"read?\""), "3",
                   "'to'");
    ExpectRejected(Event("\"violation\",\"text\":\"x\""), "3", "'rule'");
    ExpectRejected(
        Event("\"invoke\",\"op\":1,\"client\":1,\"n\":1,\"do\":\"get\""), "3",
        "'key'");
}

TEST(TraceReader, RejectsWrongFieldTypes)
{
    ExpectRejected(Event("\"sync\",\"n\":-1"), "3", "'n'");
    ExpectRejected(Event("\"sync\",\"n\":1.5"), "3", "'n'");
    ExpectRejected(Event("\"sync\",\"n\":9007199254740992"), "3", "'n'");
    ExpectRejected(Event("\"note\",\"n\":1,\"text\":7"), "3", "'text'");
    ExpectRejected(Event("\"return\",\"op\":1,\"client\":1,\"code\":\"ok\""),
                   "3", "'code'");
    ExpectRejected(
        Event("\"return\",\"op\":1,\"client\":1,\"code\":0,\"values\":[1]"),
        "3", "'values'");
    ExpectRejected(
        Event("\"return\",\"op\":1,\"client\":1,\"code\":0,\"values\":"
              "{\"a\":\"b\"}"),
        "3", "not an array");
    ExpectRejected(
        Event("\"violation\",\"rule\":\"r\",\"text\":\"t\",\"ops\":7"), "3",
        "'ops'");
    ExpectRejected(Event("\"send\",\"n\":1,\"to\":2,\"m\":1,\"kind\":3"), "3",
                   "'kind'");
    ExpectRejected(
        Event("\"fire\",\"n\":1,\"timer\":1,\"arg\":1,\"kind\":\"k\""), "3",
        "'kind'");
    ExpectRejected(Event("7"), "3", "'e'");
}

TEST(TraceReader, RejectsEventsOutOfOrder)
{
    ExpectRejected(std::string(kFirstLine) + kOpen + kOpen, "3",
                   "must increase");
    ExpectRejected(std::string(kFirstLine) + kOpen +
                       "{\"i\":1,\"t\":4,\"e\":\"sync\",\"n\":1}\n",
                   "3", "back in time, from 5 to 4");
}

TEST(TraceReader, KeepsEventsOfUnknownKinds)
{
    const Trace trace = ReadTrace(Event("\"gossip\",\"n\":2,\"round\":4,"
                                        "\"deep\":[[[]]]"));

    EXPECT_EQ(trace.events[1].kind, "gossip");
    ASSERT_EQ(trace.events[1].others.size(), 1u);
    EXPECT_EQ(trace.events[1].others[0].second, "4");
}

TEST(TraceReader, EscapesControlCharacters)
{
    const Trace trace =
        ReadTrace(Event("\"note\",\"n\":1,\"text\":\"a\\n\\u001b["
                        "31m\\u009b\\u202e\\u2028\xc3\xa9\""));

    EXPECT_EQ(trace.events[1].text,
              "a\\x0a\\x1b[31m\\u{9b}\\u{202e}\\u{2028}\xc3\xa9");
    EXPECT_EQ(PlainText("\xff\xc3z\xed"), "\\xff\\xc3z\\xed");
    EXPECT_EQ(PlainText("\x7f"), "\\x7f");
}

TEST(TraceReader, ShowsOnlyPrintableCharactersAsText)
{
    EXPECT_EQ(Readable(R"(Zo\xc3\xab \xe2\x82\xac\x80 \xf0\x9f\x9b\x92)"),
              "Zoë €\\x80 🛒");
    EXPECT_EQ(Readable(R"(\xc3\xab\xe2\x82...(70 bytes))"), "ë...(70 bytes)");
    // Binary data, a literal backslash, a control character, a direction
    // override, a surrogate and incomplete escapes.
    for (const char *text :
         {R"(\x00\xff\xc3z)", R"(\x5cxc3\x5cxab)", R"(\xc2\x9b...)",
          R"(\xe2\x80\xae)", R"(\xed\xa0\x80)", R"(\xc3\xa)", R"(\xcz)"})
        EXPECT_EQ(Readable(text), text);
}

} // namespace
} // namespace judge
