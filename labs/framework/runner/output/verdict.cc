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

std::string SerializeVerdict(const Verdict &v)
{
    nlohmann::json fields = {{"test", v.test},
                             {"status", v.status},
                             {"fault", v.fault},
                             {"error", v.error},
                             {"cause", v.cause},
                             {"site", v.site},
                             {"seed", v.seed},
                             {"ms", v.ms},
                             {"events", v.events},
                             {"remark", v.remark},
                             {"search", v.search},
                             {"random_run", v.random_run},
                             {"skipped", v.skipped},
                             {"harm", v.harm},
                             {"passes", v.passes_without_monitors},
                             {"minor", v.stopped_by_minor_error},
                             {"only_minor", v.passes_without_minor_errors},
                             {"shrinkable", v.shrinkable},
                             {"deferred", v.report_deferred},
                             {"drawn_cases", v.drawn_cases},
                             {"stopped", v.stopped_by_monitor}};

    if (v.kind)
        fields["kind"] = *v.kind;
    if (v.report)
        fields["report"] = *v.report;
    fields["awaited"] = v.awaited;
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

    v.test = fields.at("test");
    v.status = fields.at("status");
    v.fault = fields.at("fault");
    v.error = fields.at("error");
    v.cause = fields.at("cause");
    v.site = fields.value("site", "");
    v.harm = fields.at("harm");
    v.passes_without_monitors = fields.at("passes");
    fields.at("drawn_cases").get_to(v.drawn_cases);
    v.stopped_by_monitor = fields.at("stopped");
    v.stopped_by_minor_error = fields.at("minor");
    v.passes_without_minor_errors = fields.at("only_minor");
    v.shrinkable = fields.at("shrinkable");
    v.report_deferred = fields.at("deferred");
    v.seed = fields.at("seed");
    v.ms = fields.at("ms");
    v.events = fields.at("events");
    v.awaited = fields.at("awaited");
    v.remark = fields.at("remark");
    v.search = fields.at("search");
    v.random_run = fields.at("random_run");
    v.skipped = fields.at("skipped");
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
