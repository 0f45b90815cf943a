// trace_tool.cc: converts a trace to an HTML page, a text timeline or a ShiViz
// log, and prepares the replay of a recorded run.
//
//     trace-tool page [--template=DIR] IN.jsonl OUT.html
//     trace-tool narrative [--most=60] [--key=x] IN.jsonl OUT.txt
//     trace-tool links IN.jsonl OUT.json
//     trace-tool shiviz IN.jsonl OUT.log
//     trace-tool replay [--event=143] IN.calls OUT.gdb
//
// `replay` also reads IN.jsonl if it exists, writes OUT.steps, and prints the
// path of the host that gdb must run.
//
// Use - for standard input or output. The exit status is 0 on success, 1 for an
// invalid trace or an I/O error, and 2 for a usage error.
#include "base/version.h"
#include "trace/html_page.h"
#include "trace/node_replay.h"
#include "trace/shiviz.h"
#include "trace/timeline.h"

#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <iostream>
#include <sstream>
#include <stdexcept>
#include <vector>

namespace judge
{
namespace
{

struct Usage : std::runtime_error {
    using std::runtime_error::runtime_error;
};

struct Command {
    std::string format, in, out;
    std::string folder = "labs/framework/trace/viewer";
    NarrativeOptions narrative;
    std::optional<uint64_t> event;
};

bool Flag(const std::string &argument, const std::string &name,
          std::string *value)
{
    const std::string prefix = "--" + name + "=";

    if (!argument.starts_with(prefix))
        return false;
    *value = argument.substr(prefix.size());
    return true;
}

size_t Count(const std::string &option, const std::string &text)
{
    if (text.empty() || text.size() > 9 ||
        text.find_first_not_of("0123456789") != std::string::npos)
        throw Usage(option + " must be an integer from 0 to 999999999, not '" +
                    text + "'");
    return std::stoul(text);
}

Command Parse(const std::vector<std::string> &arguments)
{
    Command command;
    std::vector<std::string> positional;
    std::string value;

    for (const std::string &argument : arguments)
        if (Flag(argument, "template", &value))
            command.folder = value;
        else if (Flag(argument, "most", &value))
            command.narrative.max_events = Count("--most", value);
        else if (Flag(argument, "event", &value))
            command.event = Count("--event", value);
        else if (Flag(argument, "key", &value))
            command.narrative.key = value;
        else if (argument.compare(0, 2, "--") == 0)
            throw Usage("unknown option " + argument);
        else
            positional.push_back(argument);
    if (positional.size() != 3)
        throw Usage("expected three arguments: the output format, the input "
                    "trace and the output file");
    command.format = positional[0];
    command.in = positional[1];
    command.out = positional[2];
    if (command.format != "page" && command.format != "narrative" &&
        command.format != "shiviz" && command.format != "replay" &&
        command.format != "links")
        throw Usage("unknown format '" + command.format +
                    "'; choose page, narrative, links, shiviz or replay");
    return command;
}

std::string Read(const std::string &path)
{
    std::ostringstream text;

    if (path == "-") {
        text << std::cin.rdbuf();
        return text.str();
    }
    std::ifstream file(path, std::ios::binary);
    if (!file || !(text << file.rdbuf()))
        throw std::runtime_error(
            path + " is unreadable or empty" +
            (errno != 0 ? std::string(": ") + std::strerror(errno) : ""));
    return text.str();
}

void Write(const std::string &path, const std::string &text)
{
    if (path == "-") {
        std::cout << text << std::flush;
        if (!std::cout)
            throw std::runtime_error("cannot write to standard output");
        return;
    }
    std::ofstream file(path, std::ios::binary);
    file << text << std::flush;
    if (!file)
        throw std::runtime_error(
            Format("cannot write {}: {}", path, std::strerror(errno)));
}

std::string Convert(const Command &command)
{
    const std::string jsonl = Read(command.in);

    try {
        if (command.format == "page")
            return TracePage(jsonl, command.out == "-" ? "" : command.out,
                             command.folder);
        if (command.format == "narrative")
            return Narrative(jsonl, command.narrative);
        if (command.format == "links")
            return TracePageLinks(jsonl);
        return ShiViz(jsonl);
    } catch (const std::runtime_error &error) {
        throw std::runtime_error(command.in + ": " + error.what());
    }
}

// Prints a single sentence if the replay is impossible, because students see
// this output directly.
int WriteReplay(const Command &command)
{
    const auto sibling = [](std::filesystem::path path, const char *extension) {
        return path.replace_extension(extension).string();
    };
    const std::string trace = sibling(command.in, ".jsonl");
    const std::string steps = sibling(command.out, ".steps");

    try {
        const NodeReplay replay =
            PrepareReplay(ParseRecording(Read(command.in)),
                          std::filesystem::exists(trace) ? Read(trace) : "",
                          command.event, steps);

        Write(steps, replay.steps);
        Write(command.out, replay.commands);
        Write("-", replay.host + "\n");
        return 0;
    } catch (const std::runtime_error &error) {
        std::cerr << "Cannot replay: " << error.what() << ".\n";
        return 1;
    }
}

int Main(const std::vector<std::string> &arguments)
{
    try {
        const Command command = Parse(arguments);

        if (command.format == "replay")
            return WriteReplay(command);
        Write(command.out, Convert(command));
        return 0;
    } catch (const Usage &error) {
        std::cerr
            << "trace-tool: " << error.what()
            << "\n"
               "usage: trace-tool page [--template=FOLDER] IN.jsonl OUT.html\n"
               "       trace-tool narrative [--most=EVENTS] [--key=KEY] "
               "IN.jsonl OUT.txt\n"
               "       trace-tool links IN.jsonl OUT.json\n"
               "       trace-tool shiviz IN.jsonl OUT.log\n"
               "       trace-tool replay [--event=NUMBER] IN.calls OUT.gdb\n";
        return 2;
    } catch (const std::exception &error) {
        std::cerr << "trace-tool: " << error.what() << "\n";
        return 1;
    }
}

} // namespace
} // namespace judge

int main(int argc, char **argv)
{
    handle_version_option(argc, argv);
    return judge::Main({argv + 1, argv + argc});
}
