#include "runner/output/full_report.h"

#include "runner/output/story_text.h"

#include <algorithm>
#include <sstream>

namespace judge
{
namespace
{

// Starts each sentence on a new line. Full stops inside double quotes do not
// end a sentence.
std::string OneSentencePerLine(const std::string &text)
{
    std::string out, sentence;
    bool quoted = false;
    const auto end = [&] {
        if (!sentence.empty())
            out += sentence + "\n";
        sentence.clear();
    };

    for (size_t i = 0; i < text.size(); i++) {
        quoted ^= text[i] == '"';
        if (text[i] == '\n') {
            end();
            quoted = false;
            continue;
        }
        if (text[i] == ' ' && sentence.empty())
            continue;
        sentence += text[i];
        if (!quoted && text.compare(i, 2, ". ") == 0)
            end();
    }
    if (!out.empty() && !sentence.empty() && sentence.back() != '.' &&
        sentence.back() != ')')
        sentence += '.';
    end();
    return out;
}

// Appends the fields of a report in their order, and omits the empty ones.
class ReportFormatter
{
  public:
    explicit ReportFormatter(const ReportFields &fields) : fields_(fields)
    {
    }

    FormattedReport Render()
    {
        if (fields_.is_run)
            AddRun();
        else
            AddCalls();
        AddVerbatim(field::kAgain, fields_.again);
        AddVerbatim(field::kStep, fields_.step);
        AddVerbatim(field::kDebug, fields_.debug_hint.empty()
                                       ? fields_.debug
                                       : Format("{}\n({})", fields_.debug,
                                                fields_.debug_hint));
        AddVerbatim(field::kPicture, fields_.picture);
        AddVerbatim(field::kError, fields_.error);
        return report_;
    }

  private:
    void AddVerbatim(const FieldType &type, const std::string &text)
    {
        if (!text.empty())
            report_.push_back(VerbatimField(type, text));
    }

    void AddWrapped(const FieldType &type, const std::string &text)
    {
        if (!text.empty())
            report_.push_back(WrappedField(type, text));
    }

    void AddLink()
    {
        if (!fields_.link.empty())
            AddVerbatim(field::kLink, "(" + fields_.link + ")");
    }

    // Describes a failure of direct calls to the student's functions.
    void AddCalls()
    {
        AddVerbatim(field::kRule, fields_.rule);
        AddLink();
        AddCallList();
        AddVerbatim(field::kExpected, fields_.expected);
        report_.push_back(VerbatimField(field::kSeen, fields_.seen));
        AddWrapped(field::kWhere, WhereSentence(fields_.where));
        AddVerbatim(field::kPrinted, fields_.printed);
        AddVerbatim(field::kFound, fields_.found);
    }

    void AddCallList()
    {
        const std::string indent(kTextIndent, ' ');
        const std::vector<ReportedCall> &calls = fields_.calls;
        std::string lines;

        for (size_t i = 0; i < calls.size(); i++) {
            if (i == calls.size() / 2 && fields_.skipped_calls > 0)
                lines += Format("{}... {} more steps ...\n", indent,
                                fields_.skipped_calls);
            lines += FormatCall(calls[i]);
        }
        if (fields_.omits_unrelated_calls)
            lines += indent + "(omitted: earlier read-only calls, and calls on "
                              "unrelated objects)\n";
        if (!lines.empty())
            report_.push_back(BlockField(field::kCalls, lines));
        if (!fields_.calls_file.empty())
            AddVerbatim(field::kCallsFile,
                        "(all steps: " + fields_.calls_file + ")");
    }

    // Describes the violation first, followed by the story of the run.
    void AddRun()
    {
        // Report the violated rule first, because it may be unrelated to what
        // the test checks.
        if (fields_.BreaksOtherRule()) {
            AddFinding();
            AddWrapped(field::kTestRule, fields_.rule);
            AddLink();
        } else {
            AddWrapped(field::kRule, fields_.rule);
            AddLink();
            AddFinding();
        }
        AddVerbatim(field::kPrinted, fields_.printed);
        AddOperations();
        for (const FormattedField &each : FormatStory(fields_.story))
            report_.push_back(each);
        AddWrapped(field::kFound, fields_.found);
        AddFaults();
    }

    void AddFinding()
    {
        if (!fields_.IsExpectedRedundant())
            AddWrapped(field::kExpected, fields_.expected);
        AddWrapped(field::kEvent, fields_.event);
        // Other kinds of violation, such as sanitizer reports, are already
        // formatted.
        if (fields_.kind == ViolationKind::Expectation)
            AddWrapped(field::kSeen, OneSentencePerLine(fields_.seen));
        else
            AddVerbatim(field::kSeen, fields_.seen);
        AddWrapped(field::kWhere, WhereSentence(fields_.where));
        AddWrapped(field::kHint, fields_.hint);
    }

    void AddOperations()
    {
        std::istringstream in(fields_.operations);
        std::string lines;

        for (std::string line; std::getline(in, line);)
            lines += std::string(line.empty() ? 0 : kOperationsIndent, ' ') +
                     line + "\n";
        if (!lines.empty())
            report_.push_back(BlockField(field::kOperations, lines + "\n"));
    }

    // Lists the faults if there are only a few, and gives the command that
    // replays them.
    void AddFaults()
    {
        constexpr std::ptrdiff_t kMaxLines = 8;
        const std::string &faults = fields_.faults;
        const std::ptrdiff_t lines = std::ranges::count(faults, '\n');

        if (lines <= kMaxLines)
            AddVerbatim(field::kFaults, faults);
        if (fields_.fault_replay.empty())
            return;
        if (lines > kMaxLines)
            AddVerbatim(field::kFaults, Format("{} lines", lines));
        AddVerbatim(field::kFaultReplay,
                    "(" + fields_.fault_replay + "\n replays these faults)");
    }

    const ReportFields &fields_;
    FormattedReport report_;
};

} // namespace

FormattedReport FormatReport(const ReportFields &fields)
{
    return ReportFormatter(fields).Render();
}

std::string FormatCall(const ReportedCall &call)
{
    std::string text =
        Right(std::to_string(call.number), kTextIndent - 3) + "  ";

    for (const char c : call.text) {
        text += c;
        if (c == '\n')
            text += std::string(kTextIndent + 1, ' ');
    }
    return text + "\n";
}

std::string WhereSentence(const std::vector<std::string> &clauses)
{
    std::string text;

    for (const std::string &clause : clauses)
        text += (text.empty() ? "" : ", ") + clause;
    return text.empty() ? "" : text + ".";
}

} // namespace judge
