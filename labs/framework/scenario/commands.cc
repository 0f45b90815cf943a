#include "scenario/commands.h"

#include "judge/support/columns.h"
#include "judge/support/format.h"

#include <algorithm>
#include <set>
#include <sstream>

namespace judge
{
namespace
{

bool IsNamed(const CommandSpec &command, const std::string &word)
{
    return std::ranges::contains(command.names, FoldCase(word));
}

bool IsNextCommand(const CommandSpec &command, const LineReader &in)
{
    return std::ranges::any_of(
        command.names, [&](const std::string &name) { return in.Is(name); });
}

bool IsOffered(const CommandSpec &command, const CommandScope &scope)
{
    return !command.Has(kUnlisted) &&
           (scope.simulated || !command.Has(kSimulatorOnly)) &&
           (scope.lab4 || !command.Has(kLab4Only)) &&
           (scope.lab2 || !command.Has(kLab2Only)) &&
           command.kind !=
               (scope.in_file ? CommandKind::Session : CommandKind::Setting);
}

// Returns whether the words differ by one inserted, deleted or replaced letter,
// or by two swapped letters.
bool IsTypoOf(std::string a, std::string b)
{
    while (!a.empty() && !b.empty() && a.back() == b.back()) {
        a.pop_back();
        b.pop_back();
    }
    const auto [rest_a, rest_b] = std::ranges::mismatch(a, b);

    a.erase(a.begin(), rest_a);
    b.erase(b.begin(), rest_b);
    return (a.size() <= 1 && b.size() <= 1) ||
           (a.size() == 2 && b == std::string{a[1], a[0]});
}

// Words that other tools use for our commands.
constexpr std::pair<const char *, const char *> kSynonyms[] = {
    {"kill", "crash"},      {"stop", "crash"},     {"down", "crash"},
    {"start", "restart"},   {"up", "restart"},     {"reboot", "restart"},
    {"recover", "restart"}, {"suspend", "pause"},  {"freeze", "pause"},
    {"unpause", "resume"},  {"partition", "cut"},  {"split", "cut"},
    {"isolate", "cut"},     {"disconnect", "cut"}, {"connect", "reconnect"},
    {"set", "put"},         {"write", "put"},      {"read", "get"},
    {"sleep", "wait"},      {"status", "show"},    {"info", "show"}};

// Returns whether someone who typed `word` probably meant the command `name`.
bool IsMistakeFor(const std::string &word, const std::string &name)
{
    for (const auto &[synonym, meaning] : kSynonyms)
        if (word == synonym)
            return name == meaning;
    return IsTypoOf(word, name);
}

[[noreturn]] void RejectUnknownCommand(const LineReader &in)
{
    if (in.Ended())
        in.RejectNext("a command");
    for (const size_t ahead : {0, 1})
        for (const CommandSpec &command : AllCommands())
            if ((ahead == 0 || command.Has(kTakesClient)) &&
                IsMistakeFor(FoldCase(in.Peek(ahead)), command.names[0]))
                in.Reject(
                    Format("expected a command, not {}; did you mean '{}'?",
                           QuoteWord(in.Peek(ahead)), command.names[0]));
    in.Reject("expected a command, not " + QuoteWord(in.Peek()) +
              "; for a list, type help at the prompt, or run make scenario "
              "without a file");
}

std::string HelpEntry(const CommandSpec &command)
{
    constexpr size_t kExampleColumns = 28, kHelpColumns = 80;
    const std::string example = "  " + command.example;

    if (example.size() < kExampleColumns)
        return Paragraph(Left(example, kExampleColumns), command.help,
                         kHelpColumns);
    return example + "\n" +
           Paragraph(Left("", kExampleColumns), command.help, kHelpColumns);
}

std::string HelpOnTopic(const std::string &topic)
{
    std::string text;

    for (const CommandSpec &command : AllCommands())
        if (IsNamed(command, topic))
            text += (command.Has(kTakesClient) ? "[CLIENT] " : "") +
                    command.usage +
                    (command.Has(kTakesDuration) ? " [for MS]" : "") +
                    (command.Has(kSimulatorOnly) ? "   (simulator only)" : "") +
                    "\n" + HelpEntry(command);
    if (text.empty())
        throw NemesisError("there is no command " + QuoteWord(topic) +
                           "; type help for a list");
    return text;
}

// Tries commands in turn, and keeps the error of the one that matched the most
// words.
struct CommandSearch {
    std::string error;
    size_t error_position = 0;

