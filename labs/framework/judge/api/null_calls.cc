#include "judge/api/null_calls.h"

#include "judge/api/student_call.h"
#include "judge/calls/host_reply.h"
#include "judge/support/contract.h"

namespace judge
{

using nlohmann::json;

NullCall::NullCall(const char *shown, json::initializer_list_t sent,
                   Result returns)
    : text(shown), function(text.substr(0, text.find_first_of("( "))),
      arguments(json::array(sent)), result(returns)
{
}

void ExpectNullsRefused(Trial &t, const std::vector<NullCall> &calls)
{
    for (const NullCall &call : calls) {
        const json &reply =
            t.Host().Call(call.text, call.function, call.arguments);

        if (call.result == NullCall::kCode) {
            t.ExpectCode(DYN_EINVAL, RecordCode(t, reply), call.text);
            continue;
        }
        const double number = call.result == NullCall::kFraction
                                  ? AnswerDouble(reply, 0)
                                  : static_cast<double>(AnswerUint(reply, 0));
        const std::string text = Format("{:.17g}", number);

        t.Host().Answered(text);
        t.Expect(number == 0, call.text + " returns 0", text);
    }
}

void CloseNull(Trial &t, const std::string &prefix)
{
    CallStudent(t, prefix + "_close({})", {{"NULL", nullptr}});
    t.Host().Answered("done");
}

} // namespace judge
