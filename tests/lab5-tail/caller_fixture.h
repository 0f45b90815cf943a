// caller_fixture.h: makes calls that must succeed, with or without failing
// allocations.
#pragma once

#include "judge/api/contract_checks.h"
#include "judge/support/contract.h"

namespace judge
{

class Caller
{
  public:
    explicit Caller(Trial &t) : t_(t)
    {
    }
    // Makes later calls fail each of their allocations first. `unchanged`
    // checks the object after every failure.
    void InjectFailures(std::function<void()> unchanged)
    {
        unchanged_ = std::move(unchanged);
    }
    void operator()(const std::string &function,
                    const std::function<int()> &call) const
    {
        if (unchanged_)
            ExpectHandlesAllocationFailures(t_, function, call, unchanged_);
        else
            t_.ExpectCode(DYN_OK, call(), function);
    }
    // Also accepts DYN_ENOENT. Returns whether the result was DYN_OK.
    bool Found(const std::string &function,
               const std::function<int()> &call) const
    {
        int code = DYN_OK;

        (*this)(function, [&] {
            code = call();
            return code == DYN_ENOENT ? int{DYN_OK} : code;
        });
        return code == DYN_OK;
    }

  private:
    Trial &t_;
    std::function<void()> unchanged_;
};

} // namespace judge
