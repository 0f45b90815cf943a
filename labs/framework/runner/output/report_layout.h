// report_layout.h: the labels and the indentation of failure reports. No other
// code depends on either, because programs identify a field by its name.
#pragma once

#include "judge/support/columns.h"

#include <cstddef>
#include <string>
#include <vector>

namespace judge
{

constexpr size_t kLabelIndent = 2;
constexpr size_t kTextIndent = kLabelIndent + 10;
constexpr size_t kOperationsIndent = kLabelIndent + 2;

struct FieldType {
    // Stored results contain the name (grader/results/report_fields.py), so it
    // must never change.
    const char *name;
    const char *title; // empty for a field that continues the previous one
};

namespace field
{
constexpr FieldType kRule = {"rule", "Rule"};
constexpr FieldType kTestRule = {"test_rule", "Test"};
constexpr FieldType kLink = {"link", ""};
constexpr FieldType kCalls = {"calls", "Steps"};
constexpr FieldType kLastCalls = {"last_calls", "Last steps"};
constexpr FieldType kCallsFile = {"calls_file", ""};
constexpr FieldType kExpected = {"expected", "Expected"};
constexpr FieldType kEvent = {"event", "Event"};
constexpr FieldType kSeen = {"seen", "Seen"};
constexpr FieldType kWhere = {"where", "Where"};
constexpr FieldType kHint = {"hint", "Hint"};
constexpr FieldType kPrinted = {"printed", "Printed"};
constexpr FieldType kOperations = {"operations", ""};
constexpr FieldType kStory = {"story", "What happened"};
constexpr FieldType kStoryStep = {"story_step", ""};
constexpr FieldType kStoryNote = {"story_note", ""};
constexpr FieldType kFound = {"found", "Found"};
constexpr FieldType kFaults = {"faults", "Faults"};
constexpr FieldType kFaultReplay = {"fault_replay", ""};
constexpr FieldType kAgain = {"again", "Again"};
constexpr FieldType kStep = {"step", "Step"};
constexpr FieldType kDebug = {"debug", "Debug"};
constexpr FieldType kPicture = {"picture", "Picture"};
constexpr FieldType kError = {"error", "Cannot generate the full report:"};
} // namespace field

// A field that is ready to print. The label includes its padding, and precedes
// the first line of the text. The other lines are aligned with the first.
struct FormattedField {
    std::string name, label, text;
};

using FormattedReport = std::vector<FormattedField>;

// Returns the indented and padded title.
std::string LabelOf(const FieldType &type);

// Returns a field whose text keeps its lines, apart from trailing white space.
FormattedField VerbatimField(const FieldType &type, std::string text);

// Returns a field in which each line of `text` is wrapped as a paragraph.
FormattedField WrappedField(const FieldType &type, const std::string &text,
                            size_t columns = kColumns);
FormattedField WrappedField(const FieldType &type, const std::string &label,
                            const std::string &text, size_t columns);

// Returns a field with the title on a line of its own, followed by `lines`,
// which are already indented and end in a newline.
FormattedField BlockField(const FieldType &type, const std::string &lines);

// Returns the field's lines, each of which ends in a newline.
std::string FieldText(const FormattedField &field);
std::string ReportText(const FormattedReport &report);

} // namespace judge
