#include "runner/output/results_file.h"

#include "judge/support/json_text.h"
#include "judge/support/options.h"

#include <cinttypes>
#include <cstdio>
#include <nlohmann/json.hpp>
#include <stdexcept>

namespace judge
{

static std::FILE *results = nullptr;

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
    char seed[24];

    if (results == nullptr)
        return true;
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
    if (!v.site.empty())
        line["site"] = v.site;
    if (v.passes_without_minor_errors)
        line["minor"] = true;
    if (!v.fields.empty())
        line["report"] = nlohmann::json::parse(v.fields);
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
