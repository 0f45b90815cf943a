#include "harness/launcher/console.h"

#include "harness/base/printable.h"
#include "harness/report/failure_files.h"
#include "harness/report/stub_finder.h"
#include "harness/trace/html_page.h"

#include <csignal>
#include <cstdio>
#include <filesystem>

namespace judge
{
namespace
{

volatile std::sig_atomic_t stop_signal = 0;

} // namespace

void Print(const std::string &text)
{
    std::fputs(text.c_str(), stdout);
    std::fflush(stdout);
}

std::string DescribeFailure(const Violation &violation)
{
    std::string text = Printable(violation.seen);

    if (text.empty() || text.back() != '\n')
        text += "\n";
    if (!violation.unimplemented)
        return text;
    const Place stub = FindStubFor(*violation.unimplemented);
    if (stub.function.empty())
        return text;
    return text + stub.function +
           (stub.file.empty() ? "" : " in " + stub.file) +
           " is still a stub. Implement it first.\n";
}

std::string WriteTracePage(const std::string &trace, const std::string &path,
                           const std::string &root)
{
    const std::filesystem::path page =
        std::filesystem::absolute(path + ".html").lexically_normal();

    std::filesystem::create_directories(page.parent_path());
    WriteFile(path + ".jsonl", trace);
    WriteFile(page, TracePage(trace, root + "/labs/framework/trace"));
    return "file://" + page.string();
}

void CatchStopSignals()
{
    struct sigaction action = {}, previous = {};

    action.sa_handler = [](int number) { stop_signal = number; };
    sigaction(SIGINT, &action, nullptr);
    sigaction(SIGTERM, &action, nullptr);
    sigaction(SIGHUP, nullptr, &previous);
    if (previous.sa_handler != SIG_IGN) // respect nohup
        sigaction(SIGHUP, &action, nullptr);
}

int StopSignal()
{
    return stop_signal;
}

void ThrowIfInterrupted()
{
    if (stop_signal != 0)
        throw Interrupted{};
}

} // namespace judge
