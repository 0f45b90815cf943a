// commands.h: parsing, help and completion for the commands in commands.def.
#pragma once

#include "scenario/syntax.h"

namespace judge
{

enum class CommandId {
#define COMMAND(kind, id, ...) id,
#include "scenario/commands.def"
};

enum class CommandKind { Step, Fault, Session, Setting };

enum CommandFlag : unsigned {
    kTakesClient = 1 << 0,   // a client's name may precede the command
    kTakesDuration = 1 << 1, // accepts "for 200" or "from 100 to 300"
    kNeedsInterval = 1 << 2, // requires "from 100 to 300"
    kBlocks = 1 << 3,        // advances time, so it cannot be scheduled
    kSimulatorOnly = 1 << 4,
    kLab4Only = 1 << 5,
    kNeedsGossip = 1 << 6,
    kUnlisted = 1 << 7, // omitted from the command list in `help`
    kLab2Only = 1 << 8,
    kSingleStep = kBlocks | kSimulatorOnly,
};

struct CommandSpec {
    CommandId id;
    CommandKind kind;
    std::string group;
    unsigned flags;
    std::string usage, example, help;
    Syntax syntax = CompileSyntax(usage);
    std::vector<std::string> names = FirstKeywords(syntax);

    bool Has(CommandFlag flag) const
    {
        return (flags & flag) != 0;
    }
};

const std::vector<CommandSpec> &AllCommands();

// Parses the rest of the line as a command, and returns `line` with the command
// and its arguments added. Throws a NemesisError if no command matches.
NemesisLine ParseCommand(LineReader &in, const NemesisLine &line);

// Determines which commands appear in help and tab completion.
struct CommandScope {
    bool simulated = false;
    bool lab4 = false;
    bool in_file = false;
    bool lab2 = false;
};

// Lists all commands or, if `topic` is set, the forms of that command. Throws a
// NemesisError if there is no such command.
std::string CommandHelp(const CommandScope &scope,
                        const std::string &topic = "");

// Returns the keywords that could complete the last word of `text`, sorted.
std::vector<std::string> Completions(const CommandScope &scope,
                                     const std::string &text);

} // namespace judge
