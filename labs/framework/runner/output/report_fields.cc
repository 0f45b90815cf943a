#include "runner/output/report_fields.h"

#include <nlohmann/json.hpp>

namespace judge
{

NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(ReportedCall, number, text)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(StoryStep, text, rank, is_wrong,
                                   is_first_wrong, event_number, notes,
                                   is_essential, mentioned_at)
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Story, sentence, setting, steps)

// Calls `visit` with the name and the value of each member.
template <class Fields, class Visitor>
static void VisitMembers(Fields &fields, Visitor visit)
{
    visit("kind", fields.kind);
    visit("is_run", fields.is_run);
    visit("rule", fields.rule);
    visit("link", fields.link);
    visit("expected", fields.expected);
    visit("seen", fields.seen);
    visit("expected_is_broken_rule", fields.expected_is_broken_rule);
    visit("expected_repeats_test_rule", fields.expected_repeats_test_rule);
    visit("is_from_monitor", fields.is_from_monitor);
    visit("where", fields.where);
    visit("printed", fields.printed);
    visit("found", fields.found);
    visit("calls", fields.calls);
    visit("skipped_calls", fields.skipped_calls);
    visit("omits_unrelated_calls", fields.omits_unrelated_calls);
    visit("calls_file", fields.calls_file);
    visit("event", fields.event);
    visit("hint", fields.hint);
    visit("operations", fields.operations);
    visit("story", fields.story);
    visit("faults", fields.faults);
    visit("again", fields.again);
    visit("fault_replay", fields.fault_replay);
    visit("step", fields.step);
    visit("debug", fields.debug);
    visit("debug_hint", fields.debug_hint);
    visit("picture", fields.picture);
    visit("trace", fields.trace);
    visit("error", fields.error);
}

void to_json(nlohmann::json &json, const ReportFields &fields)
{
    VisitMembers(fields, [&](const char *name, const auto &value) {
        json[name] = value;
    });
}

void from_json(const nlohmann::json &json, ReportFields &fields)
{
    VisitMembers(fields, [&](const char *name, auto &value) {
        json.at(name).get_to(value);
    });
}

} // namespace judge
