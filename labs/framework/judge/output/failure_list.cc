#include "judge/output/failure_list.h"

#include "judge/support/lab_file.h"
#include "judge/support/regex.h"

#include <sstream>
#include <tuple>

namespace judge
{
namespace
{

bool HaveSameCause(const Verdict &a, const Verdict &b)
{
    if (a.status == Status::InfraError)
        return a.message == b.message;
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

std::string FailureList::Add(const Verdict &verdict)
{
    std::string first;

    for (const Verdict &earlier : failures_)
        if (first.empty() && HaveSameCause(earlier, verdict))
            first = earlier.test;
    causes_ += first.empty();
    failures_.push_back(verdict);
    return first;
}

int FailureList::CountAlike(const Verdict &failure) const
{
    int count = 0;

    for (const Verdict &other : failures_)
        count += other.test != failure.test && HaveSameCause(other, failure);
    return count;
}

const Verdict *FailureList::Best() const
{
    const auto key = [this](const Verdict &v) {
        const int rank = FailureRank(v);

        // A test that fails only because of a monitor was not written to catch
        // this bug, so prefer other tests.
        return std::tuple(rank, rank == 0 ? -CountAlike(v) : 0, v.random_run,
                          v.passes_without_monitors, GradedAs(v.test).place);
    };
    const Verdict *best = nullptr;

    for (const Verdict &failure : failures_)
        if (best == nullptr || key(failure) < key(*best))
            best = &failure;
    // Among the directed tests that violate the same rule, prefer the shortest
    // run, which is easiest to follow.
    for (const Verdict &failure : failures_)
        if (failure.stopped_by_monitor && HaveSameCause(failure, *best) &&
            !failure.random_run &&
            failure.passes_without_monitors == best->passes_without_monitors &&
            failure.events < best->events)
            best = &failure;
    return best;
}

std::string FailureList::DescribeOthers() const
{
    const int alike = CountAlike(*Best());
    std::string text;

    if (alike > 0)
        text = "and " + std::to_string(alike) + " more like it";
    if (causes_ > 1)
        text += (alike > 0 ? "; " : "") + std::to_string(causes_ - 1) +
                (causes_ == 2 ? " other cause above" : " other causes above");
    return text;
}

std::string Gist(const Verdict &verdict)
{
    // Strip the node and time prefix, which would take up half of the line.
    const auto field = Match(
        verdict.summary,
        "Seen +([Oo]n [a-z ]*node [0-9][^:]*: )?([^\n]*(\n {12}[^\n]*)*)");
    const std::string seen = field.empty() ? verdict.message : field[2];
    // For a memory error, the first line is already a complete summary.
    std::istringstream words(
        FailureRank(verdict) == 0 ? seen.substr(0, seen.find('\n')) : seen);
    std::string text;

    for (std::string word; words >> word;)
        text += (text.empty() ? "" : " ") + word;
    return text;
}

} // namespace judge
