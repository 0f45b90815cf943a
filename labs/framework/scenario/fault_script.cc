#include "scenario/fault_script.h"

#include "judge/support/bytes.h"
#include "judge/support/format.h"
#include "judge/support/lab_file.h"
#include "judge/support/printable.h"
#include "scenario/commands.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <sstream>
#include <utility>

namespace judge
{
namespace
{

constexpr size_t kMaxScriptBytes = 1 << 20;
constexpr size_t kMaxScriptActions = 100 * 1000; // including repetitions

// Parses "0 to 900", sets the line's start time, and returns the end time.
uint64_t ParseInterval(LineReader &in, NemesisLine *line)
{
    line->at_us = in.Time();
    if (!in.Take("to"))
        in.RejectNext("'to' and an end time");
    const uint64_t until_us = in.Time();

    if (until_us <= line->at_us)
        in.Reject("the end time must be later than the start time");
    return until_us;
}

// Parses the `at`, `every` or `from` prefix, if the line has one.
void ParseSchedule(LineReader &in, NemesisLine *line)
{
    if (in.Take("at")) {
        line->at_us = in.Time(&line->after_events);
    } else if (in.Take("every")) {
        line->every_us = in.Time();
        if (line->every_us < kMicrosPerMs)
            in.Reject("the interval of 'every' must be at least 1 ms");
        if (!in.Take("from"))
            in.RejectNext("an interval such as 'from 0 to 4000'");
        line->until_us = ParseInterval(in, line);
    } else if (in.Take("from")) {
        const uint64_t until_us = ParseInterval(in, line);

        line->for_us = until_us - line->at_us;
    }
    line->scheduled = in.Position() > 0;
}

class Parser
{
  public:
    explicit Parser(const std::string &file)
    {
        script_.file = file;
    }

    void Line(size_t number, const std::string &text)
    {
        NemesisLine line;

        line.number = number;
        line.text = WithoutPrompt(text);
        LineReader in(script_.file, number, line.text);
        if (in.Ended())
            return;
        ParseSchedule(in, &line);
        line = ParseCommand(in, line);
        CheckUsage(in, line);
        if (line.command->Has(kNeedsInterval))
            CheckRandomFaults(in, line);
        if (line.command->kind == CommandKind::Setting) {
            ApplySetting(in, line);
            return;
        }
        actions_ += line.Rounds();
        if (actions_ > kMaxScriptActions)
            in.Reject(Format(
                "the script has more than {} actions, including repetitions",
                kMaxScriptActions));
        script_.lines.push_back(std::move(line));
    }

    Nemesis Done()
    {
        return std::move(script_);
    }

  private:
    Nemesis script_;
    size_t actions_ = 0;

    void CheckUsage(const LineReader &in, const NemesisLine &line) const
    {
        const CommandSpec &command = *line.command;
        const std::string name = QuoteWord(command.names[0]);
        const bool is_session = command.kind == CommandKind::Session;
        const bool is_setting = command.kind == CommandKind::Setting;

        if (is_session && !script_.file.empty())
            in.Reject(name + " works only at the prompt; remove the line");
        if (is_setting && script_.file.empty())
            in.Reject("this line works only in a scenario file");
        if (line.scheduled &&
            (is_session || is_setting || command.Has(kBlocks)))
            in.Reject(name + " cannot be scheduled; remove the time");
        if (line.for_us && !command.Has(kTakesDuration) &&
            !command.Has(kNeedsInterval))
            in.Reject("only a fault can have a duration; use 'at' with a "
                      "single time");
        if (line.after_events > 0 && command.kind != CommandKind::Fault)
            in.Reject("only the time of a fault can have a '+'; remove it");
    }

    void CheckRandomFaults(const LineReader &in, const NemesisLine &line) const
    {
        const std::string example =
            "; for example: '" + line.command->example + "'";
        const int64_t total =
            line.Number("lose") + line.Number("copy") + line.Number("delay");

        if (!line.for_us)
            in.Reject("random faults need an interval" + example);
        if (line.Has("strike") && line.keywords.size() == 1)
            in.Reject("'strike' needs a list of faults" + example);
        if (total > 1000)
            in.Reject(Format("lose, copy and delay are counts per 1,000 "
                             "messages, but they add up to {}",
                             total));
        // Check for overlaps only among consecutive scheduled lines, because
        // only their times are relative to the same starting point.
        for (auto other = script_.lines.rbegin();
             other != script_.lines.rend() && other->scheduled; ++other)
            if (other->command == line.command &&
                other->at_us < line.at_us + *line.for_us &&
                line.at_us < other->at_us + *other->for_us)
                in.Reject(Format("this interval overlaps that of line {}, "
                                 "which sets the same kind of faults; make one "
                                 "interval start where the other ends",
                                 other->number));
    }

    void ApplySetting(const LineReader &in, const NemesisLine &line)
    {
        if (line.command->id == CommandId::Cluster)
            SetCluster(in, line);
        else if (line.command->id == CommandId::Drawn)
            SetChoices(in, line);
        else if (line.command->id == CommandId::Scripted)
            script_.scripted = true;
        else
            SetMessageFault(in, line);
    }

    void SetMessageFault(const LineReader &in, const NemesisLine &line)
    {
        MessageFaults &message = script_.messages[line.Number("message")];

        if (message.lost || (line.Has("lose") && message.line > 0) ||
            (line.Has("copy") && message.copied_us) ||
            (line.Has("delay") && message.late_us > 0))
            in.Reject(Format("this conflicts with line {}; remove one of them",
                             message.line));
        message.line = line.number;
        if (line.Has("lose"))
            message.lost = true;
        else if (line.Has("copy"))
            message.copied_us = line.Number("by");
        else
            message.late_us = line.Number("by");
    }

