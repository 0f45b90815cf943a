#include "runner/output/run_tally.h"

#include "judge/support/lab_file.h"
#include "judge/support/options.h"

#include <algorithm>

namespace judge
{

std::string RunTally::Add(const Verdict &v, bool shown)
{
    const GradedTest &test = GradedAs(v.test);

    score_summary.Add(v, test);
    step_progress.Add(v);
    if (v.skipped) {
        skipped_tests++;
        return "";
    }
    (v.Succeeded()                    ? passed
     : v.status == Status::InfraError ? infra_errors
                                      : failed)++;
    searches += v.search;
    ran_short_path |= !test.is_side_trip;
    if (v.unimplemented) {
        todos++;
        side_trip_todos += test.is_side_trip;
        todo_list.Add(v, test, shown);
    } else if (!v.Succeeded() && v.status != Status::NotFound &&
               !TheOptions().quiet) {
        failure_list.Add(v);
        return failure_list.FirstAlike(v);
    }
    return "";
}

bool RunTally::IsPremature(const Verdict &v) const
{
    return v.status == Status::Failed && !v.Hung() &&
           step_progress.IsUnwritten(GradedAs(v.test));
}

long RunTally::CountPremature() const
{
    const std::vector<Verdict> &failures = failure_list.All();

    return std::ranges::count_if(
        failures, [this](const Verdict &v) { return IsPremature(v); });
}

bool RunTally::PassesShortPath() const
{
    return ran_short_path && failed + infra_errors == side_trip_todos;
}

} // namespace judge
