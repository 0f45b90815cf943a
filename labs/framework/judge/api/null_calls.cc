#include "judge/api/null_calls.h"

#include "judge/api/contract_checks.h"
#include "judge/calls/host_reply.h"
#include "judge/support/contract.h"

#include <cstdio>

namespace judge
{

using nlohmann::json;

void ExpectNullsRefused(Trial &t, const std::vector<NullCall> &calls)
{
    for (const NullCall &call : calls) {
        const json &reply =
            t.Host().Call(call.text, call.function, call.arguments);

        if (call.count) {
            const double count =
                call.real ? AnswerDouble(reply, 0)
                          : static_cast<double>(AnswerUint(reply, 0));
            char text[40];

            std::snprintf(text, sizeof text, "%.17g", count);
            t.Host().Answered(text);
            t.Expect(count == 0, std::string(call.text) + " returns 0", text);
        } else {
            const int code = AnswerCode(reply, 0);

            t.Host().Answered(CodeText(code));
            t.ExpectCode(DYN_EINVAL, code, call.text);
        }
    }
}

} // namespace judge