    void SetCluster(const LineReader &in, const NemesisLine &line)
    {
        if (!script_.lines.empty())
            in.Reject("the 'cluster' line must come before all commands");
        if (line.words.size() % 2 != 0)
            in.Reject("'cluster' takes names and values; for example: '" +
                      line.command->example + "'");
        for (size_t i = 0; i < line.words.size(); i += 2) {
            const std::string name = FoldCase(line.words[i]);
            const std::string value = FoldCase(line.words[i + 1]);

            for (const auto &earlier : script_.cluster)
                if (earlier.first == name && earlier.second != value)
                    in.Reject(QuoteWord(name) + " is set twice; remove one");
            script_.cluster.emplace_back(name, value);
        }
    }

    void SetChoices(const LineReader &in, const NemesisLine &line)
    {
        std::vector<uint64_t> &numbers = script_.drawn[line.words[0]];

        for (size_t i = 0; i < line.words.size(); i++) {
            const auto number = ParseDecimal(line.words[i]);

            if (number.has_value() != (i > 0))
                in.Reject("'drawn' needs a test name, followed by numbers");
            if (number)
                numbers.push_back(*number);
        }
        if (numbers.size() > kMaxScriptActions)
            in.Reject("'drawn' lists too many numbers for one test");
    }
};

std::shared_ptr<const Nemesis> loaded_script;

// Removes a byte order mark, and converts CR LF and CR to LF.
std::string WithUnixLines(const std::string &text)
{
    std::string converted;

    for (size_t i = text.starts_with("\xef\xbb\xbf") ? 3 : 0; i < text.size();
         i++)
        if (text.compare(i, 2, "\r\n") != 0)
            converted += text[i] == '\r' ? '\n' : text[i];
    return converted;
}

} // namespace

std::string ScriptWord(const std::string &bytes)
{
    std::string escaped;

    for (const char c : bytes) {
        if (c == '"' || c == '\\')
            escaped += {'\\', c};
        else if (c == '\n' || c == '\t')
            escaped += "\\x" + HexDigits({&c, 1});
        else
            escaped += c;
    }
    escaped = Printable(escaped);
    const bool plain =
        !bytes.empty() && escaped == bytes && bytes != "at" &&
        bytes[0] != '\'' && !bytes.contains('|') &&
        std::count(std::begin(kOutcomes), std::end(kOutcomes), bytes) == 0 &&
        LineReader("", 0, bytes).Peek() == bytes;

    return plain ? bytes : '"' + escaped + '"';
}

std::string ExpectedValues(std::vector<std::string> values)
{
    std::string words;

    std::ranges::sort(values);
    for (const std::string &value : values)
        words += (words.empty() ? "" : " ") + ScriptWord(value);
    return values.empty() ? "nothing" : words;
}

Nemesis ParseNemesis(const std::string &text, const std::string &file)
{
    Parser parser(file);
    std::istringstream in(WithUnixLines(text));
    std::string line;

    if (text.size() > kMaxScriptBytes)
        throw NemesisError(file +
                           ": the file is too large; the limit is 1 MiB");
    if (text.contains('\0'))
        throw NemesisError(file +
                           ": the file is not plain text; save it as UTF-8");
    for (size_t number = 1; std::getline(in, line); number++)
        parser.Line(number, line);
    return parser.Done();
}

Nemesis ReadNemesis(const std::string &path)
{
    std::ifstream file(path, std::ios::binary);
    // One extra byte is enough to detect a file that is too large.
    std::string text(kMaxScriptBytes + 1, '\0');

    file.read(text.data(), static_cast<std::streamsize>(text.size()));
    text.resize(static_cast<size_t>(file.gcount()));
    if (text.empty())
        throw NemesisError(path +
                           ": the file cannot be read or is empty; it should "
                           "contain lines such as 'at 120 crash 3 for 200'");
    return ParseNemesis(text, path);
}

void LoadNemesis(const std::string &path)
{
    Nemesis script = ReadNemesis(path);
    const std::string fix =
        "; run this file with: make scenario SCENARIO=" + path;

    for (const NemesisLine &line : script.lines)
        if (line.command->kind != CommandKind::Fault || !line.scheduled)
            throw NemesisError(
                Format("{}:{}: a test accepts only faults with a time, such as "
                       "'at 120 crash 3 for 200'{}",
                       path, line.number, fix));
    if (!script.cluster.empty())
        throw NemesisError(path +
                           ": a test sets up its own cluster, so it does not "
                           "accept a 'cluster' line" +
                           fix);
    loaded_script = std::make_shared<const Nemesis>(std::move(script));
}

std::shared_ptr<const Nemesis> LoadedFaultScript()
{
    return loaded_script;
}

const std::vector<uint64_t> *RecordedChoices(const std::string &test)
{
    if (loaded_script == nullptr)
        return nullptr;
    for (const std::string &name : NamesOfTest(test))
        if (loaded_script->drawn.contains(name))
            return &loaded_script->drawn.at(name);
    return nullptr;
}

std::string NemesisMs(uint64_t us)
{
    std::string text = std::to_string(us / kMicrosPerMs);

    if (us % kMicrosPerMs == 0)
        return text;
    std::string part =
        std::to_string(kMicrosPerMs + us % kMicrosPerMs).substr(1);
    part.resize(part.find_last_not_of('0') + 1);
    return text + "." + part;
}

} // namespace judge
