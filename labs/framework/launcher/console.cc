#include "launcher/console.h"

#include "judge/support/file_url.h"
#include "judge/support/printable.h"
#include "launcher/launch_options.h"
#include "runner/output/failure_files.h"
#include "runner/output/stub_finder.h"
#include "trace/html_page.h"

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
                           const std::string &root, uint64_t max_events)
{
    const std::filesystem::path page =
        std::filesystem::absolute(path + ".html").lexically_normal();

    std::filesystem::create_directories(page.parent_path());
    WriteFile(path + ".jsonl", trace);
    uint64_t events = 0;
    size_t end = 0; // the end of the last event on the page

    for (size_t at = trace.find('\n');
         at != trace.npos && (at = trace.find('\n', at + 1)) != trace.npos;)
        if (++events == max_events)
            end = at + 1;
    const std::string folder = root + "/labs/framework/trace/viewer";

    // Quotes inside JSON strings are escaped, so only a field can match.
    if (events <= max_events || trace.contains("\"e\":\"violation\"")) {
        WriteFile(page, TracePage(trace, page, folder));
        return FileUrl(page);
    }
    WriteFile(page, TracePage(trace.substr(0, end), page, folder));
    return FileUrl(page) + "\nThe page shows only the first " +
           Count(max_events, "event") + ". To see all of them, add " +
           FormatOption("events", std::to_string(events)) + " to the command.";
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
