// lab_messages_test.cc: tests the parser of a lab's messages.h.
#include "judge/support/format.h"
#include "judge/support/lab_messages.h"

#include <cstdio>
#include <fstream>
#include <gmock/gmock.h>
#include <unistd.h>

namespace judge
{
namespace
{

// Returns one line per message kind, or the error message if parsing fails.
std::string Declared(const std::string &text)
{
    const std::string path =
        Format("{}messages-{}.h", testing::TempDir(), getpid());
    std::string result;

    std::ofstream(path) << text;
    try {
        for (const LabMessage &kind : ReadLabMessages(path))
            result += Format("{} {} {} {}\n", kind.number, kind.label, kind.has,
                             kind.may);
    } catch (const std::runtime_error &error) {
        result = std::string(error.what()).substr(path.size());
    }
    std::remove(path.c_str());
    return result;
}

TEST(LabMessages, IgnoresCommentsGuardsAndLineBreaks)
{
    EXPECT_EQ(Declared("#ifndef LAB_MESSAGES_H\r\n"
                       "/* LAB_MESSAGE(1, \"old\", ) */ // LAB_MESSAGE(2\r\n"
                       "#define A \\\r\n LAB_MESSAGE(100, \"lease?\", \\\r\n"
                       "    HAS(operation) /* why */ HAS(key) MAY(value))\r\n"
                       "#define B LAB_MESSAGE (119,\"heart-beat\",)"),
              "100 lease? 6 16\n119 heart-beat 0 0\n");
}

TEST(LabMessages, ANumberIsUsedByItsName)
{
    EXPECT_EQ(
        Declared("#define A LAB_MESSAGE(100, \"a\", HAS(term) MAY(commit))\n"
                 "#define term LAB_NUMBER(1, \"term\")\n"
                 "#define commit LAB_NUMBER (8,\"commit\")"),
        Format("100 a {} {}\n", 1 << 16, 1 << 23));
}

TEST(LabMessages, AnInvalidNumberNamesTheLineAndTheFix)
{
    for (const auto &[rest, fix] :
         {std::pair{"LAB_NUMBER(9, \"b\")", "from 1 to 8"},
          {"LAB_NUMBER(2, \"B c\")", "lowercase name"},
          {"LAB_NUMBER(2, \"a_name_with_21_letter\")", "short lowercase name"},
          {"LAB_NUMBER(2, \"key\")", "choose another name"},
          {"LAB_NUMBER(1, \"b\")", "same number or name"},
          {"LAB_NUMBER(2, \"a\")", "same number or name"},
          {"LAB_MESSAGE(100, \"b\", HAS(number2))", "with LAB_NUMBER"}})
        EXPECT_THAT(Declared(std::string("LAB_NUMBER(1, \"a\")\n") + rest),
                    testing::AllOf(testing::StartsWith(", line 2: "),
                                   testing::HasSubstr(fix)));
}

TEST(LabMessages, AnErrorNamesTheLineAndTheFix)
{
    const std::string first = "LAB_MESSAGE(100, \"a\", )\nLAB_MESSAGE(";

    for (const auto &[rest, fix] :
         {std::pair{"25, \"b\", )", "from 100 to 119"},
          {"100, \"b\", )", "same number or label"},
          {"101, \"a\", )", "same number or label"},
          {"101, \"stand-in\", )", "choose another label"},
          {"101, \"all\", )", "choose another label"},
          {"101, \"<b>\", )", "lowercase word"},
          {"101, \"b\", HAS(term))", "no field 'term'"},
          {"101, \"b\", HAS(key), HAS(value))", "write the declaration as in"},
          {"101, \"b\", /* unfinished", "write the declaration as in"}})
        EXPECT_THAT(Declared(first + rest),
                    testing::AllOf(testing::StartsWith(", line 2: "),
                                   testing::HasSubstr(fix)));
}

} // namespace
} // namespace judge
