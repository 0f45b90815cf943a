#include "runner/output/report_layout.h"

#include <sstream>

namespace judge
{

std::string LabelOf(const FieldType &type)
{
    return Left(std::string(kLabelIndent, ' ') + type.title + " ", kTextIndent);
}

FormattedField VerbatimField(const FieldType &type, std::string text)
{
    text.erase(text.find_last_not_of(" \n") + 1);
    return {type.name, LabelOf(type), text};
}

FormattedField WrappedField(const FieldType &type, const std::string &text,
                            size_t columns)
{
    return WrappedField(type, LabelOf(type), text, columns);
}

FormattedField WrappedField(const FieldType &type, const std::string &label,
                            const std::string &text, size_t columns)
{
    std::istringstream lines(text);
    std::string wrapped;

    for (std::string line; std::getline(lines, line);)
        wrapped += Paragraph("", line, columns - Width(label));
    wrapped.erase(wrapped.find_last_not_of('\n') + 1);
    return {type.name, label, wrapped};
}

FormattedField BlockField(const FieldType &type, const std::string &lines)
{
    std::string text = LabelOf(type);

    text.erase(text.find_last_not_of(' ') + 1);
    text += "\n" + lines;
    text.pop_back();
    return {type.name, "", text};
}

std::string FieldText(const FormattedField &field)
{
    const std::string indent(Width(field.label), ' ');
    std::string text = field.label;

    for (const char c : field.text) {
        text += c;
        if (c == '\n')
            text += indent;
    }
    return text + "\n";
}

std::string ReportText(const FormattedReport &report)
{
    std::string text;

    for (const FormattedField &field : report)
        text += FieldText(field);
    return text;
}

} // namespace judge
