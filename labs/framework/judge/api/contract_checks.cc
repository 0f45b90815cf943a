#include "judge/api/contract_checks.h"

#include "judge/api/allocation_passes.h"
#include "judge/calls/host_reply.h"
#include "judge/support/bytes.h"
#include "judge/support/contract.h"
#include "judge/support/encoding_text.h"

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
        t.Expect(!untouched, "a successful call sets its output argument",
                 function +
                     " returned DYN_OK but did not set its output argument");
}

void ExpectBothUntouched(Trial &t, int code, uint64_t untouched,
                         const std::string &function)
{
    ExpectUntouched(t, code, untouched > 0, function);
}

int ParseCreateReply(Trial &t, const nlohmann::json &reply,
                     const std::string &function, const std::string &result)
{
    const int code = AnswerCode(reply, 0);
    const bool created = AnswerBool(reply, 1);

    t.Host().Answered(CodeText(code));
    t.Expect(created == (code == DYN_OK),
             result + " is set if and only if " + function + " returns DYN_OK",
             CodeText(code) + ", but " + result +
                 (created ? " was set" : " was not set"));
    return code;
}

int OneNumber(Trial &t, const json &reply, const std::string &function,
              uint64_t *number, const Unit &unit)
{
    const int code = AnswerCode(reply, 0);

    *number = AnswerUint(reply, 1);
    t.Host().Answered(code == DYN_OK
                          ? unit.before + std::to_string(*number) + unit.after
                          : CodeText(code));
    ExpectUntouched(t, code, AnswerBool(reply, 2), function);
    return code;
}

std::optional<uint64_t> OneNumberIfAny(Trial &t, const json &reply,
                                       const std::string &function,
                                       const Unit &unit)
{
    uint64_t number;
    const int code = OneNumber(t, reply, function, &number, unit);

    if (code == DYN_OK)
        return number;
    t.ExpectCode(DYN_ENOENT, code, function + " either succeeds or");
    return std::nullopt;
}

void ExpectBytes(Trial &t, const std::string &seen, const std::string &expected,
                 const std::string &what)
{
    if (seen == expected)
        return;
    const size_t same =
        std::ranges::mismatch(seen, expected).in1 - seen.begin();
    std::string text = ShowBytes(seen);

    // Show the raw bytes only if the decoded forms do not show the difference.
    if (!AnyEncodingText(seen) || !AnyEncodingText(expected) ||
        text == ShowBytes(expected))
        text += Format("\nFirst difference at offset {}: expected {}, got {}",
                       same, ShowHex(expected.substr(same, 8)),
                       ShowHex(seen.substr(same, 8)));
    t.Fail(what + ": " + ShowBytes(expected), text);
}

void ExpectCorruptionRejected(Trial &t, const std::string &bytes,
                              const std::vector<CorruptEncoding> &damaged,
                              int (*decode)(Trial &t, const std::string &bytes))
{
    std::vector<CorruptEncoding> cases = damaged;

    for (size_t size = 0; size < bytes.size(); size++)
        cases.push_back(
            {Format("truncated to {} of {} bytes", size, bytes.size()),
             bytes.substr(0, size)});
    cases.push_back(
        {"with one extra byte at the end", bytes + std::string(1, '\0')});
    cases.push_back({"that contains the encoding twice", bytes + bytes});
    for (const auto &[what, bad] : cases)
        t.ExpectCode(DYN_ECORRUPT, decode(t, bad), "decoding input " + what);
}

std::string MutateEncoding(Trial &t, std::string bytes, size_t head,
                           size_t each)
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
        case 2: {
            const char byte = static_cast<char>(t.Choose(3));

            bytes.insert(at, 1 + t.Choose(each), byte);
            break;
        }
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

void ExpectHandlesAllocationFailures(Trial &t, const std::string &what,
                                     const std::function<int()> &call,
                                     const std::function<void()> &unchanged)
{
    constexpr uint64_t kMaxAllocations = 5000;
    uint64_t nth = BeginAllocationCheck();

    while (nth > 0) {
        t.Expect(nth <= kMaxAllocations,
                 what + " succeeds if enough memory is available",
                 Format("it made more than {} allocations", kMaxAllocations));
        const uint64_t held = t.HeldBytes();
        t.FailAllocation(nth);
        const int code = call();
        const uint64_t attempted =
            AnswerUint(t.Host().Quiet("heap_count", json::array()), 0);
        t.FailAllocation(0);

        // Fail each of the first 256 allocations in turn, then use increasingly
        // large steps, because each attempt may use up one of the host's object
        // slots.
        const uint64_t next = nth + 1 + nth / 256;
        if (code == DYN_OK) {
            if (attempted >= nth)
                ResumeAllocationCheckAt(next);
            return;
        }
        t.ExpectCode(DYN_ENOMEM, code,
                     Format("{}, when allocation number {} fails,", what, nth));
        const bool kept_memory = t.HeldBytes() != held;
        unchanged();
        if (kept_memory) {
            ResumeAllocationCheckAt(next);
            break;
        }
        nth = next;
    }
    t.ExpectCode(DYN_OK, call(), what + ", when no allocation fails,");
}

void ExpectQueryHandlesAllocationFailures(
    Trial &t, const std::string &what, const std::function<int()> &call,
    const std::function<void()> &unchanged,
    const std::function<std::string()> &result)
{
    ExpectHandlesAllocationFailures(t, what, call, unchanged);
    const std::string seen = result();
    t.ExpectCode(DYN_OK, call(), what);
    const std::string expected = result();
    t.Expect(seen == expected,
             "DYN_ENOMEM, or the result that " + what +
                 " produces with enough memory: " + expected,
             "DYN_OK with a different result: " + seen);
}

} // namespace judge
