#include "harness/report/verdict_printer.h"

#include "harness/base/lab_file.h"
#include "harness/base/options.h"
#include "harness/report/todo_list.h"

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
// Points earned and points available, keyed by part.
std::map<std::string, std::pair<double, double>> points;
int passed = 0, failed = 0, broken = 0, hunts = 0;
int todos = 0; // failed tests that reached a stub
Unwritten unwritten;
int stories = 0; // failure reports so far
constexpr int kStories = 5;
std::map<std::string, std::string>
    // Maps the location of each sanitizer error to the first test that reported
    // it.
    memory_errors;

bool Colour()
{
    static const bool terminal = isatty(STDOUT_FILENO) != 0;

    return terminal;
}

// Prints the full report for the first few failures, and a summary for the
// rest.
void PrintStory(const Verdict &v)
{
    const std::string &place = v.site;

    // A single memory error can fail every test, so report each location only
    // once.
    if (!place.empty() && !memory_errors.emplace(place, v.test).second)
        std::printf("        the same as in %s: in %s\n",
                    memory_errors[place].c_str(), place.c_str());
    else if (!v.message.empty() && stories++ < kStories)
        std::printf("\n%s\n", v.message.c_str());
    else
        std::fputs(v.summary.c_str(), stdout);
}

// Returns false if standard output cannot be written.
bool PrintLine(const Verdict &v, const GradedTest &test)
{
    const char *mark = NamesOf(v.status).mark;
    const char *colour = v.Succeeded() ? "\033[32m" : "\033[31m";

    std::printf("  %s%-4s%s  ", Colour() ? colour : "", mark,
                Colour() ? "\033[0m" : "");
    if (!v.hunt)
        std::printf("%s  %4g p  ", test.part.c_str(), test.points);
    std::printf("%s\n", v.test.c_str());
    if (!v.remark.empty())
        std::printf("        %s\n", v.remark.c_str());
    for (const Metric &m : v.measures)
        std::printf("        %s: %g %s\n", m.name.c_str(), m.value,
                    m.unit.c_str());
    PrintStory(v);
    if (std::fflush(stdout) == 0)
        return true;
    if (errno != EPIPE) // EPIPE just means that the reader has exited
        std::fprintf(stderr, "judge: its output cannot be written: %s\n",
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
        std::fprintf(stderr, "judge: %s cannot be written; is the disk full?\n",
                     TheOptions().results.c_str());
        return false;
    }
    return true;
}

void PrintPoints()
{
    double hidden = 0;

    std::printf("\n");
    for (const Part &part : TheLab().parts) {
        if (!points.count(part.id))
            continue; // none of this part's tests ran
        hidden += part.hidden_points;
        std::printf("  Part %s  %-44s %4g of %g points\n", part.id.c_str(),
                    part.title.c_str(), points[part.id].first,
                    points[part.id].second);
    }
    if (hidden > 0)
        std::printf("  Tests that are not handed out will count for %g more "
                    "point%s.\n",
                    hidden, hidden == 1 ? "" : "s");
}

void PrintCounts()
{
    std::printf(hunts > 0 ? "\n%d found, %d not found" : "%d passed, %d failed",
                passed, failed + broken - todos);
    if (todos > 0)
        std::printf(", %d not written yet", todos);
    std::printf("\n");
}

void PrintEnd()
{
    std::fputs(unwritten.List().c_str(), stdout);
    if (stories > kStories)
        std::printf("\n  Only the first %d failures are printed in full. For "
                    "another: make test-%s T=Suite.Test\n",
                    kStories, TheLab().id.c_str());
    if (hunts == 0)
        PrintPoints();
    PrintCounts();
    std::fputs(unwritten.Next().c_str(), stdout);
}

} // namespace

void OpenReport()
{
    if (!TheOptions().results.empty()) {
        results = std::fopen(TheOptions().results.c_str(), "ae");
        if (results == nullptr)
            throw std::runtime_error(TheOptions().results +
                                     " cannot be opened for writing");
    }
}

bool Record(const Verdict &v, bool shown)
{
    const GradedTest &test = GradedAs(v.test);

    (v.Succeeded()                    ? passed
     : v.status == Status::InfraError ? broken
                                      : failed)++;
    hunts += v.hunt;
    const bool todo = v.unimplemented.has_value();
    todos += todo;
    if (!v.Succeeded() && !TheOptions().quiet)
        unwritten.Add(v, test, shown);
    auto &part = points[test.part];
    part.second += test.points;
    if (v.status == Status::Passed)
        part.first += test.points;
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
        PrintEnd();
    if (results != nullptr)
        std::fclose(results);
    return broken > 0 ? 2 : failed > 0 ? 1 : 0;
}

} // namespace judge
