#include "judge/support/lab_messages.h"

#include "judge/support/contract.h"
#include "judge/support/format.h"
#include "judge/support/regex.h"

extern "C" {
#include "wire/wire.h"
}

#include <algorithm>
#include <fstream>
#include <functional>
#include <sstream>
#include <stdexcept>

namespace judge
{
namespace
{

// Replaces comments and line continuations with spaces, and keeps the newlines.
std::string WithoutComments(std::string text)
{
    for (size_t at = 0; at < text.size(); at++) {
        size_t end = text[at] == '\\' ? at + 1 : at;

        if (text.compare(at, 2, "/*") == 0)
            end = std::min(text.find("*/", at + 2), text.size() - 2) + 2;
        else if (text.compare(at, 2, "//") == 0)
            end = std::min(text.find('\n', at), text.size());
        std::replace_if(
            text.begin() + long(at), text.begin() + long(end),
            [](char c) { return c != '\n'; }, ' ');
    }
    return text;
}

// Returns 0 if message.def has no such field.
uint64_t KitFieldBit(const std::string &wanted)
{
#define MESSAGE_FIELD(number, type, name, text)                                \
    if (wanted == #name)                                                       \
        return uint64_t{1} << number;
#include "dynamo/message.def"
    return 0;
}

uint64_t FieldBit(const std::string &name, const LabNumbers &numbers)
{
    if (numbers.contains(name))
        return uint64_t{1} << (LAB_NUMBER_FIRST + numbers.at(name));
    if (const uint64_t bit = KitFieldBit(name) & ~uint64_t{LAB_NUMBER_FIELDS})
        return bit;
    throw std::runtime_error("there is no field '" + name +
                             "'; choose one from dynamo/message.def, or "
                             "declare it with LAB_NUMBER");
}

// Parses the declaration at the start of `text`, and adds it to `numbers`.
void AddLabNumber(const std::string &text, LabNumbers *numbers)
{
    const auto call = Match(
        text,
        R"re(^LAB_NUMBER\s*\(\s*([1-8])\s*,\s*"([a-z][a-z0-9_]*)"\s*\))re");

    if (call.empty() || call[2].size() > LAB_NUMBER_NAME_MAX)
        throw std::runtime_error("write the declaration as in LAB_NUMBER(1, "
                                 "\"term\"), with a number from 1 to 8 and a "
                                 "short lowercase name");
    const size_t index = std::stoul(call[1]) - 1;

    if (KitFieldBit(call[2]) != 0)
        throw std::runtime_error("dynamo/message.def already has a field '" +
                                 call[2] + "'; choose another name");
    for (const auto &[name, other] : *numbers)
        if (other == index || name == call[2])
            throw std::runtime_error("\"" + name +
                                     "\" has the same number or name; change "
                                     "one of them");
    numbers->emplace(call[2], index);
}

// Parses the declaration at the start of `text`.
LabMessage ParseLabMessage(const std::string &text, const LabNumbers &numbers)
{
    const auto call = Match(
        text, R"re(^LAB_MESSAGE\s*\(\s*([0-9]{1,9})\s*,\s*"([^"]*)"\s*,)re"
              R"re(((\s*(HAS|MAY)\s*\(\s*\w+\s*\))*)\s*\))re");

    if (call.empty())
        throw std::runtime_error("write the declaration as in LAB_MESSAGE(100, "
                                 "\"grant\", HAS(operation) MAY(value))");
    LabMessage kind = {uint32_t(std::stoul(call[1])), call[2]};

    if (kind.number < LAB_KIND_FIRST || kind.number > LAB_KIND_LAST)
        throw std::runtime_error(Format("use a number from {} to {}",
                                        LAB_KIND_FIRST, LAB_KIND_LAST));
    for (std::string rest = call[3];;) {
        const auto field = Match(rest, R"(^\s*(HAS|MAY)\s*\(\s*(\w+)\s*\))");

        if (field.empty())
            return kind;
        (field[1] == "HAS" ? kind.has : kind.may) |=
            FieldBit(field[2], numbers);
        rest.erase(0, field[0].size());
    }
}

void CheckLabel(const std::string &label)
{
    // Scenarios use these words to select messages, as in "drop all from 1".
    bool is_taken = !Match(label, "^(all|from|to|key|by|malformed)$").empty();
    std::string spaced = label;

    std::ranges::replace(spaced, '-', ' ');
    for (int number = 0; number < LAB_KIND_FIRST; number++)
        is_taken |= spaced == message_label(message_kind(number));
    if (Match(label, "^[a-z][a-z0-9_-]{0,29}[?]?$").empty())
        throw std::runtime_error("the label must be one short lowercase word, "
                                 "which may contain hyphens and end with ?");
    if (is_taken)
        throw std::runtime_error("the kit already uses the word \"" + label +
                                 "\"; choose another label");
}

// Calls `parse` with the text that starts at each use of `macro` in a file.
// Adds the path and the line number to its errors.
void ForEachDeclaration(const std::string &path, const std::string &macro,
                        const std::function<void(const std::string &)> &parse)
{
    std::ostringstream contents;

    contents << std::ifstream(path).rdbuf();
    const std::string text = WithoutComments(contents.str());

    for (size_t at = text.find(macro); at != std::string::npos;
         at = text.find(macro, at + 1)) {
        // Skip longer names, such as an include guard.
        if (Match(text.substr(at + macro.size()), R"(^\s*\()").empty())
            continue;
        try {
            parse(text.substr(at));
        } catch (const std::runtime_error &error) {
            const auto line =
                1 + std::count(text.begin(), text.begin() + long(at), '\n');

            throw std::runtime_error(
                Format("{}, line {}: {}", path, line, error.what()));
        }
    }
}

} // namespace

LabNumbers ReadLabNumbers(const std::string &path)
{
    LabNumbers numbers;

    ForEachDeclaration(path, "LAB_NUMBER", [&](const std::string &text) {
        AddLabNumber(text, &numbers);
    });
    return numbers;
}

std::vector<LabMessage> ReadLabMessages(const std::string &path)
{
    const LabNumbers numbers = ReadLabNumbers(path);
    std::vector<LabMessage> kinds;

    ForEachDeclaration(path, "LAB_MESSAGE", [&](const std::string &text) {
        const LabMessage kind = ParseLabMessage(text, numbers);

        CheckLabel(kind.label);
        for (const LabMessage &other : kinds)
            if (other.number == kind.number || other.label == kind.label)
                throw std::runtime_error("\"" + other.label +
                                         "\" has the same number or label; "
                                         "change one of them");
        kinds.push_back(kind);
    });
    return kinds;
}

} // namespace judge
