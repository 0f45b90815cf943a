// main.cc: the judge's entry point. Runs GoogleTest with its default output
// replaced by the judge's reports.
#include "base/version.h"
#include "judge/api/graded_test.h"
#include "judge/calls/host_pool.h"
#include "judge/calls/shell_limits.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "judge/support/violation.h"
#include "runner/cpu_affinity.h"
#include "runner/gtest_report.h"
#include "runner/output/verdict_printer.h"
#include "runner/workers.h"
#include "scenario/fault_script.h"

#include <cinttypes>
#include <csignal>
#include <cstdio>
#include <exception>
#include <gtest/gtest.h>
#include <malloc.h>
#include <string>
#include <sys/prctl.h>

namespace judge
{
// Declared in cluster/hosted_node.h. The symbol is weak because explorers are
// linked without the code for real clusters.
[[gnu::weak]] void RunIfHostedNode(int argc, char **argv);
} // namespace judge

// Returns a suffix for the title line if this executable contains the hidden
// tests, which are linked separately from the public tests, except in
// self-study.
static const char *TitleSuffix()
{
    const testing::TestSuite *suite =
        testing::UnitTest::GetInstance()->GetTestSuite(0);
    const auto &tests = judge::TheLab().tests;
    const auto test = suite == nullptr
                          ? tests.end()
                          : tests.find(std::string(suite->name()) + "." +
                                       suite->GetTestInfo(0)->name());

    return !judge::TheLab().self_study && test != tests.end() &&
                   test->second.suite == "hidden"
               ? ", hidden tests"
               : "";
}

// Filters out the tests that lab.toml does not list, for courses that use only
// some parts of a lab.
static void ExcludeUngradedTests()
{
    const testing::UnitTest &all = *testing::UnitTest::GetInstance();
    std::string &filter = testing::GTEST_FLAG(filter);
    char separator = '-';

    for (int i = 0; i < all.total_test_suite_count(); i++) {
        const testing::TestSuite &suite = *all.GetTestSuite(i);

        for (int j = 0; j < suite.total_test_count(); j++) {
            const std::string name =
                std::string(suite.name()) + "." + suite.GetTestInfo(j)->name();

            if (!judge::TheLab().tests.contains(name)) {
                filter += separator + name;
                separator = ':';
            }
        }
    }
}

// Lists the tests. With --lab, first checks that the judge can load that lab.
static int ListTests()
{
    try {
        if (!judge::TheOptions().lab.empty())
            judge::LoadTheLab();
    } catch (const std::exception &error) {
        std::fprintf(stderr, "judge: %s\n", error.what());
        return 3;
    }
    return RUN_ALL_TESTS();
}

int main(int argc, char **argv)
{
    handle_version_option(argc, argv);
    if (judge::RunIfHostedNode != nullptr)
        judge::RunIfHostedNode(argc, argv);
    testing::InitGoogleTest(&argc, argv);
    judge::HoldGtestReport();
    for (int i = 1; i < argc; i++)
        if (argv[i] == std::string("--help") || argv[i] == std::string("-h")) {
            judge::PrintUsage(argv[0]);
            return 0;
        }
    judge::ParseOptions(&argc, argv);
    std::signal(SIGPIPE, SIG_IGN);
    // Keep large freed blocks for reuse. Otherwise each large message would be
    // copied into new pages, at the cost of a page fault per page.
    mallopt(M_MMAP_THRESHOLD, 32 << 20);
    mallopt(M_TRIM_THRESHOLD, 64 << 20);
    // Adopt the processes that are orphaned when a sandbox is killed, so that
    // the judge can reap them.
    prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0);
    if (testing::GTEST_FLAG(list_tests))
        return ListTests();
    delete testing::UnitTest::GetInstance()->listeners().Release(
        testing::UnitTest::GetInstance()->listeners().default_result_printer());
    const judge::Options &options = judge::TheOptions();
    // Explorers and traced runs do not use worker processes.
    const bool single_process =
        options.jobs == 0 || options.explore || !options.trace.empty();
    if (single_process)
        judge::PinToOneCore();
    try {
        if (judge::TheOptions().host.empty())
            throw std::runtime_error(
                "--host=PATH is required; it names the executable that "
                "contains the code under test");
        if (!judge::TheOptions().nemesis.empty())
            judge::LoadNemesis(judge::TheOptions().nemesis);
        judge::NormalizeShellLimits();
        judge::LoadTheLab();
        judge::OpenReport();
        if (judge::TheLab().is_subset && testing::GTEST_FLAG(filter) == "*")
            ExcludeUngradedTests();
    } catch (const std::exception &error) {
        std::fprintf(stderr, "judge: %s\n", error.what());
        return 3;
    }
    if (!judge::TheOptions().quiet && !judge::IsRunStopped())
        std::printf("%s: %s%s, seed 0x%" PRIx64 "\n\n",
                    judge::TheLab().id.c_str(), judge::TheLab().title.c_str(),
                    TitleSuffix(), judge::TheOptions().seed);
    int gtest_status = 0;
    try {
        gtest_status = single_process ? RUN_ALL_TESTS()
                                      : judge::RunInWorkers(options.jobs);
    } catch (const judge::InfraError &error) {
        std::fprintf(stderr, "judge: %s\n", error.what());
        return 3;
    }
    judge::StopAllProcesses();
    if (testing::UnitTest::GetInstance()->test_to_run_count() == 0) {
        std::fprintf(stderr, "judge: no test matches --gtest_filter=%s\n",
                     testing::GTEST_FLAG(filter).c_str());
        return 3;
    }
    const int status = judge::CloseReport();
    // A failure outside any graded test indicates a bug in the judge.
    if (status == 0 && gtest_status != 0)
        return 3;
    judge::WriteGtestReport();
    return status;
}
