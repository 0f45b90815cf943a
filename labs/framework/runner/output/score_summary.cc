#include "runner/output/score_summary.h"

#include <algorithm>
#include <cstdio>

namespace judge
{

std::string PartColumn(const std::string &id)
{
    std::string name = id;
    size_t width = id.size();

    for (const Part &part : TheLab().parts) {
        width = std::max(width, part.name.size());
        if (part.id == id)
            name = part.name;
    }
    name.resize(width, ' ');
    return name;
}

void ScoreSummary::Add(const Verdict &verdict, const GradedTest &test)
{
    suites_.insert(test.suite);
    parts_[test.part].selected++;
    if (verdict.skipped)
        return;
    parts_[test.part].ran++;
    parts_[test.part].stubs += verdict.unimplemented.has_value();
    parts_[test.part].passed += verdict.status == Status::Passed;
    if (verdict.status == Status::Failed && test.points > 0) {
        unsafe_ |= verdict.harm != Harm::None;
        has_minor_error_ |= verdict.stopped_by_minor_error;
        monitor_failures_ += verdict.stopped_by_monitor;
    }
}

ScoreSummary::Counts ScoreSummary::CountsOf(const Part &part) const
{
    return parts_.contains(part.id) ? parts_.at(part.id) : Counts{};
}

int ScoreSummary::Available(const Part &part) const
{
    int count = 0;

    for (const auto &[name, test] : TheLab().tests)
        count += test.part == part.id &&
                 (TheLab().self_study || suites_.contains(test.suite));
    return count;
}

void ScoreSummary::PrintPart(const Part &part) const
{
    const Counts counts = CountsOf(part);
    const int available = Available(part);

    std::printf("  Part %s  ", PartColumn(part.id).c_str());
    if (available > 0)
        std::printf("%2d of %2d tests pass", counts.passed, available);
    else
        std::printf("%19s", "not tested here");
    if (counts.ran < available)
        std::printf(", %d not run", available - counts.ran);
    if (part.is_side_trip)
        std::printf("  (side trip)");
    if (!TheLab().self_study)
        std::printf("  (worth %ld point%s)", part.whole_points,
                    part.whole_points == 1 ? "" : "s");
    std::printf("\n");
}

void ScoreSummary::PrintGradingRules() const
{
    bool has_hidden = false;

    for (const Part &part : TheLab().parts)
        has_hidden |= part.hidden_points > 0 && CountsOf(part).ran > 0;
    if (has_hidden)
        std::printf("  Some of these points come from hidden tests.\n");
    if (has_minor_error_)
        std::printf("  Leaks and recoverable undefined behaviour cost at most "
                    "5%% of the lab, but they\n  can hide other failures that "
                    "cost more. Fix them, and rerun the tests.\n");
    if (!unsafe_ && monitor_failures_ == 0)
        return;
    std::printf("  A failed test costs its points, but a broken rule is "
                "charged once, however many\n  unrelated tests it stops");
    if (TheLab().harm_share > 0)
        std::printf(", and safety failures cost at least %g%% of the lab",
                    TheLab().harm_share * 100);
    std::printf(".\n");
}

void ScoreSummary::Print(bool with_side_trips) const
{
    bool is_whole_lab = true;

    for (const Part &part : TheLab().parts)
        is_whole_lab &= CountsOf(part).selected == Available(part);
    // A test that lab.toml does not list has no suite.
    is_whole_lab &= !suites_.contains("");
    std::printf("\n");
    // A whole run also lists parts without tests, such as graded puzzles, so
    // that the points add up to the lab's total.
    for (const Part &part : TheLab().parts) {
        const Counts counts = CountsOf(part);

        if (part.is_side_trip && counts.stubs == counts.ran && !with_side_trips)
            continue;
        if (is_whole_lab || counts.selected > 0)
            PrintPart(part);
    }
    if (!TheLab().self_study)
        PrintGradingRules();
}

} // namespace judge
