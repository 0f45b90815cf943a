// crash_diagnosis_test.cc: the output of a host is untrusted, so it must be
// converted to harmless UTF-8 before it reaches a terminal or a JSON file.
#include "judge/calls/crash_diagnosis.h"

#include "judge/calls/fill_pattern.h"
#include "judge/cases/choices.h"
#include "judge/support/printable.h"

#include <csignal>
#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

namespace judge
{
namespace
{

bool IsUtf8(const std::string &text)
{
    try {
        nlohmann::json(text).dump();
    } catch (const nlohmann::json::exception &) {
        return false;
    }
    return true;
}

int Exited(int code)
{
    return code << 8; // the encoding that waitpid uses
}

TEST(Printable, LeavesOrdinaryTextUnchanged)
{
    for (const std::string text :
         {"", "plain", "two\nlines\n", "a\ttab", "caf\xc3\xa9",
          "\xe2\x82\xac 5", "\xf0\x9f\x92\xa5", "\xed\x9f\xbf",
          "\xf4\x8f\xbf\xbf"})
        EXPECT_EQ(Printable(text), text);
}

TEST(Printable, EscapesControlBytes)
{
    EXPECT_EQ(Printable(std::string("a\0b", 3)), "a\\x00b");
    EXPECT_EQ(Printable("\x1b[31mred"), "\\x1b[31mred");
    EXPECT_EQ(Printable("over\rwritten"), "over\\x0dwritten");
    EXPECT_EQ(Printable("\a\b\v\f\x7f"), "\\x07\\x08\\x0b\\x0c\\x7f");
    // U+009B, the single-character form of ESC [, is also a control character.
    EXPECT_EQ(Printable("\xc2\x9b"
                        "31m"),
              "\\xc2\\x9b31m");
}

TEST(Printable, EscapesInvalidUtf8)
{
    const std::pair<std::string, std::string> cases[] = {
        {"\xff\xfe", "\\xff\\xfe"},
        {"\x80", "\\x80"}, // continuation byte without a lead byte
        {"\xc3", "\\xc3"}, // truncated sequences
        {"\xe2\x82", "\\xe2\\x82"},
        {"\xf0\x9f\x92", "\\xf0\\x9f\\x92"},
        {"\xc0\xaf", "\\xc0\\xaf"}, // overlong encodings of '/'
        {"\xe0\x80\xaf", "\\xe0\\x80\\xaf"},
        {"\xf0\x80\x80\xaf", "\\xf0\\x80\\x80\\xaf"},
        {"\xed\xa0\x80", "\\xed\\xa0\\x80"},          // unpaired surrogate
        {"\xf4\x90\x80\x80", "\\xf4\\x90\\x80\\x80"}, // above U+10FFFF
        {"\xc3(", "\\xc3("},
    };

    for (const auto &[text, expected] : cases)
        EXPECT_EQ(Printable(text), expected);
}

TEST(Printable, IsAlwaysUtf8WithoutControlCharacters)
{
    Choices choices(1);

    for (int round = 0; round < 2000; round++) {
        std::string text;

        for (uint64_t i = choices.Choose(40); i > 0; i--)
            text += static_cast<char>(choices.Choose(2) == 0
                                          ? choices.Choose(256)
                                          : 0x80 + choices.Choose(128));
        const std::string clean = Printable(text);
        EXPECT_TRUE(IsUtf8(clean));
        for (const char c : clean)
            EXPECT_TRUE(static_cast<unsigned char>(c) >= 0x20 || c == '\n' ||
                        c == '\t');
        EXPECT_EQ(Printable(clean), clean);
    }
}

TEST(Tail, KeepsShortText)
{
    EXPECT_EQ(Tail("", 3), "");
    EXPECT_EQ(Tail("one", 3), "one\n");
    EXPECT_EQ(Tail("one\n", 1), "one\n");
    EXPECT_EQ(Tail("one\ntwo\nthree\n", 3), "one\ntwo\nthree\n");
    EXPECT_EQ(Tail("\n\n", 2), "\n\n");
}

TEST(Tail, ReportsOmittedLines)
{
    const std::string tail = Tail("one\ntwo\nthree\nfour\n", 2);

    EXPECT_FALSE(tail.contains("one"));
    EXPECT_FALSE(tail.contains("two"));
    EXPECT_TRUE(tail.contains("three\nfour\n"));
    EXPECT_TRUE(tail.contains("omitted"));
}

TEST(Tail, TruncatesAnOverlongLine)
{
    const std::string tail = Tail(std::string(100000, 'x'), 3);

    EXPECT_LT(tail.size(), 5000u);
    EXPECT_TRUE(tail.contains("omitted"));
}

TEST(Tail, NeverSplitsACharacter)
{
    for (const std::string letter :
         {"\xc3\xa9", "\xe2\x82\xac", "\xf0\x9f\x92\xa5"})
        for (size_t shift = 0; shift < 5; shift++) {
            std::string text(shift, 'x');

            for (int i = 0; i < 5000; i++)
                text += letter;
            EXPECT_TRUE(IsUtf8(Tail(text, 3))) << letter << " " << shift;
        }
}

TEST(ExplainFillPattern, RecognisesOnlyFillPatterns)
{
    for (const char *text :
         {"index 42405 out of bounds", "shift exponent 254 is",
          "overflow: 200 * -16843010 cannot", "requested 22232771880 bytes",
          "address 0xa5a5a5a5a5a5a5bd for"})
        EXPECT_NE(ExplainFillPattern(text), "") << text;
    for (const char *text :
         {"ring.c:165:254: index -2 out of bounds", "READ of size 165",
          "overflow: 2147483647 + 165 cannot", "(size=-1)",
          "requested 4294967295 bytes", "address 0x602000000010 for"})
        EXPECT_EQ(ExplainFillPattern(text), "") << text;
}

TEST(DiagnoseExit, ClassifiesTheExit)
{
    EXPECT_EQ(DiagnoseExit(Exited(0), "", "").kind, ViolationKind::Exit);
    EXPECT_EQ(DiagnoseExit(Exited(3), "", "").kind, ViolationKind::Exit);
    EXPECT_EQ(DiagnoseExit(SIGSEGV, "", "").kind, ViolationKind::Crash);
    EXPECT_EQ(DiagnoseExit(SIGABRT, "", "").kind, ViolationKind::Crash);
    EXPECT_EQ(DiagnoseExit(Exited(128 + SIGABRT), "", "").kind,
              ViolationKind::Crash);
    EXPECT_EQ(DiagnoseExit(SIGSYS, "", "").kind, ViolationKind::Forbidden);
    EXPECT_EQ(
        DiagnoseExit(Exited(98), "", "host: forbidden system call 41\n").kind,
        ViolationKind::Forbidden);
    EXPECT_EQ(DiagnoseExit(SIGKILL, "", "").kind, ViolationKind::Hang);
    // A host exits with status 64 if it loses its channel.
    EXPECT_EQ(DiagnoseExit(Exited(64), "",
                           "host: cannot write the reply to the channel\n")
                  .kind,
              ViolationKind::Channel);
}

TEST(DiagnoseExit, IncludesTheOutput)
{
    const std::string seen =
        DiagnoseExit(Exited(1), "last words\n", "Assertion `x' failed.\n").seen;

    EXPECT_TRUE(seen.contains("last words"));
    EXPECT_TRUE(seen.contains("Assertion `x' failed."));
}

// Student code can print anything. Forged output may lead to a misleading
// diagnosis, but it must not break the judge.
TEST(DiagnoseExit, SurvivesForgedAndDamagedReports)
{
    Choices choices(2);
    const std::string pieces[] = {
        "==1==ERROR: AddressSanitizer: ",
        "heap-buffer-overflow on address 0x1\n",
        "READ of size 4 at 0x1 thread T0\n",
        "WRITE of size",
        " is located 0 bytes to the right of 4-byte region [0x1,0x2)\n",
        "freed by thread T0 here:\n",
        "allocated by thread",
        "    #0 0x1234 in f (/x/host+0x\n",
        "    #1 0xffffffffffffffffff  (host+0x1)\n",
        "ring.c:1:1: runtime error: ",
        "/a/b/ring.c:1:1: runtime error: x\n",
        "host: forbidden system call 99999999999999999999999\n",
        "host: forbidden system call \n",
        "\xff\x1b[2J",
        "\n",
        std::string(1000, '#'),
        std::string("\0\0", 2),
    };
    const size_t count = sizeof pieces / sizeof *pieces;

    for (int round = 0; round < 2000; round++) {
        std::string text;
        const int statuses[] = {Exited(99), Exited(98), Exited(0), SIGSEGV,
                                SIGSYS};

        for (uint64_t i = choices.Choose(12); i > 0; i--) {
            const std::string &piece = pieces[choices.Choose(count)];
            // Use the valid host frame only in early rounds, because each
            // occurrence starts a symbolizer process.
            if (!piece.contains("host+0x1") || round < 20)
                text += piece;
        }
        const Violation violation =
            DiagnoseExit(statuses[choices.Choose(5)], text, text);
        EXPECT_TRUE(IsUtf8(violation.seen));
        EXPECT_EQ(Printable(violation.seen), violation.seen);
        EXPECT_FALSE(violation.seen.empty());
        EXPECT_LT(violation.seen.size(), 20000u);
    }
}

} // namespace
} // namespace judge
