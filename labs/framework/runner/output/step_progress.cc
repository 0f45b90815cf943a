#include "runner/output/step_progress.h"

#include <algorithm>

namespace judge
{

// Formats ascending numbers, as in "1 to 4, 6 and 7".
static std::string FormatRanges(const std::vector<size_t> &numbers)
{
    std::string text;

    for (size_t first = 0, last; first < numbers.size(); first = last + 1) {
        last = first;
        while (last + 1 < numbers.size() &&
               numbers[last + 1] == numbers[last] + 1)
            last++;
        if (last == first + 1) // a range has at least three numbers
            last = first;
        if (first > 0)
            text += last + 1 == numbers.size() ? " and " : ", ";
        text += std::to_string(numbers[first]);
        if (last > first)
            text += Format(" to {}", numbers[last]);
    }
    return text;
}

void StepProgress::Add(const Verdict &verdict)
{
    const GradedTest &test = GradedAs(verdict.test);

    if (test.step_number == 0)
        return;
    bool &passes = passes_.emplace(test.step_number, true).first->second;

    passes &= !verdict.skipped && verdict.Succeeded();
    if (verdict.unimplemented)
        stub_tests_.push_back(test);
}

bool StepProgress::FollowsStub(const GradedTest &test) const
{
    return std::ranges::any_of(stub_tests_, [&](const GradedTest &other) {
        return other.part == test.part && other.place < test.place;
    });
}

bool StepProgress::IsUnwritten(const GradedTest &test) const
{
    return FollowsStub(test) &&
           std::ranges::any_of(stub_tests_, [&](const GradedTest &other) {
               return other.step_number == test.step_number;
           });
}

std::string StepProgress::Describe() const
{
    const std::string total = std::to_string(TheLab().steps.size());
    std::vector<size_t> passed;

    if (passes_.empty())
        return "";
    for (const auto &[number, passes] : passes_)
        if (passes)
            passed.push_back(number);
    if (passed.empty())
        return Format("Step {} of {} does not pass yet.",
                      passes_.begin()->first, total);
    if (passed.size() == 1)
        return Format("Step {} of {} passes.", FormatRanges(passed), total);
    return Format("Steps {} of {} pass.", FormatRanges(passed), total);
}

} // namespace judge