    std::optional<NemesisLine> Try(const CommandSpec &command, LineReader &in,
                                   const NemesisLine &prefix)
    {
        if (!IsNextCommand(command, in))
            return std::nullopt;
        const size_t start = in.Position();
        NemesisLine line = prefix;

        line.command = &command;
        try {
            MatchSyntax(command.syntax, command.Has(kTakesDuration), in, &line);
            return line;
        } catch (const NemesisError &mismatch) {
            if (in.Position() > error_position) {
                error_position = in.Position();
                error = Format("{}; for example: '{}'", mismatch.what(),
                               command.example);
            }
        }
        in.Seek(start);
        return std::nullopt;
    }
};

} // namespace

const std::vector<CommandSpec> &AllCommands()
{
    static const std::vector<CommandSpec> commands = {
#define COMMAND(kind, id, ...) {CommandId::id, CommandKind::kind, __VA_ARGS__},
#include "scenario/commands.def"
    };

    return commands;
}

NemesisLine ParseCommand(LineReader &in, const NemesisLine &line)
{
    const size_t start = in.Position();
    CommandSearch search;

    for (const CommandSpec &command : AllCommands())
        if (const auto parsed = search.Try(command, in, line))
            return *parsed;
    // A client may share its name with a command, so that a new command does
    // not break existing scenarios.
    if (!in.Ended() && !in.Is("put") && !in.Is("get")) {
        NemesisLine named = line;

        named.client = in.Next();
        for (const CommandSpec &command : AllCommands())
            if (command.Has(kTakesClient))
                if (const auto parsed = search.Try(command, in, named))
                    return *parsed;
    }
    if (!search.error.empty())
        throw NemesisError(search.error);
    in.Seek(start);
    RejectUnknownCommand(in);
}

std::string CommandHelp(const CommandScope &scope, const std::string &topic)
{
    std::string text, group;

    if (!topic.empty())
        return HelpOnTopic(topic);
    for (const CommandSpec &command : AllCommands()) {
        if (!IsOffered(command, scope))
            continue;
        if (command.group != group)
            text += command.group + "\n";
        group = command.group;
        text += HelpEntry(command);
    }
    return text + "\"crash 3 for 500\" ends a fault after 500 ms. \"at 100 "
                  "crash 3\" runs it later.\n";
}

std::vector<std::string> Completions(const CommandScope &scope,
                                     const std::string &text)
{
    const size_t start = text.find_last_of(" \t>") + 1;
    const std::string prefix = FoldCase(text.substr(start));
    std::istringstream earlier(WithoutPrompt(text.substr(0, start)));
    std::string name; // the command, if it has been typed
    size_t count = 0;
    std::set<std::string> matches;

    for (std::string word; name.empty() && earlier >> word; count++)
        for (const CommandSpec &command : AllCommands())
            if (IsNamed(command, word))
                name = FoldCase(word);
    const bool after_client = name.empty() && count == 1;
    for (const CommandSpec &command : AllCommands()) {
        std::vector<std::string> words;

        if (!IsOffered(command, scope) ||
            (after_client && !command.Has(kTakesClient)))
            continue;
        if (name.empty() || name == "help") {
            words = command.names;
        } else if (IsNamed(command, name)) {
            words =
                AllKeywords({command.syntax.begin() + 1, command.syntax.end()});
            if (command.Has(kTakesDuration))
                words.push_back("for");
        }
        for (const std::string &word : words)
            if (word.starts_with(prefix))
                matches.insert(word);
    }
    return {matches.begin(), matches.end()};
}

} // namespace judge
