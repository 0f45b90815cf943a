#include "runner/output/results_file.h"

#include "judge/support/json_text.h"
#include "judge/support/options.h"
#include "judge/support/printable.h"
#include "runner/output/full_report.h"

#include <algorithm>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <stdexcept>

namespace judge
{

static std::FILE *results = nullptr;

// Returns the broken rule and the unformatted findings, from which check-offs
// lay out their own excerpts (checkoff_questions/failure_summary.py). Source
// lines, debug output and the marker of the wrong step are excluded, because
// they would answer a check-off.
static nlohmann::json Findings(const ReportFields &report)
{
    constexpr size_t kMaxBytes = 1000, kMaxItems = 16;
    nlohmann::json object = nlohmann::json::object();
    const auto add = [&](const char *name, const std::string &text) {
        if (!text.empty())
            object[name] = Utf8Prefix(text, kMaxBytes);
    };
    const auto add_last = [&](const char *name, const auto &items,
                              const auto &describe) {
        for (size_t i = items.size() - std::min(items.size(), kMaxItems);
             i < items.size(); i++)
            object[name].push_back(Utf8Prefix(describe(i), kMaxBytes));
    };

    add("rule", report.BreaksOtherRule() ? report.expected : report.rule);
    if (!report.BreaksOtherRule() && !report.IsExpectedRedundant())
        add("expected", report.expected);
    add("event", report.event);
    add("seen", report.seen);
    add("again", report.again);
    add("setting", report.story.setting);
    add_last("calls", report.calls,
             [&](size_t i) { return report.calls[i].text; });
    add_last("story", report.story.steps, [&](size_t i) {
        return Format("{}. {}", i + 1, report.story.steps[i].text);
    });
    return object;
}

void OpenResults()
{
    if (!TheOptions().results.empty()) {
        results = std::fopen(TheOptions().results.c_str(), "ae");
        if (results == nullptr)
            throw std::runtime_error("cannot open " + TheOptions().results +
                                     " for writing");
    }
}

bool WriteResult(const Verdict &v)
{
    if (results == nullptr)
        return true;
    nlohmann::json line = {{"test", v.test},
                           {"verdict", NamesOf(v.status).verdict},
                           {"kind", v.KindText()},
                           {"message", v.Message()},
                           {"seed", Format("0x{:x}", v.seed)},
                           {"ms", v.ms},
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
    if (!v.site.empty())
        line["site"] = v.site;
    if (v.passes_without_minor_errors)
        line["minor"] = true;
    if (v.report) {
        line["report"] = Findings(*v.report);
        for (const FormattedField &each : FormatReport(*v.report))
            line["fields"].push_back({each.name, each.label, each.text});
        if (v.report->is_run)
            line["has_run"] = true;
        if (!v.report->trace.empty())
            line["trace"] = v.report->trace;
    }
    if (v.shrinkable)
        line["shrinkable"] = true;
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
    const std::string text = JsonText(line) + "\n";

    if (std::fwrite(text.data(), 1, text.size(), results) != text.size() ||
        std::fflush(results) != 0) {
        std::fprintf(stderr, "judge: cannot write to %s; is the disk full?\n",
                     TheOptions().results.c_str());
        return false;
    }
    return true;
}

} // namespace judge
