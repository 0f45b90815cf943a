#include "runner/output/verdict.h"

#include "judge/support/json_text.h"
#include "runner/output/full_report.h"

#include <nlohmann/json.hpp>

namespace judge
{

std::string Verdict::Message() const
{
    return report ? ReportText(FormatReport(*report)) : error;
}

// Calls `visit` with the name and the value of each member that JSON can hold
// directly.
template <class AnyVerdict, class Visitor>
static void VisitPlainMembers(AnyVerdict &v, Visitor visit)
{
    visit("test", v.test);
    visit("status", v.status);
    visit("fault", v.fault);
    visit("error", v.error);
    visit("cause", v.cause);
    visit("site", v.site);
    visit("harm", v.harm);
    visit("stopped_by_monitor", v.stopped_by_monitor);
    visit("passes_without_monitors", v.passes_without_monitors);
    visit("stopped_by_minor_error", v.stopped_by_minor_error);
    visit("passes_without_minor_errors", v.passes_without_minor_errors);
    visit("shrinkable", v.shrinkable);
    visit("report_deferred", v.report_deferred);
    visit("seed", v.seed);
    visit("drawn_cases", v.drawn_cases);
    visit("ms", v.ms);
    visit("events", v.events);
    visit("remark", v.remark);
    visit("search", v.search);
    visit("awaited", v.awaited);
    visit("random_run", v.random_run);
    visit("skipped", v.skipped);
}

std::string SerializeVerdict(const Verdict &v)
{
    nlohmann::json fields;

    VisitPlainMembers(
        v, [&](const char *name, const auto &value) { fields[name] = value; });
    if (v.kind)
        fields["kind"] = *v.kind;
    if (v.report)
        fields["report"] = *v.report;
    if (v.unimplemented)
        fields["stub"] = {v.unimplemented->function, v.unimplemented->file};
    for (const Metric &m : v.measures)
        fields["measures"].push_back({m.name, m.unit, m.value, m.best});
    return JsonText(fields) + "\n";
}

Verdict DeserializeVerdict(const std::string &line)
{
    const auto fields = nlohmann::json::parse(line);
    Verdict v;

    VisitPlainMembers(v, [&](const char *name, auto &value) {
        fields.at(name).get_to(value);
    });
    if (fields.contains("kind"))
        v.kind = fields.at("kind").get<ViolationKind>();
    if (fields.contains("report"))
        v.report = fields.at("report").get<ReportFields>();
    if (fields.contains("stub"))
        v.unimplemented = Place{fields["stub"][0], fields["stub"][1]};
    for (const auto &m : fields.value("measures", nlohmann::json::array()))
        v.measures.push_back({m[0], m[1], m[2], m[3]});
    return v;
}

} // namespace judge
