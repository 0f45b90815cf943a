#include "runner/output/failure_list.h"

#include "judge/support/lab_file.h"

#include <tuple>

namespace judge
{
namespace
{

bool HaveSameCause(const Verdict &a, const Verdict &b)
{
    if (a.status == Status::InfraError)
        return a.error == b.error;
    return !a.cause.empty() && a.cause == b.cause;
}

// Failures with a lower rank are more informative.
int FailureRank(const Verdict &v)
{
    if (v.status == Status::InfraError)
        return 4;
    if (v.kind == ViolationKind::Sanitizer || v.kind == ViolationKind::Leak)
        return 0;
    if (v.kind == ViolationKind::Expectation ||
        v.kind == ViolationKind::Nondeterminism)
        return v.random_run ? 3 : 2;
    return 1;
}

} // namespace

void FailureList::Add(const Verdict &verdict)
{
    failures_.push_back(verdict);
}

bool FailureList::Replace(const Verdict &verdict)
{
    for (Verdict &failure : failures_)
        if (failure.test == verdict.test) {
            failure = verdict;
            return true;
        }
    return false;
}

std::string FailureList::FirstAlike(const Verdict &failure) const
{
    for (const Verdict &earlier : failures_)
        if (HaveSameCause(earlier, failure))
            return earlier.test == failure.test ? "" : earlier.test;
    return "";
}

int FailureList::CountAlike(const Verdict &failure) const
{
    int count = 0;

    for (const Verdict &other : failures_)
        count += other.test != failure.test && HaveSameCause(other, failure);
    return count;
}

const Verdict *
FailureList::Best(const std::function<bool(const Verdict &)> &is_eligible) const
{
    const auto key = [](const Verdict &v) {
        const GradedTest &test = GradedAs(v.test);

        return std::tuple(v.status == Status::InfraError, test.Stage(),
                          FailureRank(v), v.random_run, test.place);
    };
    const Verdict *best = nullptr;

    for (const Verdict &failure : failures_)
        if (is_eligible(failure) &&
            (best == nullptr || key(failure) < key(*best)))
            best = &failure;
    return best;
}

} // namespace judge
