#include "runner/output/verdict_printer.h"

#include "judge/support/columns.h"
#include "judge/support/lab_file.h"
#include "judge/support/options.h"
#include "judge/support/printable.h"
#include "runner/output/compiler_warnings.h"
#include "runner/output/failure_summary.h"
#include "runner/output/results_file.h"
#include "runner/output/run_tally.h"

#include <cerrno>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <fstream>
#include <sstream>
#include <unistd.h>

namespace judge
{
namespace
{

struct PrinterState {
    bool is_brief = false;
    bool is_stopped = false; // whether a hang has ended the run
    std::string run_folder;  // empty unless run-judges.sh started this judge
    int reports = 0;         // failure reports so far
    std::vector<Verdict> verdicts;
};

RunTally tally;
PrinterState printer;
const bool on_terminal = isatty(STDOUT_FILENO) != 0;
// Measured before CloseReport redirects standard output.
const size_t summary_columns = TerminalColumns();

// Reads and removes an environment variable, so that explorers do not inherit
// it.
std::string TakeVariable(const char *name)
{
    const char *found = std::getenv(name);
    std::string value = found == nullptr ? "" : found;

    unsetenv(name);
    return value;
}

void ClearProgress()
{
    if (printer.is_brief && on_terminal)
        std::fputs("\r\033[K", stdout);
}

std::string FitToLine(const std::string &text,
                      size_t columns = TerminalColumns())
{
    return (Width(text) <= columns ? text
                                   : Utf8Prefix(text, columns - 3) + "...") +
           "\n";
}

int MaxFullReports()
{
    return TheOptions().changes ? 1 : 2;
}

std::string ShortReport(const Verdict &v)
{
    return v.report ? FormatSummary(*v.report, summary_columns) : v.error;
}

// Prints a full report for the first few distinct failures, and a summary for
// the rest.
void PrintReport(const Verdict &v)
{
    if (v.status == Status::Passed)
        return;
    if (v.search || !v.report || printer.reports++ < MaxFullReports())
        std::printf("\n%s\n", v.Message().c_str());
    else
        std::fputs(ShortReport(v).c_str(), stdout);
}

// Returns the gist of a failure, or its error message, as a single line.
std::string OneLineReport(const Verdict &v)
{
    std::istringstream words(v.report ? Gist(*v.report, summary_columns)
                                      : v.error);
    std::string text;

    for (std::string word; words >> word;)
        text += (text.empty() ? "" : " ") + word;
    return text;
}

constexpr size_t kMarkColumns = 8;

void PrintMark(const Verdict &v)
{
    const char *mark = !v.awaited.empty() ? "todo" : NamesOf(v.status).mark;
    const char *colour = !v.awaited.empty() ? ""
                         : v.Succeeded()    ? "\033[32m"
                                            : "\033[31m";

    std::printf("  %s%-4s%s  ", on_terminal ? colour : "", mark,
                on_terminal ? "\033[0m" : "");
}

// `earlier` is the first test that failed for the same reason, if any.
void PrintVerdict(const Verdict &v, const std::string &earlier)
{
    const std::string part =
        v.search ? "" : PartColumn(GradedAs(v.test).part) + "  ";

    PrintMark(v);
    if (!earlier.empty())
        std::printf("%s%s (fails like %s)\n", part.c_str(), v.test.c_str(),
                    earlier.c_str());
    else if (printer.is_brief && !v.Succeeded())
        std::fputs(FitToLine(v.test + ": " + OneLineReport(v),
                             TerminalColumns() - kMarkColumns)
                       .c_str(),
                   stdout);
    else
        std::printf("%s%s\n", part.c_str(), v.test.c_str());
    if (!v.remark.empty())
        std::printf("        %s\n", v.remark.c_str());
    if (!v.awaited.empty())
        std::printf("        Counts as passed for now. It is checked once you "
                    "write %s.\n",
                    v.awaited.c_str());
    for (const Metric &m : v.measures)
        std::printf("        %s: %g %s\n", m.name.c_str(), m.value,
                    m.unit.c_str());
    if (earlier.empty() && !printer.is_brief)
        PrintReport(v);
}

// Returns whether to print this test's result in brief mode.
bool IsNoteworthy(const Verdict &v, const std::string &earlier)
{
    if (!v.Succeeded())
        return earlier.empty() && !StopsAtFirstFailingStep();
    // In self-study, only an unimplemented side trip can block a test.
    return TheOptions().changes || !v.remark.empty() || !v.measures.empty() ||
           (!v.awaited.empty() && !TheLab().self_study);
}

// Returns false if standard output cannot be written.
bool FlushOutput()
{
    if (std::fflush(stdout) == 0)
        return true;
    if (errno != EPIPE) // EPIPE just means that the reader has exited
        std::fprintf(stderr, "judge: cannot write to standard output: %s\n",
                     std::strerror(errno));
    return false;
}

// Returns the failure that the Next: line names, or null. Its report is always
// one of those that the run prints.
const Verdict *FailureToFix()
{
    return tally.failure_list.Best([](const Verdict &v) {
        return printer.is_brief ? !tally.IsPremature(v)
                                : tally.failure_list.FirstAlike(v).empty();
    });
}

bool HasStoppedAtStep()
{
    return tally.skipped_tests > 0 && StopsAtFirstFailingStep();
}

std::string Counts()
{
    long unwritten = tally.todos;

    if (StopsAtFirstFailingStep())
        unwritten += tally.CountPremature();
    const std::string good = std::to_string(tally.passed),
                      bad = std::to_string(tally.failed + tally.infra_errors -
                                           unwritten);
    std::string text = tally.searches > 0
                           ? Format("\n{} found, {} not found", good, bad)
                           : Format("{} passed, {} failed", good, bad);

    if (unwritten > 0)
        text += Format(", {} not written yet", unwritten);
    if (tally.skipped_tests > 0)
        text += Format(", {} not run because a call did not return",
                       tally.skipped_tests);
    return text;
}

// Returns the line that says how far the student has come.
std::string ProgressLine()
{
    const std::string &source = TheOptions().source;
    std::string text =
        StopsAtFirstFailingStep() ? tally.step_progress.Describe() : "";

    if (!text.empty())
        text += " ";
    if (!HasStoppedAtStep())
        return text + Counts() + "\n";
    return Format(
        "{}To run all tests: make test-{} 'T=*'{}\n", text, TheLab().id,
        source.empty() || source == "starter" ? "" : " SRC=" + source);
}

// Prints the final failure summary in brief mode, dropping optional lines until
// it fits on one screen.
void PrintLastScreen(const Verdict &v)
{
    // The screen has 24 rows. The heading and the counts take two, and two are
    // reserved for the output of make, blame-earlier-labs.sh or watch.sh.
    constexpr size_t kRows = 20;
    const std::string body = ShortReport(v);
    const int alike = tally.failure_list.CountAlike(v);
    const std::string others =
        alike == 0 ? "" : Format(" (and {} more like it)", alike);
    const std::string next = NextForFailure(v);
    const WarningSummary all = SummarizeWarnings(TheOptions().host);
    std::string warnings = all.lines, gap = "\n";
    const auto overflows = [&] {
        return ScreenLines(body + gap + warnings + next, TerminalColumns()) >
               kRows;
    };

    if (overflows() && !warnings.empty()) {
        std::fputs(warnings.c_str(), stdout);
        warnings = FitToLine(all.one_line);
    }
    if (overflows())
        gap.clear();
    std::printf("\n");
    PrintMark(v);
    const std::string heading =
        FitToLine(v.test + others, TerminalColumns() - kMarkColumns);
    std::fputs((heading + body + gap + warnings).c_str(), stdout);
    std::fputs((ProgressLine() + next).c_str(), stdout);
}

// Prints the unwritten functions and the table of parts.
void PrintOverview()
{
    // The table omits unattempted side trips until the required parts pass.
    // Their functions are listed only if the student has selected them.
    const bool selects_side_trips = !printer.is_brief || !tally.ran_short_path;
    const bool with_side_trips = selects_side_trips || tally.PassesShortPath();

    std::fputs(tally.todo_list.List(selects_side_trips).c_str(), stdout);
    if (HasStoppedAtStep())
        return;
    if (!StopsAtFirstFailingStep() &&
        (printer.reports > MaxFullReports() ||
         tally.failed - tally.todos > printer.reports + tally.searches))
        std::printf("\n  To see the full report for any test, run: make "
                    "test-%s T=Suite.Test\n",
                    TheLab().id.c_str());
    if (tally.skipped_tests > 0)
        std::printf("  To run the skipped tests anyway, select them with PART= "
                    "or T=.\n");
    if (tally.searches == 0)
        tally.score_summary.Print(with_side_trips);
}

void PrintSummary()
{
    const Verdict *failure = FailureToFix();

    PrintOverview();
    if (printer.is_brief && failure != nullptr) {
        PrintLastScreen(*failure);
        return;
    }
    std::fputs(SummarizeWarnings(TheOptions().host).lines.c_str(), stdout);
    std::fputs(ProgressLine().c_str(), stdout);
    if (failure != nullptr) {
        std::fputs(NextForFailure(*failure).c_str(), stdout);
        if (failure->status == Status::Failed &&
            !failure->report->again.empty())
            std::printf("      %s\n", failure->report->again.c_str());
    } else if (!tally.PassesShortPath()) {
        std::fputs(tally.todo_list.Next().c_str(), stdout);
    }
    if (TheOptions().only_case &&
        tally.failed + tally.infra_errors + tally.searches == 0)
        std::printf("Next: omit CASE= to run the test's other cases\n");
}

// Adds a verdict to the totals. Returns the first test that failed for the same
// reason, or "" if there is none.
std::string CountVerdict(const Verdict &v, bool shown)
{
    printer.is_stopped |= !v.skipped && v.Hung() && IsReadByPerson();
    printer.verdicts.push_back(v);
    return tally.Add(v, shown);
}

// Returns false if the verdict cannot be saved.
bool SaveForNextJudge(const Verdict &v, bool shown)
{
    std::ofstream file(printer.run_folder + "/verdicts", std::ios::app);

    if (printer.is_stopped)
        std::ofstream(printer.run_folder + "/stopped").close();
    if (file << shown << " " << SerializeVerdict(v) << std::flush)
        return true;
    std::fprintf(stderr, "judge: cannot write to %s; is the disk full?\n",
                 printer.run_folder.c_str());
    return false;
}

void CountEarlierJudges()
{
    std::ifstream file(printer.run_folder + "/verdicts");
    bool shown = false;

    for (std::string line; file >> shown && std::getline(file, line);) {
        const Verdict verdict = DeserializeVerdict(line);

        // A failure appears a second time once its report is complete.
        if (!tally.failure_list.Replace(verdict))
            CountVerdict(verdict, shown);
    }
}

} // namespace

bool IsReadByPerson()
{
    return !TheOptions().quiet && TheOptions().results.empty();
}

bool StopsAtFirstFailingStep()
{
    return printer.is_brief && on_terminal && IsReadByPerson();
}

bool IsBlocked(const std::string &next)
{
    const Verdict *failure = FailureToFix();

    if (!StopsAtFirstFailingStep() || failure == nullptr)
        return false;
    const GradedTest &test = GradedAs(failure->test);
    // The step's remaining tests may still reveal that it is unwritten.
    const bool is_undecided = tally.step_progress.FollowsStub(test) &&
                              GradedAs(next).Stage() == test.Stage();

    // A second judge may still have tests of earlier steps.
    return !test.is_side_trip && !is_undecided &&
           GradedAs(next).Stage() >= test.Stage();
}

const std::vector<Verdict> &RecordedVerdicts()
{
    return printer.verdicts;
}

bool PrintsReportOf(const Verdict &v)
{
    return !printer.is_brief && !v.unimplemented &&
           tally.failure_list.FirstAlike(v).empty();
}

void CompleteLastReport(void (*complete)(Verdict *))
{
    const Verdict *failure = FailureToFix();

    if (failure == nullptr || !failure->report_deferred)
        return;
    Verdict completed = *failure;

    complete(&completed);
    tally.failure_list.Replace(completed);
    if (!printer.run_folder.empty() &&
        !SaveForNextJudge(completed, /*shown=*/true))
        Infra("cannot save the report of " + completed.test);
}

bool IsRunStopped()
{
    return printer.is_stopped;
}

void ShowProgress(size_t finished, size_t total)
{
    if (!printer.is_brief || !on_terminal)
        return;
    ClearProgress();
    std::printf("  %zu of %zu tests finished ...", finished, total);
    std::fflush(stdout);
}

void OpenReport()
{
    printer.is_brief = !TakeVariable("JUDGE_BRIEF").empty();
    printer.run_folder = TakeVariable("JUDGE_RUN");
    if (!printer.run_folder.empty())
        CountEarlierJudges();
    OpenResults();
}

bool Record(const Verdict &v, bool shown)
{
    const std::string earlier = CountVerdict(v, shown);

    if (!WriteResult(v))
        return false;
    if (!printer.run_folder.empty() && !SaveForNextJudge(v, shown))
        return false;
    if (TheOptions().quiet || !shown || v.skipped)
        return true;
    ClearProgress();
    // Tests that reached a stub are listed together at the end.
    if (!v.unimplemented && (!printer.is_brief || IsNoteworthy(v, earlier)))
        PrintVerdict(v, earlier);
    else if (!v.remark.empty())
        std::printf("        %s\n", v.remark.c_str());
    return FlushOutput();
}

int CloseReport()
{
    ClearProgress();
    if (!printer.run_folder.empty() &&
        std::freopen((printer.run_folder + "/summary").c_str(), "w", stdout) ==
            nullptr) {
        std::perror("judge: cannot write the summary");
        return 3;
    }
    if (!TheOptions().quiet)
        PrintSummary();
    return tally.infra_errors > 0                         ? 2
           : tally.failed > 0 && !tally.PassesShortPath() ? 1
                                                          : 0;
}

} // namespace judge
