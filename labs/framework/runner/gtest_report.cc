#include "runner/gtest_report.h"

#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "judge/support/printable.h"
#include "runner/output/verdict_printer.h"

#include <cstdlib>
#include <gtest/gtest.h>
#include <map>

namespace judge
{
namespace
{

testing::TestEventListener *report_writer = nullptr;
bool report_is_json = false, replaying_verdicts = false;

// Escapes the bytes that GoogleTest would not write correctly. Its JSON writer
// garbles all non-ASCII characters, and XML forbids U+FFFE and U+FFFF.
std::string EscapeForReport(const std::string &raw)
{
    const std::string text = Printable(raw);
    std::string escaped;
    size_t forbidden_end = 0;

    for (size_t i = 0; i < text.size(); i++) {
        const unsigned char byte = static_cast<unsigned char>(text[i]);

        if (text.compare(i, 3, "\xef\xbf\xbe") == 0 ||
            text.compare(i, 3, "\xef\xbf\xbf") == 0)
            forbidden_end = i + 3;
        if (i < forbidden_end || (report_is_json && byte >= 0x80))
            escaped += Format("\\x{:02x}", byte);
        else
            escaped += text[i];
    }
    return escaped;
}

// Fails or skips the current test. Unlike ADD_FAILURE and GTEST_SKIP, this
// names the test's source line rather than one in this file.
void AddResult(testing::TestPartResult::Type type, const std::string &text)
{
    const testing::TestInfo &test =
        *testing::UnitTest::GetInstance()->current_test_info();

    GTEST_MESSAGE_AT_(test.file(), test.line(), EscapeForReport(text).c_str(),
                      type);
}

void AddVerdict(const Verdict &v)
{
    const auto type = CountsAsFailure(v)
                          ? testing::TestPartResult::kNonFatalFailure
                          : testing::TestPartResult::kSkip;

    // GoogleTest's own `time` measures only the replay.
    testing::Test::RecordProperty("duration_ms", std::to_string(v.ms));
    if (v.unimplemented)
        AddResult(type, "Not written yet: " + v.unimplemented->function +
                            " in " + v.unimplemented->file);
    else if (!v.Succeeded())
        AddResult(type, v.Message());
    else if (!v.awaited.empty())
        AddResult(type, "Not checked until you write " + v.awaited);
}

// Stands in for a test that an earlier judge ran.
class EarlierTest : public testing::Test
{
  public:
    explicit EarlierTest(const std::string &name) : name_(name)
    {
    }

  private:
    void TestBody() override
    {
        ReplayVerdict(name_);
    }

    std::string name_;
};

// The test's source file is unknown here, so the report names lab.toml instead.
void RegisterEarlierTest(const std::string &name)
{
    const size_t dot = name.find('.');

    testing::RegisterTest(
        name.substr(0, dot).c_str(), name.substr(dot + 1).c_str(), nullptr,
        nullptr, TheOptions().lab.c_str(), 1,
        [name]() -> testing::Test * { return new EarlierTest(name); });
}

// Maps the name of each registered test to whether the first pass selected it.
std::map<std::string, bool> RegisteredTests()
{
    const testing::UnitTest &all = *testing::UnitTest::GetInstance();
    std::map<std::string, bool> tests;

    for (int i = 0; i < all.total_test_suite_count(); i++) {
        const testing::TestSuite &suite = *all.GetTestSuite(i);

        for (int j = 0; j < suite.total_test_count(); j++) {
            const testing::TestInfo &test = *suite.GetTestInfo(j);

            tests[std::string(suite.name()) + "." + test.name()] =
                test.should_run();
        }
    }
    return tests;
}

} // namespace

void HoldGtestReport()
{
    auto &listeners = testing::UnitTest::GetInstance()->listeners();
    std::string &output = testing::GTEST_FLAG(output);

    // GoogleTest uses this name for its JSON writer too.
    report_writer = listeners.Release(listeners.default_xml_generator());
    report_is_json = output.starts_with("json");
    output.clear(); // --gtest_list_tests uses the flag instead of the writer
}

bool WantsGtestReport()
{
    return report_writer != nullptr && !TheOptions().explore;
}

void WriteGtestReport()
{
    if (!WantsGtestReport())
        return;
    std::map<std::string, bool> tests = RegisteredTests();
    std::string filter;

    for (const Verdict &verdict : RecordedVerdicts()) {
        if (!tests.contains(verdict.test))
            RegisterEarlierTest(verdict.test);
        tests[verdict.test] = true;
    }
    for (const auto &[name, selected] : tests)
        if (selected)
            filter += name + ":";
    // The first pass has already applied these settings.
    testing::GTEST_FLAG(filter) = filter;
    testing::GTEST_FLAG(fail_fast) = false;
    testing::GTEST_FLAG(repeat) = 1;
    unsetenv("GTEST_TOTAL_SHARDS");
    unsetenv("GTEST_SHARD_INDEX");
    testing::UnitTest::GetInstance()->listeners().Append(report_writer);
    replaying_verdicts = true;
    // The judge's exit status comes from the verdicts.
    [[maybe_unused]] const int status = RUN_ALL_TESTS();
}

bool ReplayVerdict(const std::string &test)
{
    if (!replaying_verdicts)
        return false;
    const Verdict *worst = nullptr;

    // With --gtest_repeat, a test has several verdicts.
    for (const Verdict &v : RecordedVerdicts())
        if (v.test == test && !v.skipped &&
            (worst == nullptr || worst->Succeeded()))
            worst = &v;
    if (worst != nullptr)
        AddVerdict(*worst);
    else
        AddResult(testing::TestPartResult::kSkip,
                  "Not run, because an earlier failure stopped the run");
    return true;
}

bool CountsAsFailure(const Verdict &verdict)
{
    return !verdict.Succeeded() &&
           !(verdict.unimplemented && GradedAs(verdict.test).is_side_trip);
}

} // namespace judge
