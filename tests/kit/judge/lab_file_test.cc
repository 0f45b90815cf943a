// lab_file_test.cc: tests how the judge reads lab.toml. The rules for that file
// are tested in tests/kit/project/test_lab_toml.py.
#include "judge/support/format.h"
#include "judge/support/lab_file.h"

#include <cstdio>
#include <fstream>
#include <gtest/gtest.h>
#include <unistd.h>

namespace judge
{
namespace
{

const char kHead[] = "id = \"lab1\"\ntitle = \"The ring\"\n"
                     "handout = \"handouts/lab1.md\"\n";
const char kPart[] =
    "[[part]]\nid = \"A\"\ntitle = \"First\"\nanchor = \"a\"\n";
const char kTest[] = "[[test]]\nname = \"S.One\"\npart = \"A\"\n"
                     "suite = \"public\"\npoints = 2\n";

class LabFileTest : public testing::Test
{
  protected:
    void TearDown() override
    {
        std::remove(path_.c_str());
    }

    LabFile Load(const std::string &text)
    {
        std::ofstream(path_) << text;
        return LoadLab(path_);
    }

    // Returns the error message for an invalid file, and checks that the
    // message names the file.
    std::string ErrorFor(const std::string &text)
    {
        try {
            Load(text);
        } catch (const std::runtime_error &error) {
            EXPECT_TRUE(std::string(error.what()).contains(path_))
                << error.what();
            return error.what();
        }
        ADD_FAILURE() << "invalid file was accepted:\n" << text;
        return "";
    }

    void ExpectRejected(const std::string &text, const std::string &fragment)
    {
        const std::string message = ErrorFor(text);

        EXPECT_TRUE(message.contains(fragment))
            << "'" << message << "' does not contain '" << fragment << "'";
    }

    const std::string path_ =
        Format("{}lab-{}.toml", testing::TempDir(), getpid());
};

TEST_F(LabFileTest, HasAHarmShare)
{
    const std::string head = kHead;

    EXPECT_EQ(Load(head).harm_share, 0.1);
    EXPECT_EQ(Load(head + "harm_share = 0\n").harm_share, 0);
    EXPECT_EQ(Load(head + "harm_share = 0.25\n").harm_share, 0.25);
}

TEST_F(LabFileTest, IsParsed)
{
    const LabFile lab =
        Load(std::string(kHead) + "[limits]\nhang_s = 3\nheap_mb = 64\n" +
             kPart + kTest +
             "[[test]]\nname = \"S.Two\"\npart = \"A\"\nsuite = \"hidden\"\n"
             "points = 1.5\nhint = \"Try it.\"\n");

    EXPECT_EQ(lab.id, "lab1");
    EXPECT_EQ(lab.title, "The ring");
    EXPECT_EQ(lab.handout, "handouts/lab1.md");
    EXPECT_EQ(lab.limits.hang_s, 3);
    EXPECT_EQ(lab.limits.heap_mb, 64);
    EXPECT_EQ(lab.limits.output_kb, HostLimits().output_kb);
    ASSERT_EQ(lab.parts.size(), 1u);
    EXPECT_EQ(lab.parts[0].anchor, "a");
    ASSERT_EQ(lab.tests.size(), 2u);
    EXPECT_EQ(lab.tests.at("S.One").points, 2);
    EXPECT_EQ(lab.tests.at("S.Two").points, 1.5);
    EXPECT_EQ(lab.tests.at("S.Two").suite, "hidden");
}

TEST_F(LabFileTest, MayListOnlyTheTotalOfHiddenPoints)
{
    const LabFile lab =
        Load(std::string(kHead) + kPart + "hidden_points = 14\n");

    EXPECT_EQ(lab.parts.at(0).hidden_points, 14);
}

TEST_F(LabFileTest, IsRejectedIfMissingOrNotToml)
{
    try {
        LoadLab("/nonexistent/lab.toml");
        ADD_FAILURE() << "a missing file was accepted";
    } catch (const std::runtime_error &error) {
        EXPECT_TRUE(
            std::string(error.what()).contains("/nonexistent/lab.toml"));
    }
    ExpectRejected("id = ", "line 1");
    ExpectRejected(std::string(kHead) + "\n\nx = = 1\n", "line 6");
    ExpectRejected("\xff\xfe", "line 1");
}

// A student can edit the file after it was validated.
TEST_F(LabFileTest, IsRejectedIfAKeyCannotBeRead)
{
    const std::string head = kHead;

    ExpectRejected("", "'id'");
    ExpectRejected("id = 1\ntitle = 'x'", "'id'");
    ExpectRejected(head + "part = ['A']", "'part'");
    ExpectRejected(head + kPart + "[[test]]\npart = 'A'", "'name'");
    ExpectRejected(head + kTest, "'part'");
    ExpectRejected(head + "[[program]]\nname = 'a'\nguarantee = 'strong'",
                   "'guarantee'");
}

} // namespace
} // namespace judge
