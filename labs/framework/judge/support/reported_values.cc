#include "judge/support/reported_values.h"

#include "judge/support/format.h"
#include "judge/support/printable.h"
#include "judge/support/program_facts.h"

#include <iterator>
#include <sstream>

namespace judge
{

std::vector<std::string> ReportedNames(const std::string &program)
{
    const char *const names = FactsOf(program).reports;
    std::istringstream words(names != nullptr ? names : "");

    return {std::istream_iterator<std::string>(words), {}};
}

ReportedValues ParseReportedValues(const std::string &program,
                                   const std::string &status)
{
    constexpr size_t kMaxValueBytes = 60;
    const std::string lines = "\n" + status + "\n";
    ReportedValues values;

    for (const std::string &name : ReportedNames(program)) {
        const size_t line = lines.find("\n" + name + ":");

        if (line == lines.npos)
            continue;
        const size_t begin =
            lines.find_first_not_of(' ', line + name.size() + 2);
        std::string value =
            lines.substr(begin, lines.find('\n', begin) - begin);

        value.erase(value.find_last_not_of(" \r") + 1);
        if (value.size() > kMaxValueBytes)
            value = Utf8Prefix(value, kMaxValueBytes) + "...";
        if (!value.empty())
            values.emplace_back(name, Printable(value));
    }
    return values;
}

std::string ValueNamed(const ReportedValues &values, const std::string &name)
{
    for (const auto &[reported, value] : values)
        if (reported == name)
            return value;
    return "";
}

bool MatchesSelector(const ReportedValues &values, const std::string &selector)
{
    const size_t equals = selector.find('=');
    const std::string value = ValueNamed(values, selector.substr(0, equals));

    return !value.empty() &&
           (" " + value + " ")
               .contains(" " + selector.substr(equals + 1) + " ");
}

std::string SelectorProblem(const std::string &program,
                            const std::string &selector)
{
    std::string forms;

    for (const std::string &name : ReportedNames(program)) {
        if (selector.starts_with(name + "="))
            return "";
        forms += (forms.empty() ? "" : " or ") + name + "=VALUE";
    }
    return Format("invalid selector '{}', because this program reports no such "
                  "value; use {}",
                  Printable(selector), forms.empty() ? "node numbers" : forms);
}

std::string FormatValues(const ReportedValues &values)
{
    std::string text;

    for (const auto &[name, value] : values)
        text += (text.empty() ? "" : " ") + name + "=" + value;
    return text;
}

} // namespace judge
