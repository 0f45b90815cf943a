// page_test.cc: tests that text from a node cannot inject markup into the
// page. The page's behaviour is tested in a browser by
// tests/kit/trace/test_page.py.
#include "judge/support/format.h"
#include "trace/html_page.h"

#include "kit/trace/sample.h"

#include <filesystem>
#include <fstream>
#include <gtest/gtest.h>
#include <stdexcept>
#include <sys/stat.h>
#include <unistd.h>

namespace judge
{
namespace
{

class TracePageTest : public testing::Test
{
  protected:
    void SetUp() override
    {
        mkdir(folder_.c_str(), 0700);
        Write("page.html", "<title>{{title}}</title><script>{{trace}}</script>"
                           "<script>{{links}}</script>{{part.js}}");
        Write("part.js", "let a = {{title}};");
    }
    void TearDown() override
    {
        std::filesystem::remove_all(folder_);
    }
    void Write(const std::string &name, const std::string &text)
    {
        std::ofstream(folder_ + "/" + name) << text;
    }

    const std::string folder_ =
        Format("{}trace-page-{}", testing::TempDir(), getpid());
};

TEST_F(TracePageTest, ExpandsPlaceholdersOnce)
{
    const std::string page = TracePage(kStaleGet, "", folder_);

    EXPECT_EQ(page.find("<title>Register.Sees, seed 0x2a, case 3</title>"), 0u);
    EXPECT_TRUE(page.contains("let a = {{title}};"));
}

TEST_F(TracePageTest, LinksToTheHandoutOnlyIfItExists)
{
    const auto link = [&](const std::string &handout, const std::string &path) {
        return TracePage("{\"trace\":1,\"page\":\"" + handout + "\"}\n", path,
                         folder_);
    };
    const std::string path = folder_ + "/build/failures/run.html";

    Write("page.html", "{{handout}}");
    Write("lab 2.html", "");
    EXPECT_EQ(link(folder_ + "/lab 2.html#b", path), "./../../lab%202.html#b");
    EXPECT_EQ(link(folder_ + "/lab 2.html#b", ""), "");
    EXPECT_EQ(link(folder_ + "/lab3.html#b", path), "");
    EXPECT_EQ(link("#b", path), "");
    EXPECT_EQ(link("javascript:alert(1)", path), "");
}

TEST_F(TracePageTest, EscapesMarkup)
{
    const std::string hostile =
        "{\"trace\":1,\"test\":\"</title><script>\"}\n"
        "{\"i\":0,\"t\":0,\"e\":\"note\",\"n\":1,\"text\":"
        "\"</script><script>alert(1)</script><!-- & \xe2\x80\xa8 "
        "{{title}}\"}\n";
    const std::string page = TracePage(hostile, "", folder_);

    EXPECT_EQ(Times(page, "</script"), 2u); // only the tags from the template
    EXPECT_EQ(Times(page, "<script"), 2u);
    EXPECT_EQ(Times(page, "</title"), 1u);
    EXPECT_EQ(Times(page, "<!--"), 0u);
    EXPECT_EQ(Times(page, "\xe2\x80\xa8"), 0u);
}

TEST_F(TracePageTest, NamesAFileThatIsMissing)
{
    unlink((folder_ + "/part.js").c_str());
    try {
        TracePage(kStaleGet, "", folder_);
        ADD_FAILURE() << "the page was generated although part.js is missing";
    } catch (const std::runtime_error &error) {
        EXPECT_TRUE(std::string(error.what()).contains(folder_ + "/part.js"))
            << error.what();
    }
}

TEST_F(TracePageTest, RejectsAnInvalidTrace)
{
    EXPECT_THROW(TracePage("{}", "", folder_), std::runtime_error);
}

TEST(JsonForScript, EscapesMarkupAndLineSeparators)
{
    EXPECT_EQ(JsonForScript("[\"</script>\"]"), "[\"\\u003c/script\\u003e\"]");
    EXPECT_EQ(JsonForScript("[\"<!--&\"]"), "[\"\\u003c!--\\u0026\"]");
    EXPECT_EQ(JsonForScript("[\"\xe2\x80\xa8\xe2\x80\xa9\xe2\x80\xaa\"]"),
              "[\"\\u2028\\u2029\xe2\x80\xaa\"]");
    EXPECT_EQ(JsonForScript("[\"\xe2\x80\"]"), "[\"\xe2\x80\"]");
}

TEST(TextForHtml, EscapesSpecialCharacters)
{
    EXPECT_EQ(TextForHtml("<a b=\"c\">'&"),
              "&lt;a b=&quot;c&quot;&gt;&#39;&amp;");
}

} // namespace
} // namespace judge
