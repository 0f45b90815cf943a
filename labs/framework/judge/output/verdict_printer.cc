#include "judge/output/verdict_printer.h"

#include "judge/output/compiler_warnings.h"
#include "judge/output/score_summary.h"
#include "judge/output/todo_list.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"

#include <cerrno>
#include <cinttypes>
#include <cstdio>
#include <cstring>
#include <nlohmann/json.hpp>
#include <stdexcept>
#include <unistd.h>

namespace judge
{
namespace
{

std::FILE *results = nullptr;
ScoreSummary score_summary;
int passed = 0, failed = 0, infra_errors = 0, searches = 0;
int todos = 0; // failed tests that reached a stub
int side_trip_todos = 0;
bool ran_short_path = false;
TodoList todo_list;
int reports = 0; // failure reports so far
// Maps each Verdict::cause to the test whose report describes it.
std::map<std::string, std::string> reported_causes;

bool Colour()
{
    static const bool terminal = isatty(STDOUT_FILENO) != 0;

    return terminal;
}

int MaxFullReports()
{
    return TheOptions().changes ? 1 : 2;
}

// Prints a full report for the first few distinct failures, and a summary for
// the rest.
void PrintReport(const Verdict &v)
{
    if (v.message.empty())
        return;
    if (v.search || v.summary.empty() || reports++ < MaxFullReports())
        std::printf("\n%s\n", v.message.c_str());
    else
        std::fputs(v.summary.c_str(), stdout);
}

// Returns the earlier test that failed for the same reason, or "" if this is
// the first one.
std::string EarlierFailureLike(const Verdict &v)
{
    const std::string &cause =
        v.status == Status::InfraError ? v.message : v.cause;

    if (cause.empty() || v.Succeeded())
        return "";
    const auto [entry, is_new] = reported_causes.emplace(cause, v.test);
    return is_new ? "" : entry->second;
}

// Returns false if standard output cannot be written.
bool PrintLine(const Verdict &v, const GradedTest &test)
{
    const char *mark = !v.awaited.empty() ? "todo" : NamesOf(v.status).mark;
    const char *colour = !v.awaited.empty() ? ""
                         : v.Succeeded()    ? "\033[32m"
                                            : "\033[31m";

    std::printf("  %s%-4s%s  ", Colour() ? colour : "", mark,
                Colour() ? "\033[0m" : "");
    if (!v.search)
        std::printf("%s  ", PartColumn(test.part).c_str());
    const std::string earlier = EarlierFailureLike(v);
    if (earlier.empty())
        std::printf("%s\n", v.test.c_str());
    else
        std::printf("%s (fails like %s)\n", v.test.c_str(), earlier.c_str());
    if (!v.remark.empty())
        std::printf("        %s\n", v.remark.c_str());
    if (!v.awaited.empty())
        std::printf("        Counts as passed for now. It is checked once you "
                    "write %s.\n",
                    v.awaited.c_str());
    for (const Metric &m : v.measures)
        std::printf("        %s: %g %s\n", m.name.c_str(), m.value,
                    m.unit.c_str());
    if (earlier.empty())
        PrintReport(v);
    if (std::fflush(stdout) == 0)
        return true;
    if (errno != EPIPE) // EPIPE just means that the reader has exited
        std::fprintf(stderr, "judge: cannot write to standard output: %s\n",
                     std::strerror(errno));
    return false;
}

// Returns false if the results file cannot be written.
bool WriteResult(const Verdict &v)
{
    char seed[24];

    std::snprintf(seed, sizeof seed, "0x%" PRIx64, v.seed);
    nlohmann::json line = {
        {"test", v.test},       {"verdict", NamesOf(v.status).verdict},
        {"kind", v.KindText()}, {"message", v.message},
        {"seed", seed},         {"ms", v.ms},
        {"events", v.events}};
    if (!v.Succeeded())
        line["fault"] = FaultName(v.fault);
    if (v.harm != Harm::None)
        line["harm"] = HarmName(v.harm);
    if (v.status == Status::Failed && !v.drawn_cases.empty())
        line["drawn_cases"] = v.drawn_cases;
    if (v.passes_without_monitors)
        line["cause"] = v.cause;
    else if (v.stopped_by_monitor)
        line["rule"] = v.cause;
    if (v.unimplemented)
        line["unimplemented"] = {{"function", v.unimplemented->function},
                                 {"file", v.unimplemented->file}};
    for (const Metric &m : v.measures)
        if (v.status == Status::Passed && m.best != Metric::kNeither)
            line["measures"].push_back(
                {{"name", m.name},
                 {"unit", m.unit},
                 {"value", m.value},
                 {"best", m.best == Metric::kLeast ? "least" : "most"}});
    const std::string text =
        line.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace) +
        "\n";

    if (std::fwrite(text.data(), 1, text.size(), results) != text.size() ||
        std::fflush(results) != 0) {
        std::fprintf(stderr, "judge: cannot write to %s; is the disk full?\n",
                     TheOptions().results.c_str());
        return false;
    }
    return true;
}

void PrintCounts()
{
    std::printf(searches > 0 ? "\n%d found, %d not found"
                             : "%d passed, %d failed",
                passed, failed + infra_errors - todos);
    if (todos > 0)
        std::printf(", %d not written yet", todos);
    std::printf("\n");
}

// Unwritten side trips do not fail a run, unless it has no other tests.
bool PassesShortPath()
{
    return ran_short_path && failed + infra_errors == side_trip_todos;
}

void PrintSummary()
{
    std::fputs(todo_list.List().c_str(), stdout);
    if (reports > MaxFullReports() || failed - todos > reports + searches)
        std::printf("\n  To see the full report for any test, run: make "
                    "test-%s T=Suite.Test\n",
                    TheLab().id.c_str());
    if (searches == 0)
        score_summary.Print();
    std::fputs(SummarizeWarnings(TheOptions().host).c_str(), stdout);
    PrintCounts();
    if (!PassesShortPath())
        std::fputs(todo_list.Next().c_str(), stdout);
    if (TheOptions().only_case && failed + infra_errors + searches == 0)
        std::printf("Next: omit CASE= to run the test's other cases\n");
}

} // namespace

void OpenReport()
{
    if (!TheOptions().results.empty()) {
        results = std::fopen(TheOptions().results.c_str(), "ae");
        if (results == nullptr)
            throw std::runtime_error("cannot open " + TheOptions().results +
                                     " for writing");
    }
}

bool Record(const Verdict &v, bool shown)
{
    const GradedTest &test = GradedAs(v.test);

    (v.Succeeded()                    ? passed
     : v.status == Status::InfraError ? infra_errors
                                      : failed)++;
    searches += v.search;
    const bool todo = v.unimplemented.has_value();
    todos += todo;
    side_trip_todos += todo && test.is_side_trip;
    ran_short_path |= !test.is_side_trip;
    if (!v.Succeeded() && !TheOptions().quiet)
        todo_list.Add(v, test, shown);
    score_summary.Add(v, test);
    if (results != nullptr && !WriteResult(v))
        return false;
    // Tests that reached a stub are listed together at the end.
    if (TheOptions().quiet || !shown)
        return true;
    if (!todo)
        return PrintLine(v, test);
    if (!v.remark.empty())
        std::printf("        %s\n", v.remark.c_str());
    return true;
}

int CloseReport()
{
    if (!TheOptions().quiet)
        PrintSummary();
    if (results != nullptr)
        std::fclose(results);
    return infra_errors > 0 ? 2 : failed > 0 && !PassesShortPath() ? 1 : 0;
}

} // namespace judge
