// fault_script_parser_test.cc: tests the fault script parser and its error
// messages.
#include "judge/support/format.h"
#include "judge/support/printable.h"
#include "scenario/commands.h"
#include "scenario/fault_script.h"

#include <gtest/gtest.h>
#include <iterator>
#include <random>

namespace judge
{
namespace
{

std::string ErrorOf(const std::string &text)
{
    try {
        ParseNemesis(text, "f.nemesis");
    } catch (const NemesisError &error) {
        return error.what();
    }
    return "";
}

TEST(NemesisParser, ReadsEveryKindOfLine)
{
    // Checks that the documented syntax is accepted and parsed correctly.
    const Nemesis script = ParseNemesis(
        "# a comment\n"
        "\n"
        "at 120 crash 3 for 200\n"
        "at 300 cut 1 2 from 3 4 5 for 150\n"
        "  at 310.25+7 cut 4 to 2 for 80 # one way\r\n"
        "from 400 to 500 pause 2\n"
        "at 500 slow 4 by 10 for 300\n"
        "at 600 skew 3 by -500\n"
        "at 700 wipe 5\n"
        "at 710 cut any from others\n"
        "from 0 to 900 lose 30 copy 10 delay 50 by 200 jitter 1.5\n"
        "every 400 from 0 to 4000 crash each for 200\n"
        "from 0 to 2000 strike 300 crash one-way\n"
        "at 12+3 crash 1 for 5 after 2 keep 1\n"
        "lose message 7\ncopy message 8 by 30\ndelay message 9 by 0.25\n"
        "drawn Store.X 1 2\ndrawn Store.X 18446744073709551615\n",
        "f");
    const auto &lines = script.lines;

    ASSERT_EQ(lines.size(), 12u);
    EXPECT_EQ(lines[0].number, 3u);
    EXPECT_EQ(lines[0].at_us, 120000u);
    EXPECT_EQ(lines[0].for_us, 200000u);
    EXPECT_EQ(lines[0].nodes.listed, std::vector<uint32_t>{3});
    EXPECT_EQ(lines[1].others.listed, (std::vector<uint32_t>{3, 4, 5}));
    EXPECT_FALSE(lines[1].Has("to"));
    EXPECT_EQ(lines[2].at_us, 310250u);
    EXPECT_EQ(lines[2].after_events, 7u);
    EXPECT_TRUE(lines[2].Has("to"));
    EXPECT_EQ(lines[3].for_us, 100000u);
    EXPECT_EQ(lines[4].Number("by"), 10);
    EXPECT_EQ(lines[5].Number("by"), -500);
    EXPECT_FALSE(lines[5].for_us);
    EXPECT_EQ(lines[7].nodes.who, NemesisNodes::Who::Any);
    EXPECT_EQ(lines[7].others.who, NemesisNodes::Who::Others);
    EXPECT_EQ(lines[8].Number("lose"), 30);
    EXPECT_EQ(lines[8].Number("by"), 200);
    EXPECT_EQ(lines[8].Number("jitter"), 1500);
    EXPECT_EQ(lines[9].every_us, 400000u);
    EXPECT_EQ(lines[9].nodes.who, NemesisNodes::Who::Each);
    EXPECT_TRUE(lines[10].Has("one-way"));
    EXPECT_FALSE(lines[10].Has("cut"));
    EXPECT_EQ(lines[11].Number("after"), 2);
    EXPECT_EQ(lines[11].Number("keep"), 1);
    EXPECT_TRUE(script.messages.at(7).lost);
    EXPECT_EQ(script.messages.at(8).copied_us, 30000u);
    EXPECT_EQ(script.messages.at(9).late_us, 250u);
    EXPECT_EQ(script.drawn.at("Store.X"),
              (std::vector<uint64_t>{1, 2, UINT64_MAX}));
}

// A saved session must reproduce any key and value, including keywords.
TEST(NemesisParser, RoundTripsQuotedWords)
{
    for (const std::string &word :
         {std::string("milk"), std::string("two eggs"), std::string("ok"),
          std::string("at"), std::string("'a'"), std::string("a\u00a0b"),
          std::string("\u201ca\u201d"), std::string("#1 \"a\" \\ |"),
          std::string("\0\n\xff", 3), std::string()}) {
        const Nemesis script =
            ParseNemesis(Format("alice put k {} at 2 # comment\nexpect {}",
                                ScriptWord(word), ScriptWord(word)),
                         "f");

        ASSERT_EQ(2u, script.lines.size());
        EXPECT_EQ(word, script.lines[0].value);
        EXPECT_EQ(2, script.lines[0].Number("at"));
        EXPECT_EQ(std::vector{word}, script.lines[1].words);
        EXPECT_FALSE(script.lines[1].Has("ok"));
    }
    EXPECT_NE("nothing", ExpectedValues({"nothing"}));
}

TEST(NemesisParser, AcceptsPastedAndInformalLines)
{
    const auto meaning = [](const std::string &text) {
        const NemesisLine line = ParseNemesis(text, "").lines.at(0);

        return std::tuple(line.command, line.client, line.key, line.value,
                          line.nodes.listed, line.keywords, line.for_us);
    };
    const std::pair<const char *, const char *> equivalent[] = {
        {" > alice put k v", "alice put k v"},
        {">  Reset ", "reset"},
        {"PUT K V AT N2", "put \"K\" \"V\" at 2"},
        {"Crash n1,n2, node 3 for 5ms", "crash 1 2 3 for 5"},
        {"slow 1 for 5 by 2", "slow 1 by 2 for 5"},
        {"put\u00a0k \u201ca b\u201d", "put k \"a b\""},
        {"put k 'a # b'", "put k \"a # b\""},
        {"put 'tis it's", "put \"'tis\" \"it's\""},
        {"reload get k", "\"reload\" get k"},
    };

    for (const auto &[typed, plain] : equivalent)
        EXPECT_EQ(meaning(typed), meaning(plain)) << typed;
}

TEST(NemesisParser, ErrorsNameTheMistake)
{
    const std::pair<const char *, const char *> wrong[] = {
        {"\n\nexplode 3", "f.nemesis:3: expected a command, not 'explode'"},
        {"crahs 3", "did you mean 'crash'"},
        {"alice gte x", "did you mean 'get'"},
        {"alice put cart at 2", "expected a value after 'cart'"},
        {"put cart two eggs", "needs quotes"},
        {"put cart \"two eggs", "quotation mark is missing"},
        {"get \"\"", "1 to 256 bytes"},
        {"expect ok tea", "unexpected word 'tea'"},
        {"from 1 to 5 heal", "only a fault can have a duration"},
        {"restart 1 for 5", "unexpected word 'for'"},
        {"at 5 wait 5", "'wait' cannot be scheduled"},
        {"heal\ncluster n 1", "before all commands"},
        {"cluster n 1 n 2", "'n' is set twice"},
        {"reset", "only at the prompt"},
        {"page ~bob/x", "cannot expand"},
        {"at noon crash 3", "milliseconds after 'at', not 'noon'"},
        {"at 99999 crash 3", "at most 20000 ms"},
        {"at 120", "expected a command"},
        {"crash", "expected node numbers"},
        {"crash 0", "from 1 to 1000"},
        {"crash each", "requires 'every'"},
        {"crash 3 fro 200", "unexpected word 'fro'; for example: 'crash 3'"},
        {"crash 3 for 1 for 2", "already has a duration"},
        {"cut 1 2 for 3", "expected 'from' or 'to'"},
        {"cut 1 2 from 2", "node 2 is on both sides"},
        {"slow 2", "expected 'by'"},
        {"slow 2 by 0", "from 1 to 1000 after 'by'"},
        {"from 9 to 3 pause 1", "later than the start time"},
        {"every 5 crash each", "expected an interval"},
        {"from 0 to 9 lose 600 copy 500", "add up to 1100"},
        {"from 0 to 9 lose 6\nfrom 8 to 10 copy 5", "overlaps that of line 1"},
        {"from 0 to 9 strike 5 fire", "unexpected word 'fire'"},
        {"from 0 to 9 strike 5", "needs a list of faults"},
        {"lose 30", "need an interval"},
        {"delay message 3", "expected 'by'"},
        {"lose message 3\ndelay message 3 by 1", "conflicts with line 1"},
        {"drawn 1 2", "needs a test name"},
        {"at \033[2J", "not '\\x1b[2J'"},
        {"cr\u00e8me", "not 'cr\u00e8me'"},
    };

    for (const auto &[text, message] : wrong)
        EXPECT_PRED_FORMAT2(testing::IsSubstring, message, ErrorOf(text));
}

TEST(CommandTable, EveryExampleMatchesItsOwnRow)
{
    for (const CommandSpec &command : AllCommands()) {
        const bool is_setting = command.kind == CommandKind::Setting;
        const Nemesis script =
            ParseNemesis(command.example, is_setting ? "f" : "");

        EXPECT_TRUE(is_setting || script.lines.at(0).command == &command)
            << command.example;
    }
}

TEST(CommandTable, OffersOnlyTheCommandsThatCanRun)
{
    using Words = std::vector<std::string>;

    EXPECT_EQ(Completions({}, "> CR"), Words{"crash"});
    EXPECT_EQ(Completions({}, "alice p"), Words{"put"});
    EXPECT_EQ(Completions({}, "cut 1 f"), (Words{"for", "from"}));
    EXPECT_EQ(Completions({}, "sk"), Words{});
    EXPECT_EQ(Completions({true}, "at 5 sk"), Words{"skew"});
    EXPECT_FALSE(CommandHelp({}).contains("settle"));
    EXPECT_TRUE(CommandHelp({false, true}).contains("settle"));
}

TEST(NemesisParser, SurvivesAnyBytes)
{
    // Arbitrary input must either parse or produce a printable error message.
    // It must never crash the judge.
    const char *const words[] = {
        "at",     "from",    "to",    "every",  "crash",
        "cut",    "pause",   "slow",  "skew",   "wipe",
        "lose",   "copy",    "delay", "jitter", "by",
        "for",    "all",     "any",   "each",   "others",
        "strike", "after",   "keep",  "1",      "300",
        "-5",     "message", "drawn", "Store",  "7+3",
        "0.5",    "\n",      "\n",    "#",      "18446744073709551616",
        "-",      "20000",   "+",     ".",      "1000.1",
        "5.",     "\xff"};
    std::mt19937_64 random(1);
    size_t good = 0;

    for (int i = 0; i < 50000; i++) {
        std::string text;

        for (uint64_t left = random() % 12; left > 0; left--)
            text += std::string(words[random() % std::size(words)]) + " ";
        if (random() % 4 == 0 && !text.empty())
            text[random() % text.size()] = static_cast<char>(random());
        const std::string error = ErrorOf(text);
        good += error.empty();
        if (!error.empty()) {
            ASSERT_TRUE(error.starts_with("f.nemesis:")) << text;
        }
        ASSERT_EQ(error, Printable(error)) << text;
    }
    EXPECT_GT(good, 1000u);
}

} // namespace
} // namespace judge
