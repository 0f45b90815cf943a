// scenario_commands.cc: parses the commands of a script that are not faults.
#include "harness/script/line_reader.h"

#include "harness/base/contract.h"
#include "harness/script/fault_script.h"

namespace judge
{
namespace
{

// Load rates, in operations per second.
constexpr uint32_t kDefaultLoadRate = 20, kLoadRateMax = 500;

// The arguments of `expect` that name an outcome rather than a value.
const char *const kOutcomes[] = {"ok", "nothing", "unavailable", "refused",
                                 "unanswered"};

std::string TakeKey(LineReader &in, const std::string &example)
{
    if (in.Ended())
        in.Reject("the key is missing, as in '" + example + "'");
    const std::string key = in.Next();

    if (key.empty() || key.size() > KEY_SIZE_MAX)
        in.Reject("a key must have 1 to " + std::to_string(KEY_SIZE_MAX) +
                  " bytes");
    return key;
}

ScenarioStep ParseOperation(LineReader &in, const std::string &client)
{
    ScenarioStep step;
    const bool is_put = in.Next() == "put";
    const std::string example =
        is_put ? "alice put cart milk at 2" : "alice get cart at 2";

    step.kind = is_put ? ScenarioStep::Kind::Put : ScenarioStep::Kind::Get;
    step.client = client;
    step.key = TakeKey(in, example);
    if (is_put && (in.Ended() || (in.Is("at") && in.AtNumber(1))))
        in.Reject("the value is missing, as in '" + example + "'");
    if (is_put)
        step.value = in.Next();
    if (in.Take("at"))
        step.node = static_cast<uint32_t>(in.Number("at", 1, kMaxNodeId));
    in.ExpectEnd("Write '" + example +
                 "', with quotes around words that contain spaces");
    return step;
}

std::string ParseExpected(LineReader &in)
{
    std::vector<std::string> values;

    if (in.Ended())
        in.Reject("'expect' needs the values of a get, or one of ok, nothing, "
                  "unavailable, refused and unanswered");
    for (const char *outcome : kOutcomes)
        if (in.Take(outcome))
            return outcome;
    while (!in.Ended())
        values.push_back(in.Next());
    return ExpectedValues(values);
}

void ParseShow(LineReader &in, ScenarioStep *step)
{
    if (in.Ended()) {
        step->kind = ScenarioStep::Kind::ShowCluster;
    } else if (in.AtNumber(1) && in.Take("node")) {
        step->kind = ScenarioStep::Kind::ShowNode;
        step->node = static_cast<uint32_t>(in.Number("node", 1, kMaxNodeId));
    } else {
        step->kind = ScenarioStep::Kind::ShowKey;
        step->key = TakeKey(in, "show cart");
    }
}

std::optional<uint32_t> ParseRate(LineReader &in)
{
    if (in.Ended())
        return std::nullopt;
    if (in.Take("on"))
        return kDefaultLoadRate;
    if (in.Take("off"))
        return 0;
    if (!in.AtNumber())
        in.Reject("expected on, off or a number of operations per second after "
                  "'load', not " +
                  in.DescribeNext());
    return static_cast<uint32_t>(in.Number("load", 0, kLoadRateMax));
}

} // namespace

std::optional<ScenarioStep> ParseStep(LineReader &in)
{
    ScenarioStep step;

    if (in.Is("put") || in.Is("get"))
        return ParseOperation(in, "");
    if (in.Take("expect")) {
        step.kind = ScenarioStep::Kind::Expect;
        step.expected = ParseExpected(in);
    } else if (in.Take("show")) {
        ParseShow(in, &step);
    } else if (in.Take("wait")) {
        step.kind = ScenarioStep::Kind::Wait;
        step.wait_us = in.Time("wait");
    } else if (in.Take("settle")) {
        step.kind = ScenarioStep::Kind::Settle;
    } else if (in.Take("load")) {
        step.kind = ScenarioStep::Kind::Load;
        step.rate = ParseRate(in);
    } else if (in.Is("put", 1) || in.Is("get", 1)) {
        return ParseOperation(in, in.Next());
    } else {
        return std::nullopt;
    }
    in.ExpectEnd("Put quotes around words that contain spaces");
    return step;
}

std::string ScriptWord(const std::string &bytes)
{
    bool plain =
        !bytes.empty() && bytes != "at" &&
        std::count(std::begin(kOutcomes), std::end(kOutcomes), bytes) == 0;
    std::string escaped;

    for (const char c : bytes) {
        const bool printable = c >= ' ' && c <= '~';

        plain =
            plain && printable && c != ' ' && c != '"' && c != '#' && c != '|';
        if (!printable)
            escaped += "\\x" + HexDigits(std::string(1, c));
        else
            escaped +=
                c == '"' || c == '\\' ? std::string{'\\', c} : std::string{c};
    }
    return plain ? bytes : '"' + escaped + '"';
}

std::string ExpectedValues(std::vector<std::string> values)
{
    std::string words;

    std::sort(values.begin(), values.end());
    for (const std::string &value : values)
        words += (words.empty() ? "" : " ") + ScriptWord(value);
    return values.empty() ? "nothing" : words;
}

} // namespace judge
