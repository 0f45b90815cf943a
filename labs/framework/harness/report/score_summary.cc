#include "harness/report/score_summary.h"

#include <cstdio>

namespace judge
{

void ScoreSummary::Add(const Verdict &verdict, const GradedTest &test)
{
    parts_[test.part].available += test.points;
    if (verdict.status == Status::Passed)
        parts_[test.part].earned += test.points;
    if (verdict.status == Status::Failed && test.points > 0) {
        unsafe_ |= verdict.harm != Harm::None;
        monitor_failures_ += verdict.passes_without_monitors;
    }
}

void ScoreSummary::Print() const
{
    double hidden = 0;

    std::printf("\n");
    for (const Part &part : TheLab().parts) {
        if (!parts_.count(part.id))
            continue; // none of this part's tests ran
        hidden += part.hidden_points;
        std::printf("  Part %s  %-43s %5g of %g points\n", part.id.c_str(),
                    part.title.c_str(), parts_.at(part.id).earned,
                    parts_.at(part.id).available);
    }
    if (hidden > 0)
        std::printf("  Hidden tests are worth %g more point%s.\n", hidden,
                    hidden == 1 ? "" : "s");
    if (unsafe_ && TheLab().harm_share > 0)
        std::printf("  Safety failures together cost at least %g%% of the "
                    "lab's points.\n",
                    TheLab().harm_share * 100);
    if (monitor_failures_ > 1)
        std::printf("  Tests that fail only because of the same protocol rule "
                    "are charged as one mistake.\n");
}

} // namespace judge
