#include "judge/cases/shrink.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace judge
{

namespace
{

class Shrinker
{
  public:
    Shrinker(std::vector<uint64_t> best, int attempts,
             const std::function<bool(std::vector<uint64_t> &)> &fails)
        : best_(std::move(best)), attempts_(attempts), fails_(fails)
    {
    }

    std::vector<uint64_t> Run(int *steps)
    {
        bool improved = true;

        while (improved && attempts_ > 0) {
            improved = false;
            improved |= Truncate();
            improved |= ZeroBlocks();
            improved |= Drop();
            improved |= Zero();
            improved |= Lower();
            improved = improved || LowerAndDrop();
        }
        *steps = steps_;
        return best_;
    }

    std::vector<uint64_t> RunWithoutDeletions(int *steps)
    {
        for (int before = -1; before != steps_;) {
            before = steps_;
            Zero();
            Lower();
        }
        *steps += steps_;
        return best_;
    }

  private:
    static bool Simpler(const std::vector<uint64_t> &a,
                        const std::vector<uint64_t> &b)
    {
        return a.size() != b.size() ? a.size() < b.size() : a < b;
    }

    // Accepts `candidate` as the new best case if it still fails and the
    // choices that the run consumed are simpler.
    bool Try(std::vector<uint64_t> candidate)
    {
        while (!candidate.empty() && candidate.back() == 0)
            candidate.pop_back();
        if (attempts_ <= 0 || !Simpler(candidate, best_))
            return false;
        attempts_--;
        if (!fails_(candidate))
            return false;
        while (!candidate.empty() && candidate.back() == 0)
            candidate.pop_back();
        if (!Simpler(candidate, best_))
            return false;
        best_ = std::move(candidate);
        steps_++;
        return true;
    }

    bool Truncate()
    {
        bool improved = false;

        for (size_t keep = 0; keep < best_.size() && attempts_ > 0;
             keep = keep * 2 + 1)
            improved |=
                Try({best_.begin(), best_.begin() + static_cast<long>(keep)});
        return improved;
    }

    // Zeroes halves, then quarters, and so on, of a long list. The other passes
    // need an attempt for each choice, so they would run out of attempts first.
    bool ZeroBlocks()
    {
        constexpr size_t kLongList = 256, kMinBlock = 4;
        bool improved = false;

        if (best_.size() < kLongList)
            return false;
        for (size_t size = best_.size() / 2; size >= kMinBlock; size /= 2)
            for (size_t at = 0; at < best_.size() && attempts_ > 0;
                 at += size) {
                std::vector<uint64_t> candidate = best_;

                std::fill_n(candidate.begin() + static_cast<long>(at),
                            std::min(size, candidate.size() - at), 0);
                improved |= Try(candidate);
            }
        return improved;
    }

    // Deletes blocks of consecutive choices, starting with the longest blocks
    // and working backwards from the end.
    bool Drop()
    {
        bool improved = false;

        for (size_t size = 16; size >= 1; size /= 2)
            for (size_t end = best_.size(); end >= size && attempts_ > 0;) {
                std::vector<uint64_t> candidate = best_;
                const auto first =
                    candidate.begin() + static_cast<long>(end - size);

                candidate.erase(first, first + static_cast<long>(size));
                if (Try(candidate)) {
                    improved = true;
                    end = std::min(end, best_.size());
                } else {
                    end--;
                }
            }
        return improved;
    }

    bool Zero()
    {
        bool improved = false;

        for (size_t i = 0; i < best_.size() && attempts_ > 0; i++) {
            std::vector<uint64_t> candidate = best_;

            if (candidate[i] == 0)
                continue;
            candidate[i] = 0;
            improved |= Try(candidate);
        }
        return improved;
    }

    // Reduces individual values, halving the step size each time a reduction is
    // rejected.
    bool Lower()
    {
        bool improved = false;

        for (size_t i = 0; i < best_.size() && attempts_ > 0; i++)
            for (uint64_t step = best_[i]; step > 0; step /= 2)
                while (i < best_.size() && best_[i] >= step && attempts_ > 0) {
                    std::vector<uint64_t> candidate = best_;

                    candidate[i] -= step;
                    if (!Try(candidate))
                        break;
                    improved = true;
                }
        return improved;
    }

    // Tries to remove one item from a list by decrementing a choice (presumably
    // the item count) and deleting a later block of choices (presumably the
    // item).
    bool LowerAndDrop()
    {
        for (size_t i = 0; i < best_.size(); i++)
            for (size_t size = 1; size <= 4 && best_[i] > 0; size++)
                for (size_t at = i + 1;
                     at + size <= best_.size() && attempts_ > 0; at++) {
                    std::vector<uint64_t> candidate = best_;
                    const auto first =
                        candidate.begin() + static_cast<long>(at);

                    candidate[i]--;
                    candidate.erase(first, first + static_cast<long>(size));
                    if (Try(candidate))
                        return true;
                }
        return false;
    }

    std::vector<uint64_t> best_;
    int attempts_, steps_ = 0;
    const std::function<bool(std::vector<uint64_t> &)> &fails_;
};

// Returns the index of the choice that is `count` iterations before `end`.
// Choices with equal bounds presumably come from the same line of the test.
std::optional<size_t> IterationsBefore(const SteppedCase &of, StepStart end,
                                       size_t count)
{
    for (auto at = of.starts.rbegin(); at != of.starts.rend(); ++at)
        if (at->index < end.index && at->bound == end.bound && --count == 0)
            return at->index;
    return std::nullopt;
}

} // namespace

SteppedCase DropSteps(SteppedCase best, int attempts, int *reductions,
                      const std::function<bool(SteppedCase &)> &fails)
{
    const auto drop = [&](StepStart end, size_t count) {
        const auto begin = IterationsBefore(best, end, count);

        if (!begin || attempts-- <= 0)
            return false;
        SteppedCase candidate = best;
        const auto first = candidate.choices.begin();

        candidate.choices.erase(first + static_cast<long>(*begin),
                                first + static_cast<long>(end.index));
        if (!fails(candidate) ||
            candidate.choices.size() >= best.choices.size())
            return false;
        best = std::move(candidate);
        ++*reductions;
        return true;
    };

    for (int before = -1; before != *reductions;) {
        before = *reductions;
        // Count from the end, so that a deletion does not move the position.
        for (const size_t count : {8, 1, 2})
            for (size_t back = 1; back <= best.starts.size() && attempts > 0;)
                if (!drop(best.starts[best.starts.size() - back], count))
                    back += count > 2 ? count : 1;
    }
    return best;
}

std::vector<uint64_t>
Shrink(std::vector<uint64_t> choices, int attempts, int *steps,
       const std::function<bool(std::vector<uint64_t> &)> &fails)
{
    return Shrinker(std::move(choices), attempts, fails).Run(steps);
}

std::vector<uint64_t>
LowerChoices(std::vector<uint64_t> choices, int attempts, int *steps,
             const std::function<bool(std::vector<uint64_t> &)> &fails)
{
    return Shrinker(std::move(choices), attempts, fails)
        .RunWithoutDeletions(steps);
}

SteppedCase ShrinkCase(SteppedCase best, int attempts, int *reductions,
                       const std::function<bool(SteppedCase &)> &fails)
{
    const bool has_steps = !best.starts.empty();
    const auto choices_fail = [&](std::vector<uint64_t> &choices) {
        SteppedCase candidate = {choices, {}};
        const bool failed = fails(candidate);

        choices = candidate.choices;
        return failed;
    };
    int others = 0;

    if (has_steps)
        best = DropSteps(best, attempts / 2, reductions, fails);
    best.choices = Shrink(best.choices, attempts, &others, choices_fail);
    if (has_steps)
        best.choices =
            LowerChoices(best.choices, attempts / 2, &others, choices_fail);
    // Simpler inputs may have made more steps unnecessary.
    if (has_steps && others > 0 && fails(best))
        best = DropSteps(best, attempts / 4, reductions, fails);
    *reductions += others;
    return best;
}

} // namespace judge
