#include "harness/api/contract_checks.h"

#include "harness/base/bytes.h"
#include "harness/base/contract.h"
#include "harness/host/host_reply.h"

#include <algorithm>
#include <nlohmann/json.hpp>

namespace judge
{

using nlohmann::json;

std::string CodeText(int code)
{
    return dyn_error_name(code);
}

void ExpectUntouched(Trial &t, int code, bool untouched,
                     const std::string &function)
{
    if (code == DYN_OK)
        t.Expect(!untouched, "a call that succeeds stores its result",
                 function + " returned DYN_OK but has not set its result");
    else
        t.Expect(untouched, "a call that fails writes nothing to its results",
                 function + " returned " + CodeText(code) +
                     " but had written to them");
}

void ExpectBothUntouched(Trial &t, int code, uint64_t untouched,
                         const std::string &function)
{
    t.Expect(untouched == (code == DYN_OK ? 0 : 2),
             function + " stores its results if it succeeds, and only then",
             CodeText(code) + (code != DYN_OK ? ", and it has written to them"
                                              : ", and one is not stored"));
}

int OneThing(Trial &t, const nlohmann::json &answer,
             const std::string &function, const std::string &result,
             bool *only_results)
{
    const int code = AnswerCode(answer, 0);
    const bool made = AnswerBool(answer, 1);

    if (only_results != nullptr)
        *only_results = AnswerBool(answer, 2);
    t.Host().Answered(CodeText(code));
    t.Expect(
        made == (code == DYN_OK),
        result + " is set when " + function + " returns DYN_OK, and only then",
        CodeText(code) + ", " + result + (made ? " is set" : " is not set"));
    return code;
}

int OneNumber(Trial &t, const json &answer, const std::string &function,
              uint64_t *number, const Unit &unit)
{
    const int code = AnswerCode(answer, 0);

    *number = AnswerUint(answer, 1);
    t.Host().Answered(code == DYN_OK
                          ? unit.before + std::to_string(*number) + unit.after
                          : CodeText(code));
    ExpectUntouched(t, code, AnswerBool(answer, 2), function);
    return code;
}

std::optional<uint64_t> OneNumberIfAny(Trial &t, const json &answer,
                                       const std::string &function,
                                       const Unit &unit)
{
    uint64_t number;
    const int code = OneNumber(t, answer, function, &number, unit);

    if (code == DYN_OK)
        return number;
    t.ExpectCode(DYN_ENOENT, code, function + ", if it does not succeed");
    return std::nullopt;
}

void ExpectBytes(Trial &t, const std::string &seen, const std::string &expected,
                 const std::string &what)
{
    const size_t same = std::mismatch(seen.begin(), seen.end(),
                                      expected.begin(), expected.end())
                            .first -
                        seen.begin();

    t.Expect(seen == expected, what + ": " + ShowBytes(expected),
             ShowBytes(seen) + "\nThe first byte that differs is number " +
                 std::to_string(same) + ", from 0: expected from there " +
                 ShowBytes(expected.substr(same, 8)) + ", seen " +
                 ShowBytes(seen.substr(same, 8)));
}

void ExpectDamageRefused(Trial &t, const std::string &bytes,
                         const std::vector<Damage> &damaged,
                         int (*decode)(Trial &t, const std::string &bytes))
{
    std::vector<Damage> cases = damaged;

    for (size_t size = 0; size < bytes.size(); size++)
        cases.push_back({"of which only the first " + std::to_string(size) +
                             " of " + std::to_string(bytes.size()) +
                             " are there",
                         bytes.substr(0, size)});
    cases.push_back(
        {"that another byte follows", bytes + std::string(1, '\0')});
    cases.push_back({"that are there twice", bytes + bytes});
    for (const auto &[what, bad] : cases)
        t.ExpectCode(DYN_ECORRUPT, decode(t, bad), "decoding bytes " + what);
}

std::string Altered(Trial &t, std::string bytes, size_t head, size_t each)
{
    for (uint64_t changes = t.Choose(4); changes > 0 && !bytes.empty();
         changes--) {
        const size_t at = t.Choose(bytes.size());

        switch (t.Choose(4)) {
        case 0:
            bytes[at] = static_cast<char>(bytes[at] ^ (1 << t.Choose(8)));
            break;
        case 1:
            bytes.erase(at, 1 + t.Choose(each));
            break;
        case 2:
            bytes.insert(at, 1 + t.Choose(each),
                         static_cast<char>(t.Choose(3)));
            break;
        default:
            if (bytes.size() >= head + 2 * each)
                bytes =
                    bytes.substr(0, head) + bytes.substr(head + each, each) +
                    bytes.substr(head, each) + bytes.substr(head + 2 * each);
        }
    }
    return bytes;
}

std::string Overwritten(Trial &t, std::string bytes)
{
    for (uint64_t changes = t.Choose(4); changes > 0; changes--)
        bytes[t.Choose(bytes.size())] = static_cast<char>(t.Choose(256));
    return bytes;
}

void FailEach(Trial &t, const std::string &what,
              const std::function<int()> &call,
              const std::function<void()> &unchanged)
{
    constexpr uint64_t kMost = 5000;

    // Try each of the first 256 allocations, then skip more and more of them,
    // because each attempt may use up one of the host's object slots.
    for (uint64_t nth = 1; nth <= kMost; nth += 1 + nth / 256) {
        t.FailAllocation(nth);
        const int code = call();
        t.FailAllocation(0);
        if (code == DYN_OK)
            return;
        t.ExpectCode(DYN_ENOMEM, code,
                     what + ", whose allocation number " + std::to_string(nth) +
                         " fails");
        unchanged();
    }
    t.Fail(what + " succeeds when it gets memory",
           "it has asked for memory " + std::to_string(kMost) + " times");
}

void FailEachOfQuestion(Trial &t, const std::string &what,
                        const std::function<int()> &call,
                        const std::function<void()> &unchanged,
                        const std::function<std::string()> &result)
{
    FailEach(t, what, call, unchanged);
    const std::string seen = result();
    t.ExpectCode(DYN_OK, call(), what);
    const std::string due = result();
    t.Expect(seen == due,
             "DYN_ENOMEM, or what " + what +
                 " gives with enough memory: " + due,
             "DYN_OK, and " + seen);
}

} // namespace judge
