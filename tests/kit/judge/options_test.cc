// options_test.cc: tests the judge's option parser, which exits with status 3
// on an invalid option. The options are global, so each test parses them in a
// child process.
#include "judge/support/options.h"

#include "runner/output/failure_report.h"

#include <cstdio>
#include <cstdlib>
#include <fstream>
#include <functional>
#include <gtest/gtest.h>
#include <unistd.h>

namespace judge
{
namespace
{

// Parses the arguments, then exits with status 0 if `check` returns true and
// with status 1 otherwise.
void ParseAndExit(std::vector<std::string> arguments,
                  const std::function<bool(int, char **)> &check)
{
    std::vector<char *> argv;

    arguments.insert(arguments.begin(), "judge");
    for (std::string &argument : arguments)
        argv.push_back(argument.data());
    argv.push_back(nullptr);
    int argc = static_cast<int>(argv.size()) - 1;
    ParseOptions(&argc, argv.data());
    std::exit(check(argc, argv.data()) ? 0 : 1);
}

void ExpectParsed(const std::vector<std::string> &arguments,
                  const std::function<bool(int, char **)> &check)
{
    EXPECT_EXIT(ParseAndExit(arguments, check), testing::ExitedWithCode(0), "");
}

void ExpectUsageError(const std::vector<std::string> &arguments,
                      const std::string &pattern)
{
    EXPECT_EXIT(ParseAndExit(arguments, [](int, char **) { return true; }),
                testing::ExitedWithCode(3), pattern)
        << arguments.back();
}

TEST(OptionsDeathTest, AreParsed)
{
    ExpectParsed(
        {"--host=/a/b=c", "--wrap=one", "--wrap=--two=2", "--symbolizer=sym",
         "--lab=x.toml", "--results=r", "--steps=s", "--source=src",
         "--seed=0x2a", "--case=7", "--quiet", "--gtest_color=no"},
        [](int argc, char **argv) {
            const Options &o = TheOptions();

            return o.host == "/a/b=c" &&
                   o.wrap == std::vector<std::string>{"one", "--two=2"} &&
                   o.symbolizer == std::vector<std::string>{"sym"} &&
                   o.lab == "x.toml" && o.results == "r" && o.steps == "s" &&
                   o.source == "src" && o.seed == 42 && o.seed_given &&
                   o.only_case == uint64_t{7} && o.quiet && argc == 2 &&
                   std::string(argv[1]) == "--gtest_color=no" &&
                   argv[2] == nullptr;
        });
}

TEST(OptionsDeathTest, KeepTheSecretSeedOutOfTraces)
{
    const std::string file =
        Format("{}secret-seed-{}", testing::TempDir(), getpid());
    const auto shows_seed = [](bool is_race) {
        TrialInfo info = {"Suite", "Test", "A rule.", 0};

        info.race = is_race;
        return FailureReport(info, 0x5ec).TraceHead(0).contains("0x5ec");
    };

    std::ofstream(file) << "0x5ec";
    ExpectParsed({"--race=" + file}, [&](int, char **) {
        return shows_seed(false) && !shows_seed(true);
    });
    std::remove(file.c_str());
}

TEST(OptionsDeathTest, HaveDefaults)
{
    ExpectParsed({"--host=h"}, [](int, char **) {
        const Options &o = TheOptions();

        return !o.seed_given && !o.only_case && !o.quiet && o.wrap.empty() &&
               o.results.empty() && o.symbolizer.front() == "addr2line" &&
               o.symbolizer.back() == "h";
    });
}

TEST(OptionsDeathTest, AcceptDecimalAndHexNumbers)
{
    ExpectParsed({"--seed=18446744073709551615"},
                 [](int, char **) { return TheOptions().seed == UINT64_MAX; });
    ExpectParsed({"--seed=0xffffffffffffffff"},
                 [](int, char **) { return TheOptions().seed == UINT64_MAX; });
    ExpectParsed({"--seed=0", "--case=0"}, [](int, char **) {
        return TheOptions().seed == 0 && TheOptions().seed_given &&
               TheOptions().only_case == uint64_t{0};
    });
}

TEST(OptionsDeathTest, RejectInvalidNumbers)
{
    for (const std::string flag : {"--seed", "--case"})
        for (const std::string text :
             {"", "x", "7x", "0x", "-1", " 7", "+7", "1e3", "7 ",
              "18446744073709551616", "0x1ffffffffffffffff"})
            ExpectUsageError({flag + "=" + text}, flag);
    ExpectUsageError({"--seed"}, "--seed");
}

TEST(OptionsDeathTest, RejectUnknownFlags)
{
    ExpectUsageError({"--hots=x"}, "--hots=x");
    ExpectUsageError({"stray"}, "stray");
    ExpectUsageError({"-h"}, "-h");
}

} // namespace
} // namespace judge
